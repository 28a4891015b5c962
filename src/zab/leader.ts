/**
 * The leader's state machine. This file dispatches events and handles timeouts. Discovery,
 * synchronization and broadcast each have their own file.
 * Source: `Leader.lead`.
 */
import { type Millis, type Now, unreachable } from '../kernel/index.ts'
import { onApplied, onFlushed, onPropose, onSync } from './broadcast.ts'
import { onDrained } from './catch-up.ts'
import { onLeaderEpochWritten, reportAcceptedEpoch, restartInitLimit } from './discovery.ts'
import type { LeaderEffect, LeaderEvent, LearnerConnection } from './events.ts'
import {
  abdicate,
  closeLearner,
  electorSid,
  forgetLearner,
  type LeaderState,
} from './leader-state.ts'
import { createLearnerHandler, isStreaming, type LearnerHandler } from './learner-handler.ts'
import { onLearnerPacket } from './learner-packets.ts'
import { onLogEnd, onLogRead, onLogUnusable } from './log-sync.ts'
import * as notes from './notes.ts'
import { quorumPacket, revalidateReply } from './packets.ts'
import { syncedServers } from './reconfiguration.ts'
import { onSnapshotSent, serveQueue } from './synchronization.ts'

const HANDED_OVER = 'the new configuration has another leader'

/**
 * Handles one event. The caller must carry out the effects in order. After `abdicate`, all events
 * are ignored.
 */
export function stepLeader(
  state: LeaderState,
  event: LeaderEvent,
  now: Now,
): readonly LeaderEffect[] {
  const out: LeaderEffect[] = []
  if (state.over) return out
  state.elapsed = now.elapsed

  switch (event.kind) {
    case 'packet': {
      const learner = state.learners.get(event.connection)
      if (learner !== undefined) onLearnerPacket(state, out, learner, event.packet)
      break
    }
    case 'propose':
      onPropose(state, out, event.txn, event.configuration)
      break
    case 'flushed':
      onFlushed(state, out, event.upTo)
      break
    case 'applied':
      onApplied(state, event.zxid)
      break
    case 'sync':
      onSync(state, out, event.connection)
      break
    case 'drained':
      onDrained(state, out, event.connection)
      break
    case 'snapshotSent':
      onSnapshotSent(state, out, event.connection)
      break
    case 'heard':
      onHeard(state, event.connection)
      break
    case 'revalidated': {
      const { connection, sessionId, valid } = event
      if (state.learners.has(connection))
        out.push({ kind: 'send', connection, packet: revalidateReply(sessionId, valid) })
      break
    }
    case 'logRead':
      onLogRead(state, out, event.connection, event.txns)
      break
    case 'logEnd':
      onLogEnd(state, out, event.connection)
      break
    case 'logUnusable':
      onLogUnusable(state, out, event.connection, event.reason)
      break
    case 'learnerConnected':
      onLearnerConnected(state, event.connection)
      break
    case 'learnerClosed':
      forgetLearner(state, event.connection)
      if (state.handedOverAt !== null && state.learners.size === 0)
        abdicate(state, out, HANDED_OVER)
      break
    case 'epochWritten':
      onLeaderEpochWritten(state, out, event.file, event.epoch)
      break
    case 'lead':
      onLead(state, out, event)
      break
    case 'stepDown':
      abdicate(state, out, event.reason)
      break
    case 'timeout':
      if (event.timer === 'halfTick') onHalfTick(state, out)
      else onInitLimit(state, out)
      break
    default:
      unreachable(event)
  }
  return out
}

function onLead(
  state: LeaderState,
  out: LeaderEffect[],
  event: LeaderEvent & { kind: 'lead' },
): void {
  const { myid, tickTime, maxTimeToWaitForEpoch } = state.settings
  state.zabState = 'DISCOVERY'
  state.currentEpoch = event.currentEpoch
  state.lastZxid = event.lastZxid
  state.lastProcessed = event.lastZxid
  state.logFrom = event.logFrom
  out.push(notes.discovery(state))
  out.push({ kind: 'setTimer', timer: 'halfTick', delay: tickTime / 2 })
  // A follower pauses for half a tick after a failed join, and must not miss every term that way.
  restartInitLimit(state, out, Math.max(tickTime, maxTimeToWaitForEpoch ?? Infinity))
  reportAcceptedEpoch(state, out, event.acceptedEpoch, myid)
}

function onLearnerConnected(state: LeaderState, connection: LearnerConnection): void {
  const { initLimit, syncLimit } = state.settings
  state.learners.set(
    connection,
    createLearnerHandler(connection, state.elapsed, state.tick + initLimit + syncLimit),
  )
}

/** Part of a long packet has arrived, so its sender is alive. */
function onHeard(state: LeaderState, connection: LearnerConnection): void {
  const learner = state.learners.get(connection)
  if (learner === undefined) return
  learner.lastHeard = state.elapsed
  if (learner.phase === 'SERVING')
    learner.tickOfNextAckDeadline = state.tick + state.settings.syncLimit
}

