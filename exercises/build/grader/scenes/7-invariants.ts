/** Stage 7: what must be true of the disks after every event, because a crash can come next. */
import { epochOf, formatId } from '../../../../src/kernel/index.ts'
import type { Contents } from '../../runtime/journal.ts'
import type { Call } from '../call.ts'
import type { Scene } from '../scene.ts'

const LOG_RULE =
  'An acknowledged write stays in the logs of a quorum. A proposal may be committed although its ' +
  'COMMIT never arrives. So a server keeps its whole log until a leader tells it to truncate, ' +
  'and replies to a write only when it knows that the write is committed.'
const CLAIM_RULE =
  'currentEpoch claims that a server has the log of that epoch, and wins elections. So a server ' +
  'sets it only when a quorum has promised the epoch, and when it has the log of its leader. ' +
  'A promise alone never becomes currentEpoch.'
const PROMISE_RULE =
  'acceptedEpoch and currentEpoch never go down, even if the election or the leader has failed. ' +
  'A server that takes back a promise can help two leaders into the same epoch.'

/** From now on, no epoch goes down, and no server claims an epoch that lacks its promises. */
export function watchEpochs(s: Scene): void {
  const lastSeen = new Map<string, Contents>()

  s.always(() => {
    for (const server of s.servers) {
      const disk = s.disk(server)
      const before = lastSeen.get(server) ?? disk
      lastSeen.set(server, disk)

      // A power cut shortens the file, and may undo a change. The program can only add to it.
      if (disk.size <= before.size) continue
      expectNoLowerEpoch(s, server, before, disk)
      if (disk.currentEpoch > before.currentEpoch) expectPromises(s, server, disk.currentEpoch)
    }
  })
}

function expectNoLowerEpoch(s: Scene, server: string, before: Contents, after: Contents): void {
  for (const name of ['acceptedEpoch', 'currentEpoch'] as const) {
    if (after[name] >= before[name]) continue
    s.abort(PROMISE_RULE, `${server} has lowered ${name} from ${before[name]} to ${after[name]}`)
  }
}

function expectPromises(s: Scene, server: string, epoch: number): void {
  const promised = s.servers.filter((other) => s.disk(other).acceptedEpoch >= epoch)
  if (isQuorum(s, promised)) return

  const seen = `${server} has set currentEpoch ${epoch}, which ${only(promised)} has promised`
  s.abort(CLAIM_RULE, seen)
}

/** Once ada's create is acknowledged, a quorum has it, and so has each server of a later epoch. */
export function watchWrite(s: Scene, call: Call): void {
  s.always(() => {
    const zxid = call.acknowledgedZxid
    if (zxid === undefined) return

    const write = () => `ada's create, which was acknowledged with ${formatId(zxid)}`
    const holders = s.servers.filter((server) => hasTxn(s.disk(server), zxid))
    if (!isQuorum(s, holders)) s.abort(LOG_RULE, `${only(holders)} now has ${write()}`)

    for (const server of s.servers) {
      const { currentEpoch } = s.disk(server)
      if (holders.includes(server) || currentEpoch <= epochOf(zxid)) continue
      s.abort(CLAIM_RULE, `${server} has currentEpoch ${currentEpoch} without ${write()}`)
    }
  })
}

function hasTxn({ snapshot, log }: Contents, zxid: bigint): boolean {
  return snapshot.zxid >= zxid || log.some((txn) => txn.zxid === zxid)
}

function isQuorum(s: Scene, servers: readonly string[]): boolean {
  return servers.length > s.servers.length / 2
}

function only(servers: readonly string[]): string {
  return servers.length === 0 ? 'no server' : `only ${servers.join(' and ')}`
}
