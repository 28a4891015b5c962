/** Data must be a string, bytes or null. Any other value would be stored in an unintended form. */
import { expect, test } from 'vitest'
import { createClient, type Data } from '../../src/client/index.ts'
import { Ensemble, FakeServer, World } from './fake-ensemble.ts'

/** A client of a server that has one node, `/a`, with the text `before`. */
async function setUp() {
  const world = new World()
  const ensemble = new Ensemble()
  new FakeServer(world, 1, ensemble)
  const zk = createClient(world.host(), { servers: 'h:1', timeout: 3000 })
  await Promise.all([zk.create('/a', { data: 'before' }), world.run(100)])
  const stored = () => {
    const data = ensemble.nodes.get('/a')?.data
    return data === undefined || data === null ? data : new TextDecoder().decode(data)
  }
  return { world, zk, stored }
}

test.each<[string, Data, string | null]>([
  ['null', null, null],
  ['no text', '', ''],
  ['a text', 'Löwe 🦁', 'Löwe 🦁'],
  ['a Buffer', Buffer.from('abc'), 'abc'],
  ['a part of other bytes', new TextEncoder().encode('xabcx').subarray(1, 4), 'abc'],
])('%s is stored as it is', async (_, data, expected) => {
  const { world, zk, stored } = await setUp()
  await Promise.all([zk.setData('/a', data), world.run(100)])
  expect(stored()).toBe(expected)
})

test.each<[string, unknown, string]>([
  ['a DataView', new DataView(new ArrayBuffer(3)), 'a DataView'],
  ['a boolean', true, 'true'],
  ['a Buffer that was JSON in between', Buffer.from('ok').toJSON(), 'an object with type, data'],
  ['an array of 16-bit numbers', new Uint16Array(2), 'an Uint16Array'],
])('%s is refused, and the node stays as it is', async (_, data, shown) => {
  const { world, zk, stored } = await setUp()
  const failed = zk.setData('/a', data as Data).catch((error: unknown) => error)
  const next = zk.getData('/a')
  await world.run(100)
  expect(await Promise.race([failed, 'no answer'])).toEqual(
    new TypeError(`data: a string, a Uint8Array or null is expected, not ${shown}`),
  )
  expect(await Promise.race([next, 'no answer'])).toMatchObject({ stat: { version: 0 } })
  expect(stored()).toBe('before')
})
