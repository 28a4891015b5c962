// What a program gets from the package, on plain Node: a client, the recipes, and an ensemble to
// try them on.
import { createClient } from 'zookeeper-from-scratch'
import { Lock } from 'zookeeper-from-scratch/recipes'
import { startEnsemble } from 'zookeeper-from-scratch/testing'

const ensemble = await startEnsemble({ servers: 3 })
const zk = createClient({ servers: ensemble.connectString })
await zk.create('/hello', { data: 'world' })
const { data, stat } = await zk.getData('/hello')
const held = await new Lock(zk, '/lock').acquire()
console.log(new TextDecoder().decode(data ?? undefined), stat.version, held.isHeld)
await held.leave()
await zk.close()
await ensemble.close()
