import { encode, JuteError } from '../../jute/index.ts'
import {
  type Epoch,
  type Millis,
  makeZxid,
  type Now,
  type SessionId,
  type Sid,
  type Zxid,
} from '../../kernel/index.ts'
import {
  type ChangingEnsemble,
  isWrite,
  LOCAL_OWNER,
  newRequest,
  type Request,
} from '../../pipeline/index.ts'
import { formatConfiguration } from '../../quorum/index.ts'
import type { SessionTracker } from '../../sessions/index.ts'
import { OpCode, QuorumPacket } from '../../wire/index.ts'
import {
  createLeader,
  type EncodedTxn,
  type EpochFile,
  hasQuorumWithout,
  isQuorumSynced,
  type LeaderEffect,
  type LeaderEvent,
  type LeaderState,
  stepLeader,
} from '../../zab/index.ts'
import type { ConnectionId } from '../boundary.ts'
import type { ClientPort } from '../clients/client-port.ts'
import { FrameDecoder } from '../frames.ts'
import { MessageTracker } from '../report/message-tracker.ts'
import { ageOf } from '../report/metrics.ts'
import { backlogLimitOf, LearnerBacklogs, LogBacklog } from './backlogs.ts'
import type { QuorumPorts } from './ensemble.ts'
import { HeldRequests } from './held-requests.ts'
import { configurationOfTxn } from './learner-reconfig.ts'
import { Role, type RoleTimer, type Server } from './role.ts'
import type { PipelineRouter, ServingPipeline } from './serving-pipeline.ts'
import { SessionExpirer } from './session-expirer.ts'
import { SnapshotStreams } from './snapshot-streams.ts'

/**
 * The role of a leader. It connects the machine of `zab/leader.ts` to the learners' connections,
 * the store and the pipeline. Source: `Leader`, `LeaderZooKeeperServer`.
 */
export class Leading extends Role implements PipelineRouter {
  readonly mode = 'leader'
  override readonly leader: Sid
  readonly machine: LeaderState
  /** When this role began (`Now.elapsed`). */
  readonly since: Millis
  /** Bytes of proposals; -1 before the first. */
  proposalSize = { last: -1, min: -1, max: -1 }
  private readonly backlogs: LearnerBacklogs
  private readonly log: LogBacklog
  private readonly held = new HeldRequests()
  private readonly server: Server
  private readonly clients: ClientPort
  private readonly ensemble: QuorumPorts
  private readonly learners = new Map<ConnectionId, FrameDecoder>()
  private readonly snapshots: SnapshotStreams
  private readonly messages: MessageTracker
  private pipeline: ServingPipeline | null = null
  private sessions: SessionExpirer | null = null
  /** When the learners were last pinged, and the time before that (`Now.elapsed`). */
  private pingedAt: { readonly last: Millis; readonly previous: Millis }
  private over = false

  constructor(server: Server, clients: ClientPort, ensemble: QuorumPorts, now: Now) {
    super()
    const { myid, tickTime, initLimit, syncLimit, timings } = server.settings
    this.server = server
    this.clients = clients
    this.ensemble = ensemble
    this.leader = myid
    this.since = now.elapsed
    this.pingedAt = { last: now.elapsed, previous: now.elapsed }

    this.messages = new MessageTracker(server.settings.trackedMessages ?? 0)
    const backlogLimit = backlogLimitOf(server.settings)
    this.backlogs = new LearnerBacklogs(backlogLimit, server.out)
    this.log = new LogBacklog(backlogLimit)
    this.snapshots = new SnapshotStreams(server)

    const { next } = ensemble
    const reconfigEnabled = server.settings.reconfiguration !== undefined
    const limits = {
      tickTime,
      initLimit,
      syncLimit,
      maxTimeToWaitForEpoch: timings?.maxTimeToWaitForEpoch ?? null,
    }
    this.machine = createLeader({
      myid,
      next,
      reconfigEnabled,
      ...limits,
      committedLog: server.committedLog,
      candidacies: ensemble.candidacies,
      backlogLimit,
      // Getters, because another server may report a higher version even if reconfiguration is
      // disabled.
      get configuration() {
        return ensemble.configuration
      },
      get configurationText() {
        return formatConfiguration(ensemble.configuration)
      },
    })
  }

  /** Opens the quorum port and begins discovery. */
  begin(now: Now): void {
    const { acceptedEpoch, currentEpoch, logFrom } = this.server.store
    this.ensemble.openQuorumPort()
    this.step(
      {
        kind: 'lead',
        acceptedEpoch,
        currentEpoch,
        lastZxid: this.server.database.lastProcessedZxid,
        logFrom,
      },
      now,
    )
  }

