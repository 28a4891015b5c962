import {
  type Millis,
  type Now,
  type SessionId,
  unreachable,
  type Zxid,
} from '../../kernel/index.ts'
import {
  LOCAL_OWNER,
  type Pipeline,
  type PipelineEffect,
  type Request,
} from '../../pipeline/index.ts'
import type { Transaction } from '../../wire/index.ts'
import type { ClientPort } from '../clients/client-port.ts'
import { ageOf } from '../report/metrics.ts'
import { LocalSessionGate } from './local-sessions.ts'
import type { Server } from './role.ts'

/** Handles the pipeline's effects that depend on the role. */
export interface PipelineRouter {
  propose(zxid: Zxid, bytes: Uint8Array, now: Now): void
  forward(request: Request, now: Now): void
  syncLearner(connection: number, now: Now): void
  applied(zxid: Zxid, now: Now): void
  sessionClosed(sessionId: SessionId): void
}

/** Feeds client requests and commits into a pipeline, and routes its effects. */
export class ServingPipeline {
  private readonly pipeline: Pipeline
  private readonly server: Server
  private readonly clients: ClientPort
  private readonly router: PipelineRouter
  /** Null where all sessions are global. */
  readonly locals: LocalSessionGate | null

  constructor(
    pipeline: Pipeline,
    server: Server,
    clients: ClientPort,
    router: PipelineRouter,
    now: Now,
  ) {
    const { settings } = server
    this.pipeline = pipeline
    this.server = server
    this.clients = clients
    this.router = router
    this.locals =
      settings.localSessionsEnabled && settings.ensemble !== null
        ? new LocalSessionGate(settings, now)
        : null
  }

  submit(request: Request, now: Now): void {
    const first = request.owner === LOCAL_OWNER ? this.locals?.admit(request, now) : null
    if (first) this.route(this.pipeline.submit(first, now), now)
    this.route(this.pipeline.submit(request, now), now)
  }

  /** Renews a local session. Returns false if the session is not local. */
  touchLocal(sessionId: SessionId, timeout: Millis, now: Now): boolean {
    return this.locals?.touch(sessionId, timeout, now) ?? false
  }

  /** Closes expired local sessions. */
  tick(now: Now): void {
    for (const request of this.locals?.expire(now) ?? [])
      this.route(this.pipeline.submit(request, now), now)
  }

  commit(zxid: Zxid, bytes: Uint8Array, transaction: Transaction | null, now: Now): void {
    this.route(this.pipeline.commit(zxid, bytes, transaction), now)
  }

  syncAnswered(now: Now): void {
    this.route(this.pipeline.syncAnswered(), now)
  }

  private route(effects: readonly PipelineEffect[], now: Now): void {
    for (const effect of effects) this.carryOut(effect, now)
  }

  private carryOut(effect: PipelineEffect, now: Now): void {
    switch (effect.kind) {
      case 'reply':
        return this.clients.answer(effect.connection, effect.bytes, effect.request, now)
      case 'closeClient':
        return this.clients.close(effect.connection, effect.reason)
      case 'sessionCreated':
        return this.clients.sessionReady(effect.connection, effect.valid, now)
      case 'sessionClosed':
        this.locals?.sessions.remove(effect.sessionId)
        this.router.sessionClosed(effect.sessionId)
        return this.clients.sessionClosed(effect.sessionId)
      case 'propose':
        return this.router.propose(effect.zxid, effect.bytes, now)
      case 'forward':
        return this.router.forward(effect.request, now)
      case 'syncLearner':
        return this.router.syncLearner(effect.connection, now)
      case 'applied':
        this.server.metrics.propagationLatency.add(ageOf(effect.bytes, now.wall))
        this.server.applied(effect)
        return this.router.applied(effect.zxid, now)
      case 'note':
        this.server.out.push(effect)
        return
      default:
        unreachable(effect)
    }
  }
}
