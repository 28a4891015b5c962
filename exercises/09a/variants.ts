import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const EXCLUSIVE = 'export const exclusive: Rule = (before) => before.at(-1)'
const READERS =
  "me.kind === 'write' ? before.at(-1) : before.findLast(({ kind }) => kind === 'write')"
const ORDER = 'return (a.sequence - b.sequence) | 0'
const SORT = 'children.flatMap(waiterOf).sort(inOrder)'
const PATTERN = String.raw`/^(.*?)-(-?\d{9,10})$/`

export const wrong: readonly WrongSolution[] = [
  {
    name: 'the-herd',
    tempts:
      'Each client waits for the holder. When the holder leaves, every client checks whether ' +
      'it is next. With a hundred clients, that means thousands of reads for a hundred turns.',
    caughtBy: 'with a normal lock, each client waits for the client directly ahead of it',
    edits: [[EXCLUSIVE, EXCLUSIVE.replace('before.at(-1)', 'before[0]')]],
  },
  {
    name: 'sorted-by-name',
    tempts:
      'The numbers have leading zeros, so it seems enough to sort the names. ' +
      'But each name begins with its client’s unique ID, or with the kind.',
    caughtBy: 'lineOf puts the waiting clients in order of arrival',
    edits: [[SORT, `${SORT}.sort((a, b) => (a.name < b.name ? -1 : 1))`]],
  },
  {
    name: 'as-they-come',
    tempts:
      'The list of children often seems to be sorted when it is short. ' +
      'But ZooKeeper does not promise any order.',
    caughtBy: 'lineOf puts the waiting clients in order of arrival',
    edits: [[SORT, 'children.flatMap(waiterOf)']],
  },
  {
    name: 'the-smaller-number',
    tempts:
      'The numbers seem to grow for ever. But the counter has only 32 bits, ' +
      'and continues with negative numbers after the largest one.',
    caughtBy: 'lineOf puts -2147483648 right after 2147483647',
    edits: [[ORDER, 'return a.sequence - b.sequence']],
  },
  {
    name: 'ten-digits',
    tempts:
      'Every book says that the number has ten digits. ' +
      'But a negative number also has a minus sign.',
    caughtBy: 'lineOf reads a client’s kind and number from the name of its znode',
    edits: [[PATTERN, PATTERN.replace('-?', '').replace('9,10', '10')]],
  },
  {
    name: 'the-kind-is-the-beginning',
    tempts:
      'A name consists of a kind and a number, so the kind seems to be at the beginning. But a ' +
      'client may put a unique ID in front of the kind, so that it can recognize its own znode.',
    caughtBy: 'lineOf reads a client’s kind and number from the name of its znode',
    edits: [
      [
        "kind: label.slice(label.lastIndexOf('-') + 1)",
        "kind: label.slice(0, label.includes('-') ? label.indexOf('-') : label.length)",
      ],
    ],
  },
  {
    name: 'readers-wait-for-the-one-before',
    tempts:
      'This rule is right for a normal lock. ' +
      'But here, a reader would have to wait for the reader before it.',
    caughtBy: 'a reader waits for the nearest writer ahead of it',
    edits: [[READERS, 'before.at(-1)']],
  },
  {
    name: 'readers-wait-for-the-first-writer',
    tempts:
      'The first writer gets the lock next, so it seems right to wait for that writer. ' +
      'But when the first writer leaves, there may be another one.',
    caughtBy: 'a reader waits for the nearest writer ahead of it',
    edits: [[READERS, READERS.replace('findLast', 'find')]],
  },
  {
    name: 'readers-overtake',
    tempts:
      'Only a writer that has the lock seems to be in a reader’s way. ' +
      'But then a waiting writer never gets the lock as long as new readers keep coming.',
    caughtBy: 'a reader waits for the nearest writer ahead of it',
    edits: [
      [
        READERS,
        READERS.replace(
          "before.findLast(({ kind }) => kind === 'write')",
          "before.slice(0, 1).find(({ kind }) => kind === 'write')",
        ),
      ],
    ],
  },
  {
    name: 'writers-wait-for-writers',
    tempts:
      'Two writers must not have the lock at the same time. ' +
      'But a writer must not share the lock with a reader either.',
    caughtBy: 'a writer waits for the client directly ahead of it',
    edits: [[READERS, "before.findLast(({ kind }) => kind === 'write')"]],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'by-distance',
    how:
      'It arranges the numbers in a circle: a comes before b if b is less than half a circle ' +
      'ahead of a. It goes through the line backwards.',
    bodies: {
      inOrder: `
        const distance = (b.sequence - a.sequence) >>> 0
        return distance === 0 ? 0 : distance < 0x80000000 ? -1 : 1`,
      readersTogether: `
        for (let i = before.length - 1; i >= 0; i--)
          if (me.kind === 'write' || before[i]?.kind === 'write') return before[i]
        return undefined`,
      waiterOf: `
        const parts = /-(-[0-9]{9,10}|[0-9]{10})$/.exec(name)
        if (parts === null) return []
        const words = name.slice(0, parts.index).split('-')
        return [{ name, kind: words[words.length - 1] ?? '', sequence: Number(parts[1]) }]`,
    },
  },
  {
    name: 'in-the-way',
    how:
      'Readers and writers use the same function to decide whether another client blocks them. ' +
      'Each client waits for the nearest one that does.',
    bodies: {
      exclusive: 'return before[before.length - 1]',
      readersTogether: `
        const inMyWay = before.filter((other) => other.kind === 'write' || me.kind === 'write')
        return inMyWay.at(-1)`,
      lineOf: `
        const line: Waiter[] = []
        for (const child of children) for (const waiter of waiterOf(child)) line.push(waiter)
        return line.sort((a, b) => inOrder(a, b))`,
    },
  },
]

export const equivalent = {
  '|| → &&': 'Either both parts exist, or neither of them does.',
}
