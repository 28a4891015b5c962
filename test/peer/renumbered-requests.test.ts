/** kazoo numbers its requests from 1 on each connection, and node-zookeeper-client from 0. */
import { describe, expect, it } from 'vitest'
import { createPeer } from '../../src/peer/index.ts'
import { Ensemble, ensembleOptions } from '../../src/simulator/index.ts'
import {
  CreateRequest,
  DeleteRequest,
  KeeperErrorCode,
  MultiHeader,
  OpCode,
  PathWatchRequest,
  SetDataRequest,
} from '../../src/wire/index.ts'
import { HandClient, identity } from '../support/hand-client.ts'
import { createRequest, requestFrame } from '../support/lone-server.ts'

const LEARNERS = ['follower', 'observer']
const ROLES = ['leader', ...LEARNERS]
const SET = { path: '/lock', data: null, version: -1 }
const create = (flags = 0) =>
  requestFrame(1, OpCode.create, CreateRequest, createRequest('/new', flags))
const remove = requestFrame(1, OpCode.delete, DeleteRequest, { path: '/job', version: -1 })

/** A session on a server with the role `from`, which can move to one with the role `to`. */
function open(from: string, to: string) {
  const ensemble = new Ensemble(ensembleOptions(1n, { clients: 0, observers: 2 }), createPeer)
  const { world, members } = ensemble
  ensemble.start()
  world.runWhile(() => !ensemble.isWhole(), 60_000)
  const first = members.find(({ serving }) => serving?.role === from)!
  const second = members.findLast(({ serving }) => serving?.role === to)!

  const client = new HandClient(ensemble)
  const other = client.connect(first).connection
  client.create(other, 1, '/lock')
  client.create(other, 2, '/job')
  const session = client.connect(first)
  const pass = (ms: number) => world.runUntil(world.now + ms)

  return {
    ensemble,
    client,
    session,
    pass,
    stallDisks(ms: number) {
      for (const { name } of members) world.diskOf(name).hang('log', world.now + ms)
    },
    delayForwarding(ms: number) {
      world.network.clog(first.name, ensemble.leader()!.name, world.now + ms)
    },
    delaySecond(ms: number) {
      world.network.clog(second.name, ensemble.leader()!.name, world.now + ms)
    },
    sendAndMove(frame: Uint8Array) {
      client.send(session.connection, frame)
      pass(50)
      client.drop(session.connection)
      return client.connect(second, identity(session)).connection
    },
  }
}

describe.each(ROLES.flatMap((from) => ROLES.map((to) => [from, to])))(
  'a write in flight at a server with the role %s, and its xid again at the role %s',
  (from, to) => {
    it('does not get a lock that another session holds', () => {
      const { client, stallDisks, sendAndMove } = open(from, to)
      stallDisks(500)
      const connection = sendAndMove(create())
      expect(client.create(connection, 1, '/lock')?.err).toBe(KeeperErrorCode.NODEEXISTS)
    })

    it('gets the result of its own operation', () => {
      const { client, stallDisks, sendAndMove } = open(from, to)
      stallDisks(500)
      const connection = sendAndMove(remove)
      expect(client.request(connection, 1, OpCode.setData, SetDataRequest, SET)?.err).toBe(0)
    })
  },
)

describe.each(LEARNERS)('a server with the role %s', (role) => {
  it('answers the reads of a resumed session while no write can be committed', () => {
    const { ensemble, client, stallDisks, sendAndMove } = open(role, role)
    const stallEnds = ensemble.world.now + 500
    stallDisks(500)
    const connection = sendAndMove(create())
    client.request(connection, 1, OpCode.exists, PathWatchRequest, { path: '/', watch: false })
    expect(ensemble.world.now).toBeLessThan(stallEnds)
  })

  it("survives if the session's next server is faster with the same xid", () => {
    const { ensemble, client, delayForwarding, sendAndMove, pass } = open(role, role)
    delayForwarding(300)
    const connection = sendAndMove(requestFrame(1, OpCode.setData, SetDataRequest, SET))
    client.send(connection, remove)
    pass(500)
    expect(ensemble.isWhole()).toBe(true)
  })

  it.each([
    ['a create', create()],
    ['a create with invalid flags', create(99)],
    [
      'an empty multi',
      requestFrame(1, OpCode.multi, MultiHeader, { type: -1, done: true, err: -1 }),
    ],
    ['a closeSession', requestFrame(1, OpCode.closeSession)],
  ])('gives no false reply for %s that reaches the leader after the move', (_, frame) => {
    const { client, delayForwarding, delaySecond, sendAndMove } = open(role, role)
    delayForwarding(300)
    const connection = sendAndMove(frame)
    client.create(connection, 0, '/first')

    delaySecond(500)
    const reply = client.create(connection, 1, '/lock')
    expect([undefined, KeeperErrorCode.NODEEXISTS]).toContain(reply?.err)
  })
})
