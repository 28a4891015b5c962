/**
 * An invalid argument gives a TypeError that names it. Nothing is sent, and the client keeps
 * working.
 */
import { expect, test } from 'vitest'
import { createClient, type ZooKeeper } from '../../src/client/index.ts'
import { Ensemble, FakeServer, World } from './fake-ensemble.ts'

/** Without types, as a program in JavaScript sees it. */
// biome-ignore lint/suspicious/noExplicitAny: this is about callers without types
type Untyped = any

const ACL_OF_OTHER_CLIENTS = [{ perms: 31, scheme: 'world', id: 'anyone' }]

test.each<[string, (zk: Untyped) => Promise<unknown>, string]>([
  [
    'no data',
    (zk) => zk.setData('/a'),
    'data: a string, a Uint8Array or null is expected, not undefined',
  ],
  [
    'a number as data',
    (zk) => zk.setData('/a', 5),
    'data: a string, a Uint8Array or null is expected, not 5',
  ],
  ['an object as data', (zk) => zk.create('/b', { data: { a: 1 } }), 'not an object with a'],
  ['an array as data', (zk) => zk.create('/b', { data: [1, 2] }), 'not an Array'],
  ['a Date as data', (zk) => zk.create('/b', { data: new Date(0) }), 'not a Date'],
  [
    'an ArrayBuffer as data',
    (zk) => zk.create('/b', { data: new ArrayBuffer(3) }),
    'not an ArrayBuffer',
  ],
  [
    'a flat ACL',
    (zk) => zk.create('/b', { acl: ACL_OF_OTHER_CLIENTS }),
    'acl: an array of entries such as',
  ],
  ['an invalid ACL', (zk) => zk.setACL('/a', 'world'), "acl: an array is expected, not 'world'"],
  [
    'data in the place of options',
    (zk) => zk.create('/b', 'data'),
    "options: an object such as { data: 'text' } is expected, not 'data'",
  ],
  [
    'an ephemeral without a mode',
    (zk) => zk.create('/b', { ephemeral: true }),
    "there is no option 'ephemeral': write mode: 'EPHEMERAL'",
  ],
  [
    'a sequential in a transaction',
    (zk) => zk.transaction().create('/b', { sequential: true }).commit(),
    "no option 'sequential': write mode: 'PER",
  ],
  [
    'an unknown mode',
    (zk) => zk.create('/b', { mode: 'ephemeral' }),
    'mode: one of PERSISTENT, EPHEMERAL',
  ],
  [
    'a mode cut short',
    (zk) => zk.create('/b', { mode: 'EPHEMERAL_SEQ' }),
    "is expected, not 'EPHEMERAL_SEQ'",
  ],
  [
    'a version as text',
    (zk) => zk.setData('/a', 'x', { version: '0' }),
    "version: a whole number from -2147483648 to 2147483647 is expected, not '0'",
  ],
  ['a version as bigint', (zk) => zk.delete('/a', { version: 0n }), 'not 0n'],
  [
    'an unknown operation',
    (zk) => zk.multi([{ op: 'put', path: '/a', data: 'x' }]),
    'op: one of create, delete, setData, check',
  ],
  [
    'an operation without a name',
    (zk) => zk.multi([{ path: '/a', data: 'x' }]),
    'op: one of create, delete, setData, check is expected, not undefined',
  ],
  ['an operation without data', (zk) => zk.transaction().setData('/a').commit(), 'data: a string'],
  [
    'one operation, no list',
    (zk) => zk.multi({ op: 'delete', path: '/a' }),
    'ops: an array is expected',
  ],
  [
    'a path that is not a string',
    (zk) => zk.getData(undefined),
    'path: a string is expected, not undefined',
  ],
  [
    'an invalid signal',
    (zk) => zk.getData('/a', { signal: new AbortController() }),
    'signal: an AbortSignal is expected, not an AbortController',
  ],
  [
    'a time as an option',
    (zk) => zk.getData('/a', { timeout: 5000 }),
    "there is no option 'timeout': write signal: AbortSignal.timeout(5000)",
  ],
  [
    'a function as watch',
    (zk) => zk.getData('/a', { watch: () => undefined }),
    'watch: true or false is expected, not a function',
  ],
  [
    'an unknown mode of a watch',
    (zk) => zk.addWatch('/a', { mode: 'RECURSIVE' }),
    'mode: one of PERSISTENT, PERSISTENT_RECURSIVE',
  ],
  ['no credentials', (zk) => zk.addAuth('digest'), 'auth: a string'],
  [
    'a pause without end',
    async (zk) => zk.sleep(Number.POSITIVE_INFINITY),
    'delay: a number of milliseconds',
  ],
])('%s', async (_, call, message) => {
  const world = new World()
  const server = new FakeServer(world, 1, new Ensemble())
  const zk = createClient(world.host(), { servers: 'h:1', timeout: 3000 })
  await Promise.all([zk.create('/a', { data: 'before' }), world.run(100)])
  const sent = server.log.length
  const failed = call(zk).catch((error: unknown) => error)
  const next = zk.getData('/a').then(({ data }) => new TextDecoder().decode(data as Uint8Array))
  await world.run(100)
  expect(await Promise.race([next, 'no answer'])).toBe('before')
  expect(server.log.slice(sent)).toEqual(['getData'])
  const error = await Promise.race([failed, 'no answer'])
  expect(error).toBeInstanceOf(TypeError)
  expect(String(error)).toContain(message)
  const closed = zk.close().then(() => 'closed')
  await world.run(100)
  expect(await Promise.race([closed, 'still open'])).toBe('closed')
})

