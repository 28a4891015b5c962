/**
 * The question of chapter 09: in a queue of readers and writers, which znode does a client watch?
 */
import { Prng } from '../../src/kernel/index.ts'
import { lineOf, readersTogether, type Waiter } from '../../src/recipes/index.ts'
import type { Question } from '../support/question.ts'

const NAMES = ['Ada', 'Ben', 'Cleo', 'Dan', 'Eve', 'Finn']

export function ask(seed: bigint): Question {
  const random = new Prng(seed ^ 0x9e51n)
  const size = 4 + random.below(3)
  const line = lineOf(
    Array.from(
      { length: size },
      (_, i) => `${random.below(3) === 0 ? 'write' : 'read'}-${String(i + 1).padStart(10, '0')}`,
    ),
  )

  const who = 2 + random.below(size - 2)
  const me = line[who] as Waiter
  const other = readersTogether(line.slice(0, who), me)
  const nobody = 'none: this client already has the lock'
  const answer = other === undefined ? nobody : (NAMES[line.indexOf(other)] as string)

  return {
    situation:
      'These clients are in line for a read-write lock, in the order of their znodes:\n\n' +
      `${line.map(({ name }, i) => `  ${(NAMES[i] as string).padEnd(5)} ${name}`).join('\n')}`,
    question: `Whose znode does ${NAMES[who]} watch?`,
    choices: [nobody, ...NAMES.slice(0, who)],
    answer,
    because: reasonFor(me, other),
  }
}

function reasonFor(me: Waiter, watched: Waiter | undefined): string {
  if (me.kind === 'write') {
    return (
      'A writer watches the znode just before its own, whether that znode belongs to a ' +
      'reader or to another writer. When that znode is gone, the writer looks at the line ' +
      'again. The writer does not get the lock until it is first in line.'
    )
  }
  if (watched === undefined) {
    return (
      'There is no writer ahead of this reader, so it already has the lock: ' +
      'several readers may hold it at the same time.'
    )
  }
  return (
    'A reader watches the znode of the nearest writer ahead of it. ' +
    'That writer in turn waits for everyone ahead of it, so one watch is enough.'
  )
}
