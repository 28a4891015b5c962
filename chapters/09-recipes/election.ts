/** A leader election among clients. Like the lock on which it builds, it retries no request. */
import { isKeeperError, type ZooKeeper } from '../../src/client/index.ts'
import { lock } from './lock.ts'

/** Resolves with the fencing token when this client leads. `/election` must exist. */
export async function lead(zk: ZooKeeper, name: string): Promise<bigint> {
  const { token } = await lock(zk, '/election')
  await zk.create('/leader', { data: name, mode: 'EPHEMERAL' })
  return token
}

/** Shows the leader's name, and again whenever another leader has published its own. */
export async function observe(zk: ZooKeeper, show: (name: string) => void) {
  for (;;) {
    const { watch } = await zk.exists('/leader', { watch: true })
    try {
      const { data } = await zk.getData('/leader')
      show(String(data))
    } catch (error) {
      // Between two leaders, the znode is missing.
      if (!isKeeperError(error, 'NONODE')) throw error
    }
    await watch
  }
}
