/**
 * # client: a session, seen from outside
 *
 * A ZooKeeper client keeps one **session** alive, while its connections come and go. Servers may
 * die and networks may break. As long as the client reaches some server within the timeout, the
 * session lives on, with its ephemeral znodes and its watches. The difficult part for a client, and
 * for every program that uses one, is the time between two connections.
 *
 * ## Three facts
 *
 * `state()` keeps them apart. Programs that mix them up end up with two leaders:
 *
 * | connection | session | advice |
 * |---|---|---|
 * | CONNECTED, CONNECTEDREADONLY | CONNECTED: it lives | proceed |
 * | CONNECTING | SUSPENDED: it may live, the client cannot know | wait: do not act on a lock |
 * | CLOSED, AUTH_FAILED | LOST: it is over, with its ephemeral znodes | start over |
 *
 * The words SUSPENDED and LOST come from kazoo. If no server answers, no server can report that the
 * session has expired. So the client decides for itself, 4/3 of the timeout after the last packet
 * from a server (ZOOKEEPER-4508). By then the ensemble has usually ended the session. `liveness.ts`
 * has the other deadlines: a ping after a third of the timeout, another server after two thirds.
 *
 * A connection does not prove that the session is alive, because a server that is cut off from the
 * leader answers for a while. So a client that relies on a lease proceeds only as long as its
 * writes are committed (`heartbeats.ts`).
 *
 * ## Every promise settles
 *
 * Requests are numbered, and answered in order on one connection. When the connection breaks, every
 * request that was sent fails with CONNECTIONLOSS and `maybeApplied: true`: the server may have
 * carried it out, and only the answer is lost. A request that was not sent waits for the next
 * server. If a whole round of servers fails, it fails with `maybeApplied: false`. (In Java, both
 * fail at once and in the same way.) The client never repeats a request by itself. `retry`,
 * `retryOnConnectionLoss` and `createProtected` repeat one if you ask them to.
 *
 * With `canBeReadOnly` you can still read from a server without a quorum. Meanwhile the client
 * looks for a server with a quorum (`probe.ts`).
 *
 * ## Watches survive a broken connection
 *
 * A server remembers watches only for one connection. On the next connection, the client sends
 * SetWatches with the paths and the last zxid that it saw, and the server reports the missed
 * changes at once. The client sends its credentials before SetWatches, because they also belong to
 * a connection, and the queued requests after it. So a caller cannot read a state whose later
 * changes would go unnoticed (`handshake.ts`).
 *
 * - A one-shot watch is a promise beside the result of the read: `const { data, watch } = await
 *   zk.getData(p, { watch: true })`. It resolves once: with the change, when the watch is removed,
 *   or when the session ends. It never rejects, so a program may simply forget it. Until it
 *   resolves, all reads of the same kind at this path get the same promise, so forgotten watches do
 *   not pile up. `unwatch()`, also beside the result, removes a watch that may never fire.
 * - A persistent watch is a loop: `for await (const event of await zk.addWatch(p))`. Leaving the
 *   loop removes the watch. The loop is bounded: a reader that is too slow gets an error, and not a
 *   gap. After a reconnect, missed changes are not reported (for one-shot watches they are). So the
 *   loop gets `Disconnected` and `SyncConnected`, and should read again.
 *
 * ## Signals
 *
 * Every call accepts an AbortSignal. If you abort before the request is sent, it is removed and
 * will not happen. If you abort later, you only give up the answer: the server may still carry it
 * out.
 *
 * ## How it is built
 *
 * `cnxn.ts` is a machine like all others: bytes and commands go in, bytes and results come out,
 * without a clock and without promises. `driver.ts` runs it on a {@link ClientHost}, and
 * `client.ts` is the API. Listeners run in their own loops and promises, never inside the machine,
 * so they cannot block the connection. The API translates paths for a chroot. The machine knows
 * only the paths of the server. `close-sequence.ts` decides in which order things end at `close`.
 *
 * Differences from Java: there is no random pause before the next server, only after a whole round;
 * a silent server may be left early (`reconnect.ts`); a request longer than `jute.maxbuffer` is
 * refused here, because a server would answer it by closing the connection; getEphemerals respects
 * the chroot. A closed or expired client stays closed, as in Java and unlike kazoo.
 *
 * Chapters: `chapters/06-sessions.md`, `chapters/07-watches.md`.
 * Source: `ClientCnxn`, `ZooKeeper`, `ZKWatchManager`; kazoo `protocol/states.py`.
 *
 * @packageDocumentation
 */

// The API uses these names of `wire/`, so its users need no second import.
export {
  type ACL,
  CREATOR_ALL_ACL,
  type CreateModeName,
  type EventTypeName,
  KeeperErrorCode,
  type KeeperErrorName,
  type KeeperStateName,
  OPEN_ACL_UNSAFE,
  Perms,
  READ_ACL_UNSAFE,
} from '../wire/index.ts'
export {
  bytesOf,
  type Data,
  expectArgument,
  expectList,
  oneOf,
  optionsOf,
  text,
} from './arguments.ts'
export type {
  ClientEffect,
  ClientEvent,
  ClientTimer,
  ConnectionNumber,
  Outcome,
  Token,
  WatchedEvent,
} from './boundary.ts'
export { createClient, ZooKeeper } from './client.ts'
export { clientCnxn } from './cnxn.ts'
export { isKeeperError, KeeperError, MultiError, WatchOverflowError } from './errors.ts'
export { EventQueue, withResolvers } from './event-queue.ts'
export { FrameReader } from './frames.ts'
export type { ClientConnection, ClientHost, ConnectionHandlers } from './host.ts'
export { type ConnectString, parseConnectString, type ServerAddress } from './host-list.ts'
export { digestId } from './identity.ts'
export type { MultiOp, MultiResult } from './multi.ts'
export { type ClientRequest, type OperationName, operations } from './operations.ts'
export type {
  AddWatchOptions,
  Advice,
  AuthInfo,
  CallOptions,
  CleanUpOptions,
  ClientOptions,
  ClientState,
  CreateFields,
  CreateOptions,
  ReadOptions,
  ReconfigureOptions,
  RemoveWatchesOptions,
  SessionCredentials,
  VersionOptions,
  WatchOptions,
} from './options.ts'
export { cleanUpOptions } from './options.ts'
export {
  InvalidPathError,
  parentOf,
  pathError,
  prependChroot,
  stripChroot,
  validatePath,
} from './paths.ts'
export type {
  AclResult,
  ChildrenResult,
  ClientInfo,
  CountResult,
  CreateResult,
  DataResult,
  EphemeralsResult,
  ExistsResult,
  ReadOp,
  ReadResult,
  ReadResults,
  StatResult,
  Watched,
  WhoAmIResult,
} from './results.ts'
export {
  createProtected,
  type RetryOptions,
  retry,
  retryOnConnectionLoss,
  untilAnswered,
} from './retry.ts'
export { onAbort } from './signals.ts'
export type { Stat } from './stat.ts'
export {
  type Cnxn,
  type CnxnOptions,
  type ConnectionState,
  newCnxn,
  type SaslLogin,
  type SessionState,
} from './state.ts'
export { type DeleteSubTreeOptions, deleteSubTree, listSubTree } from './sub-tree.ts'
export {
  type CreateOp,
  Transaction,
  type TransactionOp,
  type TransactionResult,
  type TransactionResults,
} from './transaction.ts'
export {
  eventTypeName,
  SET_WATCHES_MAX_LENGTH,
  WatcherType,
  type WatchKind,
  WatchRegistry,
} from './watch-registry.ts'
export type { PersistentWatch } from './watches.ts'
