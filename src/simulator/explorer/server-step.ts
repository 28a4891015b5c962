/**
 * One step of a server in the small world: the machine of its role gets an event, and its effects
 * are carried out as the peer would do. Time does not pass, so a timeout is an input like any
 * other. Each step checks the invariants of `local-invariants.ts`.
 */
import {
  AssertionError,
  type Epoch,
  makeZxid,
  type Now,
  type Sid,
  utf8,
  type Zxid,
} from '../../kernel/index.ts'
import type { EnsembleConfiguration } from '../../quorum/index.ts'
import {
  createLeader,
  createLearner,
  type EncodedTxn,
  type EpochFile,
  type LeaderEffect,
  type LeaderEvent,
  type LearnerEffect,
  type LearnerEvent,
  stepLeader,
  stepLearner,
} from '../../zab/index.ts'
import { isInjection, type RoleBug, type RoleBugs } from '../museum/role-bug.ts'
import {
  checkAckIsDurable,
  checkEpochIsDurable,
  checkEpochsIncrease,
  checkLogOrder,
  checkNoProtocolError,
  checkVoteMatchesDisk,
  Violation,
} from './local-invariants.ts'
import {
  type Input,
  type Item,
  newServer,
  type Output,
  type SmallServer,
  type Stepped,
  TO_LEADER,
} from './small-server.ts'
import { copyState } from './state-key.ts'

type ZabEvent = LeaderEvent | LearnerEvent
type ZabEffect = LeaderEffect | LearnerEffect

/** The payloads of the writes. Transactions are compared by the identity of these arrays. */
const WRITES = Array.from({ length: 16 }, (_, write) => utf8(`w${write}`))
const NOW: Now = { elapsed: 0, wall: 0 }
const LIMITS = { tickTime: 100, initLimit: 10, syncLimit: 5 }

/** Applies an input to a copy of `before`. `bugs` come from the museum. */
export function stepServer(
  before: SmallServer,
  input: Input,
  configuration: EnsembleConfiguration,
  bugs: RoleBugs,
): Stepped {
  const step = new ServerStep(copyState(before), configuration, bugs)
  const { server, outputs, marks } = step
  try {
    step.take(input)
  } catch (error) {
    if (error instanceof Violation)
      return { server, outputs, marks, breach: { promise: error.promise, sentence: error.message } }
    if (error instanceof AssertionError) {
      return {
        server,
        outputs,
        marks,
        breach: { promise: 'no-crash', sentence: `s${before.sid} dies: ${error.message}.` },
      }
    }
    throw error
  }
  return { server, outputs, marks, breach: null }
}

class ServerStep {
  readonly server: SmallServer
  readonly outputs: Output[] = []
  readonly marks: string[] = []
  private readonly configuration: EnsembleConfiguration
  private readonly bugs: RoleBugs
  /** Events that a planted bug delivers after the current step. */
  private afterwards: ZabEvent[] = []

  constructor(server: SmallServer, configuration: EnsembleConfiguration, bugs: RoleBugs) {
    this.server = server
    this.configuration = configuration
    this.bugs = bugs
  }

  take(input: Input): void {
    this.dispatch(input)
    for (let event = this.afterwards.shift(); event !== undefined; event = this.afterwards.shift())
      this.step(event)
    this.rest()
  }

  private dispatch(input: Input): void {
    const { server } = this
    switch (input.kind) {
      case 'start':
        this.reload()
        server.role = 'LOOKING'
        return
      case 'crash':
        return this.crash()
      case 'lead':
        return this.lead()
      case 'follow':
        return this.follow(input.leader)
      case 'giveUp':
        return this.giveUp()
      case 'unreachable':
        return this.isUnreachable()
      case 'flush':
        return this.flush()
      case 'operate':
        return this.patch()
      case 'propose':
        return this.propose(input.write)
      case 'connected':
        return this.step({ kind: 'connected' })
      case 'disconnected':
        return this.step({ kind: 'disconnected', reason: 'reset' })
      case 'learnerConnected':
      case 'learnerClosed':
        return this.step(input)
      case 'item':
        return this.receive(input.connection, input.item)
    }
  }

  // Between roles.

  private reload(): void {
    const { server } = this
    const { history, position, inSnapshot } = server.disk
    server.memory = history
    server.position = position
    server.committedLog.clear()
    for (const txn of history.slice(inSnapshot)) server.committedLog.add(txn)
  }

  /** A power cut loses everything except the finished disk operations. */
  private crash(): void {
    const { sid, disk } = this.server
    Object.assign(this.server, { ...newServer(sid), disk })
  }

