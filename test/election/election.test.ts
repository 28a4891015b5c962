/**
 * How a server begins an election, repeats its vote, and answers once it has a leader (chapter 03).
 * `looking.test.ts` and `joining.test.ts` show how it counts the votes of the other servers.
 */
import { describe, expect, test } from 'vitest'
import { hexOf, NO_SID } from '../../src/kernel/index.ts'
import { parseConfiguration } from '../../src/quorum/index.ts'
import { encodeNotification } from '../../src/wire/index.ts'
import { S1, S2, S3, S4, S9 } from '../support/sids.ts'
import { THREE_LINES, threeServersAnd } from '../support/three-servers.ts'
import { FIVE_SERVERS, Server } from './server.ts'

describe('a server that begins an election', () => {
  test('sends a vote for itself to all other voters, and waits 200 ms for theirs', () => {
    const s2 = new Server(S2)

    const { sent, timers } = s2.lookForLeader({ zxid: 5n, epoch: 1n })

    expect(sent).toEqual([
      { to: S1, state: 'LOOKING', leader: S2, zxid: 5n, round: 1n, epoch: 1n },
      { to: S3, state: 'LOOKING', leader: S2, zxid: 5n, round: 1n, epoch: 1n },
    ])
    expect(timers).toEqual([{ kind: 'setTimer', timer: 'notification', delay: 200 }])
  })

  test('sends no vote to an observer, which could not help to elect it', () => {
    const s1 = new Server(S1, { configuration: threeServersAnd('server.4=a:1:2:observer') })

    expect(s1.lookForLeader().sent).toMatchObject([{ to: S2 }, { to: S3 }])
  })

  test('cannot win with the quorum of its unfinished last election', () => {
    const s2 = new Server(S2)
    s2.lookForLeader()
    s2.receive(S1, { leader: S2 })

    s2.lookForLeader()

    // This timer was set in round 1. In round 2, s2 has only its own vote.
    expect(s2.timeout('finalizeWait').elected).toBeUndefined()
  })

  test('elects itself if it is the only voter', () => {
    const s1 = new Server(S1, { configuration: parseConfiguration('server.1=a:1:2') })

    // Its own vote is a quorum, so the final wait begins at once.
    const { timers } = s1.lookForLeader()
    expect(timers).toContainEqual({ kind: 'setTimer', timer: 'finalizeWait', delay: 200 })

    expect(s1.timeout('finalizeWait').elected).toMatchObject({ state: 'LEADING' })
  })

  test('sends the same bytes as a captured Apache server', () => {
    const { notifications } = new Server(S2).lookForLeader()

    const bytes = encodeNotification(notifications[0]!)

    const header = [
      '00000000', // LOOKING
      '0000000000000002', // leader
      '0000000000000000', // zxid
      '0000000000000001', // round
      '0000000000000000', // epoch
      '00000002', // version of the format
      '0000008a', // length of the configuration
    ]
    expect(hexOf(bytes.subarray(0, 44))).toBe(header.join(''))
    expect(new TextDecoder().decode(bytes.subarray(44))).toBe(`${THREE_LINES}\nversion=0`)
    expect(bytes.length).toBe(0xb6)
  })

  test('names no candidate if it is an observer', () => {
    const configuration = threeServersAnd('server.4=a:1:2:observer')
    const s4 = new Server(S4, { learnerType: 'observer', configuration })

    const { notifications } = s4.lookForLeader({ leader: NO_SID, zxid: NO_SID, epoch: NO_SID })

    const header = [
      '00000000', // LOOKING
      '8000000000000000', // leader: the smallest long, so that every other vote is better
      '8000000000000000', // zxid
      '0000000000000001', // round
      '8000000000000000', // epoch
    ]
    expect(hexOf(encodeNotification(notifications[0]!).subarray(0, 36))).toBe(header.join(''))
  })
})

test('a server ignores votes until its first election begins', () => {
  const s1 = new Server(S1)

  // s1 does not know its own log yet, so it has nothing to compare the vote with.
  expect(s1.receive(S2, { leader: S1 }).effects).toEqual([])
})

