/**
 * The state machine of a learner, which is a follower or an observer. This file dispatches events
 * and contains discovery. Synchronization and broadcast each have their own file.
 * Source: `Learner`, `Follower.followLeader`, `Observer.observeLeader`.
 */
import { type Epoch, type Millis, type Now, unreachable } from '../kernel/index.ts'
import type { QuorumPacket } from '../wire/index.ts'
import type { LearnerEffect, LearnerEvent } from './events.ts'
import { ackFlushed, onServingPacket } from './learner-broadcast.ts'
import { abandon, type LearnerState, waitsForOwnDisk } from './learner-state.ts'
import {
  onCurrentEpochWritten,
  onHistoryFlushed,
  onSnapshotInstalled,
  onSnapshotTaken,
  onSyncMethod,
  onSyncPacket,
  onTruncated,
} from './learner-sync.ts'
import * as notes from './notes.ts'
import {
  ackEpoch,
  learnerInfo,
  learnerRequest,
  readLeaderInfo,
  revalidateRequest,
} from './packets.ts'

/**
 * A follower may finish the election a few ms before its leader has opened the quorum port. So the
 * first retries come quickly. Java makes five attempts, 100 ms apart. Source:
 * `Learner.connectToLeader`.
 */
const CONNECT_RETRY_DELAYS: readonly Millis[] = [10, 20, 40, 80, 100, 100, 100]

/**
 * Handles one event. The caller must carry out the effects in order. After `abandon`, all events
 * are ignored.
 */
export function stepLearner(
  state: LearnerState,
  event: LearnerEvent,
  now: Now,
): readonly LearnerEffect[] {
  const out: LearnerEffect[] = []
  if (state.stage === 'ABANDONED') return out
  state.elapsed = now.elapsed

  switch (event.kind) {
    case 'packet':
      onPacket(state, out, event.packet)
      break
    case 'flushed':
      if (state.stage === 'SERVING') ackFlushed(state, out, event.upTo)
      else onHistoryFlushed(state, out, event.upTo)
      break
    case 'request':
      if (state.stage === 'SERVING')
        out.push({ kind: 'send', packet: learnerRequest(event.request, event.authInfo) })
      break
    case 'revalidate':
      if (state.stage === 'SERVING')
        out.push({ kind: 'send', packet: revalidateRequest(event.sessionId, event.timeout) })
      break
    case 'follow':
      onFollow(state, out, event)
      break
    case 'connected':
      onConnected(state, out)
      break
    case 'disconnected':
      onDisconnected(state, out, event.reason)
      break
    case 'heard':
      state.lastHeard = state.elapsed
      break
    case 'snapshotInstalled':
      onSnapshotInstalled(state, out)
      break
    case 'restoreFailed':
      abandon(state, out, event.reason)
      break
    case 'truncated':
      onTruncated(state, out)
      break
    case 'snapshotTaken':
      onSnapshotTaken(state, out)
      break
    case 'epochWritten':
      if (event.file === 'currentEpoch') onCurrentEpochWritten(state, out, event.epoch)
      else onAcceptedEpochWritten(state, out, event.epoch)
      break
    case 'timeout':
      if (event.timer === 'leaderSilence') onLeaderSilence(state, out)
      else connect(state, out)
      break
    default:
      unreachable(event)
  }
  return out
}

function onPacket(state: LearnerState, out: LearnerEffect[], packet: QuorumPacket): void {
  state.lastHeard = state.elapsed
  switch (state.stage) {
    case 'SERVING':
      return onServingPacket(state, out, packet)
    case 'REGISTERING':
      return onLeaderInfo(state, out, packet)
    case 'PROMISED':
      return onSyncMethod(state, out, packet)
    case 'IDLE':
    case 'CONNECTING':
    case 'PROMISING':
      return abandon(state, out, `${packet.kind} is out of turn while ${state.stage}`)
    default:
      return onSyncPacket(state, out, packet)
  }
}

function onFollow(
  state: LearnerState,
  out: LearnerEffect[],
  event: LearnerEvent & { kind: 'follow' },
): void {
  const { initLimit, tickTime } = state.settings
  state.leader = event.leader
  state.acceptedEpoch = event.acceptedEpoch
  state.currentEpoch = event.currentEpoch
  state.lastZxid = event.lastZxid
  state.stage = 'CONNECTING'
  state.lastHeard = state.elapsed

  // After a pause, the port has had time to open, so a close is the leader's refusal. A restoring
  // server asks its leader to step down, and must not miss the election that follows.
  state.retriesEarlyClose = !event.pause && !state.settings.isRestoring
  out.push({ kind: 'setTimer', timer: 'leaderSilence', delay: initLimit * tickTime })
  if (event.pause) out.push({ kind: 'setTimer', timer: 'connectRetry', delay: event.pause })
  else connect(state, out)
}

