/** What each server has of each transaction. Cells, counts and questions all derive from this. */
import { type Epoch, epochOf, type Zxid } from '../../src/kernel/index.ts'
import type { ServerSnapshot } from '../../src/simulator/index.ts'
import type { EntryState, RunData } from '../world/run-data.ts'

/** A server at one moment, as the page draws it. */
export interface View extends ServerSnapshot {
  /** The last transaction of each epoch that a leader has committed. */
  readonly commits: ReadonlyMap<Epoch, Zxid>
  /** Up to this zxid, the server's log should hold only committed transactions. */
  readonly settled: Zxid
  /** The transactions that it got while it synchronized with a leader. */
  readonly copied: readonly Zxid[]
}

/**
 * Only a leader commits. What another server has applied proves nothing: a restarted server applies
 * its whole log, and a server with a bug may go on to serve it.
 */
export function viewsOf({ snapshots, own, stories }: RunData): View[] {
  let commits: View['commits'] = new Map()
  const latest = new Map<string, View>()
  // Each story has a new ensemble, which uses the same zxids again.
  const starts = new Set(stories.map(({ at }) => at))
  return snapshots.map((snapshot) => {
    const { host, role, log, applied, serving } = snapshot
    if (starts.delete(snapshot.at)) {
      commits = new Map()
      latest.clear()
    }

    // In a student's run, the kit reports what is committed, on any server.
    if (own || (serving && (role === 'leading' || role === 'alone')))
      commits = withCommitsOf(snapshot, commits)
    // A read-only server serves while it looks for a leader.
    const settled = serving && role !== 'looking' ? applied : lastCommitOn(snapshot, commits)

    const before = latest.get(host)
    const isSynchronizing = !serving && before?.serving === false
    const copied = log.filter(
      (zxid) => before?.copied.includes(zxid) || (isSynchronizing && !isInLog(before, zxid)),
    )

    const view = { ...snapshot, commits, settled, copied }
    latest.set(host, view)
    return view
  })
}

/** The state of a transaction on a server; undefined if the server has not received it. */
export function stateOf(view: View, zxid: Zxid): EntryState | undefined {
  const isCommitted = isIn(view.commits, zxid)
  if (view.cut.includes(zxid)) return isCommitted ? 'lost' : 'cut'
  if (!isInLog(view, zxid)) return undefined
  // A follower may apply a commit before its own disk has the transaction.
  if (!isOnDisk(view, zxid)) return 'written'
  if (zxid > view.settled) return 'durable'
  return isCommitted ? 'applied' : 'diverged'
}

export function isInLog({ ranges }: ServerSnapshot, zxid: Zxid): boolean {
  return ranges.some(([first, last]) => first <= zxid && zxid <= last)
}

export function isOnDisk(snapshot: ServerSnapshot, zxid: Zxid): boolean {
  return zxid <= snapshot.durable && isInLog(snapshot, zxid)
}

function isIn(commits: View['commits'], zxid: Zxid): boolean {
  return zxid <= (commits.get(epochOf(zxid)) ?? 0n)
}

/** The last transaction on a server's disk that a leader has committed, or 0. */
function lastCommitOn({ ranges, durable }: ServerSnapshot, commits: View['commits']): Zxid {
  for (const [first, last] of ranges.toReversed()) {
    const end = min(min(last, durable), commits.get(epochOf(first)) ?? 0n)
    if (end >= first) return end
  }
  return 0n
}

function withCommitsOf(leader: ServerSnapshot, before: View['commits']): View['commits'] {
  const upTo = leader.committed > leader.applied ? leader.committed : leader.applied
  const added = leader.ranges
    .filter(([first]) => first <= upTo)
    .map(([first, last]) => [epochOf(first), min(last, upTo)] as const)
    .filter(([, zxid]) => !isIn(before, zxid))
  return added.length === 0 ? before : new Map([...before, ...added])
}

function min(a: Zxid, b: Zxid): Zxid {
  return a < b ? a : b
}
