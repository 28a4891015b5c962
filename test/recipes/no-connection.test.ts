/** Calls that fail or are aborted while the network is down. */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { createClient as createClientOn, withResolvers } from '../../src/client/index.ts'
import {
  type CallOptions,
  createClient,
  KeeperError,
  KeeperErrorCode,
  Perms,
  type Watched,
  type ZooKeeper,
} from '../../src/index.ts'
import { nodeClientHost } from '../../src/node/client.ts'
import * as r from '../../src/recipes/index.ts'
import { startEnsemble, type TestEnsemble, type TestProxy } from '../../src/testing.ts'
import { until } from '../../tools/servers.ts'

let ensemble: TestEnsemble
let proxy: TestProxy
let zk: ZooKeeper
let other: ZooKeeper
let paths = 0
let path = ''
beforeAll(async () => {
  ensemble = await startEnsemble({ servers: 1 })
  other = createClient(ensemble.connectString)
})
beforeEach(async () => {
  proxy = await ensemble.createProxy()
  zk = createClient(proxy.connectString)
  path = `/path-${++paths}`
})
afterEach(async () => {
  proxy.heal()
  await zk.close()
  await proxy.close()
})
afterAll(async () => {
  await other?.close()
  await ensemble?.close()
})

/** Makes a call while the network is down, and aborts it once it has sent its request. */
async function abortedInFlight<T>(call: (options: CallOptions) => Promise<T>): Promise<T> {
  const stop = new AbortController()
  proxy.partition()
  const outcome = call({ signal: stop.signal })
  setImmediate(() => stop.abort(new Error('enough')))
  return outcome.finally(() => proxy.heal())
}

const leavesNoEphemeral = () =>
  until('the clean-up', async () => (await zk.getEphemerals(path)).ephemerals.length === 0)

describe('a registration that fails', () => {
  const register = (data: unknown, options?: CallOptions) =>
    new r.ServiceRegistry(zk, path).register('web', 'w1', data as string, options)

  it.each<[string, () => Promise<unknown>]>([
    ['is aborted in flight', () => abortedInFlight((options) => register('load=7', options))],
    ['was aborted before', () => register('load=7', { signal: AbortSignal.abort() })],
    ['has an object as data', () => register({ load: 7 })],
  ])('keeps the live instance if it %s', async (_, fail) => {
    const lease = await register('load=1')
    await expect(fail()).rejects.toThrow()
    // This call waits for the clean-up. The same token shows that the znode was never deleted.
    expect((await register('load=2')).token).toBe(lease.token)
    expect(lease.isHeld).toBe(true)
  })

  it('removes an instance that it has created itself', async () => {
    await (await register('first')).release()
    await expect(abortedInFlight((options) => register('second', options))).rejects.toThrow()
    await leavesNoEphemeral()
    expect((await zk.exists(`${path}/web`)).stat?.cversion).toBe(4)
  })

  it('does not remove the instance of a concurrent call', async () => {
    await (await register('first')).release()
    const failing = abortedInFlight((options) => register('second', options))
    const [, lease] = await Promise.all([expect(failing).rejects.toThrow(), register('third')])
    expect((await register('fourth')).token).toBe(lease.token)
  })
})

it('a release does not delete a successor that the client has not noticed yet', async () => {
  const stale = await new r.Group(zk, path).join('w1')
  proxy.partition()
  await other.delete(stale.path)
  const successor = await new r.Group(other, path).join('w1')
  const releasing = stale.release()
  proxy.heal()
  await releasing
  expect((await other.exists(stale.path)).stat?.czxid).toBe(successor.token)
})

it('a member of a double barrier stays in if a second enter fails', async () => {
  const barrier = new r.DoubleBarrier(zk, path, 1, 'ada')
  await barrier.enter()
  await expect(barrier.enter({ signal: AbortSignal.abort() })).rejects.toThrow()
  await barrier.leave()
})

