/** How a LOOKING server joins an ensemble that already has a leader (chapter 03). */
import { describe, expect, test } from 'vitest'
import { S1, S2, S3, S4, S5 } from '../support/sids.ts'
import { threeServersAnd } from '../support/three-servers.ts'
import { DATA_LOST, FIVE_SERVERS, Server } from './server.ts'

// The replies of the running ensemble: s2 has won round 7, and leads in epoch 3.
const FOLLOWING_S2 = { state: 'FOLLOWING', leader: S2, zxid: 4n, round: 7n, epoch: 3n } as const
const S2_LEADING = { ...FOLLOWING_S2, state: 'LEADING' } as const

describe('a server that starts late (ZOOKEEPER-1732, 1805, 1818)', () => {
  test.each([
    ['an earlier round', { round: -1n }],
    ['its own round', { round: 1n }],
    ['a later round', { round: 7n }],
  ])('follows the leader that a quorum has from %s', (_, { round }) => {
    const s3 = new Server(S3)
    s3.lookForLeader({ zxid: 100n })

    // s1 alone is not a quorum.
    expect(s3.receive(S1, { ...FOLLOWING_S2, round }).elected).toBeUndefined()

    // s1 and s2 are one. s3 takes over their vote and their round, although its log is longer.
    expect(s3.receive(S2, { ...S2_LEADING, round }).elected).toMatchObject({
      state: 'FOLLOWING',
      vote: { leader: S2, zxid: 4n, electionEpoch: round, peerEpoch: 3n },
    })
    expect(s3.state.round).toBe(round)
  })

  test('adds up the votes of servers that have joined the leader in different elections', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    s3.receive(S1, { ...FOLLOWING_S2, round: 9n, zxid: 77n })
    const { elected } = s3.receive(S2, { ...S2_LEADING, round: 7n, zxid: 4n })

    expect(elected).toMatchObject({ state: 'FOLLOWING' })
  })

  test('adds a follower’s vote of its own round to the leader’s vote of another round', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    s3.receive(S1, { ...FOLLOWING_S2, round: 1n })
    const { elected } = s3.receive(S2, { ...S2_LEADING, round: 7n })

    expect(elected).toMatchObject({ state: 'FOLLOWING' })
  })

  test('does not add up votes for different epochs of the same leader', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    s3.receive(S1, { ...FOLLOWING_S2, epoch: 2n })
    const { elected } = s3.receive(S2, { ...S2_LEADING, epoch: 3n })

    // That s1 followed s2 in epoch 2 does not show that s2 has a quorum in epoch 3.
    expect(elected).toBeUndefined()
  })

  test('adds up votes for different epochs if they are of its own round', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    // This election has only just ended: s2 already names the new epoch, and s1 does not yet.
    s3.receive(S1, { ...FOLLOWING_S2, round: 1n, epoch: 2n })
    const { elected } = s3.receive(S2, { ...S2_LEADING, round: 1n, epoch: 3n })

    expect(elected).toMatchObject({ state: 'FOLLOWING' })
  })

  test('adds the leader’s vote to the equal LOOKING votes of its own round', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()
    const vote = { leader: S2, zxid: 4n, round: 1n }

    s3.receive(S1, { ...vote, state: 'LOOKING' })
    expect(s3.state.proposal.leader).toBe(S2)

    // Only s2 has decided so far, but all three have cast the same vote.
    const { elected } = s3.receive(S2, { ...vote, state: 'LEADING' })
    expect(elected).toMatchObject({ state: 'FOLLOWING' })
  })

  test('joins the ensemble even during its own final wait', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    // An old vote of s1 gives s3 a quorum in round 1.
    s3.receive(S1, { leader: S3 })
    expect(s3.state.finalizing).toBe(true)

    // The reply from round 7 does not replace that vote, so the wait goes on.
    s3.receive(S1, FOLLOWING_S2)
    expect(s3.state.finalizing).toBe(true)

    expect(s3.receive(S2, S2_LEADING).elected).toMatchObject({ state: 'FOLLOWING' })
  })

  test('does not count a follower that has since begun to look for a leader', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    // s1 loses s2, and votes for s3.
    s3.receive(S1, FOLLOWING_S2)
    s3.receive(S1, { leader: S3, round: 8n })

    // Only s2 itself still names s2. If s3 followed it, s1 would wait for a leader in vain.
    expect(s3.receive(S2, S2_LEADING).elected).toBeUndefined()
    expect(s3.timeout('finalizeWait').elected).toMatchObject({ state: 'LEADING' })
  })

  test('stops both timers of its election when it joins', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    s3.receive(S1, { ...FOLLOWING_S2, round: 1n })
    const { timers } = s3.receive(S2, { ...S2_LEADING, round: 1n })

    expect(timers).toEqual([
      { kind: 'cancelTimer', timer: 'notification' },
      { kind: 'cancelTimer', timer: 'finalizeWait' },
    ])
  })

  test('does not count the replies of OBSERVING servers', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    s3.receive(S1, { ...FOLLOWING_S2, state: 'OBSERVING' })
    s3.receive(S2, { ...FOLLOWING_S2, state: 'OBSERVING' })

    expect(s3.state.settledVotes.size).toBe(0)
  })
})

