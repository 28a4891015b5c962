/** A barrier with a lost reply, and with a client that lacks a permission. */
import { expect, it } from 'vitest'
import { KeeperError, KeeperErrorCode } from '../../src/client/index.ts'
import { createClient, READ_ACL_UNSAFE, type ZooKeeper } from '../../src/index.ts'
import { Barrier } from '../../src/recipes/index.ts'
import { startEnsemble } from '../../src/testing.ts'

/** A client that loses the reply to its first delete. `meanwhile` runs before it retries. */
function losingReply(zk: ZooKeeper, meanwhile: () => Promise<void>): ZooKeeper {
  let isFirst = true
  const deleteNode = async (path: string, options?: object) => {
    await zk.delete(path, options)
    if (!isFirst) return
    isFirst = false
    await meanwhile()
    throw new KeeperError(KeeperErrorCode.CONNECTIONLOSS, path)
  }
  return Object.assign(Object.create(zk), { delete: deleteNode })
}

it('a repeated remove leaves a barrier that was set again in between', async () => {
  await using ensemble = await startEnsemble({ servers: 1 })
  await using zk = createClient(ensemble.connectString)
  const barrier = new Barrier(zk, '/barrier')
  await barrier.set()
  await new Barrier(
    losingReply(zk, () => barrier.set()),
    '/barrier',
  ).remove()
  expect((await zk.exists('/barrier')).stat).not.toBeNull()
  await barrier.remove()
  expect((await zk.exists('/barrier')).stat).toBeNull()
})

it('set succeeds without the permission to create if the barrier is set', async () => {
  await using ensemble = await startEnsemble({ servers: 1 })
  await using zk = createClient(ensemble.connectString)
  await zk.create('/gates')
  await new Barrier(zk, '/gates/north').set()
  await zk.setACL('/gates', READ_ACL_UNSAFE)
  await new Barrier(zk, '/gates/north').set()
  await expect(new Barrier(zk, '/gates/south').set()).rejects.toMatchObject({ code: 'NOAUTH' })
})
