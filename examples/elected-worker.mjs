/**
 * A worker of which one works and the others wait. Start it twice, end the one that works, and watch the other take over.
 *
 *     node examples/elected-worker.mjs 127.0.0.1:2181 anna
 *     node examples/elected-worker.mjs 127.0.0.1:2181 ben
 */
import { setTimeout } from 'node:timers/promises'
import { createClient, isKeeperError } from 'zookeeper-from-scratch'
import { Election } from 'zookeeper-from-scratch/recipes'

const [servers = '127.0.0.1:2181', name = `worker-${process.pid}`] = process.argv.slice(2)
const quitting = new AbortController()
process.once('SIGINT', () => quitting.abort())

// One turn for each session: when the servers have ended one, the worker stands for election again with the next.
while (!quitting.signal.aborted) {
  const zk = createClient({ servers, timeout: 10_000 })
  try {
    console.log(`${name} waits for its turn`)
    const leadership = await new Election(zk, '/worker').lead({
      data: name,
      signal: quitting.signal,
    })
    console.log(`${name} works, in epoch ${leadership.token}`)
    await work(leadership)
  } catch (error) {
    if (!quitting.signal.aborted && !isKeeperError(error, 'SESSIONEXPIRED')) throw error
  } finally {
    // Closing the client ends its session, and the next worker is elected at once.
    await zk.close()
  }
}
console.log(`${name} has stopped`)

/** Does a piece of work a second, until another worker leads or this one shall stop. */
async function work(leadership) {
  const over = AbortSignal.any([leadership.lost, quitting.signal])
  while (!over.aborted) {
    // False while the connection is broken as well: another worker may have been elected by now.
    if (leadership.isHeld) await doPiece(AbortSignal.any([leadership.whileHeld, quitting.signal]))
    await pause(500, over)
  }
}

/** Your work comes here. Give it the signal: it is aborted as soon as another worker may lead. */
async function doPiece(signal) {
  console.log(`${name} does a piece of work`)
  await pause(500, signal)
}

/** An aborted signal ends the pause early. */
async function pause(time, signal) {
  await setTimeout(time, null, { signal }).catch(() => undefined)
}
