/** Votes of servers that are settled: is there an ensemble to join? */
import type { Sid } from '../kernel/index.ts'
import { note } from '../kernel/index.ts'
import type { Notification } from '../wire/index.ts'
import type { ElectionEffect, Vote } from './events.ts'
import { leaderCheck } from './leader-check.ts'
import type { ElectionState } from './state.ts'
import { decide, mayLead, quorumsOf } from './state.ts'
import { countVotes, describeVote, voteOf } from './vote.ts'

const SOURCE = 'FastLeaderElection.receivedFollowingNotification'

/**
 * Takes what a FOLLOWING or LEADING voter says. If it happened in this very round, it counts together with the votes of those
 * still LOOKING; in any case it counts together with what other settled servers say, whatever the round, and then this server
 * takes over that round.
 */
export function onSettledNotification(
  state: ElectionState,
  from: Sid,
  notification: Notification,
  effects: ElectionEffect[],
): void {
  const vote = voteOf(notification)
  if (vote.electionEpoch === state.logicalclock) {
    state.recvset.set(from, { ...vote, version: 0 })
    if (join(state, state.recvset, vote, effects)) return
  }
  state.outofelection.set(from, vote)
  join(state, state.outofelection, vote, effects)
}

function join(
  state: ElectionState,
  votes: ReadonlyMap<Sid, Vote>,
  vote: Vote,
  effects: ElectionEffect[],
): boolean {
  // To follow, a quorum of one configuration will do: whether a leader needs two is for the leader to know.
  const tracker = countVotes(votes, vote, quorumsOf(state))
  if (!tracker.verifiers.some((verifier) => verifier.containsQuorum(tracker.acks))) return false
  const { myid, logicalclock } = state
  if (
    !leaderCheck(votes, vote.leader, vote.electionEpoch, {
      myid,
      logicalclock,
      mayLead: mayLead(state),
    })
  ) {
    const text = `Server ${myid} does not follow ${describeVote(vote)}: servers ${[...tracker.acks].join(', ')} say that it leads, but it has not said so itself.`
    effects.push(note('leader-check-failed', text, 'FastLeaderElection.checkLeader'))
    return false
  }
  state.logicalclock = vote.electionEpoch
  effects.push(
    note(
      'ensemble-found',
      `Server ${myid} finds an ensemble that follows ${describeVote(vote)}: servers ${[...tracker.acks].join(', ')}.`,
      SOURCE,
    ),
  )
  decide(state, vote, effects)
  return true
}
