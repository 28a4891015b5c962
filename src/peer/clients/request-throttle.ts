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

interface RequestSink {
  readonly metrics: Metrics
  submit(request: Request, now: Now): void
}

interface Waiting {
  readonly cnxn: ClientCnxn
  readonly request: Request
}

/** These requests are never throttled. Source: `Request.isThrottlable`. */
const NEVER_REFUSED: ReadonlySet<number> = new Set([
  OpCode.ping,
  OpCode.closeSession,
  OpCode.createSession,
])

/**
 * Limits the number of requests in the pipeline. The others wait in arrival order. Source:
 * `RequestThrottler`.
 */
export class RequestThrottle {
  private readonly settings: RequestThrottleSettings
  private readonly port: Connections
  private readonly sink: RequestSink
  private readonly metrics: Metrics
  private readonly unanswered: () => number
  private readonly waiting: Waiting[] = []
  /**
   * Connections that have had a request dropped. Their later requests must be dropped too.
   * Source: `ServerCnxn.setInvalid`.
   */
  private readonly dropped = new WeakSet<ClientCnxn>()

  /**
   * @param unanswered how many requests of connected clients have no answer yet, those that wait
   * here included
   */
  constructor(
    settings: RequestThrottleSettings,
    port: Connections,
    sink: RequestSink,
    unanswered: () => number,
  ) {
    this.settings = settings
    this.port = port
    this.sink = sink
    this.metrics = sink.metrics
    this.unanswered = unanswered
  }

  /** Submits the request, or queues it if the pipeline is full. */
  take(cnxn: ClientCnxn, request: Request, now: Now): void {
    if (this.settings.maxRequests === 0) return this.sink.submit(request, now)
    this.waiting.push({ cnxn, request })
    if (this.waiting.length === 1) this.release(now)
    if (this.waiting.length > 0) this.metrics.throttleWaits.add()
  }

  /**
   * Submits as many queued requests as fit. A read is answered at once, which makes room for the
   * next.
   */
  release(now: Now): void {
    let done = 0
    let waiting = this.countWaiting(0)
    while (done < this.waiting.length && this.unanswered() - waiting < this.settings.maxRequests) {
      const next = this.waiting[done++]!
      const wasConnected = this.isConnected(next.cnxn)
      if (wasConnected) waiting--
      this.admit(next, now)
      if (wasConnected && !this.isConnected(next.cnxn)) waiting = this.countWaiting(done)
    }
    if (done > 0) this.waiting.splice(0, done)
  }

  /** Counts the queued requests from index `from` on whose clients are still connected. */
  private countWaiting(from: number): number {
    let count = 0
    for (let i = from; i < this.waiting.length; i++)
      if (this.isConnected(this.waiting[i]!.cnxn)) count++
    return count
  }

  private admit({ cnxn, request }: Waiting, now: Now): void {
    if (this.dropped.has(cnxn)) return

    const waited = now.elapsed - request.createTime
    const isStale = this.isStale(cnxn, request, waited)
    if (isStale) this.metrics.staleRequests.add()
    if (isStale && this.settings.dropStale) {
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

    this.sink.submit(request, now)
  }

  private isConnected({ id }: ClientCnxn): boolean {
    return this.port.connections.has(id)
  }

  /** A closeSession is never stale: the session's ephemeral znodes must be deleted. */
  private isStale(cnxn: ClientCnxn, { type }: Request, waited: Millis): boolean {
    if (type === OpCode.closeSession) return false
    const { staleConnectionCheck, staleLatencyCheck } = this.settings
    return (
      (staleConnectionCheck && !this.isConnected(cnxn)) ||
      (staleLatencyCheck && waited > cnxn.sessionTimeout)
    )
  }
}
