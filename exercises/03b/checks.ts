import type { Vote } from '../../src/election/events.ts'
import { countVotes, sameVote } from '../../src/election/vote.ts'
import { formatId, makeZxid } from '../../src/kernel/index.ts'
import { majority } from '../../src/quorum/index.ts'
import { combinations, same, showBoolean } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

const BASE: Vote = {
  leader: 3n,
  zxid: makeZxid(1n, 7n),
  electionEpoch: 4n,
  peerEpoch: 1n,
  state: 'LOOKING',
  version: 2,
}
const SETTLED = ['FOLLOWING', 'LEADING'] as const

export const checks: Checks = {
  'votes for different leaders are never the same'() {
    for (const [a, b, va, vb] of combinations(
      ['LOOKING', ...SETTLED] as const,
      ['LOOKING', ...SETTLED] as const,
      [0, 2],
      [0, 2],
    )) {
      compares(
        { ...BASE, state: a, version: va },
        { ...BASE, state: b, version: vb, leader: 2n },
        false,
        'the votes name different leaders',
      )
    }
  },

  'if either voter is LOOKING, the leader, zxid, round and epoch must all match'() {
    for (const [a, b] of combinations(
      ['LOOKING', 'FOLLOWING'] as const,
      ['LOOKING', 'LEADING'] as const,
    )) {
      if (a !== 'LOOKING' && b !== 'LOOKING') continue
      const one: Vote = { ...BASE, state: a }
      compares(
        one,
        { ...one, state: b },
        true,
        'both votes have the same leader, zxid, round and epoch',
      )
      compares(
        one,
        { ...one, state: b, electionEpoch: 5n },
        false,
        'the votes belong to different rounds, and the leader may have died in between',
      )
      compares(one, { ...one, state: b, zxid: makeZxid(1n, 8n) }, false, 'the zxids differ')
      compares(one, { ...one, state: b, peerEpoch: 2n }, false, 'the epochs differ')
      compares(
        { ...one, version: 0 },
        { ...one, state: b, version: 2 },
        true,
        'the version does not matter if one of the voters is LOOKING',
      )
      compares(
        { ...one, version: 0 },
        { ...one, state: b, version: 2, zxid: 1n },
        false,
        'the zxids differ',
      )
    }
  },

  'if both voters have a leader, only the leaders and their epochs are compared'() {
    for (const [a, b, version] of combinations(SETTLED, SETTLED, [0, 1, 2])) {
      const one: Vote = { ...BASE, state: a, version }
      const joinedLater: Vote = { ...one, state: b, electionEpoch: 9n, zxid: makeZxid(1n, 200n) }
      compares(
        one,
        joinedLater,
        true,
        'the leader and the epoch match, ' +
          'so it does not matter that one voter joined in a later round',
      )
      compares(
        one,
        { ...joinedLater, peerEpoch: 2n },
        false,
        'the leader is the same, but the epochs differ, so one of the votes is out of date',
      )
    }
  },

  'the epochs are ignored if both voters have a leader and exactly one vote has version 0'() {
    for (const [a, b, version] of combinations(SETTLED, SETTLED, [1, 2])) {
      const old: Vote = { ...BASE, state: a, version: 0 }
      const newer: Vote = { ...BASE, state: b, version, peerEpoch: 2n, electionEpoch: 9n }
      compares(
        old,
        newer,
        true,
        'a version 0 vote contains the epoch from before the election, ' +
          'whereas later versions contain the new leader’s epoch',
      )
      compares(newer, old, true, 'the order of the two votes does not matter')
    }
    compares(
      { ...BASE, state: 'FOLLOWING', version: 1 },
      { ...BASE, state: 'FOLLOWING', version: 2, peerEpoch: 2n },
      false,
      'neither vote has version 0, so both contain the epoch of the leader',
    )
  },

  'only the voters that agree with the given vote are counted'() {
    const other: Vote = { ...BASE, leader: 2n }
    const earlier: Vote = { ...BASE, electionEpoch: 3n }
    counts(
      [
        [1n, BASE],
        [2n, other],
        [3n, BASE],
        [4n, earlier],
        [5n, BASE],
      ],
      [1n, 3n, 5n],
    )
    counts(
      [
        [1n, other],
        [2n, other],
      ],
      [],
    )
    counts(
      [
        [5n, BASE],
        [1n, BASE],
      ],
      [5n, 1n],
    )
  },

  'servers outside the configuration are not counted'() {
    counts(
      [
        [1n, BASE],
        [9n, BASE],
        [8n, BASE],
      ],
      [1n],
    )
  },

  'if there are two configurations, each of them needs a quorum'() {
    const votes = new Map([1n, 3n, 4n].map((sid) => [sid, BASE]))
    const one = countVotes(votes, BASE, [majority([1n, 2n, 3n])]).hasAllQuorums()
    same(one, true, { given: 'servers 1, 3 and 4 agree; the configuration is {1, 2, 3}' })
    const two = countVotes(votes, BASE, [
      majority([1n, 2n, 3n]),
      majority([4n, 5n, 6n]),
    ]).hasAllQuorums()
    same(two, false, {
      given: 'servers 1, 3 and 4 agree; the two configurations are {1, 2, 3} and {4, 5, 6}',
      because:
        'in the second configuration, only server 4 agrees, ' +
        'and one server out of three is not a quorum',
    })
  },
}

function compares(a: Vote, b: Vote, expected: boolean, because: string): void {
  const format = showBoolean('the same vote', 'different votes')
  same(sameVote(a, b), expected, { given: [formatVote(a), formatVote(b)], because }, format)
}

function counts(votes: readonly (readonly [bigint, Vote])[], expected: readonly bigint[]): void {
  const given = [
    'only servers 1 to 5 may vote. Which servers agree with this vote?',
    `         ${formatVote(BASE)}`,
    ...votes.map(([sid, vote]) => `server ${sid} ${formatVote(vote)}`),
  ]
  same([...countVotes(new Map(votes), BASE, [majority([1n, 2n, 3n, 4n, 5n])]).acks], expected, {
    given,
  })
}

function formatVote({ leader, zxid, electionEpoch, peerEpoch, state, version }: Vote): string {
  return (
    `${state.padEnd(9)} votes for server ${leader}, zxid ${formatId(zxid)}, ` +
    `round ${electionEpoch}, epoch ${peerEpoch}, version ${version}`
  )
}