/**
 * Steps down unless the quorum is only waiting for a voter that is still receiving or persisting a
 * long history.
 */
function onInitLimit(state: LeaderState, out: LeaderEffect[]): void {
  if (state.zabState === 'BROADCAST') return
  if (
    [...state.learners.values()].some((learner) => isCatchingUp(state, learner)) &&
    isQuorumInReach(state)
  )
    return restartInitLimit(state, out)

  abdicate(state, out, `no quorum of ${awaitedReplies(state)} within initLimit`)
}

function awaitedReplies(state: LeaderState): string {
  if (!state.epochDecided) return 'epochs'
  if (!state.historiesChecked) return 'promises of the new epoch'
  return 'acknowledgements of NEWLEADER'
}

/**
 * True if this learner is a voter in a long synchronization: either the leader is still sending
 * the history, or the transfer took time and the learner is now writing it to disk.
 */
function isCatchingUp(state: LeaderState, learner: LearnerHandler): boolean {
  const { settings, next } = state
  const sid = electorSid(state, learner)
  const isVoter =
    sid !== null &&
    [settings.configuration, next].some((one) => one?.verifier.votingMembers.has(sid))
  return (
    isVoter &&
    (learner.transfer !== null || (learner.phase === 'SYNCHRONIZING' && learner.transferTime > 0))
  )
}

/**
 * Whether NEWLEADER would have a quorum if this server and every connected voter acked it. If not,
 * waiting for a transfer does not help.
 */
function isQuorumInReach(state: LeaderState): boolean {
  const possible = state.newLeaderAcks.clone()
  const connected = [...state.learners.values()].map((learner) => electorSid(state, learner))
  for (const sid of [state.settings.myid, ...connected]) if (sid !== null) possible.ack(sid)
  return possible.hasAllQuorums()
}

/**
 * Every half tick, drops learners that have timed out and pings the others. Every tick, checks the
 * quorum. Source: the loop in `Leader.lead`.
 */
function onHalfTick(state: LeaderState, out: LeaderEffect[]): void {
  out.push({ kind: 'setTimer', timer: 'halfTick', delay: state.settings.tickTime / 2 })
  for (const learner of [...state.learners.values()]) {
    const reason = lateness(state, learner)
    if (reason !== null) closeLearner(state, out, learner, reason)
  }

  serveQueue(state, out)
  if (state.zabState === 'BROADCAST') {
    state.isHalfTick = !state.isHalfTick
    // The learners have had half a tick to read who the new leader is.
    if (
      state.handedOverAt !== null &&
      state.elapsed - state.handedOverAt >= state.settings.tickTime / 2
    )
      return abdicate(state, out, HANDED_OVER)

    // Without a quorum this leader can commit nothing, but would keep its clients reading old data.
    // The majority may have another leader already.
    if (state.isHalfTick && !stillHasQuorum(state))
      return abdicate(state, out, 'not enough followers are synced to be a quorum')
  }
  const connections = [...state.learners.values()]
    .filter(isStreaming)
    .map(({ connection }) => connection)
  // Without writes, the pings are all that tells a follower that its leader is alive.
  if (connections.length > 0)
    out.push({ kind: 'broadcast', connections, packet: quorumPacket('PING', state.lastProposed) })
}

/**
 * Counts a tick, and checks that the voters seen within syncLimit ticks are a quorum. Source:
 * `Leader.lead`, `LearnerHandler.synced`.
 */
function stillHasQuorum(state: LeaderState): boolean {
  state.tick++
  const { configuration } = state.settings
  const synced = syncedServers(state, state.learners.values())
  if (state.next !== null && !state.next.verifier.containsQuorum(synced)) return false
  return configuration.verifier.containsQuorum(synced)
}

/**
 * Why a learner has timed out, or null if it has not. A learner times out if it is late with a
 * reply or an ack, or stops reading its history. Between NEWLEADER and its ACK, a learner silently
 * writes the history to disk. For that it gets as much extra time as the transfer took.
 */
function lateness({ settings, elapsed }: LeaderState, learner: LearnerHandler): string | null {
  const { tickTime, initLimit, syncLimit } = settings
  const { phase, awaitingDrain, transferTime } = learner
  const limit: Millis =
    (phase === 'SERVING' ? syncLimit : initLimit) * tickTime +
    (phase === 'SYNCHRONIZING' ? transferTime : 0)
  const owesAnswer =
    phase === 'CONNECTED' ||
    phase === 'PROMISING' ||
    phase === 'SYNCHRONIZING' ||
    phase === 'SERVING' ||
    awaitingDrain
  if (owesAnswer && elapsed - learner.lastHeard > limit)
    return `silent for ${elapsed - learner.lastHeard} ms while ${phase}`

  // A follower whose disk hangs still answers pings, so silence alone would not reveal it.
  const waited = learner.syncLimitCheck.waited(elapsed)
  return waited > syncLimit * tickTime ? `a proposal is unacked for ${waited} ms` : null
}
