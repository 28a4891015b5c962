/**
 * Phase 2: every learner is brought to the leader's history and joins the stream of the broadcast
 * in the same step, so that nothing is sent twice or not at all. NEWLEADER marks the end of the
 * history; when a quorum has acked it, the history is committed and the leader serves.
 */
import { assert, counterOf, follows, formatId, note, type Sid, type Zxid } from '../kernel/index.ts'
import { bringUpToDate, forgetApplied, onAckUpTo } from './broadcast.ts'
import type { EncodedTxn, LeaderEffect, LearnerConnection } from './events.ts'
import { closeLearner, epochStart, type LeaderState, voterSid } from './leader-state.ts'
import type { LearnerHandler } from './learner-handler.ts'
import { quorumPacket } from './packets.ts'
import { configurationFor, finishChange } from './reconfiguration.ts'
import { decideSync, type HistoryAtHand } from './sync-decision.ts'

/**
 * With so many bytes of the history on their way to a learner, the leader waits until they have
 * been taken.
 */
const MAX_BYTES_IN_FLIGHT = 1 << 20
/**
 * An observer waits for its snapshot while so many others get theirs. Source:
 * `zookeeper.leader.maxConcurrentSnapSyncs`.
 */
export const MAX_SNAPSHOTS = 10

/**
 * Sends a learner the history, the rest of the stream and NEWLEADER. What is long is sent in
 * chunks, while the leader goes on serving: the learner comes back here when it has taken one, a
 * little further on, and the rule decides again from there. So it costs the leader the same memory
 * however much a learner lacks, and the learner joins the broadcast with the last chunk. Source:
 * `LearnerHandler.syncFollower` and `run`.
 *
 * @param logFrom from where the log files may be read for a learner that has got nothing yet; null:
 * not at all
 */
export function synchronize(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  logFrom = state.logFrom,
): void {
  forgetApplied(state)
  const { committedLog } = state.settings
  const { lastProcessed, lastProposed } = state
  const isBegun = learner.method !== null
  if (!isBegun) learner.syncBegan = state.elapsed
  learner.transfer = null
  learner.position = normalizedZxid(state, learner)
  const decision = decideSync({
    ...{ peerLastZxid: learner.position, lastProcessed, lastProposed, committedLog },
    // What this leader has sent is in its log, and all that came after it.
    logFrom: isBegun ? 0n : logFrom,
  })
  if (decision.kind === 'LOG') return readLog(state, out, learner, decision.upTo)
  if (isBegun && decision.kind !== 'DIFF')
    return closeLearner(
      state,
      out,
      learner,
      `what follows ${formatId(learner.position)} is not in memory any more`,
    )
  if (decision.kind === 'SNAP' && hasToQueue(state, learner)) {
    learner.transfer = { kind: 'queue' }
    return
  }
  tellDecision(state, out, learner, decision)
  if (decision.kind === 'SNAP') return sendSnapshot(state, out, learner, decision.zxid)
  if (sendFromMemory(state, out, learner, decision.from))
    join(state, out, learner, decision.continueAfter)
}

/** A learner has taken what was sent to it: it gets the next chunk of its history. */
export function onDrained(
  state: LeaderState,
  out: LeaderEffect[],
  connection: LearnerConnection,
): void {
  const learner = state.learners.get(connection)
  if (!learner?.awaitingDrain) return
  learner.lastHeard = state.elapsed
  if (learner.transfer?.kind === 'snapshot') return
  learner.awaitingDrain = false
  learner.bytesInFlight = 0
  if (learner.transfer?.kind === 'log') out.push({ kind: 'resumeLogRead', connection })
  else if (learner.transfer?.kind === 'memory') synchronize(state, out, learner)
}

/**
 * The last chunk of a snapshot is on its way. What was committed meanwhile is in the snapshot in
 * part, and follows as a whole: the learner applies it once more. Then it is the turn of another
 * one that waits for a snapshot.
 */
export function onSnapshotSent(
  state: LeaderState,
  out: LeaderEffect[],
  connection: LearnerConnection,
): void {
  const learner = state.learners.get(connection)
  if (learner?.transfer?.kind !== 'snapshot') return
  learner.awaitingDrain = false
  synchronize(state, out, learner)
  serveQueue(state, out)
}

/** Gives their snapshots to those whose turn it is. */
export function serveQueue(state: LeaderState, out: LeaderEffect[]): void {
  for (const learner of [...state.learners.values()])
    if (learner.transfer?.kind === 'queue') synchronize(state, out, learner)
}

