/** The options of a client and of its calls. */
import type { Millis, Note, SessionId, Zxid } from '../kernel/index.ts'
import type { ACL, CreateModeName } from '../wire/index.ts'
import type { Data } from './arguments.ts'
import type { ServerAddress } from './host-list.ts'
import type { ConnectionState, SaslLogin, SessionState } from './state.ts'

/** The options of a client. Only `servers` is required. */
export interface ClientOptions {
  /**
   * The connect string `host:port[,host:port…][/chroot]`, or an array of servers. The default port
   * is 2181. The chroot is the node that this client sees as `/`. If it is missing, every call
   * rejects with NONODE; `zk.create('/', { parents: true })` creates it.
   */
  readonly servers: string | readonly string[]
  /**
   * The session timeout to request, in ms (default 30 000). The servers clamp it to between 2 and
   * 20 ticks, which is 6 to 60 s with the default tick of 3 s: see `state().timeout`. If a program
   * crashes, its session ends a little later than this.
   */
  readonly timeout?: Millis | undefined
  /** Whether to accept a read-only server, which has lost its quorum (default false). */
  readonly canBeReadOnly?: boolean | undefined
  /** A session to take over from another client, which must have stopped using it. */
  readonly session?: SessionCredentials | undefined
  /** Credentials to present from the first connection on. */
  readonly auth?: readonly AuthInfo[] | undefined
  /**
   * The ACL of every node that this client creates without an `acl`, including the nodes of
   * recipes. The default, `OPEN_ACL_UNSAFE`, gives all permissions to every client.
   */
  readonly defaultAcl?: readonly ACL[] | undefined
  /**
   * A user to log in by SASL's DIGEST-MD5 on every connection. A refusal ends the client with
   * AUTHFAILED.
   */
  readonly sasl?: SaslLogin | undefined
  /**
   * Receives the client's log messages: `{ name, text, … }`, such as `connection-lost`. If nothing
   * happens and no error comes, pass `log: console.log`. The diagnostics channel `zookeeper:client`
   * carries the same messages.
   */
  readonly log?: ((note: Note) => void) | undefined
  /**
   * How many requests may be queued or in flight (default 65 536). Further requests reject with
   * CONNECTIONLOSS.
   */
  readonly queueLimit?: number | undefined
  /**
   * The longest frame to accept from a server and to send to one, in bytes (1 048 575, as
   * `jute.maxbuffer`). A longer request is refused with MARSHALLINGERROR and not sent.
   */
  readonly maxFrameLength?: number | undefined
}

/** The id and password of a session. */
export interface SessionCredentials {
  /** The id that a server has given the session. */
  readonly sessionId: SessionId
  /** The 16 bytes that the server has sent with the id. */
  readonly passwd: Uint8Array
}

/** An identity to present to servers. */
export interface AuthInfo {
  /** The kind of credentials, such as `digest`. */
  readonly scheme: string
  /** The credentials, such as `user:password`. */
  readonly auth: Data
}

/**
 * The option that every call takes: a signal. If you abort before the request is sent, it is never
 * sent. If you abort later, the server may still carry it out.
 */
