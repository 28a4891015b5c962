import { LONG_STRING } from '../kernel/index.ts'
import type { DataNode } from './data-node.ts'
import { contentChecksum, nodeDigest, updateDigest } from './digest.ts'
import { ephemeralType, isEphemeralOwner } from './ephemeral-type.ts'
import { NodesByPath } from './nodes-by-path.ts'
import { nameOf } from './paths.ts'
import { cloneNodes } from './whole-tree.ts'

/** The memory of one znode without its path and data, in bytes, rounded up from measurements. */
export const ZNODE_BYTES = 550
/** The extra bytes of an ephemeral znode, for its entry in its session's index. */
const EPHEMERAL_BYTES = 150
/** The extra bytes of a znode with children: a `Set` of names and a `Map` of nodes. */
const PARENT_BYTES = 450

/**
 * All nodes by path, with indexes of the ephemeral, container and TTL nodes, the total size and the
 * digest.
 */
export class NodeTable {
  readonly nodes: NodesByPath
  /** Paths of the ephemeral nodes of each session that has any. */
  readonly ephemerals = new Map<bigint, Set<string>>()
  /** Paths of the container nodes. */
  readonly containers = new Set<string>()
  /** Paths of the nodes with a time to live. */
  readonly ttls = new Set<string>()
  /** Characters of all paths plus bytes of all data. */
  dataSize = 0
  /** Characters of all paths. */
  private pathLength = 0
  /** The number of paths that are longer than `LONG_STRING`. */
  longPaths = 0
  ephemeralCount = 0
  /** Meaningless unless {@link digesting}. */
  digestSum = 0n
  readonly digesting: boolean

  /** @param digesting whether to keep the digest; off, it costs nothing */
  constructor(digesting: boolean, nodes = new NodesByPath()) {
    this.digesting = digesting
    this.nodes = nodes
  }

  /** An estimate of the memory that the nodes take, in bytes. A character may take two. */
  get footprint(): number {
    const { size, parentCount } = this.nodes
    const overhead =
      size * ZNODE_BYTES + parentCount * PARENT_BYTES + this.ephemeralCount * EPHEMERAL_BYTES
    return overhead + this.dataSize + this.pathLength
  }

  /** Adds a node to the table and its indexes. Only the root has no parent. */
  add(path: string, node: DataNode, parent: DataNode | null): void {
    if (parent !== null) {
      parent.children ??= new Set()
      parent.children.add(nameOf(path))
    }
    this.nodes.set(path, node)
    this.count(path, node, 1)
    this.recomputeDigest(path, node)

    const owner = node.ephemeralOwner
    if (owner === 0n) return
    const type = ephemeralType(owner)
    if (type === 'CONTAINER') this.containers.add(path)
    else if (type === 'TTL') this.ttls.add(path)
    else {
      const paths = this.ephemerals.get(owner)
      if (paths === undefined) this.ephemerals.set(owner, new Set([path]))
      else paths.add(path)
    }
  }

  /** Undoes {@link add}. The caller must update the parent and release the ACL. */
  remove(path: string, node: DataNode): void {
    this.nodes.delete(path)
    this.count(path, node, -1)
    if (this.digesting) this.digestSum = updateDigest(this.digestSum, node.digest, 0)
    const owner = node.ephemeralOwner
    if (owner === 0n) return
    this.containers.delete(path)
    this.ttls.delete(path)
    const paths = this.ephemerals.get(owner)
    if (paths?.delete(path) && paths.size === 0) this.ephemerals.delete(owner)
  }

  /** Updates the digest after the node has changed. */
  recomputeDigest(path: string, node: DataNode): void {
    if (!this.digesting) return
    node.content = contentChecksum(path, node.data)
    this.statChanged(node)
  }

  /** Like {@link recomputeDigest}, but cheaper, for a node whose data is the same as before. */
  statChanged(node: DataNode): void {
    if (!this.digesting) return
    const digest = nodeDigest(node.path, node.content, node)
    this.digestSum = updateDigest(this.digestSum, node.digest, digest)
    node.digest = digest
  }

  /** An independent copy. The nodes' data is shared, because it never changes in place. */
  clone(): NodeTable {
    const copy = new NodeTable(this.digesting, cloneNodes(this.nodes))
    for (const [session, paths] of this.ephemerals) copy.ephemerals.set(session, new Set(paths))
    for (const path of this.containers) copy.containers.add(path)
    for (const path of this.ttls) copy.ttls.add(path)
    copy.dataSize = this.dataSize
    copy.digestSum = this.digestSum
    copy.pathLength = this.pathLength
    copy.longPaths = this.longPaths
    copy.ephemeralCount = this.ephemeralCount
    return copy
  }

  private count(path: string, node: DataNode, sign: 1 | -1): void {
    this.dataSize += sign * (path.length + lengthOf(node.data))
    this.pathLength += sign * path.length
    if (path.length > LONG_STRING) this.longPaths += sign
    if (isEphemeralOwner(node.ephemeralOwner)) this.ephemeralCount += sign
  }
}

export function lengthOf(data: Uint8Array | null): number {
  return data === null ? 0 : data.length
}
