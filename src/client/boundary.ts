/**
 * The inputs and outputs of the client's state machine: bytes, timers and API calls. A host passes
 * a {@link ClientEvent} to the machine and carries out each {@link ClientEffect} in order.
 */
import type { Millis, Note, Zxid } from '../kernel/index.ts'
import type { EventTypeName, KeeperStateName } from '../wire/index.ts'
import type { ServerAddress } from './host-list.ts'
import type { ClientRequest } from './operations.ts'

/** Identifies a connection. The machine counts from 1. */
export type ConnectionNumber = number
/** Identifies an API call, and the watch that its request sets. Never 0. */
export type Token = number

/** The client's timers. Each has at most one deadline. */
export type ClientTimer =
  /** The server has not answered the handshake within timeout / number of servers. */
  | 'connect'
  /** Sends a ping if nothing was sent in the last third of the timeout. */
  | 'ping'
  /** Sends an empty transaction if the holder of a lease needs a new proof of its session. */
  | 'heartbeat'
  /** Drops the connection if nothing was received in the last two thirds of the timeout. */
  | 'silence'
  /** Ends the session if nothing was received for four thirds of the timeout. */
  | 'expiry'
  /** All servers have been tried: a pause before the next round. */
  | 'reconnect'
  /** The server is read-only: time to ask another server whether it has a quorum. */
  | 'probe'
  /** The server has not answered closeSession. */
  | 'close'

/** A change to a watched znode or, with type `None`, a change of the session's state. */
export interface WatchedEvent {
  /** What has happened to the znode, such as `NodeDataChanged`. */
  readonly type: EventTypeName
  /** The state of the connection, such as `SyncConnected` or `Disconnected`. */
  readonly state: KeeperStateName
  /** The znode that has changed. Null for events of type None. */
  readonly path: string | null
  /**
   * The transaction that fired the watch; -1 from servers before 3.9 and for events of type None.
   */
  readonly zxid: Zxid
}

/** The inputs of the machine, from its host and from the API. */
export type ClientEvent =
  /** First event: start connecting. */
  | { readonly kind: 'start' }
  /** A `connect` has succeeded. */
  | { readonly kind: 'connected'; readonly connection: ConnectionNumber }
  /** The server's name resolves to this many addresses, which the host tries in turn. */
  | { readonly kind: 'resolved'; readonly connection: ConnectionNumber; readonly addresses: number }
  /** Bytes have arrived. They are valid only until the step returns. */
  | { readonly kind: 'data'; readonly connection: ConnectionNumber; readonly bytes: Uint8Array }
  /** The connection closed or failed. Events of earlier connections are ignored. */
  | { readonly kind: 'closed'; readonly connection: ConnectionNumber; readonly reason: string }
  | { readonly kind: 'timeout'; readonly timer: ClientTimer }
  /**
   * An API call. The token also identifies the watch that the request sets. With `sharesWatch`, the
   * machine reuses an equivalent earlier watch and names it in `settle`.
   */
  | {
      readonly kind: 'request'
      readonly token: Token
      readonly request: ClientRequest
      readonly sharesWatch?: boolean
    }
  /** Credentials to present now and on every later connection. */
  | {
      readonly kind: 'addAuth'
      readonly token: Token
      readonly scheme: string
      readonly auth: Uint8Array | null
    }
  /** These calls were aborted. Unsent requests are dropped, and replies are discarded. */
  | { readonly kind: 'abandon'; readonly tokens: Set<Token> }
  /** The watch has no listener any more. */
  | { readonly kind: 'unwatch'; readonly watch: Token; readonly path: string }
  /** `removeWatches` with `local`: forgets the watches even without a connection. */
  | { readonly kind: 'forgetWatches'; readonly path: string; readonly type: number }
  /** The program's first lease has begun, or its last one has ended. */
  | { readonly kind: 'heartbeats'; readonly areWanted: boolean }
  /** Replaces the list of servers. */
  | { readonly kind: 'setServers'; readonly servers: readonly ServerAddress[] }
  | { readonly kind: 'close'; readonly token: Token }
  /** An unexpected exception was thrown, so the client must give up its session. */
  | { readonly kind: 'broken'; readonly reason: string }

/**
 * The result of a call. `zxid` comes from the reply, and is -1 if there was none. `code` is a
 * KeeperException code. `maybeApplied` is true if the request had been sent.
 */
export type Outcome =
  | { readonly ok: true; readonly zxid: Zxid; readonly reply: unknown }
  | {
      readonly ok: false
      readonly zxid: Zxid
      readonly code: number
      readonly maybeApplied: boolean
      readonly detail: string
    }

/** The outputs of the machine. */
export type ClientEffect =
  | {
      readonly kind: 'connect'
      readonly connection: ConnectionNumber
      readonly host: string
      readonly port: number
    }
  | { readonly kind: 'send'; readonly connection: ConnectionNumber; readonly bytes: Uint8Array }
  | { readonly kind: 'close'; readonly connection: ConnectionNumber }
  | { readonly kind: 'setTimer'; readonly timer: ClientTimer; readonly delay: Millis }
  | { readonly kind: 'cancelTimer'; readonly timer: ClientTimer }
  /** A call has finished. `watch` is the earlier watch that this request shares, if any. */
  | {
      readonly kind: 'settle'
      readonly token: Token
      readonly outcome: Outcome
      readonly watch?: Token | undefined
    }
  /** These watches have fired. The one-shot watches among them are removed. */
  | {
      readonly kind: 'watchEvent'
      readonly watches: readonly Token[]
      readonly event: WatchedEvent
    }
  /** These persistent watches may have missed events, although the connection has not broken. */
  | { readonly kind: 'watchGap'; readonly watches: readonly Token[] }
  /**
   * The session's state has changed. Persistent watches get this event. If the session is over, all
   * watches get it.
   */
  | { readonly kind: 'sessionEvent'; readonly event: WatchedEvent }
  | Note