export interface CallOptions {
  /** Aborts the call, which rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

/**
 * The options of `release`, `ack` and `close`. These methods also serve as callbacks, so they
 * ignore any argument that has no `signal`.
 */
export type CleanUpOptions = CallOptions | NonNullable<unknown> | null

/** The signal in the argument of `release`, `ack` or `close`, if there is one. */
export function cleanUpOptions(options?: CleanUpOptions): CallOptions {
  const signal = (options as CallOptions | null | undefined)?.signal
  return typeof signal?.addEventListener === 'function' ? { signal } : {}
}

/** The options of a write that can depend on the node's version. */
export interface VersionOptions extends CallOptions {
  /** The version that the node must have. The default, -1, matches any version. */
  readonly version?: number | undefined
}

/** The options of a read. */
export interface ReadOptions extends CallOptions {
  /** Whether to set a one-shot watch: the result then has a promise `watch`. */
  readonly watch?: boolean | undefined
}

/** The options of a read that sets a one-shot watch. */
export interface WatchOptions extends ReadOptions {
  readonly watch: true
}

/** The properties of a new node. */
export interface CreateFields {
  /** The node's data. It is empty when left out. */
  readonly data?: Data | undefined
  /** The kind of node, such as EPHEMERAL (default PERSISTENT). */
  readonly mode?: CreateModeName | undefined
  /** Which clients may do what with the node. The client's `defaultAcl` when left out. */
  readonly acl?: readonly ACL[] | undefined
  /** For the TTL modes: the node is deleted after this many ms without changes or children. */
  readonly ttl?: Millis | undefined
}

/** The options of `create`. */
export interface CreateOptions extends CreateFields, CallOptions {
  /**
   * Also creates missing ancestors, as empty persistent nodes with the client's `defaultAcl`. That
   * takes several requests, so later calls may overtake this one.
   */
  readonly parents?: boolean | undefined
}

/** The options of `addWatch`. */
export interface AddWatchOptions extends CallOptions {
  /**
   * PERSISTENT: the node and the list of its children. PERSISTENT_RECURSIVE, the default: the node
   * and everything below it.
   */
  readonly mode?: 'PERSISTENT' | 'PERSISTENT_RECURSIVE' | undefined
  /** How many events are buffered for a slow reader (default 10 000). */
  readonly bound?: number | undefined
  /**
   * Called if the loop may have missed changes although the connection has not broken. On Apache
   * ZooKeeper 3.6 to 3.8, that happens when this client sets or removes another kind of watch at
   * the path.
   */
  readonly onGap?: (() => void) | undefined
}

/** A change to the ensemble's membership. */
export interface ReconfigureOptions extends CallOptions {
  /** Servers to add, as `server.N=…` lines with commas between them. */
  readonly joining?: string | undefined
  /** Servers to remove: their ids with commas between them. */
  readonly leaving?: string | undefined
  /** The complete new membership, instead of `joining` and `leaving`. */
  readonly members?: string | undefined
  /** The version that the current configuration must have. The default, -1, matches any version. */
  readonly fromConfig?: bigint | undefined
}

/** The options of `removeWatches`. */
export interface RemoveWatchesOptions extends CallOptions {
  /**
   * The type of the watches to remove (default Any). Persistent and PersistentRecursive need a
   * server from 3.9 on.
   */
  readonly type?: 'Children' | 'Data' | 'Any' | 'Persistent' | 'PersistentRecursive' | undefined
  /** Whether to forget the watches even without a connection (default false). */
  readonly local?: boolean | undefined
}

/** What a program should do in the current state. */
export type Advice =
  /** The client's server answers. While the client holds a lease: the session is alive. */
  | 'proceed'
  /**
   * Do not act as a lock holder or leader until the connection is back: the session may have
   * expired.
   */
  | 'wait'
  /** The session is over, and its locks are lost. Create a new client and start again. */
  | 'start over'

/** The state of a client at one moment. */
export interface ClientState {
  /** The state of the network connection. */
  readonly connection: ConnectionState
  /** The state of the session. */
  readonly session: SessionState
  /**
   * What to do. It is also `wait` whenever the session may have expired unnoticed: after a long
   * pause of this process, or if the client holds a lease and its writes are not committed.
   */
  readonly advice: Advice
  /** The session's id. It is 0 until the first server has answered. */
  readonly sessionId: SessionId
  /** The negotiated timeout in ms. Before the first connection, the requested timeout. */
  readonly timeout: Millis
  /** The server that the client is connected or connecting to. */
  readonly server: ServerAddress | null
  /** The latest zxid in a reply. A server that is behind it refuses this client. */
  readonly lastZxidSeen: Zxid
}

/** The advice for each state of the session. */
export const adviceFor: Record<SessionState, Advice> = {
  CONNECTED: 'proceed',
  SUSPENDED: 'wait',
  LOST: 'start over',
}
