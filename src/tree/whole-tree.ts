import { ascending, hexOf, sha1, toHex, utf8 } from '../kernel/index.ts'
import type { StatPersisted } from '../wire/index.ts'
import { type AclTable, aclKey } from './acl-table.ts'
import { DataNode, persistedStat } from './data-node.ts'
import { NodesByPath } from './nodes-by-path.ts'
import { isQuotaStats } from './quota.ts'

/** One node as a snapshot stores it; the root's path is empty. */
export interface TreeEntry {
  readonly path: string
  readonly data: Uint8Array | null
  readonly aclId: bigint
  readonly stat: StatPersisted
}

/** The current state of a node. */
export function entryOf(node: DataNode): TreeEntry {
  const { path, data, aclId } = node
  return { path: path === '/' ? '' : path, data, aclId, stat: persistedStat(node) }
}

/** The children of one node that are still to be visited. */
interface Level {
  readonly children: readonly DataNode[]
  next: number
}

/**
 * Walks over a subtree depth first, one node per call. The tree may change between calls. A node is
 * reported in its state at that moment, a deleted node is skipped, and a new node may or may not be
 * visited. So the result is not a state that the tree ever had, but replaying the transactions
 * since the walk began turns it into one. Source: `DataTree.serializeNode`.
 */
export class TreeCursor {
  private readonly nodes: NodesByPath
  private readonly levels: Level[] = []
  private readonly horizon: number

  /**
   * @param top path of the node to begin with, `/` for the root
   * @param horizon nodes with this serial number or a higher one are left out
   */
  constructor(nodes: NodesByPath, top: string, horizon = Number.POSITIVE_INFINITY) {
    this.nodes = nodes
    this.horizon = horizon
    const node = nodes.get(top)
    if (node !== undefined) this.levels.push({ children: [node], next: 0 })
  }

  /** The next node; `undefined` when all have been visited. */
  next(): TreeEntry | undefined {
    for (let level = this.levels.at(-1); level !== undefined; level = this.levels.at(-1)) {
      const listed = level.children[level.next++]
      // Children are listed oldest first, so after one that is too new, all others are too.
      if (listed === undefined || this.isTooNew(listed)) {
        this.levels.pop()
        continue
      }
      const { path } = listed
      // If the node has left the tree since it was listed, a newer one may have taken its path.
      const node = listed.serial === null ? this.nodes.get(path) : listed
      if (node === undefined || this.isTooNew(node)) continue
      if (node.children !== null)
        this.levels.push({ children: this.nodes.childrenOf(path), next: 0 })
      return entryOf(node)
    }
    return undefined
  }

  private isTooNew({ serial }: DataNode): boolean {
    return serial !== null && serial >= this.horizon
  }
}

/** Copies all nodes. Their data is shared, because it never changes in place. */
export function cloneNodes(nodes: NodesByPath): NodesByPath {
  const copies = new NodesByPath()
  for (const [path, node] of nodes) {
    const copy = new DataNode(node.data, node.aclId, node)
    copy.children = node.children === null ? null : new Set(node.children)
    copy.digest = node.digest
    copy.content = node.content
    copies.set(path, copy)
  }
  return copies
}

/**
 * A SHA-1 hash of everything that servers with the same history must have in common: paths, data,
 * stats and ACLs. It leaves out the numbers of the ACLs, and the data that each server writes for
 * itself: the node `local` and the counts of quotas.
 */
export function hashNodes(nodes: NodesByPath, acls: AclTable, local: string): string {
  const lines: string[] = []
  for (const [path, node] of nodes) {
    if (path === local) continue
    const numbers = [
      node.czxid,
      node.mzxid,
      node.ctime,
      node.mtime,
      node.ephemeralOwner,
      node.pzxid,
    ].map(toHex)
    const data = isQuotaStats(path) ? 'local' : hexOrNull(node.data)
    const children = [...(node.children ?? [])].sort(ascending)
    lines.push(
      [
        path,
        ...numbers,
        node.version,
        node.cversion,
        node.aversion,
        data,
        aclKey(acls.get(node.aclId)),
        ...children,
      ].join('\n'),
    )
  }
  return hexOf(sha1(utf8(lines.sort(ascending).join('\n\n'))))
}

function hexOrNull(data: Uint8Array | null): string {
  return data === null ? 'null' : hexOf(data)
}
