import { parentPath } from '../../kernel/index.ts'
import type { Txn } from '../../wire/index.ts'
import type { PrepContext } from './context.ts'

/**
 * The leader tracks a session as soon as it prepares the createSession. The database learns of the
 * session only when that transaction is applied.
 */
export function prepareCreateSession(context: PrepContext, timeOut: number): Txn {
  context.sessions.trackSession(context.sessionId, timeOut, context.elapsed)
  context.sessions.setOwner(context.sessionId, context.owner)
  return { kind: 'createSession', timeOut }
}

/**
 * The transaction that closes a session lists the ephemeral nodes to delete with it. Source:
 * `PrepRequestProcessor.pRequest2Txn`, case closeSession.
 */
export function prepareCloseSession(context: PrepContext): Txn {
  const { changes, sessionId, zxid } = context

  // The tree is not enough: the session's last creates and deletes may still be in flight.
  const paths = new Set(context.database.tree.ephemeralsOf(sessionId))
  for (const record of changes.recordsOf(sessionId)) {
    if (record.exists) paths.add(record.path)
    else paths.delete(record.path)
  }

  // The next client in line may create the same path before this transaction is applied.
  for (const path of paths) {
    const node = changes.get(path)
    if (node !== undefined) changes.change(node, zxid, { exists: false })
  }

  // An ephemeral node prepared after this list would outlive its session (ZOOKEEPER-1208).
  context.sessions.setSessionClosing(sessionId)
  return { kind: 'closeSession', paths2Delete: [...paths] }
}

/**
 * Records that the parents of a closed session's nodes lose these children. Java omits this, and
 * refuses to delete an empty parent for as long as writes to that parent overlap.
 */
export function lowerChildCounts({ changes, zxid }: PrepContext, txn: Txn): void {
  if (txn.kind !== 'closeSession') return
  for (const path of txn.paths2Delete ?? []) {
    const parent = changes.get(parentPath(path))
    if (parent !== undefined) changes.change(parent, zxid, { childCount: parent.childCount - 1 })
  }
}
