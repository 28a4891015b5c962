/**
 * The kit: all that your server can use. It turns sockets, bytes, timers and files into method
 * calls. The rules of ZooKeeper are yours to write.
 *
 * Your `main.ts` exports `start(kit: Kit): Program`. The kit calls it each time the process starts,
 * and then calls the methods of your program, one at a time. No method of the kit calls you back
 * before it returns.
 */

// Stage 1: clients, requests and transactions.

/** Your server. Only `onRequest` is needed from the start. */
export interface Program<M extends Message = Message> {
  onRequest(client: Client, request: Request): void
  /** A client's connection has ended. Not called if you closed it yourself. */
  onClientClosed?(client: Client): void
  /** Stage 3. Called every 100 ms. */
  onTick?(): void
  /** Stage 5. A message on a link. This is also how you learn of a link that a peer has opened. */
  onLinkMessage?(link: Link<M>, message: M): void
  /** Stage 5. A link has ended, or could not be opened. Not called if you closed it yourself. */
  onLinkClosed?(link: Link<M>): void
  /** Stage 6. A message that another server has sent with `kit.send`. */
  onMessage?(from: number, message: M): void
}

/** `M` is the type of the messages that your servers send to each other. */
export interface Kit<M extends Message = Message> {
  /** This server's id: 1, 2, 3 … */
  readonly id: number
  /** The ids of all servers, including this one. */
  readonly servers: readonly number[]
  /** A clock for timeouts, in ms. It never goes back. Other servers' clocks show other values. */
  readonly now: number
  /** The time of day, in ms since 1970. Use it for `Txn.time`, and for nothing else. */
  readonly timeOfDay: bigint
  /** Stage 2. */
  readonly disk: Disk
  /** Stage 5. Opens a link to another server. You can send on it at once. */
  connect(to: number): Link<M>
  /**
   * Stage 5. Call it with 'leader' or 'follower' when this server is ready to answer clients, and
   * with 'looking' when it stops. The grader uses this to find the leader.
   */
  announce(role: 'leader' | 'follower' | 'looking'): void
  /** Stage 6. Sends a message without a link. It may arrive late, or never. */
  send(to: number, message: M): void
  /** Adds a line of your own to the diagram of a failure, or to the output of a real server. */
  log(text: string): void
}

/** One connection of a client. A client that reconnects is a new `Client` with the same session. */
export interface Client {
  readonly session: bigint
  /**
   * Answers a request. Answer the requests of a connection in the order in which they came.
   * @param zxid for a write, the zxid of its transaction; otherwise the last zxid in your tree
   */
  reply(request: Request, zxid: bigint, result?: Result): void
  /** Stage 4. Sends a watch event. */
  notify(type: EventType, path: string): void
  /** Closes the connection. After that, `reply` and `notify` do nothing. */
  close(): void
}

/**
 * `xid` identifies a write within its connection. Clients count from 0 or 1, and some start again
 * on each connection. For `createSession` and `resumeSession`, the kit draws one of a billion
 * negative xids at random, so that xid can stand for the connection. No client sends the xid -1.
 */
export type Request = WriteRequest | ReadRequest

/** The requests that become transactions. A `version` of -1 matches every version. */
export type WriteRequest = { readonly xid: number } & (
  | {
      readonly op: 'create'
      readonly path: string
      readonly data: Uint8Array
      readonly sequential: boolean
      readonly ephemeral: boolean
    }
  | {
      readonly op: 'setData'
      readonly path: string
      readonly data: Uint8Array
      readonly version: number
    }
  | { readonly op: 'delete'; readonly path: string; readonly version: number }
  | { readonly op: 'sync'; readonly path: string }
  // Every connection begins with one of the next two. The timeout is in ms.
  | { readonly op: 'createSession'; readonly timeout: number }
  | { readonly op: 'resumeSession'; readonly timeout: number; readonly lastZxidSeen: bigint }
  | { readonly op: 'closeSession' }
)

