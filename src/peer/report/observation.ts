/**
 * The facts that a server reports to the simulator's checkers, at the moment when they become true.
 * The server's behaviour never depends on whether there is an observer. The names follow the
 * recorded events in the TLA+ specifications of Zab.
 */
import type { Epoch, Sid, Zxid } from '../../kernel/index.ts'
import type { EpochFile } from '../../zab/index.ts'

/** The roles in which a server serves clients. */
export type ServingRole = 'standalone' | 'leader' | 'follower' | 'observer'

/** A fact about one server. */
export type Observation =
  /** The election has ended for this server. `leader` may be the server itself. */
  | { readonly kind: 'elected'; readonly leader: Sid }
  /** An epoch file is durable. */
  | { readonly kind: 'epochWritten'; readonly file: EpochFile; readonly epoch: Epoch }
  /**
   * This server leads this epoch: a quorum has acknowledged it and the leader's own currentEpoch is
   * durable.
   */
  | { readonly kind: 'established'; readonly epoch: Epoch }
  /**
   * The database was replaced as a whole: by what the disk holds, or by a snapshot of the leader.
   * `zxid` is its position.
   */
  | { readonly kind: 'restored'; readonly from: 'disk' | 'leader'; readonly zxid: Zxid }
  /** A transaction was put into the log, in the order of the log. Not durable yet. */
  | { readonly kind: 'appended'; readonly zxid: Zxid; readonly bytes: Uint8Array }
  /** The log is durable up to and including this zxid. */
  | { readonly kind: 'flushed'; readonly zxid: Zxid }
  /** The log was truncated durably. It ends at or before this zxid. */
  | { readonly kind: 'truncated'; readonly zxid: Zxid }
  /**
   * This server serves clients from now on; `zxid` is the last transaction that its database
   * contains, all of them committed.
   */
  | {
      readonly kind: 'serving'
      readonly role: ServingRole
      readonly epoch: Epoch
      readonly zxid: Zxid
    }
  /** A transaction was applied to the database. */
  | { readonly kind: 'applied'; readonly zxid: Zxid; readonly bytes: Uint8Array }
  /** After this transaction, the tree's digest was not the expected one. */
  | { readonly kind: 'digestMismatch'; readonly zxid: Zxid }
  /** This server serves, but has refused a client's ConnectRequest. */
  | { readonly kind: 'clientRefused'; readonly lastZxidSeen: Zxid }
  /** This server has stopped serving. It looks for a leader again, or exits. */
  | { readonly kind: 'stoppedServing' }
  /** A restore is over. `isInForce` is true if the operator is told that it has succeeded. */
  | { readonly kind: 'restoreEnded'; readonly isInForce: boolean }
  /** This server has found that its history is not the ensemble's, and no longer votes. */
  | { readonly kind: 'withdrew' }

/** Receives the observations of one server. */
export type Observer = (observation: Observation) => void
