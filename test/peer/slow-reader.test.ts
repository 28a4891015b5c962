import { describe, expect, it } from 'vitest'
import { MultiRequest, MultiResponse } from '../../src/client/multi.ts'
import { decode } from '../../src/jute/index.ts'
import { concatBytes } from '../../src/kernel/index.ts'
import { MAX_BACKLOG_BYTES } from '../../src/peer/clients/backlog.ts'
import {
  AddWatchRequest,
  KeeperErrorCode,
  OpCode,
  PathWatchRequest,
  SetDataRequest,
  XID_PING,
} from '../../src/wire/index.ts'
import { LoneServer, type Reply, requestFrame } from '../support/lone-server.ts'

const MIB = 1 << 20
const DATA = 'x'.repeat(1_000_000)
const get = (xid: number) =>
  requestFrame(xid, OpCode.getData, PathWatchRequest, { path: '/big', watch: false })
const set = (xid: number, data: string) =>
  requestFrame(xid, OpCode.setData, SetDataRequest, {
    path: '/big',
    data: new TextEncoder().encode(data),
    version: -1,
  })
const lengthOf = (replies: readonly Reply[]) =>
  replies.reduce((sum, { body }) => sum + body.length, 0)

/** A server with a node of a megabyte, and a client that reads nothing until it is told to. */
function serverWithBigNode(): { server: LoneServer; client: number; read: () => void } {
  const server = new LoneServer()
  const client = server.connect().connection
  server.create(client, 1, '/big', 0, DATA)
  server.event({ kind: 'drained', connection: client })
  server.clientsRead = false
  return { server, client, read: () => server.event({ kind: 'drained', connection: client }) }
}

/** Whether the server has told the host to read from the client. */
function isReadFrom(server: LoneServer, client: number): boolean {
  const orders = server.effects.filter(
    (effect) =>
      (effect.kind === 'pause' || effect.kind === 'resume') && effect.connection === client,
  )
  return orders.at(-1)?.kind !== 'pause'
}

describe('a client that sends requests and reads no replies', () => {
  it('gets 4 MiB of replies; its other requests wait in order until it reads', () => {
    const { server, client, read } = serverWithBigNode()
    const xids = Array.from({ length: 100 }, (_, i) => i + 2)
    server.send(client, concatBytes(xids.map(get)))
    const answered: number[] = []
    for (let i = 0; i < 30; i++) {
      const replies = server.replies(client)
      expect(lengthOf(replies)).toBeLessThan(5 * MIB + 1000)
      answered.push(...replies.map(({ xid }) => xid))
      // Another client is served meanwhile, and time alone changes nothing.
      expect(server.connect().response?.timeOut).toBe(10_000)
      server.event({ kind: 'timeout', timer: 'tick' })
      expect(server.replies(client)).toHaveLength(0)
      read()
    }
    expect(answered).toEqual(xids)
  })

  it('has 32 reads waiting behind a write at most, and each sees the data that it must see', () => {
    const { server, client, read } = serverWithBigNode()
    server.diskIsPrompt = false
    const wave = (xid: number) => [
      set(xid, DATA + xid),
      ...Array.from({ length: 49 }, (_, i) => get(xid + 1 + i)),
    ]
    server.send(client, concatBytes([100, 150, 200].flatMap(wave)))
    const answered: number[] = []
    for (let i = 0; i < 100; i++) {
      server.answerDisk()
      const replies = server.replies(client)
      expect(lengthOf(replies)).toBeLessThan(37 * MIB)
      for (const { xid, body } of replies) {
        answered.push(xid)
        if (xid % 50 !== 0)
          expect(new TextDecoder().decode(body.subarray(4 + DATA.length, 7 + DATA.length))).toBe(
            String(xid - (xid % 50)),
          )
      }
      read()
    }
    expect(answered).toEqual(Array.from({ length: 150 }, (_, i) => i + 100))
  })

  it('keeps its session while it pings, and loses it when it falls silent', () => {
    const { server, client } = serverWithBigNode()
    server.send(client, concatBytes(Array.from({ length: 40 }, (_, i) => get(i + 2))))
    for (let i = 0; i < 30; i++) {
      expect(isReadFrom(server, client)).toBe(true)
      server.send(client, requestFrame(XID_PING, OpCode.ping))
      server.tick()
    }
    expect(server.closed.has(client)).toBe(false)
    for (let i = 0; i < 15; i++) server.tick()
    expect(server.closed.has(client)).toBe(true)
  })

  it('is read from again once the reads behind its write are answered', () => {
    const { server, client } = serverWithBigNode()
    server.diskIsPrompt = false
    server.send(
      client,
      concatBytes([set(2, DATA), ...Array.from({ length: 40 }, (_, i) => get(i + 3))]),
    )
    expect(isReadFrom(server, client)).toBe(false)
    while (server.replies(client).length === 0) server.answerDisk()
    expect(isReadFrom(server, client)).toBe(true)
  })

  it('is paused once a megabyte of its requests is waiting', () => {
    const { server, client, read } = serverWithBigNode()
    server.send(client, concatBytes(Array.from({ length: 5 }, (_, i) => get(i + 2))))
    server.send(client, set(7, DATA.slice(0, MIB / 2)))
    expect(isReadFrom(server, client)).toBe(true)
    server.send(client, set(8, DATA))
    expect(isReadFrom(server, client)).toBe(false)
    read()
    expect(isReadFrom(server, client)).toBe(true)
  })

  it('is disconnected when events come on top of 64 MiB', () => {
    const { server, client } = serverWithBigNode()
    const other = server.connect().connection
    server.request(client, 2, OpCode.addWatch, AddWatchRequest, { path: '/big', mode: 0 })
    const cnxn = server.peer.clients.connections.get(client)
    if (cnxn !== undefined) cnxn.unsentBytes = MAX_BACKLOG_BYTES
    server.send(other, set(1, 'an event'))
    expect(server.closed.has(client)).toBe(false)
    server.send(other, set(2, 'one more'))
    expect(server.closed.has(client)).toBe(true)
    expect(server.closed.has(other)).toBe(false)
    expect(server.effects).toContainEqual(
      expect.objectContaining({ kind: 'log', message: expect.stringContaining('bytes unread') }),
    )
  })

  it('gets 4 MiB from a multiRead at most, and an error for each read beyond', () => {
    const { server, client } = serverWithBigNode()
    const reads = Array.from(
      { length: 100 },
      () => ({ type: OpCode.getData, record: { path: '/big', watch: false } }) as const,
    )
    const reply = server.request(client, 2, OpCode.multiRead, MultiRequest, reads) as Reply
    expect(reply.body.length).toBeLessThan(6 * MIB)
    const results = decode(MultiResponse, reply.body)
    expect(results.map((result) => (result.kind === 'error' ? result.err : result.kind))).toEqual([
      ...Array.from({ length: 5 }, () => 'getData'),
      ...Array.from({ length: 95 }, () => KeeperErrorCode.MARSHALLINGERROR),
    ])
  })
})
