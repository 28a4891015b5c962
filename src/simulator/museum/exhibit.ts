/** The definition of an exhibit: a server with one rule broken. */
import { Prng } from '../../kernel/index.ts'
import { createPeer, type Peer, type PeerSettings } from '../../peer/index.ts'
import type { CreateServer, EnsembleOptions } from '../ensemble.ts'
import { FAULT_KINDS, type FaultKind } from '../faults/fault.ts'
import { variedOptions } from '../random-options.ts'
import { QUIET } from '../world/world-options.ts'
import { plant, type RoleBugs } from './role-bug.ts'

/** The real server with one rule broken. */
export interface Exhibit {
  /** Short and stable, in kebab case. */
  readonly name: string
  /** What the server does wrong, in one line. */
  readonly description: string
  /** ZooKeeper's ticket for this bug, or null if none is known. */
  readonly ticket: string | null
  /** The names of the checkers that may catch the bug. */
  readonly checkers: readonly string[]
  /** The kinds of fault that the search draws from; by default, all. */
  readonly faults?: readonly FaultKind[]
  /** Options that are the same in every world of the search. */
  readonly world?: Partial<Omit<EnsembleOptions, 'seed'>>
  /** Breaks the rule by a setting. */
  readonly settings?: Partial<PeerSettings>
  /** Breaks the rule by rewriting the events or effects of Zab's machines. */
  readonly bugs?: RoleBugs
  /** Breaks the rule by patching the server's objects. */
  readonly patch?: (peer: Peer) => void
}

/** Faults that lose what is not durable. */
export const POWER_CUTS: readonly FaultKind[] = [
  'blackout',
  'blackout',
  'crash',
  'crash',
  'crashAtDisk',
  'slowDisk',
  'slowDisk',
]
/** Faults that remove a leader, or interrupt a synchronization. */
export const LEADERS_LOST: readonly FaultKind[] = [
  'crash',
  'crashAtDisk',
  'partition',
  'break',
  'pause',
]
/**
 * A minute of restarts and slow syncs, so that an epoch often begins with a lagging server that
 * gets a DIFF.
 */
export const COMING_AND_GOING = {
  servers: 3,
  observers: 0,
  duration: 60_000,
  sessionTimeout: 6000,
  disk: { ...QUIET.disk, syncMax: 400 },
  settings: { snapCount: 100_000, commitLogCount: 100 },
  faults: { kinds: ['crash'], interval: 2000 },
} satisfies Exhibit['world']
/** Faults that make one server lag behind the others, and clients move. */
export const LAGGING: readonly FaultKind[] = ['clog', 'slowLink', 'partition', 'slowDisk', 'break']

/** Returns a function that creates servers with this bug. */
export function withBug({ settings, bugs, patch }: Exhibit): CreateServer {
  return (usual) => {
    const peer = createPeer({ ...usual, ...settings })
    if (bugs !== undefined) plant(peer, bugs)
    patch?.(peer)
    return peer
  }
}

/**
 * The world in which a seed tries to expose an exhibit: 20 seconds of load, with frequent faults of
 * a few kinds that the seed draws. A few kinds per seed find more than all at once, because one
 * kind can hide the effect of another (swarm testing, ISSTA 2012). Some of these worlds have slow
 * syncs or short sessions, which widens the windows in which a bug can show.
 */
export function searchOptions(
  { faults = FAULT_KINDS, world: stated }: Exhibit,
  seed: bigint,
): EnsembleOptions {
  const random = new Prng(seed ^ 0xa_3a5e_0b5en)
  const kinds = Array.from({ length: 1 + random.below(4) }, () => random.pick(faults))
  const interval = random.pick([400, 1000, 2000])
  const servers = random.pick([3, 3, 5])
  const observers = random.pick([0, 0, 1])
  const pace = { thinkMax: random.pick([0, 10, 50]), restMax: random.pick([200, 1000]) }
  const world = variedOptions(seed, {
    servers,
    observers,
    pace,
    duration: 20_000,
    faults: { kinds, interval },
  })

  const { disk } = world
  return {
    ...world,
    ...random.pick([{}, { disk: { ...disk, syncMax: 300 } }, { sessionTimeout: 1000 }]),
    ...stated,
  }
}