  private lead(): void {
    const { server, configuration } = this
    const { acceptedEpoch, currentEpoch, history, inSnapshot } = server.disk
    server.role = 'LEADING'
    const settings = {
      myid: server.sid,
      configuration,
      configurationText: '',
      ...LIMITS,
      committedLog: server.committedLog,
    }
    server.leading = createLeader(settings)
    this.bugs.leader?.begin?.(server.leading)

    const logFrom = history[inSnapshot]?.zxid ?? null
    this.step({
      kind: 'lead',
      acceptedEpoch,
      currentEpoch,
      lastZxid: server.position,
      logFrom,
    })
  }

  private follow(leader: Sid): void {
    const { server } = this
    const { acceptedEpoch, currentEpoch } = server.disk
    server.role = 'FOLLOWING'
    server.following = createLearner({
      myid: server.sid,
      learnerType: 'participant',
      configVersion: 0n,
      ...LIMITS,
    })
    this.bugs.learner?.begin?.(server.following)

    this.step({
      kind: 'follow',
      leader,
      role: 'FOLLOWING',
      acceptedEpoch,
      currentEpoch,
      lastZxid: server.position,
    })
  }

  /** The role times out: it did not get a quorum, or has lost it. */
  private giveUp(): void {
    if (this.server.leading?.zabState !== 'BROADCAST')
      return this.step({ kind: 'timeout', timer: 'initLimit' })
    Object.assign(this.server.leading, { tick: Number.MAX_SAFE_INTEGER - 1, isHalfTick: false })
    this.step({ kind: 'timeout', timer: 'halfTick' })
  }

  private isUnreachable(): void {
    const { server } = this
    while (server.following !== null) {
      this.step({ kind: 'disconnected', reason: 'refused' })
      if (server.following !== null) this.step({ kind: 'timeout', timer: 'connectRetry' })
    }
  }

  /** When a role has ended and the disk is idle, the server looks for a leader again. */
  private rest(): void {
    const { server } = this
    const { left } = server
    if (left === null || server.unflushed.length > 0 || server.tasks.length > 0) return
    server.left = null
    server.role = 'LOOKING'
    if (left.reload) this.reload()
    else for (const txn of left.logged) this.apply(txn)
    checkVoteMatchesDisk(server)
  }

  private endRole(reason: string, logged: readonly EncodedTxn[], reload: boolean): void {
    const { server } = this
    const { leading, following } = server
    Object.assign(server, {
      role: 'ENDING',
      leading: null,
      following: null,
      serving: false,
      left: { logged, reload },
    })
    this.afterwards = []

    if (following !== null) this.outputs.push({ kind: 'close', connection: TO_LEADER })
    for (const connection of leading?.learners.keys() ?? [])
      this.outputs.push({ kind: 'close', connection })

    checkNoProtocolError(server, 'ends its role', reason)
  }

  // The disk.

  private flush(): void {
    const [txn, ...rest] = this.server.unflushed
    if (txn === undefined) return
    const { disk } = this.server
    checkLogOrder(this.server, txn.zxid)
    this.server.unflushed = rest
    disk.history = [...disk.history, txn]
    disk.position = txn.zxid
    this.step({ kind: 'flushed', upTo: txn.zxid })
  }

  private patch(): void {
    const [task, ...rest] = this.server.tasks
    if (task === undefined) return
    const { disk } = this.server
    this.server.tasks = rest

    if (task.kind === 'takeSnapshot') {
      const { history, position } = task
      this.replaceHistory(history, position, history.length)
      this.step({ kind: 'snapshotTaken' })
    } else if (task.kind === 'truncate') {
      const history = disk.history.filter(({ zxid }) => zxid <= task.zxid)
      this.replaceHistory(history, task.zxid, Math.min(disk.inSnapshot, history.length))
      this.reload()
      this.step({ kind: 'truncated' })
    } else if (task.kind === 'readLog') {
      const { connection, from, upTo } = task
      const txns = [...disk.history.slice(disk.inSnapshot), ...this.server.unflushed].filter(
        ({ zxid }) => zxid >= from && zxid <= upTo,
      )
      this.step({ kind: 'logRead', connection, txns })
      this.step({ kind: 'logEnd', connection })
    } else {
      this.writeEpoch(task.kind, task.epoch)
    }
  }

  private replaceHistory(history: readonly EncodedTxn[], position: Zxid, inSnapshot: number): void {
    const { disk } = this.server
    const kept = new Set(history.map(({ bytes }) => bytes))
    for (const txn of disk.history)
      if (!kept.has(txn.bytes)) this.outputs.push({ kind: 'cut', txn })
    Object.assign(disk, { history, position, inSnapshot })
  }

  private writeEpoch(file: EpochFile, epoch: Epoch): void {
    checkEpochsIncrease(this.server, file, epoch)
    this.server.disk[file] = epoch
    if (file === 'currentEpoch' && this.server.leading !== null)
      this.outputs.push({ kind: 'established', epoch })
    this.step({ kind: 'epochWritten', file, epoch })
  }

  // Packets and transactions.