/**
 * The end of the history with which the leader was elected is the same place as the start of its
 * epoch, and only that is followed by the transactions of the epoch. It matters where committedLog
 * has nothing older: after a restart from a snapshot alone. An empty server gets a snapshot
 * nevertheless, as from Java.
 */
function normalizedZxid(state: LeaderState, { position, method }: LearnerHandler): Zxid {
  const { min } = state.settings.committedLog
  const isHistoryEnd = position === state.lastZxid && (position !== 0n || method !== null)
  return state.zabState === 'BROADCAST' && isHistoryEnd && (min === null || position < min)
    ? epochStart(state)
    : position
}

/** A quorum may depend on a follower: it never waits for observers. */
function hasToQueue({ learners }: LeaderState, { learnerType }: LearnerHandler): boolean {
  if (learnerType === 'participant') return false
  let count = 0
  for (const { transfer } of learners.values()) if (transfer?.kind === 'snapshot') count++
  return count >= MAX_SNAPSHOTS
}

function tellDecision(
  { settings }: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  { kind, zxid, from }: HistoryAtHand,
): void {
  const { connection, sid, position, method } = learner
  const count = settings.committedLog.size - from
  const transactions = count === 1 ? 'one transaction' : `${count} transactions`
  if (method === 'SNAP') {
    const text =
      `While server ${sid} got the snapshot, the leader went on: ` +
      `${transactions} more are sent to it.`
    if (count > 0) out.push(note('snapshot-overtaken', text, 'LearnerHandler.syncFollower'))
    return
  }
  const text =
    `The log of server ${sid} ends at ${formatId(position)}: ` +
    `the leader sends ${kind}(${formatId(zxid)})${count > 0 ? ` and ${transactions}` : ''}.`
  out.push(note('sync-decided', text, 'LearnerHandler.syncFollower'))
  if (method !== null) return
  learner.method = kind
  out.push({ kind: 'send', connection, packet: quorumPacket(kind, zxid) })
}

function readLog(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  upTo: Zxid,
): void {
  const { connection, sid, position, method } = learner
  const isFromKnown = method !== null || counterOf(position) === 0n
  learner.transfer = { kind: 'log', from: position, isFromKnown }
  const text =
    `The log of server ${sid} ends at ${formatId(position)}, ` +
    'which the leader no longer has in memory: ' +
    `it reads its log files up to ${formatId(upTo)}.`
  out.push(note('log-read', text, 'ZKDatabase.getProposalsFromTxnLog'))
  // The log may begin with this epoch, behind a snapshot.
  const from = isFromKnown && position >= epochStart(state) ? position + 1n : position
  out.push({ kind: 'readLog', connection, from, upTo, anyLength: method !== null })
}

function sendSnapshot(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  zxid: Zxid,
): void {
  learner.position = zxid
  learner.transfer = { kind: 'snapshot' }
  learner.awaitingDrain = true
  learner.lastHeard = state.elapsed
  out.push({ kind: 'sendSnapshot', connection: learner.connection })
}

/**
 * What committedLog holds from a place on. Returns false when the learner has to take a chunk
 * first.
 */
function sendFromMemory(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  from: number,
): boolean {
  const { committedLog } = state.settings
  for (let index = from; index < committedLog.size; index++) {
    if (mustWaitForDrain(state, out, learner)) {
      learner.transfer = { kind: 'memory' }
      return false
    }
    sendHistory(out, learner, committedLog.at(index))
  }
  return true
}

/** Whether enough is on its way to a learner; then `drained` will tell when to go on. */
export function mustWaitForDrain(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
): boolean {
  if (learner.awaitingDrain) return true
  if (learner.bytesInFlight < MAX_BYTES_IN_FLIGHT) return false
  learner.awaitingDrain = true
  learner.lastHeard = state.elapsed
  out.push({ kind: 'askDrained', connection: learner.connection })
  return true
}

/** The learner has the history up to here, and gets the rest of the stream with all others. */
function join(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  position: Zxid,
): void {
  startForwarding(state, out, learner, position)
  out.push({
    kind: 'send',
    connection: learner.connection,
    packet: quorumPacket('NEWLEADER', epochStart(state), configurationFor(state, learner)),
  })
  learner.phase = 'SYNCHRONIZING'
  learner.lastHeard = state.elapsed
  learner.transferTime = state.elapsed - learner.syncBegan
}

/**
 * Joins a learner to the broadcast after a position: what is committed but not in committedLog yet,
 * then, for followers, what is outstanding, then everything to come. Source:
 * `Leader.startForwarding`.
 */
