import { describe, expect, it } from 'vitest'
import { utf8 } from '../../src/kernel/index.ts'
import { createPeer, type Peer } from '../../src/peer/index.ts'
import { Ensemble, ensembleOptions, type Member } from '../../src/simulator/index.ts'
import { databaseAt, logUp, wholeSnapshot } from '../storage/support.ts'
import { MemoryDisk } from '../support/memory-disk.ts'

/** A history that begins with a snapshot of `zxid` and has `logged` transactions after it. */
function filesOf(zxid: bigint, logged: bigint): MemoryDisk {
  const disk = new MemoryDisk()
  const database = databaseAt(0n)
  database.lastProcessedZxid = zxid
  disk.put(`snap/snapshot.${zxid.toString(16)}`, wholeSnapshot(database))
  if (logged > 0n) logUp(disk, zxid + 1n, zxid + logged)
  return disk
}

function plant({ world }: Ensemble, { name }: Member, files: MemoryDisk, epoch: string): void {
  const disk = world.diskOf(name)
  for (const file of files.names()) disk.plant(file, files.get(file) as Uint8Array)
  for (const file of ['currentEpoch', 'acceptedEpoch']) disk.plant(`snap/${file}`, utf8(epoch))
}

function hashOf({ server }: Member) {
  return (server as Peer).database.hash()
}

describe('a follower that cannot carry out a TRUNC', () => {
  const cases = [
    ['in the epoch of its snapshot', filesOf(0x100000007n, 0n)],
    ['in an epoch before its snapshot', filesOf(0x200000000n, 2n)],
  ] as const
  for (const [where, files] of cases) {
    for (const company of ['alone with the leader', 'beside another follower']) {
      it(`${where}, ${company}, takes a snapshot instead and joins`, () => {
        const ensemble = new Ensemble(ensembleOptions(1n, { clients: 0 }), createPeer)
        const { world } = ensemble
        const [s1, s2, s3] = ensemble.members as [Member, Member, Member]
        ensemble.allowDamage()
        // What the first server has was never committed: a quorum has been in epoch 3 without it.
        plant(ensemble, s1, files, '2')
        for (const each of [s2, s3]) plant(ensemble, each, filesOf(0x100000003n, 2n), '3')
        const members = company === 'alone with the leader' ? [s1, s3] : [s2, s3, s1]
        for (const { name } of members) {
          world.start(name)
          world.runUntil(world.now + 1000)
        }
        expect(
          world.runWhile(() => !members.every(({ serving }) => serving !== null), 60_000),
        ).toBe(true)
        expect(world.marks.get('trunc-received')).toBeGreaterThan(0)
        expect(world.endings).toEqual([])
        expect(new Set(members.map(hashOf)).size).toBe(1)
      })
    }
  }
})

it('a follower that cannot carry out a TRUNC joins a leader that never gets a write', () => {
  const ensemble = new Ensemble(ensembleOptions(1n, { clients: 0 }), createPeer)
  const { world } = ensemble
  const [s1, s2, s3] = ensemble.members as [Member, Member, Member]
  ensemble.allowDamage()

  // The first server has a snapshot of the start of epoch 2, and a write that was never committed.
  // The others begin epoch 3, whose start is the leader's position for as long as no client writes.
  plant(ensemble, s1, filesOf(0x200000000n, 1n), '2')
  for (const member of [s2, s3]) {
    plant(ensemble, member, filesOf(0x100000003n, 2n), '2')
    world.start(member.name)
  }
  world.runWhile(() => ensemble.leader() === null, 60_000)
  world.start(s1.name)

  expect(world.runWhile(() => !ensemble.isWhole(), 60_000)).toBe(true)
  expect(world.marks.get('trunc-received')).toBeGreaterThan(0)
  expect(hashOf(s1)).toBe(hashOf(s2))
})
