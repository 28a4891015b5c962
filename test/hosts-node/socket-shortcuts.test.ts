/** A socket behaves the same with the shortcuts as without them. */
import { once } from 'node:events'
import net from 'node:net'
import { setImmediate as nextRound } from 'node:timers/promises'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { withSharedReadBuffer, writeDirectly } from '../../src/hosts/node/socket-shortcuts.ts'
import { until } from '../support/servers.ts'

const sockets: net.Socket[] = []
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy()
})

async function connected() {
  const server = net.createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1')
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')])
  server.close()
  sockets.push(client, accepted)
  return { client, accepted: accepted as net.Socket }
}

function readFrom(accepted: net.Socket) {
  const socket = withSharedReadBuffer(accepted)
  sockets.push(socket)
  const copies: Buffer[] = []
  const memories = new Set<ArrayBufferLike>()
  socket.on('data', (bytes) => {
    copies.push(Buffer.from(bytes))
    memories.add(bytes.buffer)
  })
  return { socket, memories, received: () => Buffer.concat(copies) }
}

/** As on Windows. */
function hideDescriptor(socket: net.Socket) {
  Object.defineProperty(Reflect.get(socket, '_handle'), 'fd', { value: -1 })
}

describe('withSharedReadBuffer', () => {
  it.skipIf(process.platform === 'win32')('passes on all bytes of several connections through one buffer', async () => {
    const pairs = await Promise.all([1, 2, 3].map(connected))
    const sent = pairs.map((_, i) => Buffer.alloc(1_000_003, `client ${i},`))
    for (const [i, { client }] of pairs.entries()) client.end(sent[i] as Buffer)
    const readers = pairs.map(({ accepted }) => readFrom(accepted))
    await Promise.all(readers.map(({ socket }) => once(socket, 'end')))
    expect(readers.map(({ received }, i) => received().equals(sent[i] as Buffer))).toEqual([true, true, true])
    expect(new Set(readers.flatMap(({ memories }) => [...memories])).size).toBe(1)
  })

  it('knows the other end, and closes the connection', async () => {
    const { client, accepted } = await connected()
    const { socket } = readFrom(accepted)
    expect([socket.remoteAddress, socket.remotePort]).toEqual(['127.0.0.1', client.localPort])
    socket.end('bye')
    expect(Buffer.concat(await client.toArray()).toString()).toBe('bye')
  })

  it('reads nothing during a pause, even if the pause follows a resume at once', async () => {
    const [paused, other] = await Promise.all([connected(), connected()])
    const [reader, witness] = [readFrom(paused.accepted), readFrom(other.accepted)]
    reader.socket.pause().resume().pause()
    await new Promise((written) => paused.client.write('early', written))
    await nextRound()
    other.client.write('late')
    await once(witness.socket, 'data')
    await nextRound()
    expect(reader.received().toString()).toBe('')
    reader.socket.resume()
    await until('the bytes', () => reader.received().toString() === 'early')
  })

  it('reports a connection that is reset', async () => {
    const { client, accepted } = await connected()
    const { socket } = readFrom(accepted)
    client.resetAndDestroy()
    expect(await once(socket, 'error')).toMatchObject([{ code: 'ECONNRESET' }])
  })

  it('leaves a socket without a file descriptor to its stream', async () => {
    const { client, accepted } = await connected()
    hideDescriptor(accepted)
    const { socket, received } = readFrom(accepted)
    client.end('hello')
    await once(socket, 'end')
    expect([socket === accepted, received().toString()]).toEqual([true, 'hello'])
  })
})

describe('writeDirectly', () => {
  it.skipIf(process.platform === 'win32')('does not use the stream while the system takes everything', async () => {
    const { client, accepted } = await connected()
    const write = vi.spyOn(accepted, 'write')
    writeDirectly(accepted, Buffer.from('hello'))
    expect(String(await once(client, 'data'))).toBe('hello')
    expect(write).not.toHaveBeenCalled()
  })

  it('keeps the order while the connection fills and empties again and again', async () => {
    const { client, accepted } = await connected()
    const sent: Buffer[] = []
    const send = (bytes: Buffer) => {
      sent.push(bytes)
      writeDirectly(accepted, bytes)
    }
    const received = client.toArray()
    for (let round = 0; round < 3; round++) {
      while (!accepted.writableNeedDrain) {
        send(Buffer.alloc(1 + ((sent.length * 7919) % 100_000), `${sent.length},`))
      }
      // Now the client reads. So the system has room again while the stream still has bytes.
      for (let i = 0; i < 50; i++) {
        await nextRound()
        send(Buffer.from(`${sent.length};`))
      }
      await until('an empty stream', () => accepted.writableLength === 0)
    }
    accepted.end()
    expect(Buffer.concat(await received).equals(Buffer.concat(sent))).toBe(true)
  })

  it('reports a broken connection by an event, and does not throw', async () => {
    const { client, accepted } = await connected()
    const errors: Error[] = []
    accepted.on('error', (error) => errors.push(error))
    await once(client.resetAndDestroy(), 'close')
    await until('the error', () => {
      writeDirectly(accepted, Buffer.from('hello'))
      return errors.length > 0
    })
    expect(errors).toMatchObject([{ code: expect.stringMatching(/EPIPE|ECONNRESET/) }])
  })

  it('leaves a socket without a file descriptor to its stream', async () => {
    const { client, accepted } = await connected()
    hideDescriptor(accepted)
    writeDirectly(accepted, Buffer.from('hello'))
    expect(String(await once(client, 'data'))).toBe('hello')
  })
})
