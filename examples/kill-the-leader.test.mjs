/**
 * Tests what a program does when the leader dies, on three real servers inside the test.
 *
 *     node --test examples/kill-the-leader.test.mjs
 */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createClient, isKeeperError, retryOnConnectionLoss } from 'zookeeper-from-scratch'
import { startEnsemble } from 'zookeeper-from-scratch/testing'

test('orders are taken although the leader is killed', async () => {
  const ensemble = await startEnsemble({ servers: 3 })
  const zk = createClient({ servers: ensemble.connectString })
  try {
    await zk.create('/orders')
    await placeOrder(zk, 1, 'tea')

    const leader = await ensemble.leader()
    await leader.kill()

    await placeOrder(zk, 2, 'coffee')
    const { children } = await zk.getChildren('/orders')
    assert.deepEqual(children.toSorted(), ['1', '2'])

    // It comes back with the data that it had, and catches up.
    leader.start()
    await ensemble.serving()
    assert.equal(leader.mode, 'follower')
  } finally {
    await zk.close()
    await ensemble.close()
  }
})

/** Creates the order's node, and tries again for as long as the connection is lost. */
async function placeOrder(zk, number, what) {
  try {
    await retryOnConnectionLoss(zk, () => zk.create(`/orders/${number}`, { data: what }))
  } catch (error) {
    // The node was there already: an earlier try has created it, and only its reply was lost.
    if (!isKeeperError(error, 'NODEEXISTS')) throw error
  }
}
