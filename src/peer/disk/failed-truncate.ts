/**
 * What a server says of its history after a leader has told it to cut the log where it cannot.
 *
 * The log can be cut only behind a snapshot, and a server that has taken a leader's database has no older one. If that database, or
 * what was logged after it, was never committed, the next leader orders a cut before it. The server needs a snapshot instead, and there
 * is no packet with which to ask for one. But each leader, Java's too, sends a snapshot to a server that is at the start of an epoch
 * which the leader's history does not have. So that is what the server says, once: that it is at the start of the epoch after its last
 * transaction.
 *
 * Nothing acknowledged is lost by it. The server says that it is further than it is, so no leader that lacks something is taken for
 * complete because of it: at worst one turns the server away, and the next time it says the truth again. Its files stay until the snapshot
 * is durable.
 */
import { epochOf, makeZxid, type Zxid } from '../../kernel/index.ts'

/** The position to report instead of `lastZxid`. Source: `LearnerHandler.syncFollower`, `isPeerNewEpochZxid`. */
export function positionForSnapshot(lastZxid: Zxid): Zxid {
  return makeZxid(epochOf(lastZxid) + 1n, 0n)
}
