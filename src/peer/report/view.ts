/**
 * A read-only view of a server, taken on request. Four-letter words, the AdminServer and metrics
 * are pure functions of it (`operations/`).
 */

import type { Epoch, Millis, SessionId, Sid, Zxid } from '../../kernel/index.ts'
import type { QuotaUse } from '../../tree/index.ts'
import type { PeerSettings } from '../settings.ts'
import type { Metrics } from './metrics.ts'

/** The mode that `srvr` prints. */
export type ServerMode = 'standalone' | 'leader' | 'follower' | 'observer' | 'read-only'

/** A server as an operator sees it at one moment. */
export interface ServerView {
  readonly settings: PeerSettings
  readonly mode: ServerMode | null
  /**
   * The role and its phase, such as `following - broadcast`. Source:
   * `QuorumPeer.getDetailedPeerState`.
   */
  readonly peerState: string
  /** The current leader, which may be this server. Null if there is none. */
  readonly leader: Sid | null
  /**
   * When the server began to serve, on the clock of `Now.elapsed`; meaningless while it does not.
   */
  readonly servingSince: Millis
  /** The last transaction that was applied to the tree. */
  readonly lastZxid: Zxid
  /**
   * The two epochs on its disk: the one that it has promised to follow, and the one whose history
   * it has.
   */
  readonly epochs: { readonly accepted: Epoch; readonly current: Epoch }
  readonly tree: TreeView
  /** Estimates in bytes: the database, its budget, and the watches. */
  readonly memory: {
    readonly database: number
    readonly databaseLimit: number
    readonly watches: number
  }
  readonly traffic: TrafficView
  /** Sessions known to the whole ensemble. */
  readonly globalSessions: number
  /** Sessions known to this server alone. */
  readonly localSessions: number
  /** Connections on the client port, in the order in which they came. */
  readonly connections: readonly ConnectionView[]
  /** Null unless this server leads. */
  readonly leading: LeadingView | null
  /** The ensemble's configuration as text (`formatConfiguration`); null for a standalone server. */
  readonly membership: string | null
  /**
   * Phase of the protocol: election, discovery, synchronization or broadcast; empty for a
   * standalone server.
   */
  readonly zabState: string
  /**
   * The last durable snapshot of this process, with `at` in ms since 1970. Null before the first.
   */
  readonly lastSnapshot: { readonly zxid: Zxid; readonly at: Millis } | null
  /** Syncs of the log that took longer than `fsync.warningthresholdms`. */
  readonly slowSyncs: number
  /** The live counters and summaries. */
  readonly metrics: Metrics
  readonly traceMask: bigint
  /** Long lists, which are built only on demand. */
  readonly lists: ListsView
}

/** Lists that grow with the number of sessions, ephemeral znodes or watches. */
export interface ListsView {
  /**
   * Sessions by the moment at which they expire, on the clock of `Now.elapsed`; null for a learner,
   * which does not know.
   */
  readonly sessionExpiry: () => readonly (readonly [Millis, readonly SessionId[]])[] | null
  /** The sessions of the whole ensemble with their timeouts. */
  readonly globalSessions: () => readonly (readonly [SessionId, Millis])[]
  /** The ephemeral nodes of every session that has any. */
  readonly ephemerals: () => readonly (readonly [SessionId, readonly string[]])[]
  /**
   * Connections by the moment at which they would be closed for silence, with their sessions (0 for
   * none).
   */
  readonly connectionExpiry: () => readonly (readonly [Millis, readonly ConnectionView[]])[]
  /** The data watches. */
  readonly watches: () => WatchesView
  /** The leader's uncommitted proposals, oldest first, each with the servers that have acked it. */
  readonly proposals: () => readonly (readonly [Zxid, readonly Sid[]])[]
  /** Digests of the tree after certain transactions, the oldest first. */
  readonly digests: () => readonly { readonly zxid: Zxid; readonly digest: bigint }[]
}

/**
 * The table of data watches: those of exists and getData, and the data part of persistent watches.
 * Source: `DataTree.getWatches`.
 */
export interface WatchesView {
  readonly connections: number
  readonly paths: number
  readonly watches: number
  /** The two lists are built when they are read. */
  readonly byPath: readonly (readonly [string, readonly SessionId[]])[]
  readonly bySession: readonly (readonly [SessionId, readonly string[]])[]
}

/** The size of the database. */
export interface TreeView {
  readonly znodes: number
  /** Bytes of paths and data. Source: `DataTree.approximateDataSize`. */
  readonly dataSize: number
  readonly ephemerals: number
  /** Data and child watches. */
  readonly watches: number
  /** Quotas by the first component of their paths. */
  readonly quotas: ReadonlyMap<string, QuotaUse>
}

/**
 * Counted since the server started to serve; latencies are in ms from a request's arrival to its
 * reply.
 */
export interface TrafficView {
  readonly packetsReceived: number
  readonly packetsSent: number
  /** Requests in flight. */
  readonly outstanding: number
  readonly latency: LatencyView
  /** The number of failed authentications. */
  readonly authFailed: number
  /** Connections without a client certificate, from this machine and from others. */
  readonly nonMtlsLocal: number
  readonly nonMtlsRemote: number
  /** The probability with which the connection throttle drops a connection. */
  readonly dropProbability: number
  /** The sizes of replies in bytes; -1 before the first. */
  readonly responseSize: SizesView
}

/** The last, smallest and largest size in bytes. -1 before the first. Source: `BufferStats`. */
export interface SizesView {
  readonly last: number
  readonly min: number
  readonly max: number
}

/** All 0 before the first request. */
export interface LatencyView {
  readonly min: Millis
  readonly max: Millis
  readonly total: Millis
  readonly count: number
}

/** One client connection. Source: `ServerCnxn.dumpConnectionInfo`. */
export interface ConnectionView {
  readonly remoteAddress: string
  readonly remotePort: number
  /** Whether the server is reading from it at the moment. */
  readonly reading: boolean
  /** Requests without a reply so far. */
  readonly outstanding: number
  readonly packetsReceived: number
  readonly packetsSent: number
  /** Null before the handshake. */
  readonly session: ConnectionSessionView | null
}

/** The session of a connection, and the statistics of its requests. */
export interface ConnectionSessionView {
  readonly sessionId: SessionId
  readonly timeout: Millis
  /** When the connection was made, in ms since 1970. */
  readonly established: Millis
  /**
   * Short form of the last operation, such as `GETD`. Source: `Request.op2String`, `ServerCnxn`.
   */
  readonly lastOperation: string
  /** The client's number of its last request. */
  readonly lastCxid: number
  /** Zxid of the last reply; -1 before any. */
  readonly lastZxid: Zxid
  /** When the last reply was sent, on the clock of `Now.elapsed`. */
  readonly lastResponse: Millis
  readonly lastLatency: Millis
  readonly latency: LatencyView
}

/** The statistics that only a leader has. */
export interface LeadingView {
  /** When it began to lead, on the clock of `Now.elapsed`. */
  readonly since: Millis
  /** The last transaction that a quorum has on disk. */
  readonly lastCommitted: Zxid
  /** Connected learners of any kind, in sync or not. */
  readonly learners: number
  readonly syncedFollowers: number
  /** The synced followers that a reconfiguration has removed, or has not added yet. */
  readonly syncedNonVotingFollowers: number
  readonly syncedObservers: number
  /** Sync requests that wait for a proposal. */
  readonly pendingSyncs: number
  /** Bytes of proposals; -1 before the first. */
  readonly proposalSize: SizesView
  /** Observers in sync. */
  readonly observers: readonly Sid[]
}
