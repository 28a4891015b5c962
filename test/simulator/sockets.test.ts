/** Programs that reach the simulated servers through `net.connect`, as other libraries do. */
import type { lookup as realLookup } from 'node:dns'
import { once } from 'node:events'
import net from 'node:net'
import { expect, it } from 'vitest'
import { bareFrame, requestFrame } from '../../src/client/frames.ts'
import { createClient } from '../../src/client/index.ts'
import { nodeClientHost } from '../../src/node/client.ts'
import { type Simulation, simulate, withEachFault } from '../../src/testing.ts'
import { ConnectRequest, CreateRequest, OpCode, PathWatchRequest } from '../../src/wire/index.ts'

const alone = { servers: 1 }
/** Even if the simulation let a socket through, that socket would get no address. */
const lookup = (() => {
  throw new Error('a real socket has looked a name up')
}) as unknown as typeof realLookup

function open(sim: Simulation): net.Socket {
  const [host, port] = sim.server(1).address.split(':')
  return net.connect({ host, port: Number(port), lookup })
}

const HANDSHAKE = bareFrame(ConnectRequest, {
  protocolVersion: 0,
  lastZxidSeen: 0n,
  timeOut: 2000,
  sessionId: 0n,
  passwd: new Uint8Array(16),
  readOnly: undefined,
})

it('serves a client that is built on sockets, through the death of its server', () =>
  simulate((sim) =>
    sim.run('app', async () => {
      const zk = createClient(nodeClientHost(undefined, lookup), { servers: sim.connectString })
      await zk.create('/big', { data: 'x'.repeat(500_000) })
      sim.servers.find(({ address }) => address.startsWith(zk.state().server!.host))!.kill()
      await sim.recovered()
      expect((await zk.getData('/big')).data).toHaveLength(500_000)
      await zk.close()
    }),
  ))

it('injects faults from xid 0 on, however the client cuts its bytes', async () => {
  const acl = [{ perms: 31, id: { scheme: 'world', id: 'anyone' } }]
  const record = { path: '/a', data: null, acl, flags: 2 }
  const script = (sim: Simulation) =>
    sim.run('app', async () => {
      const socket = open(sim)
      for (const byte of HANDSHAKE) socket.write(Uint8Array.of(byte))
      await once(socket, 'data')
      socket.write(requestFrame(0, OpCode.create, CreateRequest, record))
      socket.on('close', () => expect.fail('closed'))
      await once(socket, 'data')
    })
  await expect(withEachFault(script, alone)).rejects.toThrow(
    'app lost the reply to create /a (persistent sequential), and then: closed',
  )
})

it('gives a socket its usual events, on the simulated clock', () =>
  simulate(async (sim) => {
    const events: string[] = []
    const socket = open(sim).setTimeout(700)
    for (const event of ['connect', 'data', 'timeout', 'end', 'close'])
      socket.on(event, () => events.at(-1) === event || events.push(event))
    await sim.sleep(500)
    socket.write(HANDSHAKE)
    await sim.sleep(600)
    expect([events, socket.remotePort]).toEqual([['connect', 'data'], 2181])
    await once(socket, 'close')
    expect(events).toEqual(['connect', 'data', 'timeout', 'end', 'close'])

    await once(socket.connect({ host: 's1.invalid', port: 2181, lookup }), 'connect')
    await once(socket.end(), 'close')
    sim.server(1).kill()
    expect(await once(open(sim), 'error')).toMatchObject([{ code: 'ECONNREFUSED' }])
  }, alone))

/** A frame that consists of these ints. A request begins with its xid and its opcode. */
function frameOf(...ints: number[]): Buffer {
  const frame = Buffer.alloc(4 + 4 * ints.length)
  for (const [i, int] of [4 * ints.length, ...ints].entries()) frame.writeInt32BE(int, 4 * i)
  return frame
}

const readRoot = (xid: number, type: number) =>
  requestFrame(xid, type, PathWatchRequest, { path: '/', watch: false })

it.each<[string, Uint8Array[], number]>([
  ['a closeSession before the handshake', [frameOf(1, OpCode.closeSession), HANDSHAKE], 0],
  ['an empty frame', [frameOf()], 0],
  ['a refused handshake with a long timeout', [frameOf(0, 99, 0, 2 ** 30, 0, 0, 0)], 0],
  ['half a header', [HANDSHAKE, frameOf(1)], 0],
  ['a create without a body', [HANDSHAKE, frameOf(1, OpCode.create)], 0],
  ['an unknown opcode', [HANDSHAKE, frameOf(1, 999)], 0],
  ['the xid of a notification', [HANDSHAKE, frameOf(-1, OpCode.closeSession)], 0],
  ['one xid twice', [HANDSHAKE, readRoot(1, OpCode.exists), readRoot(1, OpCode.getData)], 2],
  ['a four-letter word', [Buffer.from('srvr')], 0],
])('leaves it to the server to judge %s', async (_, frames, requests) => {
  const bytesUntilClose = async (sim: Simulation) => {
    const socket = open(sim)
    socket.write(Buffer.concat(frames))
    return Buffer.concat(await socket.toArray()).length
  }
  const script = async (sim: Simulation) => {
    // Nothing decodes the bytes of the script's own sockets.
    const expected = await bytesUntilClose(sim)
    expect(await sim.run('app', () => bytesUntilClose(sim))).toBe(expected)
    await sim.recovered()
  }
  expect(await withEachFault(script, { ...alone, repeat: 'seed 1' })).toMatchObject({ requests })
})

it("says that a fault may have hit the script's own socket", async () => {
  const script = async (sim: Simulation) => {
    const socket = open(sim).resume()
    await sim.run('app', (connect) => Promise.allSettled([connect().exists('/')]))
    await sim.sleep(100)
    expect(socket.closed).toBe(false)
  }
  await expect(withEachFault(script, { ...alone, faults: ['outage'] })).rejects.toThrow(
    'Check the result with sim.client',
  )
})
