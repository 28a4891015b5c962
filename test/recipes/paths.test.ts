/** What becomes of the nodes that recipes make above their own, when everybody has left. The ensemble looks for empty containers once a minute. */
import { expect, it } from 'vitest'
import { createClient, type ZooKeeper } from '../../src/client/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import {
  Election,
  ensurePath,
  Group,
  Lock,
  ReadWriteLock,
  Semaphore,
  ServiceRegistry,
} from '../../src/recipes/index.ts'
import { Ensemble, ensembleOptions, Programs } from '../../src/simulator/index.ts'

/** Runs a program in a simulated world, in which minutes cost nothing. */
async function play<T>(program: (zk: ZooKeeper) => Promise<T>): Promise<T> {
  const ensemble = new Ensemble(ensembleOptions(1n, { servers: 1, clients: 0 }), createPeer)
  const programs = new Programs(ensemble)
  let result: { readonly value: T } | undefined
  programs.add('p1', async (host) => {
    await using zk = createClient(host, { servers: ensemble.connectString })
    result = { value: await program(zk) }
  })
  ensemble.start()
  await programs.runWhile(() => result === undefined, 600_000)
  if (result === undefined) throw new Error('the program did not come to an end')
  return result.value
}

/** In ms: three looks. */
const A_WHILE = 190_000

it('a line that is empty goes, with the lock for each order; what stands above it stays', async () => {
  const left = await play(async (zk) => {
    const places = await Promise.all([
      new Lock(zk, '/orders/1').acquire(),
      new ReadWriteLock(zk, '/tables/1').write(),
      new Semaphore(zk, '/printers/1', 2).acquire(),
      new Election(zk, '/leaders/1').lead(),
    ])
    await Promise.all(places.map((place) => place.leave()))
    await zk.sleep(A_WHILE)
    expect(await new Lock(zk, '/orders/1').contenders()).toEqual([])
    const parents = ['/orders', '/tables', '/printers', '/leaders']
    return Promise.all(parents.map(async (path) => (await zk.getChildren(path)).children))
  })
  expect(left).toEqual([[], [], [], []])
})

it('a path that a program has made itself stays, so that it can list the line of its lock', async () => {
  const children = await play(async (zk) => {
    await ensurePath(zk, '/lock')
    await (await new Lock(zk, '/lock').acquire()).leave()
    await zk.sleep(A_WHILE)
    return (await zk.getChildren('/lock')).children
  })
  expect(children).toEqual([])
})

it('the path of a group or a service stays: other programs list and watch it', async () => {
  const children = await play(async (zk) => {
    const places = [
      await new Group(zk, '/workers').join('w1'),
      await new ServiceRegistry(zk, '/services').register('web', 'w1', 'there'),
    ]
    await Promise.all(places.map((place) => place.leave()))
    await zk.sleep(A_WHILE)
    return Promise.all(
      ['/workers', '/services/web'].map(async (path) => (await zk.getChildren(path)).children),
    )
  })
  expect(children).toEqual([[], []])
})

it('a lock is taken again after its path has gone', async () => {
  const isHeld = await play(async (zk) => {
    const lock = new Lock(zk, '/lock')
    await (await lock.acquire()).leave()
    await zk.sleep(A_WHILE)
    expect((await zk.exists('/lock')).stat).toBeNull()
    return (await lock.acquire()).isHeld
  })
  expect(isHeld).toBe(true)
})
