/** The clients' requests and replies: the outside view of an ensemble, which most checkers use. */
import type { Millis, SessionId, Zxid } from '../../kernel/index.ts'
import type { EventTypeName } from '../../wire/index.ts'
import type { Answer, MultiPart, SpecifiedRequest } from '../specification/requests.ts'
import type { Transcript } from './transcript.ts'

/** One request of one client. */
export interface Operation {
  /** 0, 1, 2 … in the order in which the requests of the world were invoked. */
  readonly id: number
  readonly client: string
  readonly sessionId: SessionId
  readonly request: SpecifiedRequest
  /** Its number on the wire, which its transaction keeps as `cxid`. */
  xid: number
  readonly invokedAt: Millis
  /**
   * The server that the request was sent to, and the number of the session's connection, from 0.
   */
  readonly server: string
  readonly connection: number
  /**
   * `unknown` means that the connection broke before the reply: the request may have taken effect,
   * or may still.
   */
  outcome: 'pending' | 'ok' | 'failed' | 'unknown'
  endedAt: Millis
  /**
   * The reply's position among all replies and watch events of the run; -1 until the reply arrives.
   */
  place: number
  /**
   * The zxid in the reply's header: a write's own zxid, or the server's last zxid for a read. It is
   * -1 until the reply arrives.
   */
  zxid: Zxid
  /** The `KeeperErrorCode` of a failure, else 0. */
  error: number
  answer: Answer
}

/** The writes, each of which is a transaction when it succeeds. */
export const WRITES: ReadonlySet<SpecifiedRequest['kind']> = new Set([
  'create',
  'setData',
  'delete',
  'setACL',
  'multi',
  'closeSession',
])

/** Whether the request is a transaction when it succeeds. */
export function isWrite({ request }: Operation): boolean {
  return WRITES.has(request.kind)
}

/** The paths of the contended load begin with this. */
export const CONTENDED = '/contended'

/**
 * Any client may delete, replace or protect such a znode at any time. Only the specification can
 * tell what a client must see there, so the checkers of single znodes leave it out.
 */
export function isContended(path: string): boolean {
  return path.startsWith(CONTENDED)
}

export function pathsOf(request: SpecifiedRequest): string[] {
  if (request.kind === 'multi') return request.parts.map(({ path }) => path)
  return 'path' in request ? [request.path] : []
}

/** A one-shot watch that was set. */
export interface WatchRecord {
  /** The read that asked for it, and its answer. */
  readonly read: Operation
  /** The event that the client received; null until then. */
  event: {
    readonly type: EventTypeName
    readonly path: string
    readonly at: Millis
    readonly place: number
    /** The number of the session's connection on which it came. */
    readonly connection: number
  } | null
  /** The position at which the client lost the watch with its session; infinity until then. */
  forgottenAt: number
}

/** A session as its client sees it. */
export interface SessionRecord {
  readonly client: string
  readonly sessionId: SessionId
  readonly openedAt: Millis
  /** The negotiated timeout. */
  readonly timeout: Millis
  /** The times at which the client received a reply in this session. */
  readonly heard: Millis[]
  /**
   * `expired`: a server said so. `given up`: the client reached no server for too long. `closed`: a
   * server confirmed the client's closeSession.
   */
  state: 'open' | 'expired' | 'given up' | 'closed'
  endedAt: Millis
  /** How often it moved to another connection. */
  moves: number
}

/** All requests, replies and watch events of a run. */
export class History {
  readonly operations: Operation[] = []
  readonly transcripts: Transcript[] = []
  readonly sessions = new Map<SessionId, SessionRecord>()
  readonly watches: WatchRecord[] = []
  /** Watch events that came although their client had no such watch. */
  readonly strayEvents: { readonly at: Millis; readonly client: string; readonly what: string }[] =
    []
  /** Replies that violate the protocol, such as a wrong xid. */
  readonly protocolErrors: {
    readonly at: Millis
    readonly client: string
    readonly what: string
  }[] = []

  /** The number of watch events that clients received, including stray ones. */
  events = 0
  private received = 0

  /** The position of the next reply or watch event. */
  nextPlace(): number {
    return this.received++
  }

  /** A client sends a request. Returns its record, which is filled in when the answer comes. */
  invoke(
    client: string,
    sessionId: SessionId,
    server: string,
    request: SpecifiedRequest,
    at: Millis,
  ): Operation {
    const connection = this.sessions.get(sessionId)?.moves ?? 0
    const operation: Operation = {
      id: this.operations.length,
      client,
      sessionId,
      request,
      xid: 0,
      invokedAt: at,
      server,
      connection,
      outcome: 'pending',
      endedAt: Number.POSITIVE_INFINITY,
      place: -1,
      zxid: -1n,
      error: 0,
      answer: {},
    }
    this.operations.push(operation)
    return operation
  }

  /** The writes that were acknowledged. */
  acknowledged(): Operation[] {
    return this.operations.filter((operation) => operation.outcome === 'ok' && isWrite(operation))
  }
}

export function formatRequest(request: SpecifiedRequest | MultiPart): string {
  if (request.kind === 'multi') return `multi (${request.parts.map(formatRequest).join(', ')})`
  if (!('path' in request)) return request.kind
  const isConditional = 'version' in request && request.version !== -1
  return `${request.kind} ${request.path}${isConditional ? ` if version ${request.version}` : ''}`
}

/** Describes an operation in one line, for verdicts. */
export function formatOperation(operation: Operation): string {
  const { request, client, outcome, zxid, invokedAt, endedAt, server } = operation
  const { path } = operation.answer
  const what = path === undefined ? formatRequest(request) : `${request.kind} ${path}`
  const when = Number.isFinite(endedAt)
    ? `${invokedAt.toFixed(1)}–${endedAt.toFixed(1)} ms`
    : `from ${invokedAt.toFixed(1)} ms`
  return (
    `${client} at ${server}: ${what} → ` +
    `${outcome}${zxid >= 0n ? ` 0x${zxid.toString(16)}` : ''} (${when})`
  )
}
