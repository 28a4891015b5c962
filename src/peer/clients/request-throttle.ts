import type { Millis, Now } from '../../kernel/index.ts'
import type { Request } from '../../pipeline/index.ts'
import { KeeperErrorCode, OpCode } from '../../wire/index.ts'
import type { ConnectionId } from '../boundary.ts'
import type { Metrics } from '../report/metrics.ts'
import type { ClientCnxn } from './client-cnxn.ts'
import type { RequestThrottleSettings } from './throttle-settings.ts'

/** What the throttle needs of the client port. */
interface Connections {
  readonly connections: ReadonlyMap<unknown, unknown>
  close(id: ConnectionId, reason: string): void
}

/** Where requests go, and what is counted of them. */
interface RequestSink {
  readonly metrics: Metrics
  submit(request: Request, now: Now): void
}

interface Waiting {
  readonly cnxn: ClientCnxn
  readonly request: Request
}

/** Begins and ends of sessions are never refused, nor is a sign of life. Source: `Request.isThrottlable`. */
const NEVER_REFUSED: ReadonlySet<number> = new Set([
  OpCode.ping,
  OpCode.closeSession,
  OpCode.createSession,
])

/** Lets so many requests into the pipeline at a time, in the order in which they came. Source: `RequestThrottler`. */
export class RequestThrottle {
  private readonly settings: RequestThrottleSettings
  private readonly port: Connections
  private readonly entrance: RequestSink
  private readonly metrics: Metrics
  private readonly unanswered: () => number
  private readonly waiting: Waiting[] = []
  /** Connections that have lost a request: what the client sent after it must not be carried out either. Source: `ServerCnxn.setInvalid`. */
  private readonly dropped = new WeakSet<ClientCnxn>()

  /** @param unanswered how many requests of connected clients have no answer yet, those that wait here included */
  constructor(
    settings: RequestThrottleSettings,
    port: Connections,
    entrance: RequestSink,
    unanswered: () => number,
  ) {
    this.settings = settings
    this.port = port
    this.entrance = entrance
    this.metrics = entrance.metrics
    this.unanswered = unanswered
  }

  /** Takes a request: it goes on at once if there is room. */
  take(cnxn: ClientCnxn, request: Request, now: Now): void {
    if (this.settings.maxRequests === 0) return this.entrance.submit(request, now)
    this.waiting.push({ cnxn, request })
    if (this.waiting.length === 1) this.release(now)
    if (this.waiting.length > 0) this.metrics.throttleWaits.add()
  }

  /** Lets in as many as there is room for. A read is answered at once, and so makes room for the next one. */
  release(now: Now): void {
    let done = 0
    let waiting = this.countWaiting(0)
    while (done < this.waiting.length && this.unanswered() - waiting < this.settings.maxRequests) {
      const next = this.waiting[done++] as Waiting
      const wasConnected = this.isConnected(next.cnxn)
      if (wasConnected) waiting--
      this.letIn(next, now)
      if (wasConnected && !this.isConnected(next.cnxn)) waiting = this.countWaiting(done)
    }
    if (done > 0) this.waiting.splice(0, done)
  }

  /** How many unanswered requests wait here, from this place in the queue on. Requests of a client that has gone do not count as unanswered. */
  private countWaiting(from: number): number {
    let count = 0
    for (let i = from; i < this.waiting.length; i++)
      if (this.isConnected((this.waiting[i] as Waiting).cnxn)) count++
    return count
  }

  private letIn({ cnxn, request }: Waiting, now: Now): void {
    if (this.dropped.has(cnxn)) return
    const waited = now.elapsed - request.createTime
    if (this.settings.dropStale && this.isStale(cnxn, request, waited)) {
      this.metrics.staleRequestsDropped.add()
      this.dropped.add(cnxn)
      return this.port.close(cnxn.id, `a request has waited for ${waited} ms and is stale`)
    }
    this.metrics.throttleQueueTime.add(waited)
    const { throttledOpWaitTime } = this.settings
    if (
      throttledOpWaitTime > 0 &&
      waited > throttledOpWaitTime &&
      !NEVER_REFUSED.has(request.type)
    ) {
      this.metrics.throttledOps.add()
      request.error = KeeperErrorCode.THROTTLEDOP
    }
    this.entrance.submit(request, now)
  }

  private isConnected({ id }: ClientCnxn): boolean {
    return this.port.connections.has(id)
  }

  /** The end of a session outlives its client: what the session owns has to go. */
  private isStale(cnxn: ClientCnxn, { type }: Request, waited: Millis): boolean {
    if (type === OpCode.closeSession) return false
    const { staleConnectionCheck, staleLatencyCheck } = this.settings
    return (
      (staleConnectionCheck && !this.isConnected(cnxn)) ||
      (staleLatencyCheck && waited > cnxn.sessionTimeout)
    )
  }
}
