/** What a server keeps for a backup, and what ends one. */
import { expect, it } from 'vitest'
import type { Backup, Peer } from '../../src/peer/index.ts'
import type { Member } from '../../src/simulator/index.ts'
import { wholeEnsemble } from '../support/hand-client.ts'
import { LoneServer } from '../support/lone-server.ts'

/** The backups that the server still holds, with the copies of its database. */
const heldBy = (peer: Peer) => [...(peer as unknown as { backups: Iterable<Backup> }).backups]

it('a server lets go of a backup when its copy is whole, or when it is given up', () => {
  const { peer } = new LoneServer()
  const [finished, abandoned] = [peer.backUp(), peer.backUp()]
  expect(heldBy(peer)).toHaveLength(2)
  for (let piece = finished.next(); piece !== null; ) piece = finished.next()
  expect(heldBy(peer)).toHaveLength(1)
  abandoned.giveUp('the disk is full')
  expect(heldBy(peer)).toHaveLength(0)
  expect(() => abandoned.next()).toThrow('the disk is full')
})

it('a backup that a read-only server began fails when there is a leader again, who may replace the database', () => {
  const ensemble = wholeEnsemble(1n, { readOnlyModeEnabled: true })
  const { world } = ensemble
  const [left, ...others] = ensemble.members as [Member, ...Member[]]
  const peer = left.server as Peer
  for (const { name } of others) world.crash(name, 'power')
  expect(world.runWhile(() => peer.describe().mode !== 'read-only', 30_000)).toBe(true)
  const backup = peer.backUp()
  backup.next()
  for (const { name } of others) world.start(name)
  expect(world.runWhile(() => !ensemble.isWhole(), 60_000)).toBe(true)
  expect(() => backup.next()).toThrow('the server has lost its role: an election has ended')
})
