/** A client in a long-running program: forgotten watches, and servers that are replaced. */
import { expect, test } from 'vitest'
import { createClient } from '../../src/client/index.ts'
import { Ensemble, FakeServer, World } from './fake-ensemble.ts'

test('repeated reads share one watch until the node changes', async () => {
  const world = new World()
  new FakeServer(world, 1, new Ensemble())
  const zk = createClient(world.host(), { servers: 'h:1', timeout: 3000 })
  const done = async <T>(call: Promise<T>) => (await Promise.all([call, world.run(10)]))[0]
  await done(zk.create('/a'))
  const reading = () => done(zk.getData('/a', { watch: true }))
  const [first, second] = [await reading(), await reading()]
  const third = await done(zk.exists('/a', { watch: true }))
  expect([second.watch === first.watch, third.watch === first.watch]).toEqual([true, true])
  const missing = await done(zk.exists('/b', { watch: true }))
  expect(missing.watch).not.toBe(first.watch)
  // The change happens while another read is in flight. That read's reply comes after the event,
  // and has a new watch.
  const [, later] = await Promise.all([
    zk.setData('/a', 'x'),
    zk.getData('/a', { watch: true }),
    world.run(10),
  ])
  expect(await first.watch).toMatchObject({ type: 'NodeDataChanged', path: '/a' })
  expect(later.watch).not.toBe(first.watch)
  await done(zk.setData('/a', 'y'))
  expect(await later.watch).toMatchObject({ type: 'NodeDataChanged', path: '/a' })
  await done(zk.close())
  expect(await missing.watch).toMatchObject({ type: 'None', state: 'Closed' })
})

test('setServers cancels a probe that is in flight', async () => {
  const world = new World()
  const ensemble = new Ensemble()
  const fakes = [1, 2, 3].map((port) => new FakeServer(world, port, ensemble))
  for (const fake of fakes) fake.readOnly = true
  const zk = createClient(world.host(), {
    servers: 'h:1,h:2,h:3',
    timeout: 3000,
    canBeReadOnly: true,
  })
  await world.run(10)
  const here = fakes.findIndex(({ connectionCount }) => connectionCount === 1)
  const others = fakes.filter((_, i) => i !== here)
  for (const other of others) other.readOnly = false
  while (!others.some(({ log }) => log.some((name) => name.startsWith('isro')))) await world.run(1)
  zk.setServers(`h:${here + 1}`)
  await world.run(50)
  expect(zk.state()).toMatchObject({ connection: 'CONNECTEDREADONLY', session: 'CONNECTED' })
  expect(fakes[here]?.log.filter((name) => name.startsWith('connect'))).toHaveLength(1)
})