function connect(state: LearnerState, out: LearnerEffect[]): void {
  if (state.stage !== 'CONNECTING') return
  state.attempts++
  out.push({ kind: 'connect', leader: state.leader })
}

function onConnected(state: LearnerState, out: LearnerEffect[]): void {
  if (state.stage !== 'CONNECTING') return
  const { myid, learnerType, configVersion, isRestoring = false } = state.settings
  state.stage = 'REGISTERING'
  state.lastHeard = state.elapsed
  out.push(notes.registering(state))
  const kind = learnerType === 'observer' ? 'OBSERVERINFO' : 'FOLLOWERINFO'
  const packet = learnerInfo(kind, state.acceptedEpoch, myid, configVersion, isRestoring)
  out.push({ kind: 'send', packet })
}

/**
 * A proxy in front of a port that is not open yet accepts the connection, and then closes it. So a
 * close before LEADERINFO counts as a failed attempt. Java's learner gives up, and its leader then
 * waits for initLimit.
 */
function onDisconnected(state: LearnerState, out: LearnerEffect[], reason: string): void {
  const delay = CONNECT_RETRY_DELAYS[state.attempts - 1]
  if (state.stage === 'REGISTERING' && state.retriesEarlyClose && delay !== undefined)
    state.stage = 'CONNECTING'
  if (state.stage !== 'CONNECTING')
    return abandon(state, out, `the leader's connection is gone: ${reason}`)
  if (delay === undefined) return abandon(state, out, `the leader cannot be reached: ${reason}`)
  out.push({
    kind: 'setTimer',
    timer: 'connectRetry',
    delay: state.settings.leaderConnectRetryDelay ?? delay,
  })
}

/**
 * The leader proposes an epoch: promise it durably, or leave. Source: `Learner.registerWithLeader`.
 */
function onLeaderInfo(state: LearnerState, out: LearnerEffect[], packet: QuorumPacket): void {
  const epoch = packet.kind === 'LEADERINFO' ? readLeaderInfo(packet) : null
  if (epoch === null)
    return abandon(state, out, `${packet.kind} instead of a LEADERINFO of Zab 1.0`)
  const { acceptedEpoch } = state
  state.epoch = epoch

  // This line keeps the promise. It is what stops an old leader from ever finding a quorum again.
  if (epoch < acceptedEpoch) return abandon(state, out, notes.epochTooLow(state))

  // Persist before replying: a promise that a crash can erase is worth nothing.
  if (epoch > acceptedEpoch) {
    state.stage = 'PROMISING'
    out.push(notes.epochAccepted(state))
    out.push({ kind: 'writeEpoch', file: 'acceptedEpoch', epoch })
    return
  }

  // The earlier promise may have gone to another leader that chose the same epoch. It must not
  // count twice.
  out.push(notes.epochKnown(state))
  sendAckEpoch(state, out, -1n)
}

function onAcceptedEpochWritten(state: LearnerState, out: LearnerEffect[], epoch: Epoch): void {
  if (state.stage !== 'PROMISING' || epoch !== state.epoch) return
  state.acceptedEpoch = epoch
  state.lastHeard = state.elapsed
  sendAckEpoch(state, out, state.currentEpoch)
}

function sendAckEpoch(state: LearnerState, out: LearnerEffect[], currentEpoch: Epoch): void {
  state.stage = 'PROMISED'
  out.push({ kind: 'send', packet: ackEpoch(state.lastZxid, currentEpoch) })
}

/**
 * Packets do not restart the timer. When it fires, the learner checks how long the leader has
 * really been silent.
 */
function onLeaderSilence(state: LearnerState, out: LearnerEffect[]): void {
  const { initLimit, syncLimit, tickTime } = state.settings

  // While this server waits for its own disk, it is the leader that waits for an answer.
  if (waitsForOwnDisk(state)) state.lastHeard = state.elapsed
  const limit =
    (state.stage === 'SYNCHRONIZED' || state.stage === 'SERVING' ? syncLimit : initLimit) * tickTime
  const silence = state.elapsed - state.lastHeard
  if (silence >= limit) return abandon(state, out, `nothing from the leader for ${silence} ms`)
  out.push({ kind: 'setTimer', timer: 'leaderSilence', delay: limit - silence })
}
