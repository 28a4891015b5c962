/** The worlds without a load: the server passes, and each reveals bugs that a load would hide. */
import { expect, it } from 'vitest'
import { epochOf, makeZxid } from '../../src/kernel/index.ts'
import { createPeer, type PeerSettings } from '../../src/peer/index.ts'
import {
  type CreateServer,
  type EnsembleOptions,
  IDLE,
  REBUILT,
  runEnsemble,
  variedOptions,
  violations,
  worseOptions,
} from '../../src/simulator/index.ts'
import { onRole, onServing, prepOf } from '../../src/simulator/museum/patch.ts'

/** The checkers that the first failing seed violates; none if all seeds hold. */
function firstViolated(
  world: Partial<EnsembleOptions>,
  server: CreateServer,
  seeds: bigint,
  from = 1n,
) {
  for (let seed = from; seed < from + seeds; seed++) {
    const options = variedOptions(seed, { ...world, duration: 30_000 })
    const found = violations(runEnsemble(options, server))
    if (found.length > 0) return found.map(({ checker }) => checker)
  }
  return []
}

it.each([
  ['idle', IDLE],
  ['rebuilt', REBUILT],
])('finds no violation in %s worlds', (_, world) => {
  expect(firstViolated(world, createPeer, 20n)).toEqual([])
})

it('draws both kinds among the worse worlds', () => {
  const faults = { kinds: ['crash'], interval: 4000 } as const
  const seeds = Array.from({ length: 200 }, (_, seed) => BigInt(seed))
  const drawn = seeds.map((seed) => worseOptions(seed, { faults }).faults)

  expect(drawn).toContain(IDLE.faults)
  expect(drawn).toContain(REBUILT.faults)
})

it('finds a follower that asks for a snapshot with the position of an idle leader', () => {
  const claimsNextEpoch = (settings: PeerSettings) => {
    const peer = createPeer(settings)
    onRole(peer, 'learner', (role) => {
      const step = role['step'].bind(role)
      role['step'] = (event, now) => {
        if (event.kind !== 'follow' || !role['needsSnapshot']) return step(event, now)
        const lastZxid = makeZxid(epochOf(peer.database.lastProcessedZxid) + 1n, 0n)
        step({ ...event, lastZxid }, now)
      }
    })
    return peer
  }

  // This bug is rare. To save time, the search begins near a seed that usually exposes it.
  expect(firstViolated(IDLE, claimsNextEpoch, 1500n, 235n)).toEqual(['liveness'])
})

it('finds a leader that accepts a reconfig with an outdated version', () => {
  const ignoresVersion = (settings: PeerSettings) => {
    const peer = createPeer(settings)
    onServing(peer, 'leader', (role) => {
      const prep = prepOf(role)
      const contextOf = prep['contextOf'].bind(prep)
      prep['contextOf'] = (...parts) => {
        const context = contextOf(...parts)
        const configuration = { ...context.ensemble!.configuration, version: 0n }
        return { ...context, ensemble: { ...context.ensemble!, configuration } }
      }
    })
    return peer
  }

  expect(firstViolated(REBUILT, ignoresVersion, 100n)).toContain('membership')
})

it('finds a server that keeps the members of a foreign backup', () => {
  const trustsCopy = (settings: PeerSettings) => {
    const peer = createPeer(settings)
    peer.lifecycle['rewriteCopy'] = peer.lifecycle['joinEnsemble']
    return peer
  }

  expect(firstViolated(REBUILT, trustsCopy, 100n)).toContain('liveness')
})