  get serving(): boolean {
    return this.pipeline !== null
  }

  override get zabState(): string {
    return this.machine.zabState.toLowerCase()
  }

  override get localSessions(): number {
    return this.pipeline?.locals?.sessions.size ?? 0
  }

  /** The sessions of the ensemble; null until it serves. */
  get tracker(): SessionTracker | null {
    return this.sessions?.tracker ?? null
  }

  /** Sync requests that wait for a proposal to be committed. */
  get pendingSyncs(): number {
    return this.machine.outstandingProposals
      .toArray()
      .reduce((count, { pendingSyncs }) => count + (pendingSyncs?.length ?? 0), 0)
  }

  submit(request: Request, now: Now): void {
    const isHeld = isWrite(request.type)
      ? !this.held.isEmpty || this.isCongested
      : this.held.precede(request)
    if (isHeld) this.held.push(request)
    else this.pipeline?.submit(request, now)
  }

  touch(sessionId: SessionId, timeout: Millis, now: Now): void {
    if (!this.pipeline?.touchLocal(sessionId, timeout, now))
      this.sessions?.tracker.touchSession(sessionId, timeout, now.elapsed)
  }

  revalidate(sessionId: SessionId, timeout: Millis, connection: ConnectionId, now: Now): void {
    const isLocal = this.pipeline?.touchLocal(sessionId, timeout, now) ?? false
    const valid =
      isLocal || (this.sessions?.revalidate(sessionId, timeout, LOCAL_OWNER, now) ?? false)
    this.server.sessionReady(connection, valid, now)
  }

  override flushed(upTo: Zxid, now: Now): void {
    this.log.flushed(upTo, now)
    this.step({ kind: 'flushed', upTo }, now)
  }

  tick(now: Now): void {
    // A learner reports its clients' signs of life only when it is pinged, and its answer to the
    // last ping may be in flight. The ping before is at most a tick old, unless this process was
    // paused. Then the silence is the leader's own, and must end no session.
    const knownUpTo = Math.min(now.elapsed, this.pingedAt.previous + this.server.settings.tickTime)
    this.sessions?.tick(now, knownUpTo)

    this.pipeline?.tick(now)
    this.checkOwnDisk(now)
  }

  override turn(now: Now): void {
    this.sessions?.endExpired(now)
    while (!this.over && !this.held.isEmpty && !this.isCongested) {
      const request = this.held.shift()
      // A learner that has gone has disconnected its clients too.
      if (request.owner === LOCAL_OWNER || this.learners.has(request.owner))
        this.pipeline?.submit(request, now)
    }
  }

  override timeout(timer: RoleTimer, now: Now): void {
    if (timer === 'halfTick') this.pingedAt = { last: now.elapsed, previous: this.pingedAt.last }
    if (timer === 'halfTick' || timer === 'initLimit') this.step({ kind: 'timeout', timer }, now)
  }

  override epochWritten(file: EpochFile, epoch: Epoch, now: Now): boolean {
    this.step({ kind: 'epochWritten', file, epoch }, now)
    return true
  }

  override logRead(connection: ConnectionId, txns: readonly EncodedTxn[], now: Now): boolean {
    this.step({ kind: 'logRead', connection, txns }, now)
    return this.machine.learners.get(connection)?.transfer?.kind === 'log'
  }

  override logReadOver(connection: ConnectionId, reason: string | null, now: Now): void {
    this.step(
      reason === null
        ? { kind: 'logEnd', connection }
        : { kind: 'logUnusable', connection, reason },
      now,
    )
  }

  override end(): void {
    this.over = true
    this.server.store.stopReadingLog()
    this.ensemble.closeQuorumPort()
    for (const connection of this.learners.keys())
      this.server.out.push({ kind: 'close', connection, reason: 'no longer leading' })
    this.learners.clear()
    this.server.out.push(
      { kind: 'cancelTimer', timer: 'halfTick' },
      { kind: 'cancelTimer', timer: 'initLimit' },
    )
  }

  override accepted(connection: ConnectionId, now: Now): void {
    this.learners.set(connection, new FrameDecoder())
    this.step({ kind: 'learnerConnected', connection }, now)
  }

  /** Everything sent to a learner has left the host. */
  override drained(connection: ConnectionId, now: Now): void {
    this.backlogs.drained(connection)
    this.step({ kind: 'drained', connection }, now)
    this.sendSnapshotChunk(connection, now)
  }

