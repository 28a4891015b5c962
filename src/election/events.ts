/** The events and effects of the two machines in this folder: the election and its connections. */
import type { Epoch, Note, Sid, Zxid } from '../kernel/index.ts'
import type { EnsembleConfiguration } from '../quorum/index.ts'
import type { InitialMessage, Notification, ServerState } from '../wire/index.ts'

/** A server's choice of leader. Source: `Vote`. */
export interface Vote {
  readonly leader: Sid
  readonly zxid: Zxid
  /** The round. Unlike an epoch, it is never persisted, and starts again when the server does. */
  readonly electionEpoch: bigint
  /** The epoch of the candidate. */
  readonly peerEpoch: Epoch
  /** The state of the server that cast the vote. */
  readonly state: ServerState
  /** Version of the notification that carried it. */
  readonly version: number
}

/**
 * `notification`: time to send the vote again. `finalizeWait`: the wait for a better vote is over.
 */
export type ElectionTimer = 'notification' | 'finalizeWait'

/** The input of the election. */
export type ElectionEvent =
  /** Starts an election. A server that must not lead passes `NO_SID` and minimum values. */
  | {
      readonly kind: 'lookForLeader'
      readonly leader: Sid
      readonly zxid: Zxid
      readonly peerEpoch: Epoch
    }
  | { readonly kind: 'notification'; readonly from: Sid; readonly notification: Notification }
  /**
   * `delivered`: at least one notification has left this server (`haveDelivered` of the
   * connections).
   */
  | { readonly kind: 'timeout'; readonly timer: ElectionTimer; readonly delivered: boolean }
  /**
   * The leader of this server is established: from now on its vote names this epoch. Source:
   * `QuorumPeer.updateElectionVote`.
   */
  | { readonly kind: 'established'; readonly epoch: Epoch }
  /** The configuration has changed, or `next` has been proposed (null if none is). */
  | {
      readonly kind: 'configured'
      readonly configuration: EnsembleConfiguration
      readonly next: EnsembleConfiguration | null
    }
  /**
   * The reconfiguration `zxid` has designated a leader, so no election is needed. Source:
   * `QuorumPeer.updateVote`.
   */
  | { readonly kind: 'appointed'; readonly leader: Sid; readonly zxid: Zxid }
  /** This server has left its role, or stops. It is silent until its next election begins. */
  | { readonly kind: 'withdraw' }

/** The output of the election. */
export type ElectionEffect =
  /** Never addressed to this server, which counts its own vote directly. */
  | { readonly kind: 'sendNotification'; readonly to: Sid; readonly notification: Notification }
  /** Try to reach every server for which a notification waits. */
  | { readonly kind: 'connectAll' }
  /**
   * Another server has sent a newer active configuration. The election must start again with it.
   */
  | { readonly kind: 'learned'; readonly configuration: EnsembleConfiguration }
  /** The election is over and this server's role is decided. */
  | {
      readonly kind: 'elected'
      readonly state: Exclude<ServerState, 'LOOKING'>
      readonly vote: Vote
    }
  | { readonly kind: 'setTimer'; readonly timer: ElectionTimer; readonly delay: number }
  | { readonly kind: 'cancelTimer'; readonly timer: ElectionTimer }
  | Note

/** Identifies an election connection. The peer chooses the number. */
export type ElectionConnection = number

/** The input of the connections machine. */
export type CnxEvent =
  /** Queues a notification in place of any older one, and connects if necessary. */
  | { readonly kind: 'toSend'; readonly sid: Sid; readonly notification: Notification }
  | { readonly kind: 'connectAll' }
  /** A connection was accepted. Its initial message has not arrived yet. */
  | { readonly kind: 'accepted'; readonly connection: ElectionConnection }
  /** An accepted connection has introduced itself. */
  | {
      readonly kind: 'introduced'
      readonly connection: ElectionConnection
      readonly message: InitialMessage
    }
  /** The answer to `connect`. */
  | { readonly kind: 'connected'; readonly sid: Sid; readonly connection: ElectionConnection }
  | { readonly kind: 'connectFailed'; readonly sid: Sid; readonly reason: string }
  | {
      readonly kind: 'received'
      readonly connection: ElectionConnection
      readonly notification: Notification
    }
  | { readonly kind: 'closed'; readonly connection: ElectionConnection }
  | { readonly kind: 'timeout'; readonly timer: 'handshake' }
  /** Forgets all notifications, so that a new connection does not repeat an outdated one. */
  | { readonly kind: 'withdraw' }
  /** Closes all connections for good. Source: `QuorumCnxManager.halt`. */
  | { readonly kind: 'halt' }

/** The output of the connections machine. */
export type CnxEffect =
  /**
   * Opens a connection; `connected` or `connectFailed` follows. `addresses` are the `host:port`
   * pairs from that server's initial message. If they are empty, the configured ones are used.
   */
  | { readonly kind: 'connect'; readonly sid: Sid; readonly addresses: readonly string[] }
  | {
      readonly kind: 'introduce'
      readonly connection: ElectionConnection
      readonly message: InitialMessage
    }
  | {
      readonly kind: 'send'
      readonly connection: ElectionConnection
      readonly notification: Notification
    }
  | { readonly kind: 'close'; readonly connection: ElectionConnection; readonly reason: string }
  /** A notification for the election. */
  | { readonly kind: 'deliver'; readonly from: Sid; readonly notification: Notification }
  | { readonly kind: 'setTimer'; readonly timer: 'handshake'; readonly delay: number }
  | { readonly kind: 'cancelTimer'; readonly timer: 'handshake' }
  | Note
