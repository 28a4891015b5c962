import {
  exclusive,
  inOrder,
  lineOf,
  type Rule,
  readersTogether,
  type Waiter,
} from '../../src/recipes/rules/turn.ts'
import { combinations, permutations, same } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

export const checks: Checks = {
  'lineOf reads a client’s kind and number from the name of its znode'() {
    reads('lock-0000000012', { kind: 'lock', sequence: 12 })
    reads(
      '_c_64n1-lock-0000000012',
      { kind: 'lock', sequence: 12 },
      '_c_64n1- is just a prefix that the client added to the name',
    )
    reads('_c_a-b-read-0000000000', { kind: 'read', sequence: 0 })
    reads('write-2147483647', { kind: 'write', sequence: 2147483647 })
    reads(
      'write--2147483648',
      { kind: 'write', sequence: -2147483648 },
      'the counter jumps from 2147483647 to -2147483648',
    )
    reads(
      'write--000000001',
      { kind: 'write', sequence: -1 },
      'the number has ten characters, including the minus sign',
    )
  },

  'lineOf ignores znodes whose names do not have the right form'() {
    for (const name of [
      'leader',
      'lock',
      'lock-',
      'lock-12',
      'lock-00000000012',
      'lock-000000001x',
      '0000000012',
      '',
    ]) {
      same(lineOf([name]), [], {
        given: `the only znode is called ‘${name}’: which clients are in line?`,
        because: 'a valid name ends with a word, a dash, and a number padded to ten characters',
      })
    }
  },

  'lineOf puts the waiting clients in order of arrival'() {
    for (const order of permutations([
      'a-lock-0000000009',
      'b-lock-0000000010',
      'c-lock-0000000100',
    ])) {
      same(names(lineOf(order)), ['a-lock-0000000009', 'b-lock-0000000010', 'c-lock-0000000100'], {
        given: [
          'the znodes, in the order the server lists them:',
          ...order,
          'in what order are the clients waiting?',
        ],
      })
    }
    const mixed = ['z-write-0000000001', 'a-read-0000000002']
    same(names(lineOf(mixed)), mixed, {
      given: [...mixed, 'in what order are the clients waiting?'],
      because: 'only the number matters, because the server assigns the numbers in order',
    })
  },

  'lineOf puts -2147483648 right after 2147483647'() {
    const line = ['lock-2147483646', 'lock-2147483647', 'lock--2147483648', 'lock--2147483647']
    for (const order of permutations(line)) {
      same(names(lineOf(order)), line, {
        given: [
          'the znodes, in the order the server lists them:',
          ...order,
          'in what order are the clients waiting?',
        ],
        because: 'the number after 2147483647 is -2147483648',
      })
    }
    const zero = ['lock--000000002', 'lock--000000001', 'lock-0000000000']
    same(names(lineOf([...zero].reverse())), zero, {
      given: [...zero, 'in what order are the clients waiting?'],
    })
    same(Math.sign(inOrder(waiter('lock', 5), waiter('lock', 5))), 0, {
      given: 'two waiting clients have the same number: what does inOrder return?',
    })
  },

  'with a normal lock, each client waits for the client directly ahead of it'() {
    for (let length = 0; length <= 4; length++) {
      const before = Array.from({ length }, (_, i) => waiter('lock', i))
      waits(
        exclusive,
        before,
        waiter('lock', length),
        length === 0 ? null : length - 1,
        'when a client leaves, only the client just behind it has to look at the list again',
      )
    }
  },

  'a reader waits for the nearest writer ahead of it'() {
    for (const kinds of lines()) {
      const before = kinds.map(waiter)
      waits(
        readersTogether,
        before,
        waiter('read', kinds.length),
        kinds.lastIndexOf('write'),
        'readers do not block each other. The nearest writer waits for everyone ahead of it, ' +
          'so a reader needs to watch only that writer',
      )
    }
  },

  'a writer waits for the client directly ahead of it'() {
    for (const kinds of lines()) {
      const before = kinds.map(waiter)
      waits(
        readersTogether,
        before,
        waiter('write', kinds.length),
        kinds.length - 1,
        'a writer must hold the lock alone, ' +
          'so it waits until all the clients ahead of it have left',
      )
    }
  },

  'a writer never shares the lock, and the lock is never free while clients wait for it'() {
    for (const kinds of lines()) {
      const line = kinds.map(waiter)
      const holders = line.filter((me, i) => readersTogether(line.slice(0, i), me) === undefined)
      const given = [`the line: ${kinds.join(', ') || 'empty'}`, 'which clients hold the lock?']
      const writer = kinds.indexOf('write')
      const readersInFront = writer < 0 ? kinds.length : writer
      const expected = writer === 0 ? 1 : readersInFront
      same(names(holders), names(line.slice(0, expected)), {
        given,
        because:
          'a writer at the front of the line holds the lock alone. ' +
          'Readers share the lock if no writer is ahead of them',
      })
    }
  },
}

function waiter(kind: string, sequence: number): Waiter {
  return { name: `${kind}-${String(sequence).padStart(10, '0')}`, kind, sequence }
}

/** All queues of up to four clients. */
function lines(): string[][] {
  const all: string[][] = [[]]
  const kinds = ['read', 'write']
  for (const one of combinations(kinds)) all.push([...one])
  for (const two of combinations(kinds, kinds)) all.push([...two])
  for (const three of combinations(kinds, kinds, kinds)) all.push([...three])
  for (const four of combinations(kinds, kinds, kinds, kinds)) all.push([...four])
  return all
}

function reads(name: string, expected: Omit<Waiter, 'name'>, because?: string): void {
  const [seen] = lineOf([name])
  same(
    seen,
    { name, ...expected },
    {
      given:
        `a znode is called ${name}: what kind of client does it belong to, ` +
        'and what is its number?',
      ...(because !== undefined && { because }),
    },
    (one) => (one === undefined ? 'no waiting client' : `${one.kind} number ${one.sequence}`),
  )
}

/** `expected` is the position of the client to wait for. Null or a negative number means none. */
function waits(
  rule: Rule,
  before: readonly Waiter[],
  me: Waiter,
  expected: number | null,
  because: string,
): void {
  const given = [
    `clients ahead of me: ${before.map(({ name }) => name).join(', ') || 'none'}`,
    `my znode is ${me.name}: which znode do I wait for?`,
  ]
  same(
    rule(before, me)?.name,
    expected === null ? undefined : before[expected]?.name,
    { given, because },
    (name) => name ?? 'none: it is my turn',
  )
}

function names(line: readonly Waiter[]): string[] {
  return line.map(({ name }) => name)
}
