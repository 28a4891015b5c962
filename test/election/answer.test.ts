/** Whether a server takes a vote into its election, and what it replies. */
import { describe, expect, test } from 'vitest'
import { answerTo } from '../../src/election/index.ts'
import { type ServerState, serverStates } from '../../src/wire/index.ts'

const HAS_LEADER = ['FOLLOWING', 'LEADING', 'OBSERVING'] as const

const MY_ROUND = 5n
const ROUNDS = [4n, MY_ROUND, 6n]

/** The decision of a server in `myState` about a vote. */
function answer(
  myState: ServerState,
  sender: ServerState,
  round: bigint,
  { fromVoter = true } = {},
) {
  return answerTo({
    fromVoter,
    myState,
    senderState: sender,
    senderRound: round,
    myRound: MY_ROUND,
  })
}

describe('a LOOKING server takes the vote of every voter', () => {
  test.each([-1n, 4n])('and sends its own vote to a sender that is still in round %i', (round) => {
    expect(answer('LOOKING', 'LOOKING', round)).toEqual({ take: true, reply: 'proposal' })
  })

  test.each([MY_ROUND, 6n])('and does not reply to a sender that has reached round %i', (round) => {
    expect(answer('LOOKING', 'LOOKING', round)).toEqual({ take: true, reply: 'nothing' })
  })

  test.each(HAS_LEADER)('and does not reply to a %s sender, which needs no votes', (sender) => {
    for (const round of ROUNDS)
      expect(answer('LOOKING', sender, round)).toEqual({ take: true, reply: 'nothing' })
  })
})

describe.each(HAS_LEADER)('a %s server takes no vote', (myState) => {
  test.each(ROUNDS)('and names its leader to a LOOKING sender in round %i', (round) => {
    expect(answer(myState, 'LOOKING', round)).toEqual({ take: false, reply: 'currentVote' })
  })

  test.each(HAS_LEADER)('and does not reply to a %s sender, or they would never stop', (sender) => {
    for (const round of ROUNDS)
      expect(answer(myState, sender, round)).toEqual({ take: false, reply: 'nothing' })
  })
})

describe.each(serverStates)('a %s server does not take the vote of a non-voter', (myState) => {
  test.each(serverStates)('and sends its last result, also if that sender is %s', (sender) => {
    for (const round of ROUNDS) {
      const decision = answer(myState, sender, round, { fromVoter: false })
      expect(decision).toEqual({ take: false, reply: 'currentVoteInThisRound' })
    }
  })
})
