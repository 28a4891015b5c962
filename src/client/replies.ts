/** What a server sends on an established connection: answers in the order of the requests, and between them events. */
import { JuteError, JuteReader } from '../jute/index.ts'
import { type Now, note } from '../kernel/index.ts'
import {
  KeeperErrorCode,
  ReplyHeader,
  WatcherEvent,
  XID_AUTH,
  XID_NOTIFICATION,
  XID_PING,
} from '../wire/index.ts'
import type { Outcome, Token } from './boundary.ts'
import type { Frame } from './frames.ts'
import { type ClientRequest, responseCodec } from './operations.ts'
import { loseConnection, rejectServer } from './reconnect.ts'
import { dropAtServer, keepPersistent, onForgetWatches } from './requests.ts'
import type { Cnxn, Out, Waiting } from './state.ts'
import { endSession } from './teardown.ts'
import { eventTypeName, type WatchKind } from './watch-registry.ts'

/** One frame. Throws a JuteError when it is no reply. Source: `ClientCnxn.SendThread.readResponse`. */
export function onReply(cnxn: Cnxn, out: Out, frame: Frame, now: Now): void {
  const reader = new JuteReader(frame.bytes)
  const isCut = frame.length > frame.bytes.length
  const header = ReplyHeader.read(reader)
  cnxn.lastHeard = now
  if (header.xid === XID_PING) cnxn.failures = 0
  else if (isCut) onAnswerTooLong(cnxn, out, header, frame.length)
  else if (header.xid === XID_NOTIFICATION) onNotification(cnxn, out, header, reader)
  else if (header.xid === XID_AUTH) onAuthReply(cnxn, out, header)
  else onAnswer(cnxn, out, header, reader, now)
}

/** A watch has fired. Several callers may have set it, or nobody who still cares. Source: `ZKWatchManager.materialize`. */
function onNotification(cnxn: Cnxn, out: Out, header: ReplyHeader, reader: JuteReader): void {
  const event = WatcherEvent.read(reader)
  const type = eventTypeName(event.type)
  if (type === undefined) throw new JuteError(`watch event of unknown type ${event.type}`)
  const watches = cnxn.watches.fire(type, event.path)
  if (watches.length === 0) {
    out.push(
      note(
        'event-without-watch',
        `${type} of ${event.path}, which nobody watches any more`,
        'ZKWatchManager.materialize',
      ),
    )
    return
  }
  out.push({
    kind: 'watchEvent',
    watches,
    event: { type, state: 'SyncConnected', path: event.path, zxid: header.zxid },
  })
}

/** A refused identity is the end of the client: no later request could mean what its caller intends. */
function onAuthReply(cnxn: Cnxn, out: Out, header: ReplyHeader): void {
  if (header.err !== 0) {
    out.push(
      note(
        'auth-failed',
        'the server refuses the credentials',
        'ClientCnxn.SendThread.readResponse',
      ),
    )
    endSession(cnxn, out, 'AuthFailed', 'the server has refused the credentials')
    return
  }
  const token = cnxn.authSent.shift() ?? 0
  if (token !== 0)
    out.push({ kind: 'settle', token, outcome: { ok: true, zxid: header.zxid, reply: {} } })
}

/** The answer to the oldest request; anything else means that the two sides have lost count. */
function onAnswer(cnxn: Cnxn, out: Out, header: ReplyHeader, reader: JuteReader, now: Now): void {
  const waiting = cnxn.sent[0]
  if (waiting === undefined || waiting.xid !== header.xid) {
    rejectServer(cnxn, out, `reply ${header.xid} where ${waiting?.xid ?? 'none'} was expected`)
    return
  }
  const reply = header.err === 0 ? responseCodec(waiting.request.op).read(reader) : undefined
  countAnswer(cnxn, header)
  if (waiting.request.op === 'closeSession') {
    endSession(cnxn, out, 'Closed', 'closed by the caller', header.zxid)
    return
  }
  // Also when nobody waits for the answer: the server has removed the watches, and they would never end here.
  if (waiting.request.op === 'removeWatches' && header.err === 0)
    onForgetWatches(cnxn, out, waiting.request.record.path, waiting.request.record.type)
  if (waiting.token === 0) onUnawaited(cnxn, out, waiting, header.err, now)
  else
    out.push({
      kind: 'settle',
      token: waiting.token,
      outcome: outcomeOf(header, reply),
      watch: registerWatch(cnxn, waiting, header.err),
    })
  const { record } = waiting.request
  if ('watch' in record && record.watch) keepPersistent(cnxn, out, record.path, now)
}