  private receive(connection: number, item: Item): void {
    const { server } = this
    if (item.kind === 'database') {
      if (server.following === null) return
      server.memory = item.history
      server.position = server.following.snapshotZxid
      return this.step({ kind: 'snapshotInstalled' })
    }
    if (item.kind === 'COMMIT' && server.following?.stage === 'SYNCHRONIZED')
      this.marks.push('commit-between-newleader-and-uptodate')
    this.step(
      connection === TO_LEADER
        ? { kind: 'packet', packet: item }
        : { kind: 'packet', packet: item, connection },
    )
  }

  private propose(write: number): void {
    const bytes = WRITES[write]!
    this.step({
      kind: 'propose',
      txn: { zxid: (this.server.leading?.lastProposed ?? 0n) + 1n, bytes },
    })
  }

  private apply(txn: EncodedTxn): void {
    const { server } = this
    server.memory = [...server.memory, txn]
    server.position = txn.zxid
    server.committedLog.add(txn)
    if (server.serving)
      this.outputs.push({ kind: 'delivered', txn, place: server.memory.length - 1 })
  }

  private commit(txn: EncodedTxn): void {
    const { server } = this
    if (server.leading !== null)
      this.outputs.push({ kind: 'committed', txn, place: server.memory.length })
    else if (!server.disk.history.some(({ bytes }) => bytes === txn.bytes))
      this.marks.push('committed-before-own-fsync')
    this.apply(txn)
    if (server.leading !== null) this.step({ kind: 'applied', zxid: txn.zxid })
  }

  // The machines.

  private step(event: ZabEvent): void {
    const { leading, following } = this.server
    if (leading !== null) this.drive(leading, stepLeader, event as LeaderEvent, this.bugs.leader)
    else if (following !== null)
      this.drive(following, stepLearner, event as LearnerEvent, this.bugs.learner)
  }

  private drive<State, Event extends ZabEvent, Effect extends ZabEffect>(
    state: State,
    step: (state: State, event: Event, now: Now) => readonly Effect[],
    event: Event,
    bug: RoleBug<State, Event, Effect> | undefined,
  ): void {
    const hasEnded = () => (this.server.leading ?? this.server.following) !== state
    for (const delivered of bug?.events?.(state, event) ?? [event]) {
      if (hasEnded()) return
      const effects = step(state, delivered, NOW)
      for (const effect of bug?.effects?.(state, effects) ?? effects) {
        if (hasEnded()) return
        if (isInjection<Event>(effect)) this.afterwards.push(effect.event)
        else this.carryOut(effect)
      }
    }
  }

  private carryOut(effect: ZabEffect): void {
    const { server } = this
    switch (effect.kind) {
      case 'send': {
        const connection = 'connection' in effect ? effect.connection : TO_LEADER
        if (connection === TO_LEADER) checkAckIsDurable(server, effect.packet)
        this.outputs.push({ kind: 'send', connection, item: effect.packet })
        return
      }
      case 'broadcast':
        for (const connection of effect.connections)
          this.outputs.push({ kind: 'send', connection, item: effect.packet })
        return
      case 'sendSnapshot':
        this.outputs.push({
          kind: 'send',
          connection: effect.connection,
          item: { kind: 'database', history: server.memory },
        })
        return this.step({ kind: 'snapshotSent', connection: effect.connection })
      case 'closeLearner':
        this.outputs.push({ kind: 'close', connection: effect.connection })
        return checkNoProtocolError(server, "closes a learner's connection", effect.reason)
      case 'writeEpoch':
        server.tasks = [...server.tasks, { kind: effect.file, epoch: effect.epoch }]
        return
      case 'truncate':
      case 'readLog':
        server.tasks = [...server.tasks, effect]
        return
      case 'takeSnapshot':
        server.tasks = [
          ...server.tasks,
          { kind: 'takeSnapshot', history: server.memory, position: server.position },
        ]
        return
      case 'receiveSnapshot':
        server.memory = []
        return server.committedLog.clear()
      case 'append':
        server.unflushed = [...server.unflushed, effect.txn]
        return
      case 'apply':
        return this.apply(effect.txn)
      case 'commit':
        return this.commit(effect.txn)
      case 'serve':
        return this.serve(effect.epoch)
      case 'abdicate':
        return this.endRole(effect.reason, effect.logged, false)
      case 'abandon':
        return this.endRole(effect.reason, effect.logged, effect.reload)
      case 'note':
        this.marks.push(effect.name)
        return
    }
  }

  private serve(epoch: Epoch): void {
    const { server } = this
    server.serving = true
    if (server.leading !== null) {
      server.position = makeZxid(epoch, 0n)
      checkEpochIsDurable(server, epoch)
      this.outputs.push({ kind: 'leads', epoch, history: server.memory })
    } else {
      for (const [place, txn] of server.memory.entries())
        this.outputs.push({ kind: 'delivered', txn, place })
    }
  }
}
