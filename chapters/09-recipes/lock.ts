/** A fair lock with a fencing token, on the client's calls alone. */
import type { ZooKeeper } from '../../src/client/index.ts'

/** Resolves when this client holds the lock. `parent` must exist, and serve only this lock. */
export async function lock(zk: ZooKeeper, parent: string) {
  const mine = await zk.create(`${parent}/n-`, { mode: 'EPHEMERAL_SEQUENTIAL' })

  for (;;) {
    const { children } = await zk.getChildren(parent)
    const line = children.toSorted().map((name) => `${parent}/${name}`)
    const position = line.indexOf(mine.path)
    if (position === -1) throw new Error(`${mine.path} has been deleted`)
    if (position === 0) break

    // The znode ahead may have gone since we read the list.
    const { stat, watch, unwatch } = await zk.exists(line[position - 1]!, { watch: true })
    if (stat !== null) await watch
    else unwatch()
  }

  return { path: mine.path, token: mine.stat.czxid, unlock: () => zk.delete(mine.path) }
}
