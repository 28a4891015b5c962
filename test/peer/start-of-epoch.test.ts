/** A new leader's replies carry the start of its epoch, which is the zxid of no transaction. */
import { expect, it } from 'vitest'
import { OpCode, PathWatchRequest } from '../../src/wire/index.ts'
import { follower, HandClient, identity, wholeEnsemble } from '../support/hand-client.ts'

const READ = { path: '/', watch: false }

it.each([0, 1])('a follower resumes a session that has seen it, %i failovers later', (later) => {
  const ensemble = wholeEnsemble(1n)
  const { world } = ensemble
  const failOver = () => {
    const { name } = ensemble.leader()!
    world.crash(name, 'kill')
    world.runUntil(world.now + 100)
    world.start(name)
    world.runWhile(() => !ensemble.isWhole(), 60_000)
  }
  const client = new HandClient(ensemble)
  const session = identity(client.connect(ensemble.leader()!))

  failOver()
  const atLeader = client.connect(ensemble.leader()!, session).connection
  const lastZxidSeen = client.request(atLeader, 1, OpCode.exists, PathWatchRequest, READ)!.zxid
  expect(lastZxidSeen).toBe(0x2_0000_0000n)
  if (later > 0) failOver()

  for (const member of [follower(ensemble, 0), follower(ensemble, 1)]) {
    const { connection, response } = client.connect(member, { ...session, lastZxidSeen })
    expect(response?.sessionId).toBe(session.sessionId)
    const reply = client.request(connection, 2, OpCode.exists, PathWatchRequest, READ)!
    expect(reply.zxid).toBeGreaterThanOrEqual(lastZxidSeen)
  }

  const ahead = { ...session, lastZxidSeen: (BigInt(2 + later) << 32n) + 1n }
  expect(client.connect(follower(ensemble), ahead).response).toBeUndefined()
})
