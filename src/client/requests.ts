/** Handles API calls: sends them, queues them or refuses them. */
import { type Now, note } from '../kernel/index.ts'
import {
  AuthPacket,
  KeeperErrorCode,
  type KeeperErrorName,
  OpCode,
  XID_AUTH,
} from '../wire/index.ts'
import type { ClientEvent, Token } from './boundary.ts'
import { requestFrame } from './frames.ts'
import type { ClientRequest } from './operations.ts'
import { type Cnxn, isConnected, isOver, type Out } from './state.ts'
import { endSession } from './teardown.ts'
import { encodeRequest, transmit, watchedPathOf } from './transmit.ts'
import { WatcherType, type WatchKind } from './watch-registry.ts'

/** How long `close` waits for the server's reply, in ms. */
const CLOSE_TIMEOUT = 5000

/** Sends a request, or queues it while there is no connection. */
export function onRequest(
  cnxn: Cnxn,
  out: Out,
  event: Extract<ClientEvent, { kind: 'request' }>,
  now: Now,
): void {
  const { token, request, sharesWatch } = event
  const refusal = refusalOf(cnxn, request)
  if (refusal !== undefined) return refuse(out, token, ...refusal)
  const waiting = encodeRequest(token, request, sharesWatch)
  const tooLong = lengthError(cnxn, waiting.frame)
  if (tooLong !== undefined) refuse(out, token, 'MARSHALLINGERROR', tooLong)
  else if (isConnected(cnxn)) transmit(cnxn, out, waiting, now)
  else cnxn.queue.push(waiting)
}

/**
 * Describes why a frame is too long to send. A server closes the connection on a frame that exceeds
 * `jute.maxbuffer`, which fails all other requests in flight. Java sends it anyway.
 */
function lengthError(cnxn: Cnxn, frame: Uint8Array): string | undefined {
  const limit = cnxn.options.maxFrameLength
  const length = frame.length - 4
  return length > limit
    ? `the request has ${length} bytes, the limit is ${limit} (jute.maxbuffer)`
    : undefined
}

/** The error for a request that must not be sent, if any. */
function refusalOf(
  cnxn: Cnxn,
  request: ClientRequest,
): readonly [KeeperErrorName, string] | undefined {
  if (cnxn.connection === 'AUTH_FAILED')
    return ['AUTHFAILED', 'the server has refused the credentials of this client']
  if (isOver(cnxn) || cnxn.closing.length > 0) return ['SESSIONEXPIRED', 'the session is over']
  if (cnxn.queue.length + cnxn.sent.length >= cnxn.options.queueLimit)
    return ['CONNECTIONLOSS', `${cnxn.options.queueLimit} requests are waiting already`]
  const unwatched =
    request.op === 'removeWatches' && !cnxn.watches.has(request.record.path, request.record.type)
  return unwatched ? ['NOWATCHER', 'this client has set no such watch'] : undefined
}

function refuse(out: Out, token: Token, code: KeeperErrorName, detail: string): void {
  out.push({
    kind: 'settle',
    token,
    outcome: { ok: false, zxid: -1n, code: KeeperErrorCode[code], maybeApplied: false, detail },
  })
}

/**
 * Stores credentials for all later connections, and sends them now if there is a connection.
 * Without a connection the call succeeds, and a later refusal ends the client. Source:
 * `ClientCnxn.addAuthInfo`, which never waits.
 */
export function onAddAuth(
  cnxn: Cnxn,
  out: Out,
  event: Extract<ClientEvent, { kind: 'addAuth' }>,
  now: Now,
): void {
  const { token, scheme, auth } = event
  if (cnxn.connection === 'AUTH_FAILED')
    return refuse(out, token, 'AUTHFAILED', 'the server has refused the credentials of this client')
  if (isOver(cnxn) || cnxn.closing.length > 0)
    return refuse(out, token, 'SESSIONEXPIRED', 'the session is over')

  const frame = requestFrame(XID_AUTH, OpCode.auth, AuthPacket, { type: 0, scheme, auth })
  const tooLong = lengthError(cnxn, frame)
  if (tooLong !== undefined) return refuse(out, token, 'MARSHALLINGERROR', tooLong)

  // A copy: the caller may wipe the bytes, or use them for something else.
  cnxn.credentials.push({ scheme, auth: auth && new Uint8Array(auth) })
  if (!isConnected(cnxn)) {
    out.push({ kind: 'settle', token, outcome: { ok: true, zxid: -1n, reply: {} } })
    return
  }

  cnxn.authSent.push(token)
  cnxn.lastSent = now.elapsed
  out.push({ kind: 'send', connection: cnxn.link, bytes: frame })
}

/**
 * Drops the unsent requests of aborted calls, and marks the sent ones so that their replies are
 * discarded.
 */
export function onAbandon(cnxn: Cnxn, tokens: ReadonlySet<Token>): void {
  cnxn.queue = cnxn.queue.filter(({ token }) => !tokens.has(token))
  for (const waiting of cnxn.sent) if (tokens.has(waiting.token)) waiting.token = 0
  cnxn.authSent = cnxn.authSent.map((token) => (tokens.has(token) ? 0 : token))
}

/** Removes a watch. If it was the last of its kind at the path, the server removes it too. */
export function onUnwatch(cnxn: Cnxn, out: Out, path: string, watch: Token, now: Now): void {
  const kind = cnxn.watches.remove(path, watch)
  if (kind !== undefined) dropAtServer(cnxn, out, path, kind, now)
}

