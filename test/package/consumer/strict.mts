// What is exported from here has to be described in a declaration file, so every type has to have a name that can be reached.
import {
  createClient,
  isKeeperError,
  type NodeClientOptions,
  type Stat,
  type TlsOptions,
} from 'zookeeper-from-scratch'
import { Election, Lock, nodeChanges, TreeCache } from 'zookeeper-from-scratch/recipes'
import { startEnsemble } from 'zookeeper-from-scratch/testing'

export const tls: TlsOptions = {
  ca: 'PEM',
  checkServerIdentity: (host, { raw }) => (raw.length > 0 ? undefined : new Error(host)),
}
export const options: NodeClientOptions = { servers: '127.0.0.1:2181/app', tls }

export async function program() {
  await using ensemble = await startEnsemble({ servers: 3 })
  await using zk = createClient({ servers: ensemble.connectString })
  const { stat, watch } = await zk.getData('/a', { watch: true })
  const version: Stat['version'] = stat.version
  await using held = await new Lock(zk, '/lock').acquire({ signal: AbortSignal.timeout(1000) })
  for await (const content of nodeChanges(zk, '/a')) if (content === null) break
  const results = await zk.transaction().check('/a', version).create('/b').commit()
  return {
    results,
    event: await watch,
    place: held,
    leader: await ensemble.leader(),
    cache: new TreeCache(zk, '/'),
    state: zk.state(),
  }
}

export const election = (zk: ReturnType<typeof createClient>) =>
  new Election(zk, '/leader').leader()
export const missing = (error: unknown) => isKeeperError(error, 'NONODE') && error.path