// Votes get lost, and a leader never announces itself. So a LOOKING server has to keep asking.
describe('a server that gets no vote for a while', () => {
  test('sends its vote to the other voters again', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()

    expect(s1.timeout('notification').sent).toMatchObject([
      { to: S2, leader: S1, round: 1n },
      { to: S3, leader: S1, round: 1n },
    ])
  })

  test('connects instead of sending if its last vote has reached no server', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()

    const { effects, sent } = s1.timeout('notification', { delivered: false })

    // The vote is still in the send queues, and a second copy would get no further.
    expect(effects).toContainEqual({ kind: 'connectAll' })
    expect(sent).toEqual([])
  })

  test('doubles its wait each time, up to a limit', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()

    for (const delay of [400, 800, 1600, 3200, 6400, 12_800, 25_600, 51_200, 60_000, 60_000]) {
      const { timers } = s1.timeout('notification')
      expect(timers).toEqual([{ kind: 'setTimer', timer: 'notification', delay }])
    }
  })

  test('restarts the doubled wait when a vote arrives, even one of an older round', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()
    s1.timeout('notification')

    const { timers } = s1.receive(S2, { leader: S1, round: 0n })

    expect(timers).toEqual([{ kind: 'setTimer', timer: 'notification', delay: 400 }])
  })

  test('begins its next election with the shortest wait again', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()
    s1.timeout('notification')

    const { timers } = s1.lookForLeader()

    expect(timers).toEqual([{ kind: 'setTimer', timer: 'notification', delay: 200 }])
  })

  test('counts the votes of its round again, including those of followers', () => {
    const s1 = new Server(S1, { configuration: FIVE_SERVERS })
    s1.lookForLeader()
    s1.receive(S2, { leader: S2 })

    // s3 has already decided for s2. s1 cannot join them, because s2 has not said that it leads.
    const { notes } = s1.receive(S3, { state: 'FOLLOWING', leader: S2 })
    expect(notes).toContain('leader-check-failed')
    expect(s1.state.finalizing).toBe(false)

    // But s1, s2 and s3 have all voted for s2 in round 1, and they are three of five.
    expect(s1.timeout('notification').notes).toContain('quorum-of-votes')
  })
})

describe('a server that has a leader', () => {
  /** s1, after s2 has won round 1 with zxid 4. */
  function followerOfS2(): Server {
    const s1 = new Server(S1)
    s1.lookForLeader({ zxid: 3n })
    s1.receive(S2, { leader: S2, zxid: 4n })
    s1.timeout('finalizeWait')
    expect(s1.state.role).toBe('FOLLOWING')
    return s1
  }

  test('answers a LOOKING voter with the result of its own election', () => {
    const s1 = followerOfS2()

    // Neither a longer log nor a later round takes s1 away from its leader.
    const { sent } = s1.receive(S3, { leader: S3, zxid: 99n, round: 6n })

    expect(sent).toEqual([
      { to: S3, state: 'FOLLOWING', leader: S2, zxid: 4n, round: 1n, epoch: 0n },
    ])
    expect(s1.state.round).toBe(1n)
  })

  test('does not answer a server that has a leader too', () => {
    const s1 = followerOfS2()

    // The two would answer each other for ever.
    expect(s1.receive(S3, { state: 'FOLLOWING', leader: S2 }).effects).toEqual([])
  })

  test('answers with the new epoch once its leader is established', () => {
    const s1 = followerOfS2()

    s1.step({ kind: 'established', epoch: 4n })

    // The zxid and the round stay as they were elected.
    expect(s1.receive(S3, { leader: S1 }).sent).toEqual([
      { to: S3, state: 'FOLLOWING', leader: S2, zxid: 4n, round: 1n, epoch: 4n },
    ])
  })

  test('ignores late timeouts of its election', () => {
    const s1 = followerOfS2()

    // The election is over, so there is nothing to repeat and nothing to decide.
    expect(s1.timeout('notification').effects).toEqual([])
    expect(s1.timeout('finalizeWait').effects).toEqual([])
  })

  test('stops answering once it has withdrawn', () => {
    const s1 = followerOfS2()

    s1.step({ kind: 'withdraw' })

    // A reply would count towards a quorum that s1 is about to leave.
    expect(s1.receive(S3, { leader: S3 }).effects).toEqual([])
  })

  test('follows the successor that a reconfiguration appoints, without an election', () => {
    const s1 = followerOfS2()

    const { elected, sent } = s1.step({ kind: 'appointed', leader: S3, zxid: 9n })

    // No server has voted, so the result has neither a round nor an epoch.
    expect(sent).toEqual([])
    expect(elected).toMatchObject({
      state: 'FOLLOWING',
      vote: { leader: S3, zxid: 9n, electionEpoch: -1n, peerEpoch: -1n },
    })
  })

  test('still names that leader to a non-voter during its next election', () => {
    const s1 = followerOfS2()

    s1.lookForLeader({ zxid: 3n })

    // The reply has the result of round 1, but the present state and round of s1.
    expect(s1.receive(S9, { leader: S1 }).sent).toEqual([
      { to: S9, state: 'LOOKING', leader: S2, zxid: 4n, round: 2n, epoch: 0n },
    ])
  })
})

