import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const COST = 'a change costs a few reads, and a quiet group costs none'
const RACES = 'the group may change between any two reads'
const FLAPPING = 'a member may come and go faster than the board reads'

const READ = 'const { data, watch } = await zk.getData(path, { watch: true })'

/** One loop for the list, and one for each member. */
const LOOPS = `
const board = new Map<string, string>()
const followed = new Set<string>()
const follow = async (name: string) => {
  followed.add(name)
  try {
    for (;;) {
      const read = () => zk.getData(GROUP + '/' + name, { watch: true })
      const { data, watch } = await retryOnConnectionLoss(zk, read)
      show(board.set(name, String(data)))
      await watch
    }
  } catch (error) {
    if (!isKeeperError(error, 'NONODE')) throw error
  }
  followed.delete(name)
  board.delete(name)
  show(board)
}
for (;;) {
  const read = () => zk.getChildren(GROUP, { watch: true })
  const { children, watch } = await retryOnConnectionLoss(zk, read)
  for (const name of children) if (!followed.has(name)) void follow(name)
  if (children.length === 0) show(new Map())
  await watch
}`

/** One persistent watch for the whole group. */
const RECURSIVE = `
const board = new Map<string, string>()
const read = async (name: string) => {
  try {
    board.set(name, String((await zk.getData(GROUP + '/' + name)).data))
  } catch (error) {
    if (!isKeeperError(error, 'NONODE')) throw error
    board.delete(name)
  }
}
const readAll = async () => {
  const { children } = await zk.getChildren(GROUP)
  for (const name of new Set([...board.keys(), ...children])) await read(name)
}
const events = await retryOnConnectionLoss(zk, () => zk.addWatch(GROUP))
await retryOnConnectionLoss(zk, readAll)
show(board)
for await (const { type, path } of events) {
  if (type === 'None') await retryOnConnectionLoss(zk, readAll)
  else await retryOnConnectionLoss(zk, () => read(path!.slice(GROUP.length + 1)))
  show(board)
}`

/** One of the bodies above, with one mistake. */
const changed = (body: string, from: string, to: string) => ({ keepBoard: body.replace(from, to) })

