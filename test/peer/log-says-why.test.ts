/** The log explains why a session expired, and why there is no leader. */
import { expect, it } from 'vitest'
import { formatId } from '../../src/kernel/index.ts'
import type { PeerEffect } from '../../src/peer/index.ts'
import type { Member } from '../../src/simulator/index.ts'
import { follower, wholeEnsemble } from '../support/hand-client.ts'
import { LoneServer } from '../support/lone-server.ts'

function logOf(effects: readonly PeerEffect[]): string[] {
  return effects.flatMap((effect) => (effect.kind === 'log' ? [effect.message] : []))
}

it('names the session that expires, its silence, and the client whose connection broke before', () => {
  const server = new LoneServer()
  const { connection, response } = server.connect({ timeOut: 6000 })
  const session = formatId(response?.sessionId as bigint)
  server.event({ kind: 'closed', connection, reason: 'read ECONNRESET' })
  expect(logOf(server.effects)).toContain(
    `Client 127.0.0.1:40001, session ${session}, has lost its connection: read ECONNRESET`,
  )
  for (let second = 0; second < 10; second++) server.tick()
  expect(logOf(server.effects)).toContain(
    `Session ${session} has expired: nothing was heard from its client for 6000 ms`,
  )
})

it('says nothing of a client that has ended its session, nor of a port scan', () => {
  const server = new LoneServer()
  const before = logOf(server.effects).length
  server.event({
    kind: 'closed',
    connection: server.accept(),
    reason: 'the other side closed the connection',
  })
  const { connection } = server.connect()
  server.request(connection, 1, -11)
  expect(logOf(server.effects)).toHaveLength(before)
})

it('names the missing votes at growing intervals, and logs when a server is back', () => {
  const ensemble = wholeEnsemble(5n)
  const { world } = ensemble
  const lines: string[] = []
  const [last, ...others] = ensemble.members as [Member, ...Member[]]
  world.onStep = ({ effects }) => lines.push(...logOf(effects as readonly PeerEffect[]))
  for (const { name } of others) world.crash(name, 'kill')
  world.runUntil(world.now + 100_000)
  const missing = lines.filter((line) => line.startsWith('No leader for '))
  expect(missing.length).toBeGreaterThan(2)
  expect(missing.length).toBeLessThan(8)
  expect(missing.every((line) => line.includes('no vote has come from servers '))).toBe(true)
  expect(lines.filter((line) => line.includes('cannot be reached, for')).length).toBeLessThan(20)
  for (const { name } of others) world.start(name)
  expect(world.runWhile(() => !ensemble.isWhole(), 120_000)).toBe(true)
  expect(lines.some((line) => line.includes('can be reached again'))).toBe(true)
  expect(last.serving).not.toBeNull()
})

it('shows the last packets of a learner whose connection breaks off, with messageTracker.Enabled', () => {
  for (const [trackedMessages, wanted] of [
    [3, 1],
    [0, 0],
  ] as const) {
    const ensemble = wholeEnsemble(5n, { trackedMessages })
    const { world } = ensemble
    world.runUntil(world.now + 10_000)
    const lines: string[] = []
    world.onStep = ({ effects }) => lines.push(...logOf(effects as readonly PeerEffect[]))
    world.crash(follower(ensemble).name, 'kill')
    world.runUntil(world.now + 5000)
    const told = lines.filter((line) => line.startsWith('The last packets of this connection'))
    expect(told).toHaveLength(wanted)
    for (const line of told)
      expect(line).toMatch(
        /, the oldest first: ((sent|received) [A-Z]+ 0x[0-9a-f]+ \d+ ms ago(, |$)){3}$/,
      )
  }
})