  override closed(connection: ConnectionId, _reason: string, now: Now): void {
    if (!this.forget(connection)) return
    const sid = this.machine.learners.get(connection)?.sid ?? null
    if (sid !== null) {
      this.server.out.push({
        kind: 'log',
        level: 'warn',
        message: `Server ${sid} is no longer connected`,
      })
    }
    this.messages.logMessages(connection, now, this.server.out)
    this.step({ kind: 'learnerClosed', connection }, now)
  }

  override data(connection: ConnectionId, bytes: Uint8Array, now: Now): void {
    const incoming = this.learners.get(connection)
    if (incoming === undefined) return
    incoming.push(bytes)
    try {
      while (this.learners.has(connection)) {
        const packet = incoming.packet(this.server.settings.juteMaxBuffer)
        if (packet === null) {
          if (incoming.length > 0) this.step({ kind: 'heard', connection }, now)
          return
        }
        this.messages.received(connection, packet, now)
        this.step({ kind: 'packet', connection, packet }, now)
      }
    } catch (error) {
      if (!(error instanceof JuteError)) throw error
      this.closeLearner(connection, `malformed packet: ${error.message}`, now)
      this.step({ kind: 'learnerClosed', connection }, now)
    }
  }

  // The pipeline's callbacks.

  propose(zxid: Zxid, bytes: Uint8Array, now: Now): void {
    const { min, max } = this.proposalSize
    this.proposalSize = {
      last: bytes.length,
      min: min === -1 ? bytes.length : Math.min(min, bytes.length),
      max: Math.max(max, bytes.length),
    }
    this.server.metrics.proposals.add()

    const configuration = this.server.settings.reconfiguration && configurationOfTxn(bytes)
    if (configuration) this.ensemble.propose(configuration, now)
    this.step(
      { kind: 'propose', txn: { zxid, bytes }, ...(configuration && { configuration }) },
      now,
    )
  }

  override resetStats(): void {
    this.proposalSize = { last: -1, min: -1, max: -1 }
  }

  forward(): void {}

  syncLearner(connection: ConnectionId, now: Now): void {
    this.step({ kind: 'sync', connection }, now)
  }

  applied(zxid: Zxid, now: Now): void {
    this.step({ kind: 'applied', zxid }, now)
  }

  sessionClosed(sessionId: SessionId): void {
    this.sessions?.tracker.removeSession(sessionId)
  }

  private step(event: LeaderEvent, now: Now): void {
    if (this.over) return
    for (const effect of stepLeader(this.machine, event, now)) {
      if (this.over) return
      this.carryOut(effect, now)
    }
  }

  private carryOut(effect: LeaderEffect, now: Now): void {
    const { out, store, metrics } = this.server
    switch (effect.kind) {
      case 'send':
        if (effect.packet.kind === 'DIFF') metrics.diffs.add()
        this.messages.sent(effect.connection, effect.packet, now)
        out.push({
          kind: 'send',
          connection: effect.connection,
          bytes: encode(QuorumPacket, effect.packet),
        })
        return
      case 'broadcast': {
        const bytes = encode(QuorumPacket, effect.packet)
        for (const connection of effect.connections) {
          this.dropIfTooSlow(connection, now)
          if (!this.learners.has(connection)) continue
          this.messages.sent(connection, effect.packet, now)
          out.push({ kind: 'send', connection, bytes })
          this.backlogs.add(connection, bytes)
        }
        return
      }
      case 'sendSnapshot':
        metrics.snaps.add()
        this.snapshots.begin(effect.connection)
        return this.sendSnapshotChunk(effect.connection, now)
      case 'readLog':
        return store.readLog(effect.connection, effect.from, effect.upTo, effect.anyLength, now)
      case 'resumeLogRead':
        return store.resumeLogRead(effect.connection, now)
      case 'askDrained':
        out.push({ kind: 'askDrained', connection: effect.connection })
        return
      case 'closeLearner':
        return this.closeLearner(effect.connection, effect.reason, now)
      case 'writeEpoch':
        return store.writeEpoch(effect.file, effect.epoch)
      case 'serve':
        return this.serve(effect.epoch, now)
      case 'append':
        this.log.add(effect.txn, now)
        return store.append(effect.txn, now)
      case 'commit':
        metrics.commits.add()
        metrics.quorumAckLatency.add(ageOf(effect.txn.bytes, now.wall))
        this.pipeline?.commit(effect.txn.zxid, effect.txn.bytes, null, now)
        return
      case 'proposeConfiguration':
        return this.ensemble.propose(effect.configuration, now)
      case 'activate': {
        const { configuration, leader } = effect
        this.ensemble.activate(
          configuration,
          leader === null ? null : { leader, zxid: configuration.version },
          now,
        )
        return
      }
      case 'abdicate':
        return this.server.leaveRole(effect, now)
      case 'request':
      case 'revalidate':
      case 'touch':
        return this.onForwarded(effect, now)
      default:
        out.push(effect)
    }
  }

