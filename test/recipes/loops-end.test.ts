/** How the recipes' loops end when the client is closed, and when no server answers. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createClient, type ZooKeeper } from '../../src/index.ts'
import { Configuration, nodeChanges, TreeCache, watchedNode } from '../../src/recipes/index.ts'
import { startEnsemble, type TestEnsemble } from '../../src/testing.ts'

let ensemble: TestEnsemble
beforeAll(async () => {
  ensemble = await startEnsemble({ servers: 1 })
})
afterAll(() => ensemble?.[Symbol.asyncDispose]())

type Loop = (zk: ZooKeeper) => AsyncIterable<unknown>
const quiet: readonly [string, Loop][] = [
  ['revisions', (zk) => new Configuration(zk, '/settings', 0).revisions()],
  ['watchedNode', (zk) => watchedNode(zk, '/')],
  ['TreeCache', (zk) => new TreeCache(zk, '/').changes()],
  ['states', (zk) => zk.states()],
  [
    'addWatch',
    async function* (zk) {
      yield 'begun'
      yield* await zk.addWatch('/')
    },
  ],
]

/** Starts the loop, calls `happens` with its client, and runs the loop to its end. */
async function follow(loop: Loop, happens: (zk: ZooKeeper) => Promise<void>): Promise<void> {
  await using zk = createClient({ servers: ensemble.connectString, timeout: 1000 })
  await zk.connected()
  const values = loop(zk)[Symbol.asyncIterator]()
  expect((await values.next()).done).toBe(false)
  const next = values.next()
  await happens(zk)
  for (let value = await next; !value.done; value = await values.next());
}

describe('when the program closes its client', () => {
  it.each(quiet)('the loop of %s ends', async (_, loop) => {
    await follow(loop, (zk) => zk.close())
  })

  it('the loop of nodeChanges rejects, as in the first release', async () => {
    await expect(
      follow(
        (zk) => nodeChanges(zk, '/'),
        (zk) => zk.close(),
      ),
    ).rejects.toMatchObject({ code: 'SESSIONEXPIRED' })
  })
})

it('all loops end when the client expires its session locally', async () => {
  let begun = 0
  let allHaveBegun = () => {}
  const stopped = new Promise<void>((resolve) => {
    allHaveBegun = resolve
  }).then(() => ensemble.server(1).stop())
  const happens = () => {
    if (++begun === quiet.length) allHaveBegun()
    return stopped
  }
  await Promise.all(quiet.map(([, loop]) => follow(loop, happens)))
  ensemble.server(1).start()
  await ensemble.serving()
})