test.each<[Untyped, string]>([
  [
    { servers: 'h:1', timeout: Number.POSITIVE_INFINITY },
    'timeout: a number of milliseconds from 1 to 2147483647 is expected, not Infinity',
  ],
  [{ servers: 'h:1', timeout: '30s' }, "not '30s'"],
  [{ servers: 'h:1', sessionTimeout: 5000 }, "there is no option 'sessionTimeout': write timeout"],
  [{ servers: 'h:1', timeOut: 5000 }, "there is no option 'timeOut': write timeout"],
  [{ servers: undefined }, "servers: a connect string such as 'localhost:2181'"],
  [{ servers: 'h:1', maxFrameLength: '1M' }, 'maxFrameLength: a whole number'],
  [{ servers: 'h:1', auth: [{ scheme: 'digest' }] }, 'auth: a string'],
  [{ servers: 'h:1', auth: 'ada:secret' }, "auth: an array is expected, not 'ada:secret'"],
  [{ servers: 'h:1', log: true }, 'log: a function such as console.log is expected, not true'],
  [
    { servers: 'h:1', chroot: '/app' },
    "there is no option 'chroot': write servers: 'host:port/path'",
  ],
  [{ servers: 'h:1', session: 'mine' }, 'session: the result of session() of another client'],
  [{ servers: 'h:1', session: { sessionId: 5 } }, 'session.sessionId: a bigint'],
])('a client is not made with %o', (options, message) => {
  const world = new World()
  expect(() => createClient(world.host(), options)).toThrow(TypeError)
  expect(() => createClient(world.host(), options)).toThrow(message)
})

test.each<[string | readonly string[]]>([
  ['zk1:2181/app,zk2:2181/app'],
  ['zk1:2181/app,zk2:2181'],
  [['zk1/app', 'zk2/app']],
])('the path stands once, at the end of the list of servers, and not as in %j', (servers) => {
  expect(() => createClient(new World().host(), { servers })).toThrow(
    'write the path once, at the end, as in zk1:2181,zk2:2181/app',
  )
})

test('an internal exception ends the client, and notifies every call and watch', async () => {
  const world = new World()
  const ensemble = new Ensemble()
  const server = new FakeServer(world, 1, ensemble)
  const host = world.host()
  let broken = false
  const now = () => {
    if (broken) throw new Error('a clock that stands')
    return host.now()
  }
  const zk: ZooKeeper = createClient({ ...host, now }, { servers: 'h:1', timeout: 3000 })
  await Promise.all([zk.create('/a'), world.run(100)])
  const [{ watch }] = await Promise.all([zk.getData('/a', { watch: true }), world.run(10)])
  const waiting = zk.setData('/a', 'x').catch((error: unknown) => error)
  broken = true
  const failing = zk.setData('/a', 'y').catch((error: unknown) => error)
  broken = false
  expect(await waiting).toMatchObject({ code: 'CONNECTIONLOSS', maybeApplied: true })
  expect(await failing).toMatchObject({
    code: 'SESSIONEXPIRED',
    cause: expect.stringContaining('a clock that stands'),
  })
  expect(await watch).toMatchObject({ type: 'None', state: 'Closed' })
  expect(zk.state()).toMatchObject({ connection: 'CLOSED', session: 'LOST' })
  await zk.close()
  expect(server.connectionCount).toBe(0)
})
