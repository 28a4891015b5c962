/**
 * A tree that begins with a snapshot. A leader writes its snapshot while it goes on committing, so
 * some znodes in it are newer than its zxid, and some are already gone. Applying the later
 * transactions again repairs that, because a transaction holds a result, and not an operation.
 */
import { nameOf, parentOf, type Snapshot, type Txn } from '../../kit.ts'
import { Tree } from '../../reference/tree.ts'

export class FuzzyTree extends Tree {
  constructor(snapshot: Snapshot, history: readonly Txn[]) {
    super([])
    this.zxid = snapshot.zxid
    for (const { session, timeout } of snapshot.sessions) this.sessions.set(session, timeout)
    for (const { path, ...fields } of snapshot.znodes) {
      this.znodes.set(path, { ...fields, children: new Set() })
      if (path !== '/') this.znodes.get(parentOf(path))?.children.add(nameOf(path))
    }
    for (const txn of history) this.apply(txn)
  }

  /** Skips a change to a znode that is missing: a later transaction has deleted it. */
  override apply(txn: Txn): void {
    const hasParent = (path: string) => this.znodes.has(parentOf(path))
    if (txn.kind === 'closeSession') {
      super.apply({ ...txn, ephemerals: txn.ephemerals.filter(hasParent) })
    } else if (txn.kind === 'setData' && !this.znodes.has(txn.path)) this.zxid = txn.zxid
    else if ('path' in txn && !hasParent(txn.path)) this.zxid = txn.zxid
    else super.apply(txn)
  }
}