describe('an aborted signal ends the wait, and the clean-up continues', () => {
  const take = async () => {
    await new r.Queue(zk, path).put('job')
    return new r.Queue(zk, path).take()
  }
  const latch = async () => {
    const elected = new r.LeaderLatch(zk, path)
    await elected.leadership()
    return elected
  }

  it.each<[string, () => Promise<object>, string]>([
    ['a lease', () => new r.Lock(zk, path).acquire(), 'release'],
    ['a membership', () => new r.Group(zk, path).join('w1'), 'release'],
    ['several locks', () => new r.MultiLock(zk, [`${path}/a`, `${path}/b`]).acquire(), 'release'],
    ['an item', take, 'release'],
    ['an item', take, 'ack'],
    ['a latch', latch, 'close'],
  ])('for %s', async (_, get, method) => {
    const held = await get()
    const end = (options: CallOptions) => Reflect.get(held, method).call(held, options)
    await expect(abortedInFlight(end)).rejects.toThrow('enough')
    await leavesNoEphemeral()
  })

  it('for a latch that waits to lead', async () => {
    await using _leader = await new r.Election(other, path).lead()
    await using waiting = new r.LeaderLatch(zk, path)
    await expect(abortedInFlight((options) => waiting.leadership(options))).rejects.toThrow(
      'enough',
    )
  })

  it('for lock.do, which keeps the result of its task', async () => {
    const stop = new AbortController()
    const task = () => {
      proxy.partition()
      stop.abort()
      return 'printed'
    }
    expect(await new r.Lock(zk, path).do(task, { signal: stop.signal })).toBe('printed')
    expect(zk.state().session).toBe('CONNECTED')
    proxy.heal()
    await leavesNoEphemeral()
  })

  it('for inEverySession, which closes its client', async () => {
    const stop = new AbortController()
    const work = async (_: ZooKeeper, options: CallOptions) => {
      const lease = await new r.Lock(zk, path).acquire()
      proxy.partition()
      stop.abort(new Error('enough'))
      await lease.ended(options)
    }
    await expect(r.inEverySession(() => zk, work, { signal: stop.signal })).rejects.toThrow(
      'enough',
    )
    expect(zk.state().session).toBe('CONNECTED')
    proxy.heal()
    await (await new r.Lock(other, path).acquire()).release()
    expect(zk.wasClosed).toBe(true)
  })
})

describe.each<[string, () => r.Cache]>([
  ['a NodeCache', () => new r.NodeCache(zk, path)],
  [
    'a TreeCache',
    () => {
      const cache = new r.TreeCache(zk, path)
      void cache.start()
      return cache
    },
  ],
])('the status of %s', (_, create) => {
  const dataIn = (cache: r.Cache) =>
    String(
      (cache instanceof r.TreeCache ? cache.nodes.get(path) : (cache as r.NodeCache).content)?.data,
    )

  it('is current again only when the cache has caught up', async () => {
    await other.create(path, { data: 'old' })
    await using cache = create()
    expect(cache.status).toEqual({ state: 'loading' })
    await cache.loaded()
    expect(cache.status).toEqual({ state: 'current' })
    await using deadEnd = await ensemble.createProxy()
    deadEnd.partition()
    zk.setServers(deadEnd.connectString)
    expect(cache.status).toMatchObject({
      state: 'disconnected',
      reason: { code: 'CONNECTIONLOSS' },
    })
    await other.setData(path, 'new')
    zk.setServers(proxy.connectString)
    await zk.connected()
    expect([cache.status.state, dataIn(cache)]).toEqual(['disconnected', 'old'])
    await until('the cache is current', () => cache.status.state === 'current')
    expect(dataIn(cache)).toBe('new')
    await cache.close()
    expect(cache.status).toEqual({ state: 'ended', reason: new Error('the cache is closed') })
  })

  it('says that the session has expired', async () => {
    await using cache = create()
    await cache.loaded()
    await ensemble.expireSession(zk.state().sessionId)
    await cache.ended()
    expect(cache.status).toMatchObject({ state: 'ended', reason: { code: 'SESSIONEXPIRED' } })
  })
})

it('an update without a mark does not guess whether its lost write was applied', async () => {
  const acl = [{ perms: Perms.READ | Perms.WRITE, id: { scheme: 'world', id: 'anyone' } }]
  await other.create(path, { acl })
  const losing = (applied: string | undefined) => {
    const setData = vi.fn(zk.setData.bind(zk)).mockImplementationOnce(async () => {
      if (applied !== undefined) await other.setData(path, applied)
      throw new KeeperError(KeeperErrorCode.CONNECTIONLOSS, path, true)
    })
    const node = new r.JsonNode(Object.assign(Object.create(zk), { setData }), path, 0)
    return node.update((value) => value + 1).then(async () => (await node.read()).value)
  }
  expect(await losing(undefined)).toBe(1)
  expect(await losing('10')).toBe(11)
  await expect(losing('12')).rejects.toMatchObject({ code: 'CONNECTIONLOSS', maybeApplied: true })
})