/** The requests that a server answers from its own tree. */
export type ReadRequest = { readonly xid: number } & (
  | {
      readonly op: 'exists' | 'getData' | 'getChildren'
      readonly path: string
      readonly watch: boolean
    }
  | { readonly op: 'ping' }
  // Stage 4: the watches that a client had on its previous connection.
  | {
      readonly op: 'setWatches'
      readonly lastZxidSeen: bigint
      readonly dataWatches: readonly string[]
      readonly existWatches: readonly string[]
      readonly childWatches: readonly string[]
    }
  // A bad path, or an operation that the kit leaves out, such as multi. Reply with this error.
  | { readonly op: 'invalid'; readonly error: ErrorName }
)

const WRITES: ReadonlySet<Request['op']> = new Set([
  'create',
  'setData',
  'delete',
  'sync',
  'createSession',
  'resumeSession',
  'closeSession',
])

export function isWrite(request: Request): request is WriteRequest {
  return WRITES.has(request.op)
}

/**
 * Either `error`, or the fields that the operation needs. Other fields are ignored.
 *
 *     create   path, stat      exists, setData   stat
 *     getData  data, stat      getChildren       children, stat
 */
export interface Result {
  readonly error?: ErrorName | undefined
  readonly path?: string | undefined
  readonly data?: Uint8Array | undefined
  /** Names, not paths, in any order. */
  readonly children?: readonly string[] | undefined
  readonly stat?: Stat | undefined
}

export type ErrorName =
  | 'NONODE'
  | 'NODEEXISTS'
  | 'BADVERSION'
  | 'NOTEMPTY'
  | 'NOCHILDRENFOREPHEMERALS'
  | 'SESSIONEXPIRED'
  | 'SESSIONMOVED'
  | 'BADARGUMENTS'
  | 'UNIMPLEMENTED'

/** What a client sees of a znode, besides its data. */
export interface Stat {
  /** The zxid and the time of the transaction that created it. */
  readonly czxid: bigint
  readonly ctime: bigint
  /** The same for its last setData. At first, they equal czxid and ctime. */
  readonly mzxid: bigint
  readonly mtime: bigint
  /** The zxid that last created or deleted one of its children. At first, it equals czxid. */
  readonly pzxid: bigint
  /** How often its data was set. */
  readonly version: number
  /** How often a child was created or deleted. */
  readonly cversion: number
  /** The session that it belongs to; 0n if it is not ephemeral. */
  readonly ephemeralOwner: bigint
  readonly dataLength: number
  readonly numChildren: number
}

/** A transaction: a change with its place in the history, and the request that caused it. */
export type Txn = Change & {
  readonly zxid: bigint
  readonly time: bigint
  readonly session: bigint
  /** Lets the client's server find the request. The client never sees this field. */
  readonly xid: number
}

/** The result of a write. It holds no conditions: everything has been checked and computed. */
export type Change =
  | {
      readonly kind: 'create'
      /** Includes the sequence number, if there is one. */
      readonly path: string
      readonly data: Uint8Array
      readonly ephemeral: boolean
      /** How many children were ever created under the parent, including this one. */
      readonly parentCreations: number
    }
  | {
      readonly kind: 'setData'
      readonly path: string
      readonly data: Uint8Array
      /** The version after the change. */
      readonly version: number
    }
  | { readonly kind: 'delete'; readonly path: string }
  | { readonly kind: 'error'; readonly error: ErrorName }
  | { readonly kind: 'noop' }
  | { readonly kind: 'createSession'; readonly timeout: number }
  | { readonly kind: 'closeSession'; readonly ephemerals: readonly string[] }

/** `/a` for `/a/b`, and `/` for `/a`. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/'
}

/** `b` for `/a/b`. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

// Stage 2: the disk.

/**
 * The fields show each change at once. But a change survives a power cut for sure only after a
 * `sync`. A power cut keeps the first few of the other changes, in order, and loses the rest.
 */
export interface Disk {
  /** The transactions, oldest first. */
  readonly log: readonly Txn[]
  /** The zxid of the last transaction. If the log is empty: 0n, or the zxid of the snapshot. */
  readonly lastZxid: bigint
  /** The zxid must be greater than `lastZxid`. */
  append(txn: Txn): void
  /** Calls `done` when all changes so far are durable. Callbacks run in the order of the calls. */
  sync(done: () => void): void

