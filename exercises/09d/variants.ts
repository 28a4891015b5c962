import type { RightSolution, WrongSolution } from '../support/exercise.ts'
import { exercise } from './exercise.ts'

const NO_FAULTS = 'without faults, the clients take turns, and a release wakes only the next'
const LOST_REQUEST = 'a request may be lost or late'
const LOST_REPLY = 'a reply may be lost'
const DEAD_WAITER = 'a client may die in line, and the others keep their places'
const LONG_HISTORY = 'a lock may have a long history, and many clients may die in line'

const UNLOCK = 'retryOnConnectionLoss(zk, () => leave(zk, mine.path))'
const WAIT = 'if (stat !== null) await watch\n    else unwatch()'

const retried = (body: string) => `return retryOnConnectionLoss(zk, async () => {\n${body}\n})`

export const wrong: readonly WrongSolution[] = [
  {
    name: 'sorts-whole-names',
    tempts: 'That worked while all names began alike. Now the mark decides the order.',
    caughtBy: NO_FAULTS,
    edits: [['(a, b) => numberOf(a) - numberOf(b)', '']],
  },
  {
    name: 'trusts-the-order-of-the-list',
    tempts: 'Some servers list the oldest child first. But no server promises that.',
    caughtBy: NO_FAULTS,
    edits: [['children.toSorted((a, b) => numberOf(a) - numberOf(b))', 'children']],
  },
  {
    name: 'watches-the-holder',
    tempts: 'Only the holder can release the lock. But then each release wakes all clients.',
    caughtBy: NO_FAULTS,
    edits: [['line[position - 1]!', 'line[0]!']],
  },
  {
    name: 'polls',
    tempts: 'A loop with a sleep cannot miss an event.',
    caughtBy: NO_FAULTS,
    edits: [[WAIT, 'unwatch()\nawait zk.sleep(500)']],
  },
  {
    name: 'session-id-as-token',
    tempts: 'Session ids are unique, and they rise. But an old session can get the lock late.',
    caughtBy: NO_FAULTS,
    edits: [['mine.stat.czxid', 'mine.stat.ephemeralOwner']],
  },
  {
    name: 'unlocks-only-once',
    tempts: 'The znode is ephemeral, so it seems to go with the connection. The session lives on.',
    caughtBy: LOST_REQUEST,
    edits: [[UNLOCK, 'leave(zk, mine.path).catch(() => {})']],
  },
  {
    name: 'retries-the-create',
    tempts: 'CONNECTIONLOSS looks like a failure. But the create may have succeeded.',
    caughtBy: LOST_REPLY,
    bodies: { join: retried(exercise.draft.join) },
  },
  {
    name: 'second-delete-throws',
    tempts: 'Only this client deletes its znode. But it may have done so already.',
    caughtBy: LOST_REPLY,
    bodies: { leave: exercise.draft.leave },
  },
  {
    name: 'token-of-the-parent',
    tempts: 'The list comes with a Stat too. But that describes the parent.',
    caughtBy: LOST_REPLY,
    edits: [['(await zk.getData(path)).stat', '(await zk.getChildren(parent)).stat']],
  },
  {
    name: 'waits-for-a-gone-znode',
    tempts: 'The znode was in the list a moment ago.',
    caughtBy: LOST_REQUEST,
    edits: [[WAIT, 'await watch']],
  },
  {
    name: 'no-second-look',
    tempts: 'The znode ahead has gone, so it must be my turn. But its client may have died.',
    caughtBy: DEAD_WAITER,
    edits: [[WAIT, `${WAIT}\nreturn`]],
  },
  {
    name: 'starts-over-at-the-back',
    tempts: 'After any doubt, it seems cleanest to leave the line and join it again.',
    caughtBy: DEAD_WAITER,
    bodies: {
      lock: `
for (;;) {
  const mine = await join(zk, parent)
  const unlock = () => ${UNLOCK}
  try {
    await waitForTurn(zk, parent, mine.path)
    return { token: mine.stat.czxid, unlock }
  } catch (error) {
    if (!isKeeperError(error, 'CONNECTIONLOSS')) throw error
    await unlock()
  }
}`,
    },
  },
  {
    name: 'trusts-a-persistent-watch',
    tempts: 'The client restores the watch. But only a one-shot watch reports what it has missed.',
    caughtBy: 'the lock may be released while the next client is disconnected',
    edits: [
      [
        WAIT,
        `unwatch()
    const events = await zk.addWatch(line[position - 1]!)
    if ((await zk.exists(line[position - 1]!)).stat === null) continue
    for await (const { type } of events) if (type === 'NodeDeleted') break`,
      ],
    ],
  },
  {
    name: 'searches-without-sync',
    tempts: 'A client sees its own writes. But its new server may not have applied this one yet.',
    caughtBy: 'a client may be back before its write is committed',
    edits: [['await zk.sync(parent)', 'await zk.connected()']],
  },
  {
    name: 'unlocks-at-most-five-times',
    tempts: 'After five losses, the session seems to be over. But each reconnection renews it.',
    caughtBy: 'many requests or replies in a row may be lost',
    edits: [
      ['retryOnConnectionLoss,', 'retry, retryOnConnectionLoss,'],
      [UNLOCK, 'retry(zk, () => leave(zk, mine.path), { idempotent: true }).catch(() => {})'],
    ],
  },
  {
    name: 'unlocks-on-at-most-five-connections',
    tempts: 'The server has answered before each attempt. But each attempt can lose its delete.',
    caughtBy: 'many requests or replies in a row may be lost',
    bodies: {
      leave: `
for (let attempts = 0; attempts < 5; attempts++) {
  const { stat } = await retryOnConnectionLoss(zk, () => zk.exists(mine))
  if (stat === null) return
  await zk.delete(mine).catch((error) => {
    if (!isKeeperError(error, 'CONNECTIONLOSS', 'NONODE')) throw error
  })
}`,
    },
  },
  {
    name: 'compares-three-digits',
    tempts: 'No line has a thousand clients. But the numbers count all earlier holders too.',
    caughtBy: LONG_HISTORY,
    edits: [['slice(-10)', 'slice(-3)']],
  },
  {
    name: 'looks-at-most-ten-times',
    tempts: 'A client is usually woken up once. But each death directly ahead wakes it again.',
    caughtBy: LONG_HISTORY,
    edits: [['for (;;) {', 'for (let looks = 0; looks < 10; looks++) {']],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'asks-for-the-owner',
    how: 'If no two tasks share a client: keep the plain names, and look for your ephemeralOwner.',
    bodies: {
      join: retried(`
await zk.sync(parent)
for (const name of (await zk.getChildren(parent)).children) {
  const path = parent + '/' + name
  const { stat } = await zk.exists(path)
  if (stat?.ephemeralOwner === zk.state().sessionId) return { path, stat }
}
${exercise.draft.join}`),
      waitForTurn: exercise.draft.waitForTurn,
    },
  },
  {
    name: 'deletes-what-is-in-doubt',
    how: 'If no two tasks share a client: delete what getEphemerals finds, and create a new znode.',
    bodies: {
      join: retried(`
await zk.sync(parent)
for (const path of (await zk.getEphemerals(parent + '/')).ephemerals) await leave(zk, path)
${exercise.draft.join}`),
    },
  },
  {
    name: 'draws-a-number',
    how: 'If no two tasks share a client: raise the version of the parent, and create that number with it.',
    bodies: {
      lock: `
const nameOf = (number: number) => parent + '/' + String(number).padStart(10, '0')
let number = -1
const draw = async () => {
  for (;;) {
    await zk.sync(parent)
    const { stat } = await zk.exists(nameOf(number))
    if (stat?.ephemeralOwner === zk.state().sessionId) return

    number = (await zk.getData(parent)).stat.version
    const both = zk.transaction().setData(parent, '', number)
    try {
      return void (await both.create(nameOf(number), { mode: 'EPHEMERAL' }).commit())
    } catch (error) {
      if (!isKeeperError(error, 'BADVERSION')) throw error
    }
  }
}
await retryOnConnectionLoss(zk, draw)
await retryOnConnectionLoss(zk, () => waitForTurn(zk, parent, nameOf(number)))
const unlock = () => retryOnConnectionLoss(zk, () => leave(zk, nameOf(number)))
return { token: BigInt(number), unlock }`,
    },
  },
]

export const equivalent = {
  'position === -1 → false': 'No script deletes the znode of a client whose session is alive.',
  '1 → 2': 'The same: the position is never -1.',
  'unwatch() → nothing': 'The watch never fires. It only costs memory until the session ends.',
}
