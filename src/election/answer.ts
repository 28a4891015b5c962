/** Decides whether a notification is counted, and which reply its sender gets. */
import type { ServerState } from '../wire/index.ts'

/** What the decision depends on. */
export interface ReplyInputs {
  /** Whether the sender votes. */
  readonly fromVoter: boolean
  readonly senderState: ServerState
  readonly senderRound: bigint
  readonly myState: ServerState
  readonly myRound: bigint
}

/** What a server does with a notification. */
export interface ReplyDecision {
  /** Whether the notification takes part in this server's own election. */
  readonly take: boolean
  /**
   * The vote to send back. `proposal`: this server's vote in the current round. `currentVote`: the
   * result of its last election, with that election's round. `currentVoteInThisRound`: the same
   * result, with the current round.
   */
  readonly reply: 'nothing' | 'proposal' | 'currentVote' | 'currentVoteInThisRound'
}

/**
 * The table:
 *
 * | sender | this server | sender's state | counted | reply |
 * |---|---|---|---|---|
 * | non-voter | any | any | no | result of the last election, under the present round |
 * | voter | LOOKING | LOOKING, in an older round | yes | present proposal: catch up |
 * | voter | LOOKING | anything else | yes | nothing |
 * | voter | settled | LOOKING | no | result of the last election |
 * | voter | settled | settled | no | nothing |
 *
 * So an ensemble with a leader sends no votes, a leader never announces itself, and a server that
 * is looking for a leader has to ask.
 * Source: `FastLeaderElection.Messenger.WorkerReceiver.run`.
 */
export function answerTo({
  fromVoter,
  senderState,
  senderRound,
  myState,
  myRound,
}: ReplyInputs): ReplyDecision {
  // An observer has no vote. It only asks who leads.
  if (!fromVoter) return { take: false, reply: 'currentVoteInThisRound' }

  const senderLooks = senderState === 'LOOKING'
  if (myState === 'LOOKING')
    return { take: true, reply: senderLooks && senderRound < myRound ? 'proposal' : 'nothing' }

  // A server that has a leader stays with it. If it answered other such servers, they would answer
  // each other for ever.
  return { take: false, reply: senderLooks ? 'currentVote' : 'nothing' }
}
