import type { Vote } from '../../src/election/events.ts'
import { type Checker, leaderCheck } from '../../src/election/leader-check.ts'
import { combinations, same, showBoolean } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

type State = Vote['state']

const ME: Checker = { myid: 1n, logicalclock: 5n, mayLead: true }

export const checks: Checks = {
  'another server is accepted as the leader if it reports that it is LEADING'() {
    for (const [round, clock] of combinations([3n, 5n, 9n], [3n, 5n, 9n])) {
      believes(
        { 2: 'FOLLOWING', 3: 'LEADING' },
        3n,
        round,
        { ...ME, logicalclock: clock },
        true,
        'server 3 itself says that it is leading, so the round does not matter',
      )
    }
  },

  'reports from followers are not enough to prove that another server is the leader'() {
    for (const round of [4n, 5n, 6n]) {
      believes(
        { 2: 'FOLLOWING', 4: 'FOLLOWING', 5: 'FOLLOWING' },
        3n,
        round,
        ME,
        false,
        'server 3 itself has said nothing; it may be dead, and the others may not have noticed yet',
      )
    }
  },

  'a server is not accepted as the leader if it reports a role other than LEADING'() {
    for (const state of ['LOOKING', 'FOLLOWING', 'OBSERVING'] as const) {
      believes(
        { 2: 'FOLLOWING', 3: state, 4: 'FOLLOWING' },
        3n,
        5n,
        ME,
        false,
        `server 3 itself says that it is ${state}`,
      )
    }
  },

  'the LEADING vote must come from the proposed leader, not from some other server'() {
    believes(
      { 2: 'LEADING', 4: 'FOLLOWING' },
      3n,
      5n,
      ME,
      false,
      'server 2 says that it is leading, but the question is about server 3',
    )
    believes(
      { 1: 'LEADING', 4: 'FOLLOWING' },
      3n,
      5n,
      ME,
      false,
      'server 1 says that it is leading, but the question is about server 3',
    )
  },

  'this server leads if the others elected it in its current round'() {
    believes(
      { 2: 'FOLLOWING', 3: 'FOLLOWING' },
      1n,
      5n,
      ME,
      true,
      'the others elected this server in its current round',
    )
    believes(
      { 2: 'FOLLOWING', 3: 'FOLLOWING' },
      1n,
      0n,
      { ...ME, logicalclock: 0n },
      true,
      'round 0 counts like any other round',
    )
  },

  'this server does not lead if it was elected in a round other than its current one'() {
    for (const round of [0n, 4n, 6n]) {
      believes(
        { 2: 'FOLLOWING', 3: 'FOLLOWING' },
        1n,
        round,
        ME,
        false,
        `this server was elected in round ${round}, ` +
          'but it has since restarted and is now in round 5',
      )
      believes(
        { 1: 'LEADING', 2: 'FOLLOWING' },
        1n,
        round,
        ME,
        false,
        'this server’s own vote is from another round, so it proves nothing',
      )
    }
  },

  'if a server is not allowed to lead, it never accepts itself as the leader'() {
    for (const round of [4n, 5n]) {
      believes(
        { 1: 'LEADING', 2: 'FOLLOWING', 3: 'FOLLOWING' },
        1n,
        round,
        { ...ME, mayLead: false },
        false,
        'this server must not lead, for example because it has lost its data',
      )
    }
    believes(
      { 2: 'FOLLOWING', 3: 'LEADING' },
      3n,
      5n,
      { ...ME, mayLead: false },
      true,
      'this server must not lead, but it can still be a follower',
    )
  },
}

function believes(
  states: Readonly<Record<number, State>>,
  leader: bigint,
  round: bigint,
  checker: Checker,
  expected: boolean,
  because: string,
): void {
  const votes = new Map(
    Object.entries(states).map(
      ([sid, state]) =>
        [
          BigInt(sid),
          { leader, zxid: 0n, electionEpoch: round, peerEpoch: 1n, state, version: 2 },
        ] as const,
    ),
  )
  const given = [
    `server ${checker.myid} is in round ${checker.logicalclock} and is ` +
      `${checker.mayLead ? '' : 'not '}allowed to lead; it asks who the leader is`,
    ...Object.entries(states).map(
      ([sid, state]) =>
        `  server ${sid} is ${state}, and names server ${leader} as the leader in round ${round}`,
    ),
  ]
  const format = showBoolean(
    `server ${leader} is accepted as the leader`,
    `server ${leader} is not accepted as the leader`,
  )
  same(leaderCheck(votes, leader, round, checker), expected, { given, because }, format)
}
