/** What an electing server remembers, and the three things it does in more than one place: propose, wait, decide. */
import type { Millis, Sid } from '../kernel/index.ts'
import { NO_SID, note } from '../kernel/index.ts'
import type { EnsembleConfiguration, LearnerType, QuorumVerifier } from '../quorum/index.ts'
import { formatConfiguration } from '../quorum/index.ts'
import type { Notification, ServerState } from '../wire/index.ts'
import type { ElectionEffect, Vote } from './events.ts'
import type { Proposal } from './supersedes.ts'
import { describeVote, lookingVote } from './vote.ts'

/** What the election of one server needs to know. */
export interface ElectionOptions {
  readonly myid: Sid
  readonly learnerType: LearnerType
  readonly configuration: EnsembleConfiguration
  /** Proposed and not in force yet; null, or left out: nothing is. */
  readonly next?: EnsembleConfiguration | null
  /** `reconfigEnabled`: whether a later configuration that others know is to be taken over. */
  readonly reconfigEnabled?: boolean
  /** First and longest wait before asking again; 200 and 60000 ms unless said otherwise. */
  readonly minNotificationInterval?: Millis
  readonly maxNotificationInterval?: Millis
  /** How long no better vote may come before a quorum is believed; 200 ms unless said otherwise. */
  readonly finalizeWait?: Millis
}

/** Plain data; `stepElection` changes it. Names as in `FastLeaderElection`. */
export interface ElectionState {
  readonly myid: Sid
  learnerType: LearnerType
  /** In force; where it cannot change, the version may still be one that others have told. */
  configuration: EnsembleConfiguration
  /** Proposed and not in force yet: until it is, a decision needs quorums of both. */
  next: EnsembleConfiguration | null
  readonly reconfigEnabled: boolean
  /** The configuration as every notification carries it. */
  configurationText: string
  readonly minNotificationInterval: Millis
  readonly maxNotificationInterval: Millis
  readonly finalizeWait: Millis
  role: ServerState
  /** Result of the last election, with which others are answered; before the first one, this server's wish; null before that. */
  currentVote: Vote | null
  /** The round. Never stored: it starts at 0 with every life. */
  logicalclock: bigint
  /** This server's own candidacy. */
  initial: Proposal
  /** For whom it votes now. */
  proposal: Proposal
  /** Votes of this round, its own included. */
  readonly recvset: Map<Sid, Vote>
  /** What settled servers say, of any round. */
  readonly outofelection: Map<Sid, Vote>
  /** The present wait before asking again; doubles each time. */
  notTimeout: Millis
  /** A quorum agrees; waiting whether a better vote comes. */
  finalizing: boolean
  /** How often each server has been answered since this one last asked everybody. */
  readonly answered: Map<Sid, number>
}

/** How often a server that looks for a leader answers another one before it asks everybody again. */
const MOST_ANSWERS = 100
const MIN_VALUE: bigint = NO_SID
const NOBODY: Proposal = { leader: NO_SID, zxid: MIN_VALUE, peerEpoch: MIN_VALUE }

/** A server that has not yet begun its first election. */
export function createElection(options: ElectionOptions): ElectionState {
  const { next = null, reconfigEnabled = false } = options
  const {
    myid,
    learnerType,
    configuration,
    minNotificationInterval = 200,
    maxNotificationInterval = 60_000,
    finalizeWait = 200,
  } = options
  return {
    myid,
    learnerType,
    configuration,
    next,
    reconfigEnabled,
    configurationText: formatConfiguration(configuration),
    minNotificationInterval,
    maxNotificationInterval,
    finalizeWait,
    role: 'LOOKING',
    currentVote: null,
    logicalclock: 0n,
    initial: NOBODY,
    proposal: NOBODY,
    recvset: new Map(),
    outofelection: new Map(),
    notTimeout: minNotificationInterval,
    finalizing: false,
    answered: new Map(),
  }
}

/** Whether the votes of `sid`, and votes for it, mean anything. Source: `FastLeaderElection.validVoter`. */
export function isVoter(state: ElectionState, sid: Sid): boolean {
  return quorumsOf(state).some(({ votingMembers }) => votingMembers.has(sid))
}

/** What a leader needs a quorum of. */
export function quorumsOf({ configuration, next }: ElectionState): readonly QuorumVerifier[] {
  return next === null ? [configuration.verifier] : [configuration.verifier, next.verifier]
}

/**
 * Whether `sid` may be elected in this round. A server that only the proposed configuration names is a candidate in every fourth
 * round: an old member that has not heard of the proposal cannot follow it, yet it may be the only one whose log is long enough.
 */
