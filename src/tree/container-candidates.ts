import type { DataNode } from './data-node.ts'
import type { DataTree } from './data-tree.ts'
import { ttlOf } from './ephemeral-type.ts'

/**
 * Returns the znodes that the server should delete by itself, in the order of their creation.
 *
 * A *container* expires when its last child is deleted. A container that never had a child stays,
 * because otherwise its creator could lose it before using it; `maxNeverUsed` limits that. A znode
 * with a *time to live* expires when it has no children and its data has not changed for that long.
 * Changes to its children do not count. The age compares the current leader's wall clock with a
 * time stamp from an earlier leader's. If the clocks disagree, these znodes live longer or shorter,
 * and nothing else is affected. Source: `ContainerManager.getCandidates`.
 *
 * @param wall milliseconds since 1970
 * @param maxNeverUsed milliseconds a container may go without ever having had a child; 0 for ever
 */
export function containerCandidates(tree: DataTree, wall: number, maxNeverUsed: number): string[] {
  const candidates: string[] = []
  for (const path of tree.containers) {
    const node = tree.getNode(path)
    if (node !== undefined && isAbandoned(node, wall, maxNeverUsed)) candidates.push(path)
  }
  for (const path of tree.ttls) {
    const node = tree.getNode(path)
    if (node !== undefined && hasOutlived(node, wall)) candidates.push(path)
  }
  return candidates
}

function isAbandoned(node: DataNode, wall: number, maxNeverUsed: number): boolean {
  if (node.children !== null) return false
  return node.cversion > 0 || (maxNeverUsed !== 0 && age(node, wall) > maxNeverUsed)
}

function hasOutlived(node: DataNode, wall: number): boolean {
  return node.children === null && age(node, wall) > ttlOf(node.ephemeralOwner)
}

/** The time since the data last changed, in ms. */
function age(node: DataNode, wall: number): bigint {
  return BigInt(wall) - node.mtime
}