// Followers go on naming their leader for a while after it has crashed.
describe('a leader that may be gone', () => {
  test('is not followed until it says itself that it leads (ZOOKEEPER-975)', () => {
    const s5 = new Server(S5, { configuration: FIVE_SERVERS })
    s5.lookForLeader()

    s5.receive(S1, FOLLOWING_S2)
    s5.receive(S3, FOLLOWING_S2)
    const { notes, elected } = s5.receive(S4, FOLLOWING_S2)

    // Three of five name s2, but s2 is not among them.
    expect(notes).toContain('leader-check-failed')
    expect(elected).toBeUndefined()
  })

  test('is followed as soon as it says so, even if it names another round', () => {
    const s3 = new Server(S3)
    s3.lookForLeader()

    // s1 and s3 vote for s2 in round 1, and s1 decides. But s2 has not answered yet.
    s3.receive(S1, { ...FOLLOWING_S2, state: 'LOOKING', round: 1n })
    expect(s3.receive(S1, { ...FOLLOWING_S2, round: 1n }).notes).toContain('leader-check-failed')

    const { elected } = s3.receive(S2, { ...S2_LEADING, round: 7n })
    expect(elected).toMatchObject({ state: 'FOLLOWING' })
  })

  test.each([1n, 7n])('must say so again in each election (first elected in round %i)', (round) => {
    const s3 = new Server(S3)
    s3.lookForLeader()
    s3.receive(S1, { ...FOLLOWING_S2, round })
    expect(s3.receive(S2, { ...S2_LEADING, round }).elected).toBeDefined()

    // s3 loses its leader. If it still counted the old vote of s2, s1 would complete a quorum.
    s3.lookForLeader()
    expect(s3.receive(S1, { ...FOLLOWING_S2, round: round + 1n }).elected).toBeUndefined()
  })
})

describe('a LOOKING server that a quorum names as its leader', () => {
  /** s1 and s3 reply that they follow s2. Returns what s2 does after the second reply. */
  function nameAsLeader(s2: Server, { round }: { round: bigint }) {
    s2.receive(S1, { ...FOLLOWING_S2, round })
    return s2.receive(S3, { ...FOLLOWING_S2, round })
  }

  test('leads if they have elected it in its present round', () => {
    const s2 = new Server(S2)
    s2.lookForLeader()

    expect(nameAsLeader(s2, { round: 1n }).elected).toMatchObject({ state: 'LEADING' })
  })

  test.each([
    ['an earlier round', { round: 0n }],
    ['a later round', { round: 7n }],
  ])('does not lead if their votes are of %s (ZOOKEEPER-1514)', (_, { round }) => {
    const s2 = new Server(S2)
    s2.lookForLeader()

    // They elected s2 before it restarted, and are about to give up on it.
    expect(nameAsLeader(s2, { round }).elected).toBeUndefined()
  })

  test('does not lead if it has lost its data', () => {
    const s2 = new Server(S2)
    s2.lookForLeader({ zxid: DATA_LOST })

    expect(nameAsLeader(s2, { round: 1n }).notes).toContain('leader-check-failed')
    expect(s2.state.role).toBe('LOOKING')
  })

  test('does not lead if its weight is 0', () => {
    const s2 = new Server(S2, { configuration: threeServersAnd('group.1=1:2:3', 'weight.2=0') })
    s2.lookForLeader()

    expect(nameAsLeader(s2, { round: 1n }).notes).toContain('leader-check-failed')
    expect(s2.state.role).toBe('LOOKING')
  })
})