  /** Handles what learners forward from their clients. */
  private onForwarded(
    effect: LeaderEffect & { kind: 'request' | 'revalidate' | 'touch' },
    now: Now,
  ): void {
    switch (effect.kind) {
      case 'request': {
        const { sessionId, cxid, type, payload } = effect.request
        // Drop other requests: a transaction that learners cannot decode would stop the ensemble
        // (ZOOKEEPER-2623).
        if (!isWrite(type) && type !== OpCode.sync) return
        return this.submit(
          newRequest({
            sessionId,
            cxid,
            type,
            payload,
            authInfo: effect.authInfo,
            createTime: now.elapsed,
            owner: effect.connection,
          }),
          now,
        )
      }
      case 'revalidate': {
        const { connection, sessionId, timeout } = effect
        this.server.metrics.revalidations.add()
        const valid = this.sessions?.revalidate(sessionId, timeout, connection, now) ?? false
        return this.step({ kind: 'revalidated', connection, sessionId, valid }, now)
      }
      case 'touch':
        return this.touch(effect.sessionId, effect.timeout, now)
    }
  }

  /** True while writes must wait: for this server's disk, or for followers that a quorum needs. */
  private get isCongested(): boolean {
    if (this.log.isFull) return true
    const { lagging } = this.backlogs
    if (lagging.size === 0) return false
    const sids = [...lagging].map(
      (connection) => this.machine.learners.get(connection)?.sid ?? null,
    )
    return !hasQuorumWithout(this.machine, sids)
  }

  /** Disconnects a learner whose backlog is full, unless writes are waiting for it. */
  private dropIfTooSlow(connection: ConnectionId, now: Now): void {
    const learner = this.backlogs.isFull(connection) && this.machine.learners.get(connection)
    if (!learner || (learner.learnerType === 'participant' && this.isCongested)) return
    const reason =
      `server ${learner.sid} reads less than the ensemble writes, and more than ` +
      `${this.machine.settings.backlogLimit} bytes wait for it. It may join again`
    this.closeLearner(connection, reason, now)
    this.step({ kind: 'learnerClosed', connection }, now)
  }

  /** A leader's disk that holds up all writes gets as long as a follower's. */
  private checkOwnDisk(now: Now): void {
    const { myid, syncLimit, tickTime } = this.server.settings
    const stalled = now.elapsed - this.log.stalledSince
    if (this.log.isFull && stalled > syncLimit * tickTime && hasQuorumWithout(this.machine, [myid]))
      this.step({ kind: 'stepDown', reason: `its log has not been synced for ${stalled} ms` }, now)
  }

  private sendSnapshotChunk(connection: ConnectionId, now: Now): void {
    if (this.snapshots.sendChunk(connection)) this.step({ kind: 'snapshotSent', connection }, now)
  }

  /** Returns whether there was such a learner. */
  private forget(connection: ConnectionId): boolean {
    this.snapshots.drop(connection)
    this.backlogs.drop(connection)
    this.server.store.forgetReader(connection)
    return this.learners.delete(connection)
  }

  private closeLearner(connection: ConnectionId, reason: string, now: Now): void {
    if (!this.forget(connection)) return
    this.server.out.push({
      kind: 'log',
      level: 'warn',
      message: `Closing a learner's connection: ${reason}`,
    })
    this.messages.logMessages(connection, now, this.server.out)
    this.server.out.push({ kind: 'close', connection, reason })
  }

  /**
   * The epoch's start becomes this server's position only now that a quorum has it (ZOOKEEPER-790).
   */
  private serve(epoch: bigint, now: Now): void {
    this.server.database.lastProcessedZxid = makeZxid(epoch, 0n)
    const { expirer, pipeline } = SessionExpirer.start(
      this.server,
      this.clients,
      this,
      now,
      changing(this.machine, this.server),
    )
    this.sessions = expirer
    this.pipeline = pipeline

    this.server.observe({ kind: 'established', epoch })
    this.ensemble.established(epoch, now)
    this.server.startServing(now)
  }
}

/** The live view of the ensemble against which the pipeline checks a reconfig request. */
function changing(machine: LeaderState, { settings, out }: Server): ChangingEnsemble {
  return {
    get configuration() {
      return machine.settings.configuration
    },
    get isChanging() {
      return machine.next !== null
    },
    fewestVoters: settings.reconfiguration?.fewestVoters ?? 2,
    hasQuorum: (configuration) => isQuorumSynced(machine, configuration),
    warn: (message) => out.push({ kind: 'log', level: 'warn', message }),
  }
}
