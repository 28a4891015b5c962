import { encode } from '../jute/index.ts'
import type { Zxid } from '../kernel/index.ts'
import type { DataNode } from '../tree/index.ts'
import { GetChildrenResponse } from '../wire/index.ts'

/** The default of `maxGetChildrenResponseCacheSize`. */
export const DEFAULT_CACHED_CHILD_LISTS = 400
/**
 * All lists together have at most this many bytes. A longer list is encoded again for each answer.
 */
const MAX_BYTES = 16 << 20

const NO_CHILDREN = encode(GetChildrenResponse, { children: [] })

interface ChildList {
  readonly pzxid: Zxid
  readonly count: number
  readonly bytes: Uint8Array
}

/**
 * Keeps the names of a znode's children in the form in which they are sent.
 *
 * When a child watch fires, many clients ask for the same list at once, and
 * it is encoded only for the first.
 *
 * A deleted child changes its parent's `pzxid`, and a new child raises the number of children. So a
 * list is valid while both stay the same. When the cache is full, it is emptied. Source:
 * `ResponseCache`, which drops only its oldest entry.
 */
export class ChildListCache {
  private readonly maxLists: number
  private lists = new WeakMap<DataNode, ChildList>()
  private listCount = 0
  private byteCount = 0

  /** @param maxLists how many lists to keep; 0 for none */
  constructor(maxLists = DEFAULT_CACHED_CHILD_LISTS) {
    this.maxLists = maxLists
  }

  /** The encoded vector of the names of this node's children. */
  listOf(node: DataNode): Uint8Array {
    const { children, pzxid } = node
    if (children === null) return NO_CHILDREN
    const known = this.lists.get(node)
    if (known?.pzxid === pzxid && known.count === children.size) return known.bytes
    if (known !== undefined) this.forget(node, known)
    const bytes = encode(GetChildrenResponse, { children: [...children] })
    if (this.maxLists > 0 && bytes.length <= MAX_BYTES)
      this.keep(node, { pzxid, count: children.size, bytes })
    return bytes
  }

  private keep(node: DataNode, list: ChildList): void {
    if (this.listCount >= this.maxLists || this.byteCount + list.bytes.length > MAX_BYTES)
      this.clear()
    this.lists.set(node, list)
    this.listCount++
    this.byteCount += list.bytes.length
  }

  private forget(node: DataNode, list: ChildList): void {
    this.lists.delete(node)
    this.listCount--
    this.byteCount -= list.bytes.length
  }

  private clear(): void {
    this.lists = new WeakMap()
    this.listCount = 0
    this.byteCount = 0
  }
}
