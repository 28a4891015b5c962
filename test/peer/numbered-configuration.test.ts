/**
 * Even with reconfiguration disabled, a server's configuration may have a version: Java servers
 * assign and persist one.
 */
import { expect, test } from 'vitest'
import { createPeer, type PeerSettings } from '../../src/peer/index.ts'
import { Ensemble, ensembleOptions, type Member } from '../../src/simulator/index.ts'

/** Server 5 has `reconfigEnabled=true`, so only its configuration has a version. */
function numbered(settings: PeerSettings): PeerSettings {
  const { myid, ensemble } = settings
  const own = ensemble?.servers.get(5n)
  if (myid !== 5n || ensemble === null || own === undefined) return settings
  return {
    ...settings,
    ensemble: { ...ensemble, version: 0x100000000n },
    reconfiguration: { next: null, own, fewestVoters: 2 },
  }
}

test('a leader accepts servers that have a later version of the same configuration', () => {
  const ensemble = new Ensemble(ensembleOptions(1n, { servers: 5, clients: 0 }), (settings) =>
    createPeer(numbered(settings)),
  )
  const { world, members } = ensemble
  const wait = (condition: () => boolean) =>
    expect(world.runWhile(() => !condition(), 60_000)).toBe(true)
  const [last, ...others] = [...members].reverse() as [Member, ...Member[]]
  for (const { name } of others) world.start(name)
  wait(() => others.every(({ serving }) => serving !== null))
  const leader = ensemble.leader()
  world.start(last.name)
  wait(() => ensemble.isWhole())
  // It received the same version, so it had nothing to persist.
  expect(last.written).toBeNull()

  const follower = others.find((member) => member !== leader) as Member
  world.crash(follower.name, 'power')
  world.start(follower.name)
  wait(() => ensemble.isWhole())
  expect(ensemble.leader()).toBe(leader)
})
