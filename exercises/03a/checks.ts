import { type Proposal, supersedes } from '../../src/election/supersedes.ts'
import { epochOf, formatId, makeZxid } from '../../src/kernel/index.ts'
import { hierarchical, majority } from '../../src/quorum/index.ts'
import { combinations, permutations, same, showBoolean } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

const everybody = majority([1n, 2n, 3n])
/** Server 4 has weight 0. */
const weighted = hierarchical(
  new Map([
    [1n, [1n, 2n, 3n]],
    [2n, [4n]],
  ]),
  new Map([[4n, 0]]),
)

/**
 * A few servers, epochs and zxids. A log may end in an earlier epoch than its server has entered,
 * but never in a later one.
 */
const proposals: readonly Proposal[] = Array.from(
  combinations(
    [1n, 2n, 3n],
    [1n, 2n, 9n],
    [makeZxid(1n, 1n), makeZxid(1n, 200n), makeZxid(2n, 0n), makeZxid(2n, 1n)],
  ),
  ([leader, peerEpoch, zxid]) => ({ leader, peerEpoch, zxid }),
).filter(({ peerEpoch, zxid }) => epochOf(zxid) <= peerEpoch)

/** Votes for different servers come first: they are easier to imagine. */
const pairs: readonly (readonly [Proposal, Proposal])[] = [
  ...combinations(proposals, proposals),
].sort(([a, b], [c, d]) => Number(a.leader === b.leader) - Number(c.leader === d.leader))

export const checks: Checks = {
  'a vote with a later epoch wins, even against a vote with a longer log'() {
    for (const [a, b] of pairs) {
      if (a.peerEpoch !== b.peerEpoch) {
        wins(
          a,
          b,
          a.peerEpoch > b.peerEpoch,
          'a log from an older epoch may end with transactions that a newer leader has discarded',
        )
      }
    }
  },

  'in the same epoch, the vote with the longer log wins'() {
    for (const [a, b] of pairs) {
      if (a.peerEpoch === b.peerEpoch && a.zxid !== b.zxid) {
        wins(
          a,
          b,
          a.zxid > b.zxid,
          'the longer log may contain a committed transaction that the other log does not have',
        )
      }
    }
  },

  'if two votes have the same epoch and zxid, the higher server number wins'() {
    for (const [a, b] of pairs) {
      if (a.peerEpoch === b.peerEpoch && a.zxid === b.zxid && a.leader !== b.leader) {
        wins(
          a,
          b,
          a.leader > b.leader,
          'one of the two servers must win, and all servers must agree on the winner',
        )
      }
    }
  },

  'if two votes are equal, neither is better'() {
    for (const one of proposals) {
      wins(
        one,
        { ...one },
        false,
        'if an equal vote counted as better, ' +
          'the servers would keep sending each other votes for ever',
      )
    }
  },

  'a server with weight 0 never wins'() {
    for (const [a, b] of pairs)
      wins({ ...a, leader: 4n }, b, false, 'server 4 has weight 0, so it must not lead', weighted)
    for (const [a, b] of pairs) {
      if (a.peerEpoch > b.peerEpoch) {
        wins(
          a,
          { ...b, leader: 4n },
          true,
          'the candidate has a later epoch, and the current vote is for server 4, ' +
            'which must not lead',
          weighted,
        )
      }
    }
  },

  'all servers end up with the same vote, even if the votes arrive in different orders'() {
    for (let i = 0; i + 3 < proposals.length; i += 3) {
      const votes = [0, 1, 2, 3].map(
        (k) => proposals[(i * 7 + k * 5) % proposals.length] as Proposal,
      )
      const ends = permutations(votes).map((order) =>
        order.reduce((best, vote) => (supersedes(vote, best, everybody) ? vote : best)),
      )
      const [first] = ends
      const other = ends.find(
        (end) =>
          end.leader !== first?.leader ||
          end.zxid !== first.zxid ||
          end.peerEpoch !== first.peerEpoch,
      )
      same(
        other ?? first,
        first,
        {
          given: [
            'two servers get the votes in different orders:',
            ...votes.map((vote) => `  ${formatVote(vote)}`),
          ],
        },
        (vote) => formatVote(vote as Proposal),
      )
    }
  },
}

function wins(
  candidate: Proposal,
  current: Proposal,
  expected: boolean,
  because: string,
  verifier = everybody,
): void {
  const given = [`candidate  ${formatVote(candidate)}`, `current    ${formatVote(current)}`]
  const format = showBoolean('the candidate wins', 'the server keeps its current vote')
  same(supersedes(candidate, current, verifier), expected, { given, because }, format)
}

function formatVote({ leader, peerEpoch, zxid }: Proposal): string {
  return `server ${leader}, epoch ${peerEpoch}, zxid ${formatId(zxid)}`
}
