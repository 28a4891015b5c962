/** Handles the votes of servers that already have a leader: is there an ensemble to join? */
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
 * Handles the vote of a FOLLOWING or LEADING voter. A vote of the current round is counted together
 * with the votes of the LOOKING servers. Every vote is also counted together with those of the
 * other servers that have a leader, whatever their round. If these form a quorum, this server
 * adopts their round.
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
  // A quorum of one configuration is enough to follow. The leader checks whether it needs two.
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
    const text =
      `Server ${myid} does not follow ${describeVote(vote)}: ` +
      `servers ${[...tracker.acks].join(', ')} say that it leads, but it has not said so itself.`
    effects.push(note('leader-check-failed', text, 'FastLeaderElection.checkLeader'))
    return false
  }
  state.logicalclock = vote.electionEpoch
  effects.push(
    note(
      'ensemble-found',
      `Server ${myid} finds an ensemble that follows ${describeVote(vote)}: ` +
        `servers ${[...tracker.acks].join(', ')}.`,
      SOURCE,
    ),
  )
  decide(state, vote, effects)
  return true
}
