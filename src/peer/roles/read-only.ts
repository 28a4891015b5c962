import type { Millis, Now, SessionId } from '../../kernel/index.ts'
import { isWrite, LearnerPipeline, type Request } from '../../pipeline/index.ts'
import { KeeperErrorCode, OpCode } from '../../wire/index.ts'
import type { ConnectionId } from '../boundary.ts'
import type { ClientPort } from '../clients/client-port.ts'
import { Role, type Server } from './role.ts'
import { type PipelineRouter, ServingPipeline } from './serving-pipeline.ts'

/**
 * The role of a server that has been without a leader for a while, and meanwhile serves clients
 * that accept read-only mode. They may read stale data, but never older data than before: as
 * always, the server refuses a client that has seen a later zxid. Sessions must be local, because
 * there is no quorum. Clients with global sessions are disconnected, because this server cannot
 * keep those sessions alive. Source: `ReadOnlyZooKeeperServer`, `ReadOnlyRequestProcessor`.
 */
export class ReadOnly extends Role implements PipelineRouter {
  readonly mode = 'read-only'
  readonly serving = true
  private readonly server: Server
  private readonly clients: ClientPort
  private readonly pipeline: ServingPipeline

  constructor(server: Server, clients: ClientPort, now: Now) {
    super()
    const { database, rules } = server
    this.server = server
    this.clients = clients
    this.pipeline = new ServingPipeline(
      new LearnerPipeline(database, clients.watches, rules, clients),
      server,
      clients,
      this,
      now,
    )
  }

  submit(request: Request, now: Now): void {
    if (request.error === 0 && this.isRefused(request)) request.error = KeeperErrorCode.NOTREADONLY
    this.pipeline.submit(request, now)
  }

  touch(sessionId: SessionId, timeout: Millis, now: Now): void {
    this.pipeline.touchLocal(sessionId, timeout, now)
  }

  revalidate(sessionId: SessionId, timeout: Millis, connection: ConnectionId, now: Now): void {
    if (this.server.database.sessions.has(sessionId))
      return this.clients.close(connection, 'a global session cannot be taken up in read-only mode')
    this.server.sessionReady(connection, this.pipeline.touchLocal(sessionId, timeout, now), now)
  }

  tick(now: Now): void {
    this.pipeline.tick(now)
  }

  propose(): void {}

  forward(): void {}

  syncLearner(): void {}

  applied(): void {}

  sessionClosed(): void {}

  /** Refuses writes and syncs. Sessions may open and close only if local sessions are enabled. */
  private isRefused({ type }: Request): boolean {
    if (type === OpCode.createSession || type === OpCode.closeSession)
      return this.pipeline.locals === null
    return isWrite(type) || type === OpCode.sync
  }
}
