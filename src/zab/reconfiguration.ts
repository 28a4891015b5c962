/**
 * How a leader changes the members of its ensemble. From the proposal of a new configuration until
 * its commit, every decision needs a quorum of the old configuration and a quorum of the new one.
 * So two quorums can never decide independently. The commit puts the new configuration in force. If
 * the leader is not a voter in it, the leader names a successor.
 * Source: `Leader.propose`, `Leader.tryToCommit`, `Leader.getDesignatedLeader`.
 */
import { ascending, type Sid, utf8 } from '../kernel/index.ts'
import {
  type EnsembleConfiguration,
  formatConfiguration,
  type QuorumVerifier,
} from '../quorum/index.ts'
import type { LeaderEffect } from './events.ts'
import { epochStart, type LeaderState, type Proposal, voterSid } from './leader-state.ts'
import type { LearnerHandler } from './learner-handler.ts'
import * as notes from './notes.ts'

/** Which quorums a new proposal needs. */
export function quorumsOf({ quorums, newLeaderAcks }: LeaderState): readonly QuorumVerifier[] {
  return quorums ?? newLeaderAcks.verifiers
}

/**
 * An initial configuration has version 0. So has that of a new server, which may list only a part
 * of the ensemble. The first leader gives its configuration a higher version, so that it takes
 * precedence. Source: `Leader.lead`, ZOOKEEPER-1783.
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

/** The configuration that NEWLEADER carries: the one with which this learner's history ends. */
export function configurationFor(
  { next, configurationData, settings }: LeaderState,
  { position }: LearnerHandler,
): Uint8Array {
  if (next === null) return utf8(settings.configurationText)
  return position >= next.version ? utf8(formatConfiguration(next)) : configurationData
}

/**
 * At the start of the epoch, completes a reconfiguration that the previous leader left unfinished.
 * Source: `Leader.startZkServer`.
 */
export function finishChange(state: LeaderState, out: LeaderEffect[]): void {
  const { next } = state
  if (next === null) return
  putInForce(state, out, next, mayStay(state, next) ? state.settings.myid : null)
}

/** Puts a committed configuration in force. Returns the server that leads from now on. */
export function commitChange(
  state: LeaderState,
  out: LeaderEffect[],
  { txn, acks }: Proposal,
  configuration: EnsembleConfiguration,
): Sid {
  const stays = mayStay(state, configuration)
  const leader = stays ? state.settings.myid : successorOf(state, acks.acks, configuration)
  out.push(notes.configurationChanged(state, txn.zxid, leader))
  putInForce(state, out, configuration, leader)
  // A sole voter whose address has changed succeeds itself, at the new address.
  if (!stays && leader === state.settings.myid) handOver(state)
  return leader
}

/**
 * Whether a quorum of this configuration is connected and has the whole history on disk. Java also
 * counts followers that are still synchronizing, so all writes may have to wait for a new server's
 * snapshot. Source: `Leader.isQuorumSynced`.
 */
export function isQuorumSynced(state: LeaderState, { verifier }: EnsembleConfiguration): boolean {
  return verifier.containsQuorum(ackingServers(state))
}

/** Whether a proposal could be committed without these servers. */
export function hasQuorumWithout(state: LeaderState, absent: readonly (Sid | null)[]): boolean {
  const others = new Set([...ackingServers(state)].filter((sid) => !absent.includes(sid)))
  return quorumsOf(state).every((verifier) => verifier.containsQuorum(others))
}

/** This server, and the live followers that have acked NEWLEADER. */
function ackingServers(state: LeaderState): ReadonlySet<Sid> {
  const learners = [...state.learners.values()].filter(
    ({ phase }) => phase === 'SYNCHRONIZED' || phase === 'SERVING',
  )
  return syncedServers(state, learners)
}

/** This server and the followers seen within syncLimit ticks. Source: `LearnerHandler.synced`. */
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

/** Another server will lead, so this one stops committing. Source: `Leader.allowedToCommit`. */
function handOver(state: LeaderState): void {
  state.handedOverAt = state.elapsed
  state.handedOffProposals = state.outstandingProposals.toArray().map(({ txn }) => txn)
  state.outstandingProposals.clear()
}

/** A leader stays if it is a voter in the new configuration and its quorum address is unchanged. */
function mayStay({ settings }: LeaderState, { verifier, servers }: EnsembleConfiguration): boolean {
  const { myid, configuration } = settings
  const addressesOf = (members: EnsembleConfiguration['servers']) =>
    members
      .get(myid)
      ?.addresses.map(({ host, quorumPort }) => `${host} ${quorumPort}`)
      .sort(ascending)
      .join()
  const former = addressesOf(configuration.servers)
  return verifier.weightOf(myid) > 0 && (former === undefined || former === addressesOf(servers))
}

/**
 * Picks the next leader: the other voter that acked the change and the most later proposals. If
 * there is none, picks this server.
 */
function successorOf(
  { outstandingProposals, settings }: LeaderState,
  acks: ReadonlySet<Sid>,
  { verifier }: EnsembleConfiguration,
): Sid {
  // The successor skips the election, so it must not be behind the quorum that will follow it.
  let candidates = [...acks].filter((sid) => sid !== settings.myid && verifier.weightOf(sid) > 0)
  for (const { acks } of outstandingProposals.toArray()) {
    const further = candidates.filter((sid) => acks.has(sid))
    if (further.length === 0) break
    candidates = further
  }
  return candidates[0] ?? settings.myid
}
