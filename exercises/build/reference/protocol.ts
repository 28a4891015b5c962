/** What the servers say to each other, and the rules that all roles share. */
import type { Kit, Txn, Vote, WriteRequest } from '../kit.ts'

export type Message =
  // Election.
  | Vote
  // Discovery: a quorum promises to follow no leader of an earlier epoch.
  | { kind: 'FOLLOWERINFO'; acceptedEpoch: number }
  | { kind: 'LEADERINFO'; epoch: number }
  | { kind: 'ACKEPOCH'; isNewPromise: boolean; currentEpoch: number; lastZxid: bigint }
  // Synchronization: the follower makes its log equal to the leader's.
  | { kind: 'NEWLEADER'; epoch: number; truncateTo: bigint; txns: Txn[] }
  // Broadcast. An ACK or a COMMIT also covers all earlier zxids.
  | { kind: 'REQUEST'; session: bigint; request: WriteRequest }
  | { kind: 'PROPOSAL'; txn: Txn }
  | { kind: 'ACK'; zxid: bigint }
  | { kind: 'COMMIT'; zxid: bigint }
  // The leader sends it at each tick. A follower answers with the sessions that it has heard from.
  | { kind: 'PING'; sessions: bigint[] }

/** How long a server waits for a silent peer, in ms. It is well below a session's timeout. */
export const PEER_TIMEOUT = 2000

/** Any two quorums share a server. Every guarantee of Zab rests on this. */
export function isQuorum(kit: Kit, count: number): boolean {
  return count > kit.servers.length / 2
}

/** How recent a log is. `epoch` is the currentEpoch of its server. */
interface Position {
  readonly epoch: number
  readonly zxid: bigint
}

export function isAhead(a: Position, b: Position): boolean {
  return a.epoch === b.epoch ? a.zxid > b.zxid : a.epoch > b.epoch
}

/** The transactions of the log that come after this zxid. */
export function logAfter({ disk }: Kit, zxid: bigint): Txn[] {
  return disk.log.slice(disk.log.findLastIndex((txn) => txn.zxid <= zxid) + 1)
}