  /** Stage 6. True while a `sync` is waiting for the disk. */
  readonly isSyncing: boolean

  /** Stage 7. Removes the transactions whose zxid is greater than this one. */
  truncate(zxid: bigint): void
  /** Stage 7. Two numbers that you can read and assign. Both are 0 on a new disk. */
  acceptedEpoch: number
  currentEpoch: number

  /** Stage 8. The state before the first transaction of the log. */
  readonly snapshot: Snapshot
  /** Stage 8. Takes over a leader's snapshot and empties the log, as one change. */
  install(snapshot: Snapshot): void
}

// Stage 4: watches.

export type EventType = 'NodeCreated' | 'NodeDeleted' | 'NodeDataChanged' | 'NodeChildrenChanged'

// Stage 5: other servers.

/** Plain data: objects, arrays, maps, sets, numbers, bigints, strings, bytes. It is copied. */
export interface Message {
  readonly kind: string
}

/**
 * A TCP connection between two servers. Messages arrive in order and without gaps, but they can
 * take any time. When a link ends, the last messages may be lost. If the other server loses its
 * power or its network, the link just goes silent.
 */
export interface Link<M extends Message = Message> {
  /** The id of the server at the other end. */
  readonly peer: number
  /** Does nothing if the link has ended. */
  send(message: M): void
  /** You get no more messages from this link. */
  close(): void
}

// Stage 7: epochs.

/** A zxid has the epoch in its upper 32 bits, and a counter in its lower 32 bits. */
export function makeZxid(epoch: number, counter: number): bigint {
  return (BigInt(epoch) << 32n) | BigInt(counter)
}

export function epochOf(zxid: bigint): number {
  return Number(zxid >> 32n)
}

// Stage 8: ZooKeeper's own messages. The kit translates them to and from ZooKeeper's bytes.

/** What `kit.send` carries. */
export interface Vote {
  readonly kind: 'VOTE'
  /** The state of the sender. */
  readonly state: 'LOOKING' | 'FOLLOWING' | 'LEADING'
  readonly round: number
  /** The server that it votes for, and that server's epoch and last zxid. */
  readonly leader: number
  readonly epoch: number
  readonly zxid: bigint
}

/** What a link carries. */
export type Packet =
  | { readonly kind: 'FOLLOWERINFO'; readonly acceptedEpoch: number }
  | { readonly kind: 'LEADERINFO'; readonly epoch: number }
  | { readonly kind: 'ACKEPOCH'; readonly currentEpoch: number; readonly lastZxid: bigint }
  | { readonly kind: 'DIFF' }
  | { readonly kind: 'TRUNC'; readonly zxid: bigint }
  | { readonly kind: 'SNAP'; readonly snapshot: Snapshot }
  | { readonly kind: 'NEWLEADER'; readonly epoch: number }
  | { readonly kind: 'UPTODATE' }
  | { readonly kind: 'PROPOSAL'; readonly txn: Txn }
  | { readonly kind: 'ACK'; readonly zxid: bigint }
  | { readonly kind: 'COMMIT'; readonly zxid: bigint }
  | { readonly kind: 'PING'; readonly sessions: readonly SessionInfo[] }
  | { readonly kind: 'REQUEST'; readonly session: bigint; readonly request: Request }
  | { readonly kind: 'SYNC' }
  | { readonly kind: 'REVALIDATE'; readonly session: bigint; readonly timeout: number }
  | { readonly kind: 'REVALIDATED'; readonly session: bigint; readonly valid: boolean }

export interface SessionInfo {
  readonly session: bigint
  readonly timeout: number
}

/** A whole tree. It has all transactions up to `zxid`, and may have parts of later ones. */
export interface Snapshot {
  readonly zxid: bigint
  readonly sessions: readonly SessionInfo[]
  /** Parents come before their children. The first is `/`. */
  readonly znodes: readonly SnapshotZnode[]
}

export interface SnapshotZnode extends Omit<Stat, 'cversion' | 'dataLength' | 'numChildren'> {
  readonly path: string
  readonly data: Uint8Array
  /** How many children were ever created under it. */
  readonly creations: number
}
