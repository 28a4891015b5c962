/**
 * What an operator reads in the log when a server cannot recover all, or cannot reach its leader.
 */
import { expect, it } from 'vitest'
import { createPeer, type PeerEffect } from '../../src/peer/index.ts'
import { Ensemble, ensembleOptions } from '../../src/simulator/index.ts'
import { databaseAt, logUp, wholeSnapshot } from '../storage/support.ts'
import { MemoryDisk } from '../support/memory-disk.ts'

/** Starts the servers, and returns their warnings and exit messages once one matches `last`. */
function logUntil({ world, members }: Ensemble, last: RegExp): string[] {
  const lines: string[] = []
  world.onStep = ({ effects }) => {
    for (const effect of effects as readonly PeerEffect[])
      if (effect.kind === 'exit' || (effect.kind === 'log' && effect.level === 'warn'))
        lines.push(effect.message)
  }
  for (const { name } of members) world.start(name)
  world.runWhile(() => !lines.some((line) => last.test(line)), 30_000)
  return lines
}

/** One server whose logs begin with the zxids 1, 4 and 7, before `damage` changes its files. */
function serverWith(damage: (disk: MemoryDisk) => void): Ensemble {
  const disk = new MemoryDisk()
  disk.put('snap/snapshot.0', wholeSnapshot(databaseAt(0n)))
  for (const from of [1n, 4n, 7n]) logUp(disk, from, from + 2n)
  damage(disk)
  const ensemble = new Ensemble(ensembleOptions(1n, { servers: 1, clients: 0 }), createPeer)
  ensemble.allowDamage()
  for (const name of disk.names())
    ensemble.world.diskOf('s1').plant(name, disk.get(name) as Uint8Array)
  return ensemble
}

it('warns of a truncated log and of a skipped snapshot', () => {
  const server = serverWith((disk) => {
    disk.put('snap/snapshot.3', new Uint8Array(100))
    disk.put('log/log.7', (disk.get('log/log.7') as Uint8Array).slice(0, 50))
  })
  expect(logUntil(server, /snapshot\.3/)).toEqual([
    expect.stringMatching(/^log\/log\.7 has an incomplete record at offset 16, .* ends with 0x6\./),
    expect.stringMatching(/^snap\/snapshot\.3 cannot be loaded .* keeps it as snap\/discarded-/),
  ])
})

it('warns of files that look like snapshots or logs, but have no zxid in their names', () => {
  const misnamed = ['log/log.', 'snap/snapshot.', 'snap/snapshot.0x9', 'snap/snapshot_9']
  const harmless = ['snap/discarded-1.snapshot.9', 'snap/notes.txt']
  const server = serverWith((disk) => {
    for (const file of [...misnamed, ...harmless]) disk.put(file, wholeSnapshot(databaseAt(9n)))
  })

  const warnings = logUntil(server, /snapshot_9/)
  expect(warnings.map((line) => line.split(' is ignored')[0])).toEqual(misnamed)
})

it('names the gap and a remedy if a log is missing', () => {
  const server = serverWith((disk) => disk.perform({ kind: 'delete', file: 'log/log.4' }))
  expect(logUntil(server, /recovered/)).toEqual([
    expect.stringMatching(/^The data cannot be recovered: log\/log\.7 .* 0x3 and 0x7 .* backup/),
  ])
})

it('names the leader’s quorum port if a follower cannot connect to it', () => {
  const ensemble = new Ensemble(ensembleOptions(1n, { clients: 0 }), (settings) => {
    const peer = createPeer(settings)
    const { ports } = peer as unknown as { ports: { openQuorumPort(): void } }
    ports.openQuorumPort = () => {}
    return peer
  })
  const wanted = /no connection to the quorum port of server (\d), 10\.0\.0\.\1:2888/
  expect(logUntil(ensemble, wanted)).toContainEqual(expect.stringMatching(wanted))
})
