import type { ACL, Stat, TxnKind } from '../wire/index.ts'

/** One change of the tree that watches may wait for. */
export interface TreeChange {
  readonly type: 'NodeCreated' | 'NodeDeleted' | 'NodeDataChanged'
  readonly path: string
  /** The ACLs that decide who gets the events. `parentAcl` is null for a change of data. */
  readonly acl: readonly ACL[]
  readonly parentAcl: readonly ACL[] | null
}

/** The result of applying a transaction. Source: `DataTree.ProcessTxnResult`. */
export interface TxnResult {
  readonly kind: TxnKind
  /**
   * 0, or the KeeperException code of an error transaction, of a failed multi, or of a replay that
   * found no node.
   */
  readonly err: number
  /** The node that was changed; null for sessions, errors and multis. */
  readonly path: string | null
  /** The node right after the change, if it was asked for and there is one. */
  readonly stat: Stat | null
  /** The result of each operation of a multi; null for other transactions. */
  readonly results: readonly TxnResult[] | null
  /** In the order in which watches fire. */
  readonly changes: readonly TreeChange[]
}
