import { limitPath, StatsTrack, statPath } from '../../tree/index.ts'
import type { PrepContext } from './context.ts'
import { refuse } from './failure.ts'
import { requireMemory } from './limits.ts'

/**
 * Refuses a write that would exceed a limit of the server, or a hard quota of its subtree. As in
 * Java, a quota is compared with the applied tree, so writes in flight and the operations of one
 * multi can exceed it together. Source: `ZooKeeperServer.checkQuota`.
 *
 * @param nodes how many nodes the write adds
 * @param bytes how many bytes of data it adds, negative when it takes some away
 */
export function requireQuota(
  context: PrepContext,
  path: string,
  nodes: number,
  bytes: number,
): void {
  const { rules, database } = context
  if (nodes > 0 && !database.tree.hasRoomFor(path)) refuse('QUOTAEXCEEDED')
  if (nodes > 0 || bytes > 0) requireMemory(context)

  if (!rules.enforceQuota) return
  const { tree } = database
  const limited = tree.quotas.prefixOf(path)
  if (limited === null) return
  const stats = tree.getNode(statPath(limited))
  if (stats === undefined) return

  const limits = new StatsTrack(tree.getNode(limitPath(limited))?.data)
  const used = new StatsTrack(stats.data)
  if (nodes !== 0 && exceeds(used.get('count') + BigInt(nodes), limits.get('countHardLimit')))
    refuse('QUOTAEXCEEDED')
  if (bytes !== 0 && exceeds(used.get('bytes') + BigInt(bytes), limits.get('byteHardLimit')))
    refuse('QUOTAEXCEEDED')
}

function exceeds(value: bigint, limit: bigint): boolean {
  return limit > -1n && value > limit
}
