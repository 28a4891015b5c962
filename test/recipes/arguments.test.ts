/** An invalid argument gives a TypeError, and not an endless wait or lost data. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import {
  createClient,
  createProtected,
  KeeperError,
  KeeperErrorCode,
  type ZooKeeper,
} from '../../src/index.ts'
import * as recipes from '../../src/recipes/index.ts'
import { startEnsemble, type TestEnsemble } from '../../src/testing.ts'

let ensemble: TestEnsemble
let zk: ZooKeeper
beforeAll(async () => {
  ensemble = await startEnsemble({ servers: 1 })
  zk = createClient({ servers: ensemble.connectString })
})
afterAll(async () => {
  await zk?.close()
  await ensemble?.close()
})

/** Without types, as a program in JavaScript sees them. */
// biome-ignore lint/suspicious/noExplicitAny: this is about callers without types
type Untyped = any
const r: Untyped = recipes

it.each<[string, () => unknown, string]>([
  [
    'a time in place of options',
    () => new r.Lock(zk, '/l').acquire(5000),
    'options: an object such as { signal: AbortSignal.timeout(5000) }',
  ],
  [
    'a signal in place of options',
    () => new r.Election(zk, '/l').lead(AbortSignal.timeout(5000)),
    'not an AbortSignal',
  ],
  [
    'a time as an option',
    () => new r.Lock(zk, '/l').tryAcquire({ timeout: 5000 }),
    'write signal: AbortSignal.timeout(5000)',
  ],
  ['a time for a reader', () => new r.ReadWriteLock(zk, '/l').read(5000), 'options: an object'],
  [
    'one path for several locks',
    () => new r.MultiLock(zk, '/l'),
    'a client and an array of paths are expected',
  ],
  [
    'a semaphore without a limit',
    () => new r.Semaphore(zk, '/l'),
    'limit: a number is expected, not undefined',
  ],
  [
    'an unknown layout',
    () => new r.Semaphore(zk, '/l', 1, { layout: 'java' }),
    'layout: one of curator, kazoo',
  ],
  [
    'a layout in place of options',
    () => new r.Semaphore(zk, '/l', 1, 'kazoo'),
    "options: an object such as { layout: 'kazoo' } is expected",
  ],
  [
    'a latch with invalid data',
    () => new r.LeaderLatch(zk, '/l', { data: 5 }),
    'data: a string, a Uint8Array or null is expected, not 5',
  ],
  [
    'a member whose name is a path',
    () => new r.Group(zk, '/g').join('a/b'),
    "name: a name without '/' is expected, not 'a/b'",
  ],
  [
    'an instance without an id',
    () => new r.ServiceRegistry(zk, '/s').register('web'),
    "id: a name without '/'",
  ],
  [
    'a barrier without a size',
    () => new r.DoubleBarrier(zk, '/b', undefined, 'ada'),
    'size: a number from 1 up',
  ],
  [
    'a number that is not a bigint',
    () => new r.Counter(zk, '/c').add(1),
    'delta: a bigint such as 1n is expected, not 1',
  ],
  [
    'a comparison that is never true',
    () => new r.Counter(zk, '/c').compareAndSet(0, 1),
    'expected: a bigint',
  ],
  [
    'an item without data',
    () => new r.Queue(zk, '/q').put(),
    'data: a string, a Uint8Array or null is expected',
  ],
  [
    'an invalid vote',
    () => new r.TwoPhaseCommit(zk, '/t', ['a']).vote('a', true),
    'vote: one of yes, no',
  ],
  [
    'a change that returns nothing',
    () => new r.JsonNode(zk, '/j', {}).update(() => undefined),
    'change: a function that returns the new value',
  ],
  ['an async change', () => new r.JsonNode(zk, '/j', {}).update(async () => ({})), 'not a Promise'],
])('%s', async (_, call, message) => {
  const error = await (async () => call())().catch((thrown: unknown) => thrown)
  expect(error).toBeInstanceOf(TypeError)
  expect(String(error)).toContain(message)
})

it('a latch rejects an invalid path at once, and not in the background', () => {
  expect(() => new recipes.LeaderLatch(zk, 'l')).toThrow('Path must start with / character')
})

it('ensurePath rejects a relative path', async () => {
  await expect(recipes.ensurePath(zk, 'app/limits')).rejects.toThrow(
    'Path must start with / character',
  )
  expect((await zk.exists('/limits')).stat).toBeNull()
})

it('many concurrent calls can share one signal without a warning', async () => {
  const warnings: string[] = []
  const listen = ({ message }: Error) => warnings.push(message)
  process.on('warning', listen)
  const { signal } = new AbortController()
  await Promise.all(Array.from({ length: 50 }, () => zk.exists('/', { signal })))
  await new Promise((resolve) => setImmediate(resolve))
  process.off('warning', listen)
  expect(warnings).toEqual([])
})

it('a latch resigns when its signal is aborted', async () => {
  const stop = new AbortController()
  const latch = new recipes.LeaderLatch(zk, '/latch', { signal: stop.signal })
  await latch.leadership()
  stop.abort(new Error('enough'))
  await (await new recipes.Election(zk, '/latch').lead()).release()
  expect(latch.hasLeadership).toBe(false)
  await expect(latch.leadership()).rejects.toThrow('enough')
  const late = new recipes.LeaderLatch(zk, '/latch', { signal: stop.signal })
  await expect(late.leadership()).rejects.toThrow('enough')
})

it('an aborted protected create leaves no node behind', async () => {
  await zk.create('/given-up')
  const stop = new AbortController()
  const creating = createProtected(zk, '/given-up/n-', 'mark', {
    mode: 'PERSISTENT_SEQUENTIAL',
    signal: stop.signal,
  })
  stop.abort(new Error('enough'))
  await expect(creating).rejects.toThrow('enough')
  const children = async () => (await zk.getChildren('/given-up')).children.length
  expect(await children()).toBe(1)
  while ((await children()) > 0);
})

it.each(['PERSISTENT_SEQUENTIAL_WITH_TTL', 'EPHEMERAL_SEQUENTIAL'] as const)(
  'a protected create of %s happens once although its reply is lost',
  async (mode) => {
    const parent = `/${mode}`
    await zk.create(parent)
    let losses = 1
    const lossy: ZooKeeper = Object.assign(Object.create(zk), {
      create: async (path: string, options: object) => {
        const created = await zk.create(path, options)
        if (losses-- > 0) throw new KeeperError(KeeperErrorCode.CONNECTIONLOSS, path, true)
        return created
      },
    })
    const { path } = await createProtected(lossy, `${parent}/n-`, 'mark', {
      mode,
      ttl: mode.endsWith('TTL') ? 60_000 : undefined,
    })
    expect((await zk.getChildren(parent)).children.map((name) => `${parent}/${name}`)).toEqual([
      path,
    ])
  },
)
