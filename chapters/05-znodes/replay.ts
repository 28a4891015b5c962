/** s3 restarts from a fuzzy snapshot, and repeats either requests or transactions. */
import { formatId, Prng } from '../../src/kernel/index.ts'
import { ZKDatabase } from '../../src/tree/index.ts'
import { keeperErrorName, type Transaction } from '../../src/wire/index.ts'
import { fuzzySnapshot, loaded } from '../support/fuzzy.ts'
import { plainStory } from '../support/story.ts'
import { dataOf, Preparer } from './preparer.ts'
import { create, formatTxn, type Request, setData } from './requests.ts'

/** The requests that arrive before, while and after s3 writes its snapshot. */
const BEFORE = [create('/free', '40'), create('/queue')]
const DURING = [create('/queue/n-', 'Ada', 'sequential'), setData('/free', '39')]
const AFTER = [
  create('/queue/n-', 'Ben', 'sequential'),
  setData('/free', '38', 1),
  setData('/free', '37', 1),
]
const REPEATED = `${BEFORE.length + 1} to ${BEFORE.length + DURING.length + AFTER.length}`

export const replayRequests = plainStory(
  'A FIRST VERSION: every server carries out every request',
  ({ seed, remark, table }) => {
    const random = new Prng(seed)
    const s1 = new Preparer()
    const s2 = new Preparer()
    const s3 = new Preparer()
    for (const server of [s1, s2, s3]) server.wall += random.below(4000)
    const rows: unknown[][] = [['', 'request', 's1', 's2', 's3']]
    const restarted = snapshotOf(s3.database, (request) => {
      const outcomes = [s1, s2, s3]
        .flatMap((server) => server.carryOut(request))
        .map(({ txn }) => (txn.kind === 'error' ? keeperErrorName(txn.err) : 'ok'))
      rows.push([rows.length, request.text, ...outcomes])
    })
    table(rows)

    remark(`s3 starts from the snapshot and carries out requests ${REPEATED} again. The result:`)
    new Preparer(restarted).carryOut(...DURING, ...AFTER)
    table(comparison(s1.database, s2.database, restarted))
  },
)

export const replayTransactions = plainStory(
  'THE RULE: the leader works out the result, and all servers apply it',
  { messages: ['request', 'PROPOSAL'] },
  ({ trace, remark, table }) => {
    const leader = new Preparer()
    const s2 = new ZKDatabase()
    const s3 = new ZKDatabase()
    const log: Transaction[] = []
    const restarted = snapshotOf(s3, (request) => {
      trace.recordMessage('app', 's1', 'request', request.text)
      const transaction = leader.carryOut(request)[0]!
      const text = `PROPOSAL ${formatId(transaction.header.zxid)} ${formatTxn(transaction.txn)}`
      for (const follower of ['s2', 's3']) trace.recordMessage('s1', follower, 'PROPOSAL', text)
      for (const follower of [s2, s3]) follower.apply(transaction)
      log.push(transaction)
    })

    remark(`s3 starts from the snapshot and applies transactions ${REPEATED} again. The result:`)
    for (const transaction of log.slice(BEFORE.length)) restarted.apply(transaction)
    table(comparison(leader.database, s2, restarted))
  },
)

/** Submits all requests, and loads the snapshot that s3 has written meanwhile. */
function snapshotOf(s3: ZKDatabase, submit: (request: Request) => void): ZKDatabase {
  BEFORE.forEach(submit)
  const snapshot = fuzzySnapshot(s3, () => DURING.forEach(submit))
  AFTER.forEach(submit)
  return loaded(snapshot, BigInt(BEFORE.length))
}

function comparison(...servers: ZKDatabase[]): string[][] {
  const free = servers.map(({ tree }) => tree.getNode('/free')!)
  const names = new Set(servers.flatMap(({ tree }) => [...tree.getNode('/queue')!.children!]))
  const queue = [...names].map((name) => `/queue/${name}`)
  return [
    ['', 's1', 's2', 's3'],
    ['/free', ...servers.map((one, i) => `"${dataOf(one, '/free')}" version ${free[i]!.version}`)],
    ['  created at', ...free.map(({ ctime }) => new Date(Number(ctime)).toJSON().slice(11, 23))],
    ...queue.map((path) => [path, ...servers.map((one) => dataOf(one, path) ?? '·')]),
  ]
}