const TYPE_OF: Record<WatchKind, number> = {
  data: WatcherType.Data,
  exist: WatcherType.Data,
  child: WatcherType.Children,
  persistent: WatcherType.Persistent,
  recursive: WatcherType.PersistentRecursive,
}

/**
 * Removes a kind of watch from the server, unless the client still uses it. Only servers from 3.9
 * on can remove a persistent watch and keep the others at that path. Older servers return an error
 * and keep the watch, and the client ignores its events.
 */
export function dropAtServer(cnxn: Cnxn, out: Out, path: string, kind: WatchKind, now: Now): void {
  const { watches, staleRecursive } = cnxn
  if (!isConnected(cnxn) || watches.has(path, TYPE_OF[kind])) return
  if (kind === 'recursive') staleRecursive.add(path)

  const inFlight = cnxn.watchesInFlight.get(path)
  if (inFlight !== undefined) inFlight.unwatched = new Set(inFlight.unwatched).add(kind)
  if (inFlight !== undefined || cnxn.closing.length > 0) return

  const type = watches.has(path, WatcherType.Any) ? TYPE_OF[kind] : WatcherType.Any
  // Servers before 3.9 would remove a persistent watch together with a one-shot watch.
  const isPersistent =
    watches.has(path, WatcherType.Persistent) ||
    watches.has(path, WatcherType.PersistentRecursive) ||
    staleRecursive.has(path)
  if (isPersistent && (type === WatcherType.Data || type === WatcherType.Children)) return

  out.push(note('watch-dropped', `${path} has no watch any more`, 'ZooKeeper.removeWatches'))
  transmit(cnxn, out, encodeRequest(0, { op: 'removeWatches', record: { path, type } }), now)
}

/**
 * Sets the persistent watch at a path again, after this request has set or removed a weaker watch
 * there. Servers from 3.6 to 3.8 keep only the latest kind of watch for each path (ZOOKEEPER-4466).
 * So the client keeps the strongest kind on the server, and serves the other watches from its
 * events. If the server has applied a write in between, the persistent watches may have missed it.
 */
export function keepPersistent(cnxn: Cnxn, out: Out, request: ClientRequest, now: Now): void {
  const removed = request.op === 'removeWatches' ? request.record : undefined
  const removesChild = removed?.type === WatcherType.Children
  const path =
    removesChild || removed?.type === WatcherType.Data ? removed.path : watchedPathOf(request)
  if (path === undefined) return
  const { watches, weakenedAt, lastZxidSeen } = cnxn
  const since = weakenedAt.get(path)
  weakenedAt.delete(path)
  const isRecursive = watches.has(path, WatcherType.PersistentRecursive)
  const isPersistent = watches.has(path, WatcherType.Persistent)
  if (cnxn.keepsAllKinds || !(isRecursive || isPersistent)) return

  const mode = isRecursive ? 1 : 0
  if (request.op === 'addWatch' && request.record.mode >= mode) {
    if (since !== undefined && since !== lastZxidSeen)
      out.push({ kind: 'watchGap', watches: watches.persistentAt(path) })
    return
  }

  // The server keeps child watches in another table than the one that fires a recursive watch.
  const isIntact =
    since === undefined && isRecursive && (request.op === 'getChildren2' || removesChild)
  if (isIntact && !isPersistent) return
  if (!isIntact) weakenedAt.set(path, since ?? lastZxidSeen)
  // This function runs again when the last request in flight gets its reply.
  if (!isConnected(cnxn) || cnxn.watchesInFlight.has(path) || cnxn.closing.length > 0) return
  // A gap makes a cache read its whole subtree, so find out whether the server has such gaps. Only
  // the servers that keep all kinds know this type. Their events also have a zxid.
  if (isRecursive && cnxn.keepsAllKinds === undefined) {
    const record = { path, type: WatcherType.PersistentRecursive }
    transmit(cnxn, out, encodeRequest(0, { op: 'checkWatches', record }), now)
  }
  transmit(cnxn, out, encodeRequest(0, { op: 'addWatch', record: { path, mode } }), now)
}

/** Removes the watches of this type at `path` from the registry, and sends each its last event. */
export function onForgetWatches(cnxn: Cnxn, out: Out, path: string, type: number): void {
  for (const { event, watches } of cnxn.watches.removeAll(path, type)) {
    out.push({
      kind: 'watchEvent',
      watches,
      event: {
        type: event,
        state: isConnected(cnxn) ? 'SyncConnected' : 'Disconnected',
        path,
        zxid: -1n,
      },
    })
  }
}

/**
 * Ends the session. The server works in order, so it answers earlier requests first. Without a
 * connection, the ensemble expires the session after its timeout.
 */
export function onClose(cnxn: Cnxn, out: Out, token: Token, now: Now): void {
  if (isOver(cnxn)) {
    out.push({ kind: 'settle', token, outcome: { ok: true, zxid: -1n, reply: {} } })
    return
  }
  cnxn.closing.push(token)
  if (cnxn.closing.length > 1) return
  if (!isConnected(cnxn)) return endSession(cnxn, out, 'Closed', 'closed by the caller')
  transmit(cnxn, out, encodeRequest(0, { op: 'closeSession', record: {} }), now)
  out.push({ kind: 'setTimer', timer: 'close', delay: CLOSE_TIMEOUT })
}
