/**
 * Prints the data of a znode, now and after each change. `watchedNode` yields the raw data. For
 * JSON, `JsonNode` parses it, keeps the last good value after a mistake, and can update it.
 *
 *     node examples/watch-configuration.mjs 127.0.0.1:2181 /app/limits
 *     npx zk -server 127.0.0.1:2181 set /app/limits '{"requests":10}'
 */
import { createClient } from 'zookeeper-from-scratch'
import { inEverySession, watchedNode } from 'zookeeper-from-scratch/recipes'

const [servers = '127.0.0.1:2181', path = '/app/limits'] = process.argv.slice(2)
const quitting = new AbortController()
process.once('SIGINT', () => quitting.abort())
process.once('SIGTERM', () => quitting.abort())

// If the session expires, the loop ends. `inEverySession` then starts it with a new client.
try {
  await inEverySession(() => createClient({ servers }), follow, { signal: quitting.signal })
} catch (error) {
  // Ctrl-C or SIGTERM ends the loop with an error too.
  if (!quitting.signal.aborted) throw error
}

async function follow(zk, options) {
  for await (const content of watchedNode(zk, path, options)) {
    if (content === null) console.log(`${path} does not exist yet`)
    else console.log(`version ${content.stat.version}: ${String(content.data)}`)
  }
}
