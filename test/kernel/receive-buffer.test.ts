import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { clientCnxn } from '../../src/client/cnxn.ts'
import { newCnxn } from '../../src/client/state.ts'
import { ReceiveBuffer } from '../../src/kernel/index.ts'
import { LoneServer } from '../support/lone-server.ts'

describe('ReceiveBuffer', () => {
  it('returns the pushed bytes for any chunking, and never changes a returned view', () => {
    const chunk = fc.uint8Array({ maxLength: 40 })
    fc.assert(
      fc.property(fc.array(fc.tuple(chunk, fc.nat(60)), { maxLength: 40 }), (moves) => {
        const arrived = new ReceiveBuffer()
        const all: number[] = []
        const taken: Uint8Array[] = []
        for (const [bytes, count] of moves) {
          arrived.push(bytes)
          all.push(...bytes)
          bytes.fill(0)
          taken.push(arrived.take(Math.min(count, arrived.length)))
        }
        taken.push(arrived.waiting)
        expect(taken.flatMap((bytes) => [...bytes])).toEqual(all)
      }),
    )
  })
})

describe('a frame that comes in 500 chunks', () => {
  const chunk = new Uint8Array(64 << 10)
  const first = new Uint8Array(4)
  new DataView(first.buffer).setInt32(0, 500 * chunk.length)

  /**
   * How many pieces of memory the frame has lived in: each time, all that had arrived was copied.
   */
  function homes(
    push: (bytes: Uint8Array) => void,
    memory: () => ArrayBufferLike | undefined,
  ): number {
    const seen = new Set<ArrayBufferLike | undefined>()
    for (const bytes of [first, ...Array.from({ length: 499 }, () => chunk)]) {
      push(bytes)
      seen.add(memory())
    }
    return seen.size
  }

  it('is copied about ten times by the server, not 500 times', () => {
    const server = new LoneServer(undefined, { juteMaxBuffer: 64 << 20 })
    const { connection } = server.connect()
    const { incoming } = server.peer.clients.connections.get(connection) ?? {}
    const count = homes(
      (bytes) => server.send(connection, bytes),
      () => incoming?.take(0).buffer,
    )
    expect(count).toBeLessThan(15)
    expect(incoming?.length).toBe(4 + 499 * chunk.length)
  })

  it('is copied about ten times by the client, not 500 times', () => {
    const options = {
      sessionTimeout: 10_000,
      canBeReadOnly: false,
      sessionId: 0n,
      passwd: new Uint8Array(16),
      seed: 1n,
      queueLimit: 1,
    }
    const cnxn = newCnxn({
      ...options,
      servers: [{ host: 'server', port: 2181 }],
      maxFrameLength: 64 << 20,
    })
    const now = { elapsed: 0, wall: 0 }
    clientCnxn.step(cnxn, { kind: 'start' }, now)
    clientCnxn.step(cnxn, { kind: 'connected', connection: cnxn.link }, now)
    const count = homes(
      (bytes) => clientCnxn.step(cnxn, { kind: 'data', connection: cnxn.link, bytes }, now),
      () => cnxn.inbox.arrived.take(0).buffer,
    )
    expect(count).toBeLessThan(15)
  })
})
