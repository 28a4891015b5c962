import type { Millis, SessionId, Zxid } from '../../kernel/index.ts'
import type { SessionTracker } from '../../sessions/index.ts'
import type { ZKDatabase } from '../../tree/index.ts'
import type { ACL, Id } from '../../wire/index.ts'
import type { ChangeRecord, OutstandingChanges } from '../outstanding-changes.ts'
import type { ChangingEnsemble, RequestRules } from '../rules.ts'
import { refuse } from './failure.ts'

/** The state against which a request is prepared, and the client that sent it. */
export interface PrepContext {
  readonly database: ZKDatabase
  readonly changes: OutstandingChanges
  readonly sessions: SessionTracker
  readonly rules: RequestRules
  /** Null on a standalone server. */
  readonly ensemble: ChangingEnsemble | null
  /** The zxid that the transaction will have. */
  readonly zxid: Zxid
  readonly sessionId: SessionId
  readonly owner: number
  readonly authInfo: readonly Id[]
  /** Monotonic milliseconds, for session expiry. */
  readonly elapsed: Millis
}

/**
 * Refuses unless the session is alive and the request comes from its owner. Source:
 * `SessionTrackerImpl.checkSession`.
 */
export function requireSession(context: PrepContext): void {
  const verdict = context.sessions.checkSession(context.sessionId, context.owner)
  if (verdict !== 'ok') refuse(verdict)
}

/**
 * Like {@link requireSession}, but refuses a local session, which cannot own a znode. Source:
 * `SessionTracker.checkGlobalSession`.
 */
export function requireGlobalSession(context: PrepContext): void {
  const verdict = context.sessions.checkGlobalSession(context.sessionId, context.owner)
  if (verdict !== 'ok') refuse(verdict)
}

/** The znode as it will be; refuses with NONODE. */
export function requireNode(context: PrepContext, path: string): ChangeRecord {
  return context.changes.get(path) ?? refuse('NONODE')
}

/** The client must hold one of the permissions. Source: `ZooKeeperServer.checkACL`. */
export function requirePermission(
  context: PrepContext,
  acl: readonly ACL[],
  permission: number,
): void {
  if (!context.rules.access.permits(acl, permission, context.authInfo)) refuse('NOAUTH')
}

/**
 * Returns the version after the change. An expected version of -1 matches any version.
 * Source: `PrepRequestProcessor.checkAndIncVersion`.
 */
export function nextVersion(current: number, expected: number): number {
  if (expected !== -1 && expected !== current) refuse('BADVERSION')
  return (current + 1) | 0
}

/**
 * Returns the parent of a client's path. Refuses a path that cannot have one.
 * Source: `PrepRequestProcessor.validatePathForCreate`.
 */
export function requireParent(path: string): string {
  const slash = path.lastIndexOf('/')
  if (slash === -1 || path.includes('\0')) refuse('BADARGUMENTS')
  return path.slice(0, slash)
}
