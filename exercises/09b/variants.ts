import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const OTHERS = "if (first !== mine) return { kind: 'waitFor', other: first, deleteMine: true }"
const LAST =
  "return last === mine ? { kind: 'deleteMine' } : { kind: 'waitFor', other: last, " +
  'deleteMine: false }'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'exactly-as-many',
    tempts:
      'The play begins when all the members are there, and that seems to be an exact number. ' +
      'But if another member arrives late, there is one member too many.',
    caughtBy: 'the play may begin when enough members are present',
    edits: [['members.length >= size', 'members.length === size']],
  },
  {
    name: 'more-than-enough',
    tempts: 'It is easy to confuse “more than” with “at least”.',
    caughtBy: 'the play may begin when enough members are present',
    edits: [['members.length >= size', 'members.length > size']],
  },
  {
    name: 'delete-and-go',
    tempts:
      'A member that has deleted its znode seems to have left. ' +
      'But then it does not wait for the others.',
    caughtBy: 'each member except the first deletes its znode and then waits for the first member',
    edits: [
      [
        OTHERS,
        "if (first !== mine) return members.includes(mine) ? { kind: 'deleteMine' } : { kind: 'done' }",
      ],
    ],
  },
  {
    name: 'the-first-goes-too',
    tempts:
      'Each member deletes its znode, and waits for another member. But when the first member ' +
      'has gone, all the others have to wait for the next one, again and again.',
    caughtBy: 'the first member keeps its znode while it waits for another member to leave',
    edits: [[LAST, LAST.replace('deleteMine: false', 'deleteMine: true')]],
  },
  {
    name: 'the-one-before',
    tempts:
      'As with a lock, each member waits for the member just before it. But then the members ' +
      'find out one by one that everyone has finished, instead of all at once.',
    caughtBy: 'each member except the first deletes its znode and then waits for the first member',
    edits: [
      [
        OTHERS,
        "if (first !== mine) return { kind: 'waitFor', other: members[members.indexOf(mine) - 1] ?? first, deleteMine: true }",
      ],
    ],
  },
  {
    name: 'the-last-is-waited-for',
    tempts:
      'The last member in the list seems to be the last one to finish. ' +
      'But it deletes its znode at once, and then the others wait for a different member.',
    caughtBy: 'each member except the first deletes its znode and then waits for the first member',
    edits: [
      [
        OTHERS,
        "if (first !== mine) return last === mine ? { kind: 'deleteMine' } : { kind: 'waitFor', other: last, deleteMine: true }",
      ],
    ],
  },
  {
    name: 'keeps-its-node',
    tempts:
      'It seems natural to wait first, and to delete the znode afterwards. ' +
      'But then the members wait for each other for ever.',
    caughtBy: 'every member eventually leaves, but not until all the other znodes are gone',
    edits: [[OTHERS, OTHERS.replace('deleteMine: true', 'deleteMine: false')]],
  },
  {
    name: 'gone-is-done',
    tempts: 'If my znode is gone, I have left. But the other members may not have finished yet.',
    caughtBy: 'a member that has deleted its znode still waits for the first member',
    edits: [
      [
        'if (first === undefined || last === undefined)',
        'if (first === undefined || last === undefined || !members.includes(mine))',
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'by-place',
    how:
      'It checks whether the member is first in the list, elsewhere in the list, ' +
      'or missing from it.',
    bodies: {
      opens: 'return !(members.length < size)',
      leaving: `
        if (members.length === 0) return { kind: 'done' }
        const place = members.indexOf(mine)
        if (place !== 0) return { kind: 'waitFor', other: members[0] as string, deleteMine: true }
        if (members.length === 1) return { kind: 'deleteMine' }
        return {
          kind: 'waitFor',
          other: members[members.length - 1] as string,
          deleteMine: false,
        }`,
    },
  },
  {
    name: 'by-the-others',
    how: 'It looks at the other members: are there any, and is the first one among them?',
    bodies: {
      opens: 'return members.slice(0, size).length === size',
      leaving: `
        const others = members.filter((name) => name !== mine)
        const other = others.at(-1)
        if (other === undefined)
          return members.length === 0 ? { kind: 'done' } : { kind: 'deleteMine' }
        const amFirst = members[0] === mine
        return {
          kind: 'waitFor',
          other: amFirst ? other : (members[0] as string),
          deleteMine: !amFirst,
        }`,
    },
  },
  {
    name: 'the-next-one',
    how:
      'The first member waits for the one after it, ' +
      'and a member whose znode is gone does not delete it again.',
    bodies: {
      leaving: `
        const [first, next] = members
        if (first === undefined) return { kind: 'done' }
        if (first !== mine)
          return { kind: 'waitFor', other: first, deleteMine: members.includes(mine) }
        return next === undefined
          ? { kind: 'deleteMine' }
          : { kind: 'waitFor', other: next, deleteMine: false }`,
    },
  },
]

export const equivalent = {
  '|| → &&': 'The list has a first member exactly when it has a last member.',
}