it.each(['Zookeeper version: 3.5.10-1, built on', ''])(
  'queues and caches send no addWatch to a server whose srvr is %j',
  async (reply) => {
    const [srvr, began] = [vi.fn(async () => reply), performance.now()]
    await using old = createClientOn(
      { ...nodeClientHost(), srvr },
      { servers: proxy.connectString },
    )
    const addWatch = vi.spyOn(old, 'addWatch')
    await Promise.all(Array.from({ length: 110 }, () => new r.Queue(other, path).put('job')))
    for (let i = 0; i < 3; i++) await (await new r.Queue(old, path).take()).ack()
    const loops = [
      r.nodeChanges(old, `${path}/web/w1`),
      new r.Group(old, `${path}/web`).members(),
      new r.ServiceRegistry(old, path).instances('web'),
    ]
    const next = () => Promise.all(loops.map(async (loop) => (await loop.next()).value))
    expect(await next()).toEqual([null, [], []])
    await new r.ServiceRegistry(other, path).register('web', 'w1', '')
    expect(await next()).toMatchObject([{ stat: { version: 0 } }, ['w1'], [{ id: 'w1' }]])
    expect(addWatch).not.toHaveBeenCalled()
    // After a failure, the client may ask once in each second.
    const seconds = reply === '' ? (performance.now() - began) / 1000 : 0
    expect(srvr.mock.calls.length).toBeLessThanOrEqual(1 + seconds)
  },
)

it.each([
  ['ClickHouse Keeper version: v24.3', 1],
  ['srvr is not executed because it is not in the whitelist.', 1],
  ['This ZooKeeper instance is not currently serving requests', 2],
  ['', 2],
])('after the reply %j and a second, a client has sent srvr %i times', async (reply, times) => {
  const host = nodeClientHost()
  const srvr = vi.fn(async () => reply)
  let skipped = 0
  const now = () => ({ ...host.now(), elapsed: host.now().elapsed + skipped })
  await using client = createClientOn({ ...host, srvr, now }, { servers: proxy.connectString })

  expect(await client.hasPersistentWatches()).toBe(false)
  skipped = 1000
  expect(await client.hasPersistentWatches()).toBe(false)
  expect(srvr).toHaveBeenCalledTimes(times)
})

it('queues and caches work before srvr has a reply, and then set persistent watches', async () => {
  const reply = withResolvers<string>()
  const host = { ...nodeClientHost(), srvr: () => reply.promise }
  await using slow = createClientOn(host, { servers: proxy.connectString })
  const addWatch = vi.spyOn(slow, 'addWatch')
  const take = async () => (await new r.Queue(slow, path).take()).ack()
  await Promise.all(Array.from({ length: 110 }, () => new r.Queue(other, path).put('job')))
  await take()
  await using cache = new r.NodeCache(slow, path)
  await cache.loaded()
  expect([addWatch.mock.calls, cache.status.state]).toEqual([[], 'current'])

  reply.resolve('Zookeeper version: 3.8.0')
  await expect.poll(() => addWatch.mock.calls.length, { timeout: 60_000 }).toBe(1)
  await take()
  expect(addWatch.mock.calls.map(([at]) => at)).toEqual([path, `${path}/items`])
  await other.setData(path, 'new')
  await expect.poll(() => String(cache.content?.data), { timeout: 60_000 }).toBe('new')
})

it('a consumer rejects if its chroot is missing', async () => {
  await using lost = createClient(`${proxy.connectString}/typo`)
  await expect(new r.Group(lost, path).members().next()).rejects.toMatchObject({ code: 'NONODE' })
})

it('a recipe waits for the watch of a test double that has no unwatch', async () => {
  await other.create(path)
  const getData = async (at: string): Promise<Watched> => {
    const { watch } = await zk.getData(at, { watch: true })
    await other.delete(at)
    return { watch }
  }
  await new r.Barrier(Object.assign(Object.create(zk), { getData }), path).wait()
  expect((await zk.exists(path)).stat).toBeNull()
})