export const wrong: readonly WrongSolution[] = [
  {
    name: 'watches-only-the-list',
    tempts: 'A watch on the parent seems to cover its children. It ignores their data.',
    caughtBy: 'without faults, the board follows one change after the other',
    edits: [
      ['!board.has(name)', 'true'],
      ['watch.then(() => () => readMember(name))', 'new Promise(() => {})'],
    ],
  },
  {
    name: 'one-more-loop-for-each-list',
    tempts: 'The server keeps only one watch for each path. But each loop reads for itself.',
    caughtBy: COST,
    bodies: changed(LOOPS, 'if (!followed.has(name)) ', ''),
  },
  {
    name: 'reads-everything-again',
    tempts: 'That is the simplest way to be right. But a large group pays for it at each change.',
    caughtBy: COST,
    bodies: changed(RECURSIVE, "type === 'None'", 'true'),
  },
  {
    name: 'also-polls',
    tempts:
      'An event might get lost. But a one-shot watch reports even what its client has missed.',
    caughtBy: COST,
    edits: [
      [
        'Promise.race(watches.values())',
        'Promise.race([...watches.values(), zk.sleep(30_000).then(() => readList)])',
      ],
    ],
  },
  {
    name: 'watches-with-exists',
    tempts: 'exists does not throw NONODE. But it leaves a watch for each member that has left.',
    caughtBy: COST,
    edits: [
      [
        READ,
        'const { watch } = await zk.exists(path, { watch: true })\n' +
          'const { data } = await zk.getData(path)',
      ],
    ],
  },
  {
    name: 'reads-and-then-watches',
    tempts: 'The second request follows the first within milliseconds.',
    caughtBy: RACES,
    edits: [
      [
        READ,
        'const { data } = await zk.getData(path)\n' +
          'const { watch } = await zk.getData(path, { watch: true })',
      ],
    ],
  },
  {
    name: 'trusts-the-list',
    tempts: 'The member was in the list a moment ago.',
    caughtBy: RACES,
    bodies: changed(
      LOOPS.replace('await watch', "if ((await watch).type === 'NodeDeleted') break"),
      "if (!isKeeperError(error, 'NONODE')) throw error",
      'throw error',
    ),
  },
  {
    name: 'compares-two-lists',
    tempts:
      'A name that was in the last list has its loop. But its member may have left and returned.',
    caughtBy: FLAPPING,
    bodies: changed(
      LOOPS.replace('followed.delete(name)', ''),
      'if (children.length',
      'for (const name of followed) if (!children.includes(name)) followed.delete(name)\n' +
        'if (children.length',
    ),
  },
  {
    name: 'any-error-is-a-departure',
    tempts: 'A member that cannot be read seems to be gone.',
    caughtBy: 'a request or a reply may be lost',
    edits: [["if (!isKeeperError(error, 'NONODE')) throw error", '']],
  },
  {
    name: 'trusts-a-persistent-watch',
    tempts: 'The client restores the watch. But only a one-shot watch reports what it has missed.',
    caughtBy: 'the group may change while the board is disconnected',
    bodies: changed(
      RECURSIVE,
      "'None') await retryOnConnectionLoss(zk, readAll)",
      "'None') continue",
    ),
  },
  {
    name: 'shows-only-after-a-member',
    tempts: 'Each change concerns a member. But a restarted program may find the group empty.',
    caughtBy: 'the session may expire',
    bodies: changed(LOOPS, 'if (children.length === 0) show(new Map())', ''),
  },
  {
    name: 'removes-one-member-at-a-time',
    tempts: 'Each event stands for one change. But one reconnection can stand for many.',
    caughtBy: 'a large group may change a lot while the board is disconnected',
    bodies: changed(
      RECURSIVE,
      'for (const name of new Set([...board.keys(), ...children]))',
      `board.delete([...board.keys()].find((name) => !children.includes(name)) ?? '')
  for (const name of children)`,
    ),
  },
  {
    name: 'one-more-loop-for-each-reconnection',
    tempts: 'The watches seem to go with the connection. But the client sets them again by itself.',
    caughtBy: 'a change stays cheap after many changes and reconnections',
    bodies: changed(
      LOOPS,
      'const follow =',
      `void (async () => {
  for await (const { session } of zk.states())
    if (session === 'CONNECTED') for (const name of followed) void follow(name)
})()
const follow =`,
    ),
  },
  {
    name: 'gives-up-after-five-losses',
    tempts: 'Five attempts seem plenty. But a session can outlive many more connections.',
    caughtBy: 'many requests or replies in a row may be lost',
    edits: [
      ['retryOnConnectionLoss,', 'retry,'],
      ['retryOnConnectionLoss(zk, read)', 'retry(zk, read, { idempotent: true })'],
    ],
  },
  {
    name: 'gives-up-at-the-fifth-lost-connection',
    tempts: 'The server has answered before each attempt. But each attempt can lose its read.',
    caughtBy: 'many requests or replies in a row may be lost',
    edits: [
      [
        'await retryOnConnectionLoss(zk, read)',
        `for (let losses = 1; ; losses++) {
      try {
        await read()
        break
      } catch (error) {
        if (!isKeeperError(error, 'CONNECTIONLOSS') || losses === 5) throw error
        await retryOnConnectionLoss(zk, () => zk.exists(GROUP))
      }
    }`,
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'one-loop-for-each-member',
    how: 'Keep a loop for each member, and a set of the names whose loops are running.',
    bodies: { keepBoard: LOOPS },
  },
  {
    name: 'one-recursive-watch',
    how: 'Set one persistent recursive watch, and read everything again after each reconnection.',
    bodies: { keepBoard: RECURSIVE },
  },
  {
    name: 'rebuilds-from-a-cache',
    how: 'Build each board from the list and a cache of replies. An event only drops its reply.',
    bodies: {
      keepBoard: `
const cache = new Map<string, { data: unknown; watch: Promise<unknown> }>()
const round = async () => {
  const list = await zk.getChildren(GROUP, { watch: true })
  const board = new Map<string, string>()
  const watches: Promise<unknown>[] = [list.watch]
  for (const name of list.children) {
    try {
      const reply = cache.get(name) ?? (await zk.getData(GROUP + '/' + name, { watch: true }))
      cache.set(name, reply)
      board.set(name, String(reply.data))
      watches.push(reply.watch.then(() => cache.get(name) === reply && cache.delete(name)))
    } catch (error) {
      if (!isKeeperError(error, 'NONODE')) throw error
    }
  }
  show(board)
  await Promise.race(watches)
}
for (;;) await retryOnConnectionLoss(zk, round)`,
    },
  },
]
