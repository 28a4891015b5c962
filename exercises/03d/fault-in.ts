/**
 * A property test for functions that compare votes: it checks what every correct comparison must
 * guarantee.
 */
import type { Proposal } from '../../src/election/index.ts'
import { makeZxid } from '../../src/kernel/index.ts'
import { hierarchical, majority, type QuorumVerifier } from '../../src/quorum/index.ts'
import { combinations } from '../support/check.ts'

/** The function under test: it says whether `candidate` is a better vote than `current`. */
export type Order = (candidate: Proposal, current: Proposal, verifier: QuorumVerifier) => boolean

/** Servers 1, 2 and 3 vote. */
export const EQUALS: QuorumVerifier = majority([1n, 2n, 3n])

/** Servers 1, 2 and 3 vote; server 4 has weight 0. */
export const WEIGHTED: QuorumVerifier = hierarchical(
  new Map([
    [1n, [1n, 2n, 3n]],
    [2n, [4n]],
  ]),
  new Map([[4n, 0]]),
)

/** The votes to test with. */
export function proposals(): Proposal[] {
  return Array.from(
    combinations([1n, 2n, 3n], [1n, 2n], [makeZxid(1n, 5n), makeZxid(2n, 1n)]),
    ([leader, peerEpoch, zxid]) => ({
      leader,
      peerEpoch,
      zxid,
    }),
  )
}

/** Returns a sentence that describes the fault in `order`, or null if `order` is correct. */
export function faultIn(order: Order): string | null {
  const all = proposals()
  const beats = (a: Proposal, b: Proposal) => order(a, b, EQUALS)
  for (const [a, b] of combinations(all, all)) {
    if (a !== b && beats(a, b) === beats(b, a))
      return 'two different votes beat each other, or neither of them wins'
    if (a.peerEpoch > b.peerEpoch && beats(b, a)) return 'a vote with an earlier epoch wins'
    if (a.peerEpoch === b.peerEpoch && a.zxid > b.zxid && beats(b, a))
      return 'in the same epoch, the vote with the shorter log wins'
    if (order({ ...a, leader: 4n }, b, WEIGHTED)) return 'a server with weight 0 wins'
  }
  for (const [a, b, c] of combinations(all, all, all))
    if (beats(a, b) && beats(b, c) && beats(c, a))
      return 'three votes beat each other in a cycle, or a vote beats itself'
  return null
}
