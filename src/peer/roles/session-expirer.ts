import { formatId, type Millis, type Now, type SessionId } from '../../kernel/index.ts'
import { type ChangingEnsemble, newRequest, PreparingPipeline } from '../../pipeline/index.ts'
import { SessionTracker } from '../../sessions/index.ts'
import type { DataTree } from '../../tree/index.ts'
import { OpCode } from '../../wire/index.ts'
import type { PeerEffect } from '../boundary.ts'
import type { ClientPort } from '../clients/client-port.ts'
import type { Metrics } from '../report/metrics.ts'
import { ContainerManager } from './container-manager.ts'
import type { Server } from './role.ts'
import { type PipelineRouter, ServingPipeline } from './serving-pipeline.ts'

/** Sessions end in portions of about this many znodes, each session counted as one: a few milliseconds of work. */
const PORTION = 250

/**
 * A server that gives out zxids also watches over all sessions: it alone decides that one has expired, or that a container has
 * had its time. That is the leader of an ensemble, or a server that stands alone. Source: `SessionTrackerImpl`, `ZooKeeperServer.expire`.
 */
export class SessionExpirer {
  readonly tracker: SessionTracker
  private readonly pipeline: ServingPipeline
  private readonly containers: ContainerManager
  private readonly metrics: Metrics
  private readonly tree: DataTree
  private readonly out: PeerEffect[]
  /** Sessions whose time is up and whose end is not proposed yet, the earliest first. */
  private readonly expired: SessionId[] = []
  /** The last of those whose end has been proposed. */
  private lastEnding: SessionId = 0n

  private constructor(
    tracker: SessionTracker,
    pipeline: ServingPipeline,
    containers: ContainerManager,
    { metrics, database, out }: Server,
  ) {
    this.tracker = tracker
    this.pipeline = pipeline
    this.containers = containers
    this.metrics = metrics
    this.tree = database.tree
    this.out = out
  }

  /**
   * Starts the pipeline of a server that prepares its own transactions. Every session gets its full timeout anew: how long its
   * client has been silent is not known here, and expiry may be late but never early.
   */
  static start(
    server: Server,
    clients: ClientPort,
    router: PipelineRouter,
    now: Now,
    ensemble: ChangingEnsemble | null = null,
  ): { watch: SessionExpirer; pipeline: ServingPipeline } {
    const { database, settings, rules } = server
    const tracker = new SessionTracker(settings.tickTime, database.sessions, now.elapsed)
    const preparing = new PreparingPipeline(
      database,
      clients.watches,
      tracker,
      database.lastProcessedZxid,
      rules,
      clients,
      ensemble,
    )
    const pipeline = new ServingPipeline(preparing, server, clients, router, now)
    tracker.locals = pipeline.locals?.sessions ?? null
    const containers = new ContainerManager(settings, database.tree, pipeline, now)
    return { watch: new SessionExpirer(tracker, pipeline, containers, server), pipeline }
  }

  /** Whether the session lives; if so it belongs to `owner` now. */
  revalidate(sessionId: SessionId, timeout: Millis, owner: number, now: Now): boolean {
    const valid = this.tracker.touchSession(sessionId, timeout, now.elapsed)
    if (valid) this.tracker.setOwner(sessionId, owner)
    return valid
  }

  /** Half a tick has passed: ends what has had its time. */
  tick(now: Now): void {
    // Nothing is taken from these sessions any more, however long it takes until their turn comes.
    for (const sessionId of this.tracker.expired(now.elapsed)) {
      const silence = `nothing was heard from its client for ${this.tracker.timeoutOf(sessionId)} ms`
      this.out.push({
        kind: 'log',
        level: 'info',
        message: `Session ${formatId(sessionId)} has expired: ${silence}`,
      })
      this.expired.push(sessionId)
    }
    this.endExpired(now)
    this.containers.tick(now)
  }

  /**
   * Closes sessions whose clients have been silent for too long. When a data centre goes dark, thousands expire together, and a
   * leader that ends them all in one step says nothing to its followers meanwhile. So they end in portions: the next one
   * begins when the last one is committed and applied. Called at the end of each turn.
   */
  endExpired(now: Now): void {
    if (this.expired.length === 0 || this.tracker.isClosing(this.lastEnding)) return
    let count = 0
    for (let size = 0; size < PORTION && count < this.expired.length; count++)
      size += 1 + this.tree.ephemeralsOf(this.expired[count] as SessionId).size
    for (const sessionId of this.expired.splice(0, count)) {
      this.lastEnding = sessionId
      this.metrics.staleSessionsExpired.add()
      this.pipeline.submit(
        newRequest(sessionId, 0, OpCode.closeSession, new Uint8Array(0), [], 0, now.elapsed),
        now,
      )
    }
  }
}