// Every vote carries the configuration of its sender. Its version is 0 unless the test says more.
describe('the configuration in a vote, without reconfigEnabled', () => {
  test('is reported if its version is newer, and the vote still counts', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()

    const { notes } = s1.receive(S2, { leader: S2, config: `${THREE_LINES}\nversion=5` })

    expect(notes).toContain('newer-configuration')
    expect(s1.state.proposal.leader).toBe(S2)
  })

  test.each([
    { age: 'the same', version: 5 },
    { age: 'older', version: 0 },
  ])('is not reported if its version is $age, whatever its members', ({ version }) => {
    const s1 = new Server(S1, { configuration: threeServersAnd('version=5') })
    s1.lookForLeader()

    const config = `${THREE_LINES}\nserver.4=a:1:2\nversion=${version}`
    const { notes } = s1.receive(S2, { leader: S1, config })

    expect(notes).not.toContain('newer-configuration')
  })

  // An Apache server refuses to follow a leader whose version is lower than its own.
  test('raises the version of a server that has the same members', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()

    // Client ports make no difference to the quorums.
    const withClientPorts = THREE_LINES.replaceAll('participant', 'participant;2181')
    s1.receive(S2, { leader: S1, config: `${withClientPorts}\nversion=100000000` })

    expect(s1.state.configuration.version).toBe(0x100000000n)
    expect(s1.state.configurationText).toContain('version=100000000')
  })

  test('does not raise the version of a server that has other members', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()

    s1.receive(S2, { leader: S1, config: `${THREE_LINES}\nserver.4=a:1:2\nversion=6` })

    expect(s1.state.configuration.version).toBe(0n)
  })

  test('is reported if it is malformed, and the vote still counts', () => {
    const s1 = new Server(S1)
    s1.lookForLeader()

    const { notes } = s1.receive(S2, { leader: S2, config: '\u0000garbage' })

    expect(notes).toContain('configuration-unreadable')
    expect(s1.state.proposal.leader).toBe(S2)
  })
})

// This is how a server learns of a reconfiguration that happened while it was down.
describe('a newer configuration in a vote, with reconfigEnabled', () => {
  const config = `${THREE_LINES}\nserver.4=a:1:2\nversion=6`

  test('is adopted by a LOOKING server', () => {
    const s1 = new Server(S1, { reconfigEnabled: true })
    s1.lookForLeader()

    const { effects } = s1.receive(S2, { leader: S2, config })

    // The vote does not count: s1 and s2 are a quorum only of the outdated configuration.
    expect(effects).toMatchObject([
      { kind: 'note' },
      { kind: 'learned', configuration: { version: 6n } },
    ])
    expect(s1.state.proposal.leader).toBe(S1)
  })

  test('is ignored by a follower, which gets every change from its leader', () => {
    const s1 = new Server(S1, { reconfigEnabled: true })
    s1.lookForLeader()
    s1.receive(S2, { leader: S2 })
    s1.timeout('finalizeWait')

    const { effects, sent } = s1.receive(S3, { leader: S3, config })

    expect(effects.map(({ kind }) => kind)).not.toContain('learned')
    expect(sent).toMatchObject([{ to: S3, state: 'FOLLOWING', leader: S2 }])
  })
})
