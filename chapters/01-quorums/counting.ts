/** Computes the properties of a quorum rule by trying every subset of the servers. */
import type { Sid } from '../../src/kernel/index.ts'
import type { QuorumVerifier } from '../../src/quorum/index.ts'

export function range(first: number, last: number): Sid[] {
  return Array.from({ length: last - first + 1 }, (_, i) => BigInt(first + i))
}

/** All subsets of these servers, including the empty set and the full set. */
export function setsOf(sids: readonly Sid[]): ReadonlySet<Sid>[] {
  return Array.from(
    { length: 2 ** sids.length },
    (_, mask) => new Set(sids.filter((_, i) => mask & (1 << i))),
  )
}

export interface Facts {
  /** The size of the smallest quorum. */
  readonly smallest: number
  /** This many servers may fail, whichever they are. */
  readonly survives: number
  /** How many of the subsets are quorums. */
  readonly quorums: number
  readonly sets: number
  /** Two quorums with no server in common. Null for every correct rule. */
  readonly disjoint: readonly [ReadonlySet<Sid>, ReadonlySet<Sid>] | null
  /**
   * The probability that a quorum is up, if each server is up independently with probability `up`.
   */
  readonly available: number
}

/** Tries all sets of `sids`. */
export function factsOf(verifier: QuorumVerifier, sids: readonly Sid[], up = 0.99): Facts {
  const sets = setsOf(sids)
  const quorums = sets.filter((set) => verifier.containsQuorum(set))

  const failed = (set: ReadonlySet<Sid>) => sids.length - set.size
  // If the survivors are not a quorum, then too many servers have failed.
  const fatal = Math.min(...sets.filter((set) => !quorums.includes(set)).map(failed))

  return {
    smallest: Math.min(...quorums.map(({ size }) => size)),
    survives: fatal - 1,
    quorums: quorums.length,
    sets: sets.length,
    disjoint: disjointPair(quorums),
    available: quorums
      .map((set) => up ** set.size * (1 - up) ** failed(set))
      .reduce((sum, chance) => sum + chance, 0),
  }
}

/**
 * The state of a vote in progress. `no` holds the servers that have refused or will never reply.
 */
export function outcome(
  verifier: QuorumVerifier,
  yes: ReadonlySet<Sid>,
  no: ReadonlySet<Sid>,
): 'won' | 'lost' | 'pending' {
  if (verifier.containsQuorum(yes)) return 'won'
  const stillPossible = new Set([...verifier.votingMembers].filter((sid) => !no.has(sid)))
  return verifier.containsQuorum(stillPossible) ? 'pending' : 'lost'
}

/** Checks only minimal quorums: a superset overlaps every quorum that its subset overlaps. */
function disjointPair(
  quorums: readonly ReadonlySet<Sid>[],
): readonly [ReadonlySet<Sid>, ReadonlySet<Sid>] | null {
  const smallest = quorums.filter(
    (set) =>
      !quorums.some((other) => other.size < set.size && [...other].every((sid) => set.has(sid))),
  )
  for (const a of smallest)
    for (const b of smallest) if (![...a].some((sid) => b.has(sid))) return [a, b]
  return null
}
