/** Lists and deletes subtrees. ZooKeeper has no single operation for either. Source: `ZKUtil`. */
import type { ZooKeeper } from './client.ts'
import type { CallOptions } from './options.ts'

/** How many deletions go into one transaction. */
const BATCH = 1000

/**
 * Lists the paths of a node and all its descendants, level by level. The result is not a snapshot:
 * it may miss a node that is created meanwhile, and a concurrent deletion makes it reject with
 * NONODE. Source: `ZKUtil.listSubTreeBFS`.
 */
export async function listSubTree(
  client: ZooKeeper,
  root: string,
  options: CallOptions = {},
): Promise<string[]> {
  const paths = [root]
  for (const path of paths) {
    const { children } = await client.getChildren(path, options)
    for (const child of children) paths.push(path === '/' ? `/${child}` : `${path}/${child}`)
  }
  return paths
}

export interface DeleteSubTreeOptions extends CallOptions {
  /** The number of deletions in one transaction (default 1000). Each batch is atomic. */
  readonly batch?: number | undefined
}

/**
 * Deletes a node and all its descendants, leaves first. Rejects with a MultiError if a node was
 * created or deleted meanwhile, or is protected by an ACL. Earlier batches stay deleted. Source:
 * `ZKUtil.deleteRecursive`.
 */
export async function deleteSubTree(
  client: ZooKeeper,
  root: string,
  options: DeleteSubTreeOptions = {},
): Promise<void> {
  const batch = Math.max(options.batch ?? BATCH, 1)
  const paths = (await listSubTree(client, root, options)).reverse()
  for (let i = 0; i < paths.length; i += batch) {
    const ops = paths.slice(i, i + batch).map((path) => ({ op: 'delete', path }) as const)
    await client.multi(ops, options)
  }
}