export function isCandidate(
  { configuration, next }: ElectionState,
  sid: Sid,
  round: bigint,
): boolean {
  return (
    configuration.verifier.votingMembers.has(sid) ||
    (round % 4n === 0n && next !== null && next.verifier.votingMembers.has(sid))
  )
}

/** By which rule candidates are compared: whoever has weight in one of the configurations may lead. */
export function candidacy({ configuration, next }: ElectionState): QuorumVerifier {
  if (next === null) return configuration.verifier
  return {
    ...configuration.verifier,
    weightOf: (sid) => Math.max(configuration.verifier.weightOf(sid), next.verifier.weightOf(sid)),
  }
}

/** The vote with which this server begins a round: for itself, or for nobody when it is no candidate there. */
export function firstVote(state: ElectionState, round: bigint): Proposal {
  const { initial, next } = state
  return next === null || isCandidate(state, initial.leader, round)
    ? initial
    : { ...initial, leader: NO_SID }
}

/** Whether this server is a candidate: its vote has weight, and its data is not lost (a zxid of -1 says so). */
export function mayLead(state: ElectionState): boolean {
  return candidacy(state).weightOf(state.myid) > 0 && state.initial.zxid !== -1n
}

/**
 * Whether to answer `sid` once more. Two servers whose configurations differ may each drop what the other one says and reply, and
 * would never stop. A server that has a leader answers whoever asks.
 */
export function mayReplyAgainTo({ role, answered }: ElectionState, sid: Sid): boolean {
  const times = answered.get(sid) ?? 0
  answered.set(sid, times + 1)
  return role !== 'LOOKING' || times < MOST_ANSWERS
}

/** A notification as this server sends it. */
export function notificationOf(
  state: ElectionState,
  { leader, zxid, peerEpoch }: Proposal,
  electionEpoch: bigint,
): Notification {
  return {
    state: state.role,
    leader,
    zxid,
    electionEpoch,
    peerEpoch,
    version: 2,
    config: state.configurationText,
  }
}

/**
 * Tells every other voter the present proposal, and casts this server's own vote. Java sends the notification to itself as
 * well and casts the vote when it comes back through the receive queue; here it counts at once (nowhere, for an observer).
 * Source: `FastLeaderElection.sendNotifications`.
 */
export function sendNotifications(state: ElectionState, effects: ElectionEffect[]): void {
  const notification = notificationOf(state, state.proposal, state.logicalclock)
  state.answered.clear()
  for (const to of whomToAsk(state)) {
    if (to !== state.myid) effects.push({ kind: 'sendNotification', to, notification })
  }
  if (state.initial.zxid !== -1n)
    state.recvset.set(state.myid, lookingVote(state.proposal, state.logicalclock))
}

/** All voters; where members can change, observers as well: one of them may know a later configuration. */
function whomToAsk({ configuration, next, reconfigEnabled }: ElectionState): Iterable<Sid> {
  return reconfigEnabled
    ? new Set([...configuration.servers.keys(), ...(next?.servers.keys() ?? [])])
    : configuration.verifier.votingMembers
}

/** Starts the wait for the next notification anew: each one that comes restarts it. */
export function awaitNotification(state: ElectionState, effects: ElectionEffect[]): void {
  if (state.role !== 'LOOKING') return
  if (state.finalizing)
    effects.push({ kind: 'setTimer', timer: 'finalizeWait', delay: state.finalizeWait })
  else effects.push({ kind: 'setTimer', timer: 'notification', delay: state.notTimeout })
}

/** Ends the election with `vote`. Source: `FastLeaderElection.setPeerState`, `leaveInstance`. */
export function decide(state: ElectionState, vote: Vote, effects: ElectionEffect[]): void {
  const role =
    vote.leader === state.myid
      ? 'LEADING'
      : state.learnerType === 'observer'
        ? 'OBSERVING'
        : 'FOLLOWING'
  state.role = role
  state.finalizing = false
  state.currentVote = lookingVote(vote, vote.electionEpoch)
  effects.push({ kind: 'cancelTimer', timer: 'notification' })
  effects.push({ kind: 'cancelTimer', timer: 'finalizeWait' })
  // When the members change, the last leader may name another one. No round is won then.
  const isNamed = vote.electionEpoch < 0n
  const reason = isNamed
    ? `the last leader has named server ${vote.leader} as its successor`
    : `${describeVote(vote)} has won round ${vote.electionEpoch}`
  const text = `Server ${state.myid} is ${role}: ${reason}.`
  effects.push(note('elected', text, 'FastLeaderElection.lookForLeader'))
  effects.push({ kind: 'elected', state: role, vote: state.currentVote })
}
