/**
 * How a leader changes the members of its ensemble. From the proposal of a new configuration until it is committed, every decision
 * needs a quorum of the old one and a quorum of the new one. So no moment exists in which two quorums could decide without each
 * other. With the commit the new configuration is in force. If the leader is not a voter in it, it names a successor.
 * Source: `Leader.propose`, `Leader.tryToCommit`, `Leader.getDesignatedLeader`.
 */
import { formatId, note, type Sid, utf8 } from '../kernel/index.ts'
import {
  compareTexts,
  type EnsembleConfiguration,
  formatConfiguration,
  type QuorumVerifier,
} from '../quorum/index.ts'
import type { LeaderEffect } from './events.ts'
import { epochStart, type LeaderState, type Proposal, voterSid } from './leader-state.ts'
import type { LearnerHandler } from './learner-handler.ts'

/** Which quorums a new proposal needs. */
export function quorumsOf({ quorums, newLeaderAcks }: LeaderState): readonly QuorumVerifier[] {
  return quorums ?? newLeaderAcks.verifiers
}

/**
 * A configuration that nobody has ever changed has number 0, and so has that of a newcomer who may know only a part of the ensemble.
 * The first leader gives it a number, so that it goes before all of those. Source: `Leader.lead`, ZOOKEEPER-1783.
 */
export function numberConfiguration(state: LeaderState, out: LeaderEffect[]): void {
  const { configuration, reconfigEnabled } = state.settings
  if (!reconfigEnabled || state.next !== null || configuration.version !== 0n) return
  state.next = { ...configuration, version: epochStart(state) }
  state.configurationData = utf8(formatConfiguration(state.next))
  out.push({ kind: 'proposeConfiguration', configuration: state.next })
}

/** From this proposal on, the quorums of both configurations are needed. */
export function beginChange(state: LeaderState, configuration: EnsembleConfiguration): void {
  state.next = configuration
  state.quorums = [state.settings.configuration.verifier, configuration.verifier]
}

/** What NEWLEADER tells a learner: the configuration that its history ends with. */
export function configurationFor(
  { next, configurationData, settings }: LeaderState,
  { position }: LearnerHandler,
): Uint8Array {
  if (next === null) return utf8(settings.configurationText)
  return position >= next.version ? utf8(formatConfiguration(next)) : configurationData
}

/** The epoch begins: a change that the last leader did not finish is finished now. Source: `Leader.startZkServer`. */
export function finishChange(state: LeaderState, out: LeaderEffect[]): void {
  const { next } = state
  if (next === null) return
  putInForce(state, out, next, mayStay(state, next) ? state.settings.myid : null)
}

/** The proposal that changes the configuration is committed. Returns who leads from now on. */
export function commitChange(
  state: LeaderState,
  out: LeaderEffect[],
  { txn, acks }: Proposal,
  configuration: EnsembleConfiguration,
): Sid {
  const stays = mayStay(state, configuration)
  const leader = stays ? state.settings.myid : successorOf(state, acks.acks, configuration)
  const text = `The configuration ${formatId(txn.zxid)} is in force. Server ${leader} ${leader === state.settings.myid ? 'goes on leading' : 'is to lead'}.`
  out.push(note('configuration-changed', text, 'Leader.tryToCommit'))
  putInForce(state, out, configuration, leader)
  // The only voter follows on itself, where it is reached from now on.
  if (!stays && leader === state.settings.myid) handOver(state)
  return leader
}

/**
 * Whether a quorum of a configuration follows and has the whole history on disk. Java also counts followers that are still getting
 * it: then all writes could have to wait for a newcomer's snapshot. Source: `Leader.isQuorumSynced`.
 */
export function isQuorumSynced(state: LeaderState, { verifier }: EnsembleConfiguration): boolean {
  const learners = [...state.learners.values()].filter(
    ({ phase }) => phase === 'SYNCHRONIZED' || phase === 'SERVING',
  )
  return verifier.containsQuorum(syncedServers(state, learners))
}

/** This server and those of the followers that have been heard within syncLimit ticks. Source: `LearnerHandler.synced`. */
export function syncedServers(
  { tick, settings }: LeaderState,
  learners: Iterable<LearnerHandler>,
): ReadonlySet<Sid> {
  const synced = new Set([settings.myid])
  for (const learner of learners) {
    const sid = voterSid(learner)
    if (sid !== null && tick <= learner.tickOfNextAckDeadline) synced.add(sid)
  }
  return synced
}

function putInForce(
  state: LeaderState,
  out: LeaderEffect[],
  configuration: EnsembleConfiguration,
  leader: Sid | null,
): void {
  const configurationText = formatConfiguration(configuration)
  state.settings = { ...state.settings, configuration, configurationText }
  state.configurationData = utf8(configurationText)
  state.next = null
  state.quorums = [configuration.verifier]
  if (leader !== state.settings.myid) handOver(state)
  out.push({ kind: 'activate', configuration, leader })
}

/** Another server is to lead: this one commits nothing more, and tells nobody that it does. Source: `Leader.allowedToCommit`. */
function handOver(state: LeaderState): void {
  state.handedOverAt = state.elapsed
  state.handedOffProposals = state.outstandingProposals.toArray().map(({ txn }) => txn)
  state.outstandingProposals.clear()
}

/** A leader stays if it votes in the new configuration and its followers find it where it was. */
function mayStay({ settings }: LeaderState, { verifier, servers }: EnsembleConfiguration): boolean {
  const { myid, configuration } = settings
  const placesOf = (members: EnsembleConfiguration['servers']) =>
    members
      .get(myid)
      ?.addresses.map(({ host, quorumPort }) => `${host} ${quorumPort}`)
      .sort(compareTexts)
      .join()
  const former = placesOf(configuration.servers)
  return verifier.weightOf(myid) > 0 && (former === undefined || former === placesOf(servers))
}

/** Of the other voters that have the change on disk, the one that has most of what was proposed after it. Without any, this server. */
function successorOf(
  { outstandingProposals, settings }: LeaderState,
  acks: ReadonlySet<Sid>,
  { verifier }: EnsembleConfiguration,
): Sid {
  let candidates = [...acks].filter((sid) => sid !== settings.myid && verifier.weightOf(sid) > 0)
  for (const { acks } of outstandingProposals.toArray()) {
    const further = candidates.filter((sid) => acks.has(sid))
    if (further.length === 0) break
    candidates = further
  }
  return candidates[0] ?? settings.myid
}
