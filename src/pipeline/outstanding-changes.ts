import { Queue, ShortLivedMap, type Zxid } from '../kernel/index.ts'
import type { DataTree } from '../tree/index.ts'
import type { ACL } from '../wire/index.ts'

/**
 * A znode as it will be once all prepared transactions are applied. `exists` is false if it will be
 * deleted. Source: `ZooKeeperServer.ChangeRecord`.
 */
export interface ChangeRecord {
  readonly zxid: Zxid
  readonly path: string
  readonly exists: boolean
  readonly acl: readonly ACL[]
  readonly version: number
  /** Raw counter of child creations. */
  readonly cversion: number
  readonly aversion: number
  readonly ephemeralOwner: bigint
  readonly childCount: number
  /** In bytes. */
  readonly dataLength: number
}

/** The root's path as the parent of `/a`. Clients write it as `/`. */
const ROOT = ''

interface Entry {
  readonly record: ChangeRecord
  /** The previous record for this path, for a rollback. */
  readonly previous: ChangeRecord | undefined
}

/**
 * The difference between the tree and the tree as it will be when all prepared transactions are
 * applied. Many writes are in flight at once, and each must be checked against the state that its
 * predecessors will leave behind, not against the state of now. Source:
 * `ZooKeeperServer.outstandingChanges` and `outstandingChangesForPath`.
 */
export class OutstandingChanges {
  private readonly tree: DataTree
  private readonly byPath = new ShortLivedMap<string, ChangeRecord>()
  /**
   * The records of ephemeral znodes by session, so that closing a session need not scan all
   * records.
   */
  private readonly byOwner = new ShortLivedMap<bigint, Set<ChangeRecord>>()
  private readonly queue = new Queue<Entry>()

  constructor(tree: DataTree) {
    this.tree = tree
  }

  /** How many records wait for their transaction to be applied. */
  get size(): number {
    return this.queue.size
  }

  /**
   * The znode as it will be, or undefined when it will not exist. Source:
   * `PrepRequestProcessor.getRecordForPath`.
   */
  get(wanted: string): ChangeRecord | undefined {
    const path = wanted === '/' ? ROOT : wanted
    const outstanding = this.byPath.get(path)
    // A record of a deletion hides the znode that the tree still has.
    if (outstanding !== undefined) return outstanding.exists ? outstanding : undefined

    const node = this.tree.getNode(path)
    if (node === undefined) return undefined
    return {
      zxid: -1n,
      path,
      exists: true,
      acl: this.tree.getAcl(node),
      version: node.version,
      cversion: node.cversion,
      aversion: node.aversion,
      ephemeralOwner: node.ephemeralOwner,
      childCount: node.children === null ? 0 : node.children.size,
      dataLength: node.data === null ? 0 : node.data.length,
    }
  }

  /** Records the state in which the transaction being prepared will leave a znode. */
  add(record: ChangeRecord): void {
    this.queue.push({ record, previous: this.byPath.get(record.path) })
    this.byPath.set(record.path, record)
    if (record.ephemeralOwner === 0n) return
    const session = BigInt.asIntN(64, record.ephemeralOwner)
    const owned = this.byOwner.get(session)
    if (owned === undefined) this.byOwner.set(session, new Set([record]))
    else owned.add(record)
  }

  /**
   * Records a change to a znode. Fields that `difference` does not name keep their values. They are
   * copied one by one, because every write passes here and V8 is five times slower at building an
   * object that starts with a spread.
   */
  change(
    node: ChangeRecord,
    zxid: Zxid,
    difference: Partial<Omit<ChangeRecord, 'zxid' | 'path' | 'ephemeralOwner'>>,
  ): void {
    const {
      exists = node.exists,
      acl = node.acl,
      version = node.version,
      cversion = node.cversion,
    } = difference
    const {
      aversion = node.aversion,
      childCount = node.childCount,
      dataLength = node.dataLength,
    } = difference
    const { path, ephemeralOwner } = node

    this.add({
      zxid,
      path,
      exists,
      acl,
      version,
      cversion,
      aversion,
      ephemeralOwner,
      childCount,
      dataLength,
    })
  }

  /** The records in the order in which they were added. */
  *records(): Iterable<ChangeRecord> {
    for (const { record } of this.queue.toArray()) yield record
  }

  /** The records of a session's ephemeral znodes, in the order in which they were added. */
  recordsOf(session: bigint): Iterable<ChangeRecord> {
    return this.byOwner.get(session) ?? []
  }

  /** A point to which {@link rollBack} can return. */
  mark(): number {
    return this.size
  }

  /**
   * Undoes everything added since the mark, after a multi has failed.
   * Source: `PrepRequestProcessor.rollbackPendingChanges`.
   */
  rollBack(mark: number): void {
    while (this.size > mark) {
      const { record, previous } = this.queue.pop()!
      this.disown(record)
      if (previous === undefined) this.byPath.delete(record.path)
      else this.byPath.set(record.path, previous)
    }
  }

  /** Drops the records of a transaction that has been applied, and all earlier ones. */
  applied(zxid: Zxid): void {
    while (this.size > 0) {
      const { record } = this.queue.peek()!
      if (record.zxid > zxid) break
      // A later write to the same path is still in flight, unless this record is the newest.
      if (this.byPath.get(record.path) === record) this.byPath.delete(record.path)
      this.disown(record)
      this.queue.shift()
    }
  }

  private disown(record: ChangeRecord): void {
    if (record.ephemeralOwner === 0n) return
    const session = BigInt.asIntN(64, record.ephemeralOwner)
    const owned = this.byOwner.get(session)
    owned?.delete(record)
    if (owned?.size === 0) this.byOwner.delete(session)
  }
}
