/**
 * # A ZooKeeper client for Node
 *
 *     import { createClient } from 'zookeeper-from-scratch'
 *
 *     const zk = createClient({ servers: '127.0.0.1:2181' })
 *     await zk.create('/hello', { data: 'world' })
 *     const { data, stat } = await zk.getData('/hello')
 *     console.log(String(data), stat.version)            // world 0
 *     await zk.close()
 *
 * {@link createClient} takes the servers and further options. All operations are methods of
 * {@link ZooKeeper}, and each returns a promise. It rejects with a {@link KeeperError}, whose
 * `code` is ZooKeeper's name for what went wrong, such as `NONODE`.
 *
 * **Data** goes in as a string or as a Uint8Array, and a Buffer is one. It comes out as a Buffer,
 * so `String(data)` is its text; it is null if the node has none. The types say Uint8Array in both
 * directions, because the same client also runs where there are no Buffers. If you need the other
 * methods of a Buffer in TypeScript, write `data as Buffer`.
 *
 * **Changes:** with `{ watch: true }`, a read also returns a promise `watch` for the next change.
 * {@link ZooKeeper.addWatch} reports every change.
 *
 * **Nothing happens?** Pass `log: console.log` to {@link createClient}, and the client says which
 * servers it tries. If none answers, a call rejects with `CONNECTIONLOSS`.
 * {@link ZooKeeper.connected} and the recipes go on waiting for a server.
 *
 * **Lost connections:** the client connects again by itself, but it never repeats a request.
 * {@link retry} and {@link retryOnConnectionLoss} do that.
 *
 * **The end of a session:** if the client is silent for longer than its timeout, the servers end
 * its session and delete its ephemeral nodes. Every call then rejects with `SESSIONEXPIRED`, and
 * the program has to create a new client.
 *
 * The client works with Apache ZooKeeper and with the server of this project. Its manual is
 * `docs/client.md`, which is part of the package.
 *
 * @module zookeeper-from-scratch
 */
import {
  type ClientOptions,
  createClient as createClientOn,
  type ZooKeeper,
} from './client/index.ts'
import { nodeClientHost, simulatedClient, type TlsOptions } from './node/client.ts'

/** The options of {@link createClient}. */
export interface NodeClientOptions extends ClientOptions {
  /**
   * Connects over TLS, to the server's secure client port. Without it, the client uses plain TCP.
   */
  readonly tls?: TlsOptions | undefined
}

/** Begins a session with these servers: short for `createClient({ servers })`. */
export function createClient(servers: string): ZooKeeper
/**
 * Begins a session, over TCP or TLS from this process. The client connects by itself: calls may
 * follow at once. Throws an Error that says what is wrong if `servers` is not a connect string, and
 * a TypeError for other options of the wrong type.
 *
 * @example
 * ```ts
 * const zk = createClient({ servers: 'zk1:2181,zk2:2181,zk3:2181', timeout: 10_000 })
 * await zk.create('/hello', { data: 'world' })
 * await zk.close()
 * ```
 */
export function createClient(options: NodeClientOptions): ZooKeeper
export function createClient(options: NodeClientOptions | string): ZooKeeper {
  const { tls, ...others } = typeof options === 'string' ? { servers: options } : (options ?? {})
  return simulatedClient(others) ?? createClientOn(nodeClientHost(tls), others)
}

export type {
  AclResult,
  AddWatchOptions,
  Advice,
  AuthInfo,
  CallOptions,
  ChildrenResult,
  CleanUpOptions,
  ClientInfo,
  ClientOptions,
  ClientState,
  ConnectionState,
  CountResult,
  CreateFields,
  CreateOp,
  CreateOptions,
  CreateResult,
  Data,
  DataResult,
  DeleteSubTreeOptions,
  EphemeralsResult,
  EventQueue,
  ExistsResult,
  MultiResult,
  PersistentWatch,
  ReadOp,
  ReadOptions,
  ReadResult,
  ReadResults,
  ReconfigureOptions,
  RemoveWatchesOptions,
  RetryOptions,
  SaslLogin,
  SessionCredentials,
  SessionState,
  StatResult,
  Transaction,
  TransactionOp,
  TransactionResult,
  TransactionResults,
  VersionOptions,
  Watched,
  WatchedEvent,
  WatchOptions,
  WhoAmIResult,
  ZooKeeper,
} from './client/index.ts'
export {
  type ACL,
  CREATOR_ALL_ACL,
  type CreateModeName,
  createProtected,
  deleteSubTree,
  digestId,
  type EventTypeName,
  InvalidPathError,
  isKeeperError,
  KeeperError,
  KeeperErrorCode,
  type KeeperErrorName,
  type KeeperStateName,
  listSubTree,
  MultiError,
  OPEN_ACL_UNSAFE,
  Perms,
  READ_ACL_UNSAFE,
  retry,
  retryOnConnectionLoss,
  type Stat,
  untilAnswered,
  WatchOverflowError,
} from './client/index.ts'
export { CLIENT_CHANNEL, type TlsOptions } from './node/client.ts'