function startForwarding(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  position: Zxid,
): void {
  const { connection } = learner
  learner.position = position
  learner.durable = position
  if (position > state.furthestPosition) state.furthestPosition = position
  let last = position
  for (const txn of state.toBeApplied.toArray()) {
    if (txn.zxid <= position) continue
    last = assertFollows(last, txn.zxid)
    sendCommitted(out, connection, txn)
  }
  if (learner.learnerType === 'observer') {
    state.observingLearners = [...state.observingLearners, connection]
    return
  }
  for (const { txn } of state.outstandingProposals.toArray()) {
    if (txn.zxid <= position) continue
    last = assertFollows(last, txn.zxid)
    out.push({ kind: 'send', connection, packet: quorumPacket('PROPOSAL', txn.zxid, txn.bytes) })
  }
  state.forwardingFollowers = [...state.forwardingFollowers, connection]
}

/**
 * An ACK before UPTODATE. With the epoch's start it says: the history is on my disk, and
 * currentEpoch after it. With another zxid it comes from an old server whose log thread has
 * overtaken it (ZOOKEEPER-4785): its promise for that proposal is kept until the server has acked
 * the epoch, since before that a crash could bring it back with the old epoch and lose an election
 * against a shorter log. Source: `Leader.waitForNewLeaderAck`.
 */
export function onNewLeaderAck(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  zxid: Zxid,
): void {
  if (zxid !== epochStart(state)) {
    if (zxid > learner.durable && zxid <= state.lastProposed) learner.durable = zxid
    return
  }
  learner.phase = 'SYNCHRONIZED'
  learner.tickOfNextAckDeadline = state.tick + state.settings.syncLimit
  learner.syncLimitCheck.start()
  const voter = voterSid(learner)
  if (voter !== null) {
    countNewLeaderAck(state, out, voter)
    onAckUpTo(state, out, voter, learner.durable)
  }
  if (state.zabState === 'BROADCAST') bringUpToDate(state, out)
}

/**
 * Counts who has the history of this epoch; with a quorum the broadcast begins. The leader itself
 * must be among them.
 */
export function countNewLeaderAck(state: LeaderState, out: LeaderEffect[], sid: Sid): void {
  const { newLeaderAcks, settings } = state
  if (!newLeaderAcks.ack(sid)) return
  out.push(
    note(
      'newleader-acked',
      `Server ${sid} has the history of epoch ${formatId(state.epoch)} on disk.`,
      'Leader.waitForNewLeaderAck',
    ),
  )
  if (
    state.zabState !== 'SYNCHRONIZATION' ||
    !newLeaderAcks.has(settings.myid) ||
    !newLeaderAcks.hasAllQuorums()
  )
    return
  startServing(state, out)
}

/**
 * Only now is the epoch's start a position: before, no quorum stood behind it (ZOOKEEPER-790).
 * Source: `Leader.startZkServer`.
 */
function startServing(state: LeaderState, out: LeaderEffect[]): void {
  const { epoch, newLeaderAcks } = state
  state.zabState = 'BROADCAST'
  state.lastCommitted = epochStart(state)
  state.lastProcessed = epochStart(state)
  const servers = [...newLeaderAcks.acks].join(', ')
  out.push(
    note(
      'leader-serves',
      `Servers ${servers} are a quorum: the history is committed and epoch ` +
        `${formatId(epoch)} begins.`,
      'Leader.startZkServer',
    ),
  )
  finishChange(state, out)
  out.push({ kind: 'cancelTimer', timer: 'initLimit' }, { kind: 'serve', epoch })
  bringUpToDate(state, out)
}

/** A transaction that the learner lacked, as a part of the chunks that it gets. */
export function sendHistory(out: LeaderEffect[], learner: LearnerHandler, txn: EncodedTxn): void {
  learner.position = txn.zxid
  learner.bytesInFlight += txn.bytes.length
  sendCommitted(out, learner.connection, txn)
}

/** Source: `LearnerHandler.queueOpPacket`. */
function sendCommitted(
  out: LeaderEffect[],
  connection: LearnerConnection,
  { zxid, bytes }: EncodedTxn,
): void {
  out.push({ kind: 'send', connection, packet: quorumPacket('PROPOSAL', zxid, bytes) })
  out.push({ kind: 'send', connection, packet: quorumPacket('COMMIT', zxid) })
}

function assertFollows(last: Zxid, zxid: Zxid): Zxid {
  assert(
    follows(last, zxid),
    `broadcast would go on with ${formatId(zxid)} after ${formatId(last)}`,
  )
  return zxid
}
