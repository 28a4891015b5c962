import { Prng } from '../../src/kernel/index.ts'
import { type Leaving, leaving, opens } from '../../src/recipes/rules/gate.ts'
import { same, WrongAnswer } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

const NAMES = ['ada', 'ben', 'cleo', 'dan', 'eve']

export const checks: Checks = {
  'the play may begin when enough members are present'() {
    for (let size = 1; size <= 4; size++) {
      for (let count = 0; count <= 5; count++) {
        const members = NAMES.slice(0, count)
        const because =
          count > size
            ? 'the play may begin even if there are more members than it needs'
            : `${count} of ${size} members are present`
        same(
          opens(members, size),
          count >= size,
          {
            given: `members present: ${members.join(' ') || 'none'}; the play needs ${size}`,
            because,
          },
          (open) => (open ? 'the play may begin' : 'the play may not begin yet'),
        )
      }
    }
  },

  '`leaving` returns `done` when all the znodes are gone'() {
    leaves([], 'ada', { kind: 'done' }, 'all the znodes are gone, so all the members have finished')
  },

  'the last remaining member deletes its znode'() {
    leaves(
      ['ada'],
      'ada',
      { kind: 'deleteMine' },
      'all the others have deleted their znodes, and are waiting for this member',
    )
  },

  'the first member keeps its znode while it waits for another member to leave'() {
    for (let count = 2; count <= 5; count++) {
      const members = NAMES.slice(0, count)
      const step = leaving(members, 'ada')
      // It may wait for any of the others: it looks again when that one is gone.
      const other =
        step?.kind === 'waitFor' && members.indexOf(step.other) > 0
          ? step.other
          : (members.at(-1) as string)
      leaves(
        members,
        'ada',
        { kind: 'waitFor', other, deleteMine: false },
        'the others wait until the first member’s znode is gone, ' +
          'so the first member has to leave last',
      )
    }
    leaves(
      ['cleo', 'dan'],
      'cleo',
      { kind: 'waitFor', other: 'dan', deleteMine: false },
      'ada and ben are dead, so cleo is now the first member',
    )
  },

  'each member except the first deletes its znode and then waits for the first member'() {
    for (let count = 2; count <= 5; count++) {
      const members = NAMES.slice(0, count)
      for (const mine of members.slice(1)) {
        leaves(
          members,
          mine,
          { kind: 'waitFor', other: 'ada', deleteMine: true },
          'the first member leaves last, and when it deletes its znode, ' +
            'all the others wake up at once',
        )
      }
    }
  },

  'a member that has deleted its znode still waits for the first member'() {
    for (const members of [['ada'], ['ada', 'ben'], ['ben', 'dan'], ['dan', 'eve']]) {
      const step = leaving(members, 'cleo')
      // There is nothing left to delete, so both answers are right.
      const deleteMine = step?.kind !== 'waitFor' || step.deleteMine
      leaves(
        members,
        'cleo',
        { kind: 'waitFor', other: members[0] as string, deleteMine },
        'cleo’s own znode is already gone, but other members’ znodes still exist',
      )
    }
  },

  'every member eventually leaves, but not until all the other znodes are gone'() {
    for (let seed = 1; seed <= 120; seed++) play(seed, false)
  },

  'a member that dies does not hold up the others'() {
    for (let seed = 1; seed <= 120; seed++) play(seed, true)
  },
}

function leaves(
  members: readonly string[],
  mine: string,
  expected: Leaving,
  because: string,
): void {
  const given = [`members present: ${members.join(' ') || 'none'}`, `${mine} wants to leave`]
  same(leaving(members, mine), expected, { given, because }, formatStep)
}

function formatStep(step: Leaving | undefined): string {
  if (step?.kind === 'waitFor')
    return `${step.deleteMine ? 'delete my znode, then wait' : 'wait'} for ${step.other}`
  return step?.kind ?? 'nothing'
}

/** All members leave, with their steps interleaved at random. One of them may die. */
function play(seed: number, dies: boolean): void {
  const random = new Prng(BigInt(seed))
  let members = NAMES.slice(0, 2 + random.below(4))
  const waiting = new Map<string, string | null>(members.map((name) => [name, null]))
  const lines = [`members present: ${members.join(' ')}`]
  let victim = dies ? random.pick(members) : null
  const remove = (name: string) => {
    members = members.filter((other) => other !== name)
  }

  for (let turn = 0; waiting.size > 0; turn++) {
    if (victim !== null && turn > 0 && random.below(3) === 0) {
      lines.push(`${victim} dies, and its znode disappears`)
      remove(victim)
      waiting.delete(victim)
      victim = null
      continue
    }

    const ready = [...waiting]
      .filter(([, other]) => other === null || !members.includes(other))
      .map(([name]) => name)
    if (ready.length === 0) {
      if (victim === null) {
        throw new WrongAnswer(
          'at least one member can continue',
          'all of them are waiting: ' +
            `${[...waiting].map(([name, other]) => `${name} for ${other}`).join(', ')}`,
          {
            given: lines,
          },
        )
      }
      continue
    }

    const name = random.pick(ready)
    const step = leaving(members, name)
    lines.push(`${name} sees ${members.join(' ') || 'no member'}: ${formatStep(step)}`)
    if (lines.length > 100) {
      throw new WrongAnswer(
        'in the end, all the members have left',
        'a member keeps repeating the same step',
        { given: lines.slice(0, 12) },
      )
    }

    if (step.kind === 'deleteMine' || (step.kind === 'waitFor' && step.deleteMine)) remove(name)
    if (step.kind === 'waitFor') waiting.set(name, step.other)
    else if (step.kind === 'deleteMine') waiting.set(name, null)
    else {
      const others = members.filter((other) => other !== name)
      same(others, [], {
        given: lines,
        because: `${name} leaves while these members are still present`,
      })
      waiting.delete(name)
    }
  }
}