/**
 * The oldest request has its answer. Servers that are behind this answer must not take over the session: they would show an older state.
 * The server sends what a watch has missed before it answers the SetWatches. These requests are the first on a connection, so if the next
 * request is not a SetWatches, the server has answered them all. Java does not wait for that, and can miss a change.
 */
function countAnswer(cnxn: Cnxn, { zxid, err }: ReplyHeader): void {
  const answered = cnxn.sent.shift()
  cnxn.failures = 0
  if (zxid > 0n) cnxn.lastZxidSeen = zxid
  const isRefused = err !== 0 && setsWatches(answered)
  if (!isRefused && !setsWatches(cnxn.sent[0])) cnxn.watchedUpTo = cnxn.lastZxidSeen
}

function setsWatches(waiting: Waiting | undefined): boolean {
  return waiting?.request.op === 'setWatches' || waiting?.request.op === 'setWatches2'
}

/**
 * An answer of which only the header was kept. The connection goes on: to break it would cost all other requests their answers, and
 * the next attempt would end in the same way. Java breaks it.
 */
function onAnswerTooLong(cnxn: Cnxn, out: Out, header: ReplyHeader, length: number): void {
  const waiting = cnxn.sent[0]
  if (waiting === undefined || waiting.xid !== header.xid)
    throw new JuteError(`a frame of ${length} bytes that answers nothing`)
  countAnswer(cnxn, header)
  const detail = `the answer has ${length} bytes, the limit is ${cnxn.options.maxFrameLength} (maxFrameLength)`
  out.push(note('answer-too-long', detail, 'ClientCnxnSocket.readLength'))
  const outcome: Outcome = {
    ok: false,
    zxid: header.zxid,
    code: KeeperErrorCode.MARSHALLINGERROR,
    maybeApplied: true,
    detail,
  }
  if (waiting.token !== 0) out.push({ kind: 'settle', token: waiting.token, outcome })
}

function outcomeOf(header: ReplyHeader, reply: unknown): Outcome {
  if (header.err === 0) return { ok: true, zxid: header.zxid, reply }
  return { ok: false, zxid: header.zxid, code: header.err, maybeApplied: false, detail: '' }
}

/**
 * The server has set the watch, so the client keeps it too. If there is an earlier one that will do, the answer is that one: a program that reads
 * with a watch every second, and forgets the watch, would otherwise collect them until the node changes.
 */
function registerWatch(
  cnxn: Cnxn,
  { token, request, sharesWatch }: Waiting,
  err: number,
): Token | undefined {
  const kind = watchKindOf(request, err)
  if (kind === undefined || !('path' in request.record)) return undefined
  const { path } = request.record
  const earlier = sharesWatch ? cnxn.watches.firstOf(kind, path) : undefined
  if (earlier === undefined) cnxn.watches.add(kind, path, token)
  return earlier
}

/** Which watch the server has set for this request, if any. A missing node is watched by exists alone. */
function watchKindOf(request: ClientRequest, err: number): WatchKind | undefined {
  if (request.op === 'exists' && request.record.watch && err === KeeperErrorCode.NONODE)
    return 'exist'
  if (err !== 0) return undefined
  if (request.op === 'addWatch') return request.record.mode === 0 ? 'persistent' : 'recursive'
  if (request.op === 'exists' || request.op === 'getData')
    return request.record.watch ? 'data' : undefined
  return request.op === 'getChildren2' && request.record.watch ? 'child' : undefined
}

/**
 * An answer that no caller waits for: to a request of the machine itself, or to one that was abandoned. Watches that could
 * not be set again would leave their owners waiting for ever, so that connection is given up and the next server asked.
 */
function onUnawaited(cnxn: Cnxn, out: Out, waiting: Waiting, err: number, now: Now): void {
  const { request } = waiting
  if (setsWatches(waiting) && err !== 0)
    loseConnection(cnxn, out, `the server does not set the watches again: error ${err}`, false)
  if (request.op === 'addWatch' && err === 0) {
    const kind = request.record.mode === 0 ? 'persistent' : 'recursive'
    if (!cnxn.watches.has(request.record.path, kind === 'persistent' ? 4 : 5))
      dropAtServer(cnxn, out, request.record.path, kind, now)
  }
}
