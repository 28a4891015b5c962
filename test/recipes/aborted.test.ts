/** An aborted call ends at once, and work that has closed its client is not restarted. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type CallOptions, createClient, type ZooKeeper } from '../../src/index.ts'
import {
  DoubleBarrier,
  IdGenerator,
  inEverySession,
  JsonNode,
  Lock,
  MultiLock,
  Queue,
  Semaphore,
} from '../../src/recipes/index.ts'
import { startEnsemble, type TestEnsemble } from '../../src/testing.ts'

let ensemble: TestEnsemble
beforeAll(async () => {
  ensemble = await startEnsemble({ servers: 1 })
})
afterAll(() => ensemble?.close())

it.each<[string, (zk: ZooKeeper, options: CallOptions) => Promise<unknown>]>([
  ['a semaphore', (zk, options) => new Semaphore(zk, '/taken', 0).acquire(options)],
  ['several locks', (zk, options) => new MultiLock(zk, ['/free', '/held']).acquire(options)],
  ['an item of an empty queue', (zk, options) => new Queue(zk, '/queue').take(options)],
  ['a double barrier', (zk, options) => new DoubleBarrier(zk, '/barrier', 2, 'ada').enter(options)],
])('a wait for %s ends at once when aborted, even without a connection', async (_, wait) => {
  await using own = await startEnsemble({ servers: 1 })
  await using zk = createClient({ servers: own.connectString })
  await new Lock(zk, '/held').acquire()
  const stop = new AbortController()
  const waiting = wait(zk, { signal: stop.signal })
  // This is more round trips than the call needs to reach its wait.
  for (let i = 0; i < 60; i++) await zk.sync()
  await own.server(1).stop()
  while (zk.state().session !== 'SUSPENDED') await new Promise((resolve) => setImmediate(resolve))
  stop.abort(new Error('enough'))
  await expect(waiting).rejects.toThrow('enough')
  expect(zk.state().session).toBe('SUSPENDED')
})

it('an aborted call for a number does not wait for earlier callers', async () => {
  await using own = await startEnsemble({ servers: 1 })
  await using zk = createClient(own.connectString)
  const ids = new IdGenerator(zk, '/ids', 1)
  expect(await ids.next()).toBe(0n)
  await own.server(1).stop()
  const patient = ids.next()
  const stop = new AbortController()
  const impatient = ids.next({ signal: stop.signal })
  stop.abort(new Error('enough'))
  await expect(impatient).rejects.toThrow('enough')
  own.server(1).start()
  expect([await patient, await ids.next()]).toEqual([1n, 2n])
})

it('work that closes its client is not restarted', async () => {
  let sessions = 0
  const work = async (zk: ZooKeeper) => {
    sessions++
    await zk.sync()
    await zk.close()
    return 'done'
  }
  expect(await inEverySession(() => createClient(ensemble.connectString), work)).toBe('done')
  expect(sessions).toBe(1)
})

it('update does not modify an initial value that other nodes share', async () => {
  await using zk = createClient(ensemble.connectString)
  const initial = { limit: 1 }
  await new JsonNode(zk, '/one', initial).update((value) => {
    value.limit = 5
    return value
  })
  expect((await new JsonNode(zk, '/two', initial).read()).value).toEqual({ limit: 1 })
})

it('a client can create its own chroot', async () => {
  await using zk = createClient(`${ensemble.connectString}/app`)
  await zk.create('/')
  await (await new Lock(zk, '/lock').acquire()).release()
})

it('the test ensemble rejects invalid options', async () => {
  // biome-ignore lint/suspicious/noExplicitAny: as programs in JavaScript see it
  type Untyped = any
  const start: Untyped = startEnsemble
  await expect(start(1)).rejects.toThrow(
    'options: an object such as { servers: 3 } is expected, not 1',
  )
  await expect(start({ servers: '3' })).rejects.toThrow(
    "servers: a whole number is expected, not '3'",
  )
  await expect(ensemble.expireSession(5 as unknown as bigint)).rejects.toThrow(
    'sessionId: the bigint',
  )
})
