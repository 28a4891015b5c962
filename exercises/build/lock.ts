/**
 * Takes a lock, and holds it until you press Ctrl-C. The lock is an ephemeral znode. A program that
 * finds the znode there watches it, and tries again when it goes.
 *
 *     node --import tsx exercises/build/lock.ts [host:port,…]
 */
import { createClient, isKeeperError, retryOnConnectionLoss } from '../../src/index.ts'

const [servers = '127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183'] = process.argv.slice(2)
const zk = createClient({ servers, timeout: 10_000 })
process.once('SIGINT', () => void zk.close().then(() => process.exit()))

async function tryLock(): Promise<boolean> {
  await zk.create('/lock', { mode: 'EPHEMERAL' }).catch((error: unknown) => {
    if (!isKeeperError(error, 'NODEEXISTS')) throw error
  })
  // The owner decides, because a create can succeed although its reply is lost.
  const { stat, watch } = await zk.exists('/lock', { watch: true })
  if (stat?.ephemeralOwner === zk.session().sessionId) return true
  if (stat === null) return false
  console.log('waiting for the lock')
  await watch
  return false
}

console.log(`connecting to ${servers}`)
await zk.connected()
while (!(await retryOnConnectionLoss(zk, tryLock)));
console.log('I hold the lock')
for await (const { connection } of zk.states()) console.log(`connection: ${connection}`)
