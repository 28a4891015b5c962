/** Handles the votes of other LOOKING servers: compare, adopt, count, and wait for a better one. */
import type { Sid } from '../kernel/index.ts'
import { note } from '../kernel/index.ts'
import type { SyncedLearnerTracker } from '../quorum/index.ts'
import type { Notification } from '../wire/index.ts'
import type { ElectionEffect } from './events.ts'
import type { ElectionState } from './state.ts'
import {
  candidacy,
  decide,
  firstVote,
  mayReplyAgainTo,
  notificationOf,
  quorumsOf,
  sendNotifications,
} from './state.ts'
import { supersedes } from './supersedes.ts'
import { countVotes, describeVote, lookingVote } from './vote.ts'

const SOURCE = 'FastLeaderElection.lookForLeader'

/** Handles the vote of a LOOKING voter. */
export function onLookingNotification(
  state: ElectionState,
  from: Sid,
  notification: Notification,
  effects: ElectionEffect[],
): void {
  if (state.initial.zxid === -1n || notification.zxid === -1n) {
    effects.push(
      note(
        'empty-server-ignored',
        'A server that has lost its data does not vote.',
        `${SOURCE}, ZOOKEEPER-261`,
      ),
    )
    return
  }
  const verifier = candidacy(state)
  if (notification.electionEpoch < state.logicalclock) {
    const text =
      `Server ${state.myid} drops the vote of server ${from}: ` +
      `round ${notification.electionEpoch} is over.`
    effects.push(note('vote-of-older-round', text, SOURCE))
    return
  }
  sendBetterVote(state, from, notification, effects)
  if (state.finalizing) {
    if (!supersedes(notification, state.proposal, verifier)) return
    endFinalizing(state, effects)
  }
  if (notification.electionEpoch > state.logicalclock)
    onLaterRound(state, from, notification, effects)
  else if (supersedes(notification, state.proposal, verifier))
    adopt(state, from, notification, effects)
  state.recvset.set(from, lookingVote(notification, notification.electionEpoch))
  countVotesOfRound(state, effects)
}

/**
 * Counts the votes that agree with this server's own. If they form a quorum, `finalizeWait` starts.
 */
export function countVotesOfRound(state: ElectionState, effects: ElectionEffect[]): void {
  const tracker = agreeing(state)
  if (state.finalizing || !tracker.hasAllQuorums()) return
  state.finalizing = true
  effects.push({ kind: 'cancelTimer', timer: 'notification' })
  const text =
    `Server ${state.myid} sees a quorum for ${describeVote(state.proposal)}: ` +
    `servers ${[...tracker.acks].join(', ')}.`
  effects.push(note('quorum-of-votes', text, SOURCE))
}

/**
 * A server may find another leader during `finalizeWait`. Without its vote, the quorum may be gone.
 */
export function recountVotesOfRound(state: ElectionState, effects: ElectionEffect[]): void {
  if (!state.finalizing || agreeing(state).hasAllQuorums()) return
  endFinalizing(state, effects)
  effects.push(
    note(
      'quorum-lost',
      `Server ${state.myid} no longer sees a quorum for ${describeVote(state.proposal)}.`,
      SOURCE,
    ),
  )
}

/** No better vote has arrived, so the election is over. */
export function onFinalizeWait(state: ElectionState, effects: ElectionEffect[]): void {
  if (state.finalizing) decide(state, lookingVote(state.proposal, state.logicalclock), effects)
}

/**
 * Joins a later round: forgets all votes, and compares the sender's vote with this server's first
 * one.
 */
function onLaterRound(
  state: ElectionState,
  from: Sid,
  notification: Notification,
  effects: ElectionEffect[],
): void {
  state.logicalclock = notification.electionEpoch
  state.recvset.clear()
  const own = firstVote(state, state.logicalclock)
  state.proposal = supersedes(notification, own, candidacy(state)) ? proposalOf(notification) : own
  const text =
    `Server ${state.myid} joins server ${from} in round ${state.logicalclock} and votes for ` +
    `${describeVote(state.proposal)}.`
  effects.push(note('later-round-joined', text, SOURCE))
  sendNotifications(state, effects)
}

/**
 * A server that sends a worse vote has missed this server's vote: it still had a leader when the
 * vote arrived, and dropped it. Replying at once saves it the wait for the next retry.
 */
function sendBetterVote(
  state: ElectionState,
  from: Sid,
  notification: Notification,
  effects: ElectionEffect[],
): void {
  if (
    notification.electionEpoch !== state.logicalclock ||
    !supersedes(state.proposal, notification, candidacy(state))
  )
    return
  if (!mayReplyAgainTo(state, from)) return
  effects.push({
    kind: 'sendNotification',
    to: from,
    notification: notificationOf(state, state.proposal, state.logicalclock),
  })
  const text =
    `Server ${state.myid} tells server ${from} about a better vote: ` +
    `${describeVote(state.proposal)}.`
  effects.push(
    note('better-vote-told', text, 'ours; FastLeaderElection waits for its next notification'),
  )
}

function adopt(
  state: ElectionState,
  from: Sid,
  notification: Notification,
  effects: ElectionEffect[],
): void {
  const text =
    `Server ${state.myid} adopts the vote of server ${from}: ` +
    `${describeVote(notification)} is better than ${describeVote(state.proposal)}.`
  effects.push(note('vote-adopted', text, 'FastLeaderElection.totalOrderPredicate'))
  state.proposal = proposalOf(notification)
  sendNotifications(state, effects)
}

function agreeing(state: ElectionState): SyncedLearnerTracker {
  return countVotes(
    state.recvset,
    lookingVote(state.proposal, state.logicalclock),
    quorumsOf(state),
  )
}

function endFinalizing(state: ElectionState, effects: ElectionEffect[]): void {
  state.finalizing = false
  effects.push({ kind: 'cancelTimer', timer: 'finalizeWait' })
}

function proposalOf({ leader, zxid, peerEpoch }: Notification) {
  return { leader, zxid, peerEpoch }
}
