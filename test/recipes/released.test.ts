/** What a program has released belongs to the next client. No later call may take it away. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import {
  createClient,
  KeeperError,
  KeeperErrorCode,
  OPEN_ACL_UNSAFE,
  Perms,
  type TransactionOp,
  type ZooKeeper,
} from '../../src/index.ts'
import {
  DoubleBarrier,
  Group,
  type Item,
  type Lease,
  Lock,
  Queue,
} from '../../src/recipes/index.ts'
import { startEnsemble, type TestEnsemble } from '../../src/testing.ts'

let ensemble: TestEnsemble
let zk: ZooKeeper
let other: ZooKeeper
beforeAll(async () => {
  ensemble = await startEnsemble({ servers: 1 })
  zk = createClient(ensemble.connectString)
  other = createClient(ensemble.connectString)
})
afterAll(async () => {
  await zk?.close()
  await other?.close()
  await ensemble?.close()
})

/**
 * A client that loses the reply to its first deletion below a path, and notices after `meanwhile`.
 */
function losingAnswer(below: string, meanwhile: () => Promise<unknown>): ZooKeeper {
  let isLost = false
  const afterDeleting = async (path: string) => {
    if (isLost || !path.startsWith(below)) return
    isLost = true
    await meanwhile()
    throw new KeeperError(KeeperErrorCode.CONNECTIONLOSS, path, true)
  }
  return Object.assign(Object.create(zk), {
    delete: (path: string) => zk.delete(path).then(() => afterDeleting(path)),
    async multi(ops: readonly TransactionOp[]) {
      const result = await zk.multi(ops)
      if (ops[0]?.op === 'delete') await afterDeleting(ops[0].path)
      return result
    },
  })
}

it('a member that leaves twice does not remove the next member of the same name', async () => {
  const first = await new Group(zk, '/twice').join('w1')
  await first.release()
  const second = await new Group(other, '/twice').join('w1')
  await first.release()
  expect((await other.exists('/twice/w1')).stat).not.toBeNull()
  expect(second.lost.aborted).toBe(false)
})

it('a member whose node was deleted does not remove the next member of the same name', async () => {
  const first = await new Group(zk, '/deleted').join('w1')
  await other.delete('/deleted/w1')
  await first.ended()
  await new Group(other, '/deleted').join('w1')
  await first.release()
  expect((await other.exists('/deleted/w1')).stat).not.toBeNull()
})

it('a member whose new node was replaced waits for the other member to leave', async () => {
  let next: Lease | undefined
  const owners: (bigint | undefined)[] = []
  const exists = async (path: string, options?: { watch: true }) => {
    if (path === '/raced/w1' && next === undefined) {
      await other.delete(path)
      next = await new Group(other, '/raced').join('w1')
    }
    const found = await zk.exists(path, options)
    if (path === '/raced/w1') owners.push(found.stat?.ephemeralOwner)
    return found
  }
  const joining = new Group(Object.assign(Object.create(zk), { exists }), '/raced').join('w1')
  // The first read finds the other client's node. So must the later reads.
  await expect.poll(() => owners.length).toBeGreaterThan(1)
  expect(new Set(owners)).toEqual(new Set([other.state().sessionId]))
  await next?.release()
  await joining
})

it('a member that could not leave can try again', async () => {
  const lease = await new Group(zk, '/kept').join('w1')
  await zk.setACL('/kept', [
    { perms: Perms.ALL & ~Perms.DELETE, id: { scheme: 'world', id: 'anyone' } },
  ])
  await expect(lease.release()).rejects.toThrow('NoAuth')
  await zk.setACL('/kept', OPEN_ACL_UNSAFE)
  await lease.release()
  expect((await zk.exists('/kept/w1')).stat).toBeNull()
})

it('an item that is released twice stays with the next consumer', async () => {
  await new Queue(zk, '/items').put('one')
  const item = await new Queue(zk, '/items').take()
  await item.release()
  const again = await new Queue(other, '/items').take()
  await item.release()
  await again.ack()
  expect((await zk.getChildren('/items/items')).children).toEqual([])
})

it('a release with a lost reply does not affect the next consumer on that client', async () => {
  let next: Promise<Item> | undefined
  const queue = new Queue(
    losingAnswer('/shared/claims/', async () => next),
    '/shared',
  )
  await queue.put('one')
  const item = await queue.take()
  next = queue.take()
  await item.release()
  await (await next).ack()
  expect((await zk.getChildren('/shared/items')).children).toEqual([])
})

it('a release with a lost reply does not affect the next member on that client', async () => {
  let next: Lease | undefined
  const join = async () => {
    next = await group.join('w1')
  }
  const group = new Group(losingAnswer('/regained/', join), '/regained')
  await (await group.join('w1')).release()
  expect((await zk.exists('/regained/w1')).stat?.czxid).toBe(next?.token)
})

it('the last member leaves a double barrier although its name is taken again', async () => {
  const next = new DoubleBarrier(other, '/gate', 1, 'ada')
  let entering: Promise<void> | undefined
  const remove = async (path: string) => {
    await zk.delete(path)
    await entering
  }
  const last = new DoubleBarrier(
    Object.assign(Object.create(zk), { delete: remove }),
    '/gate',
    1,
    'ada',
  )
  await last.enter()
  entering = next.enter()
  await last.leave()
  expect((await other.exists('/gate/members/ada')).stat?.ephemeralOwner).toBe(
    other.state().sessionId,
  )
  await next.leave()
})

it('a lock leaves no watch on a predecessor that has just gone', async () => {
  const held = await new Lock(other, '/busy').acquire()
  const watched: string[] = []
  const getData = async (path: string, options?: { watch: true }) => {
    if (held.nodes.includes(path)) {
      watched.push(path)
      await held.release()
    }
    return zk.getData(path, options)
  }
  await new Lock(Object.assign(Object.create(zk), { getData }), '/busy').acquire()
  expect(watched).toHaveLength(1)
  await expect(zk.removeWatches(watched[0] as string)).rejects.toThrow('No such watcher')
})
