/** A reply that is longer than `maxFrameLength` fails only its own call. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { createClient } from '../../src/client/index.ts'
import { Ensemble, FakeServer, World } from './fake-ensemble.ts'

test('the error names both lengths, and the connection survives', async () => {
  const world = new World()
  const server = new FakeServer(world, 1, new Ensemble())
  const writer = createClient(world.host(), { servers: 'h:1', timeout: 3000 })
  await Promise.all([
    writer.create('/long', { data: 'x'.repeat(2000) }),
    writer.create('/short', { data: 'x' }),
    world.run(100),
  ])
  const reader = createClient(world.host(), { servers: 'h:1', timeout: 3000, maxFrameLength: 1000 })
  const long = reader.getData('/long').catch((error: unknown) => error)
  const short = reader.getData('/short').catch((error: unknown) => error)
  await world.run(100)
  const cause = 'the answer has 2088 bytes, the limit is 1000 (maxFrameLength)'
  expect(await long).toMatchObject({
    code: 'MARSHALLINGERROR',
    path: '/long',
    cause,
    message: expect.stringContaining(cause),
  })
  expect(await short).toMatchObject({ stat: { dataLength: 1 } })
  expect(server.log.filter((name) => name.startsWith('connect'))).toHaveLength(2)
})

test('an oversized reply to a write still advances lastZxidSeen', async () => {
  const world = new World()
  const server = new FakeServer(world, 1, new Ensemble())
  const zk = createClient(world.host(), { servers: 'h:1', timeout: 3000, maxFrameLength: 100 })
  await world.run(100)
  const created = zk
    .create('/a-node-whose-name-makes-the-answer-long')
    .catch((error: unknown) => error)
  await world.run(100)
  expect(await created).toMatchObject({ code: 'MARSHALLINGERROR', maybeApplied: true })
  const { sessionId, lastZxidSeen } = zk.state()
  server.drop()
  await world.run(1000)
  expect([lastZxidSeen, server.log.at(-1)]).toEqual([2n, `connect ${sessionId} 2`])
})

test('each call gets its own reply, however the network splits the bytes', async () => {
  const cuts = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1, maxLength: 20 })
  const lengths = fc.array(fc.constantFrom(0, 100, 111, 112, 113, 500, 2000), {
    minLength: 1,
    maxLength: 8,
  })
  await fc.assert(
    fc.asyncProperty(lengths, cuts, async (dataLengths, pieces) => {
      const world = new World()
      new FakeServer(world, 1, new Ensemble())
      const writer = createClient(world.host(), { servers: 'h:1', timeout: 3000 })
      const writes = dataLengths.map((length, i) =>
        writer.create(`/${i}`, { data: new Uint8Array(length) }),
      )
      await Promise.all([...writes, world.run(100)])
      const reader = createClient(cutting(world, pieces), {
        servers: 'h:1',
        timeout: 3000,
        maxFrameLength: 200,
      })
      const reads = dataLengths.map((_, i) =>
        reader.getData(`/${i}`).then(
          ({ data }) => data?.length,
          ({ code }) => code,
        ),
      )
      const answers = Promise.all(reads)
      await world.run(100)
      // 16 bytes of header, 4 for the length of the data, and 68 of the Stat.
      const expected = dataLengths.map((length) =>
        length + 88 > 200 ? 'MARSHALLINGERROR' : length,
      )
      expect(await Promise.race([answers, 'no answer'])).toEqual(expected)
    }),
    { numRuns: 50 },
  )
})

/** A host whose connections deliver bytes in chunks of these lengths, in a cycle. */
function cutting(world: World, pieces: readonly number[]) {
  const host = world.host()
  let turn = 0
  const connect: typeof host.connect = (name, port, handlers) =>
    host.connect(name, port, {
      ...handlers,
      data: (bytes) => {
        for (let from = 0; from < bytes.length; ) {
          const to = from + (pieces[turn++ % pieces.length] as number)
          handlers.data(bytes.subarray(from, to))
          from = to
        }
      },
    })
  return { ...host, connect }
}
