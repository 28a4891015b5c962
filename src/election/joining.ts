/** Handles the votes of servers that already have a leader: is there an ensemble to join? */
import type { Sid } from '../kernel/index.ts'
import type { Notification } from '../wire/index.ts'
import type { ElectionEffect, Vote } from './events.ts'
import { leaderCheck } from './leader-check.ts'
import * as notes from './notes.ts'
import type { ElectionState } from './state.ts'
import { decide, mayLead, quorumsOf } from './state.ts'
import { countVotes, voteOf } from './vote.ts'

/** Handles the vote of a FOLLOWING or LEADING voter. */
export function onSettledNotification(
  state: ElectionState,
  from: Sid,
  notification: Notification,
  effects: ElectionEffect[],
): void {
  const vote = voteOf(notification)

  // The sender has just finished this very round, so its vote counts with those of the LOOKING
  // servers.
  if (vote.electionEpoch === state.round) {
    state.votes.set(from, { ...vote, version: 0 })
    if (join(state, state.votes, vote, effects)) return
  }

  // An ensemble that is running was elected in rounds that this server knows nothing about.
  state.settledVotes.set(from, vote)
  join(state, state.settledVotes, vote, effects)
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

  // Followers go on naming their leader for a while after it has died.
  const checker = { myid: state.myid, logicalclock: state.round, mayLead: mayLead(state) }
  if (!leaderCheck(votes, vote.leader, vote.electionEpoch, checker)) {
    effects.push(notes.leaderCheckFailed(state, vote, tracker))
    return false
  }

  // From the same round, this server and the others will begin their next election in step.
  state.round = vote.electionEpoch
  effects.push(notes.ensembleFound(state, vote, tracker))
  decide(state, vote, effects)
  return true
}
