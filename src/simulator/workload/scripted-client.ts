/**
 * A simulated client: the machine of `src/client` with the habits of some library, a workload that
 * chooses its requests, and a history that records the replies. When its session ends, it opens a
 * new one, as a program would.
 */
import {
  type ClientEffect,
  type ClientEvent,
  type ClientTimer,
  type Cnxn,
  newCnxn,
  type Outcome,
  type Token,
  type WatchedEvent,
} from '../../client/index.ts'
import { type Millis, type Now, type Prng, type SessionId, utf8 } from '../../kernel/index.ts'
import type { ConnectionId } from '../../peer/index.ts'
import { KeeperErrorCode } from '../../wire/index.ts'
import type { Answer, SpecifiedRequest } from '../specification/requests.ts'
import type { HostEffect, HostEvent, HostedMachine } from '../world/boundary.ts'
import { forMachine } from './encoding.ts'
import { type Habits, stepWithHabits } from './habits.ts'
import type { History, Operation, SessionRecord, WatchRecord } from './history.ts'

/** Decides what a client does next. */
export interface Workload {
  /** The next request and the delay before it, in ms; null if there is none for now. */
  next(): { readonly request: SpecifiedRequest; readonly after: Millis } | null
  /** An operation has ended, in whatever way. */
  ended(operation: Operation): void
  /** The `user:password` with which the client authenticates, if it does. */
  readonly credentials?: string
  /** Whether the client opens a new session after the close that is in flight. */
  readonly reopens?: boolean
}

/** A server as a client knows it. */
export interface ServerAddress {
  readonly name: string
  readonly host: string
  readonly port: number
}

export interface ScriptedClientOptions {
  readonly name: string
  readonly servers: readonly ServerAddress[]
  readonly sessionTimeout: Millis
  /** The maximum number of requests in flight. */
  readonly depth: number
  readonly habits: Habits
  readonly random: Prng
  readonly workload: Workload
  readonly history: History
  /** True time, for the history only. */
  readonly trueTime: () => Millis
}

const NO_PASSWORD = new Uint8Array(16)
/** Effectively infinite, because the client has its own connect timer. */
const CONNECT_TIMEOUT: Millis = 60_000
/** How long an idle client waits before it polls its workload again. */
const IDLE_PAUSE: Millis = 100

export class ScriptedClient implements HostedMachine {
  private readonly options: ScriptedClientOptions
  private cnxn: Cnxn
  /** How many connections the machines of earlier sessions have opened. */
  private earlierConnections = 0
  private effects: HostEffect[] = []
  private session: SessionRecord | null = null
  private lastToken: Token = 0
  private readonly pending = new Map<Token, Operation>()
  private readonly watches = new Map<Token, WatchRecord>()
  /** The workload's next request, which has not been sent yet. */
  private upcoming: SpecifiedRequest | null = null
  private upcomingReady = false
  /** True between two sessions. A connection attempt in progress belongs to the old session. */
  private isResting = false
  private done = false

  constructor(options: ScriptedClientOptions) {
    this.options = options
    this.cnxn = this.newSession(0n, NO_PASSWORD)
  }

  /** Whether the client has a session with a server at the moment. */
  get isConnected(): boolean {
    return this.cnxn.connection === 'CONNECTED'
  }

  /** Whether a request waits for its answer. */
  get isBusy(): boolean {
    return this.pending.size > 0
  }

  /** Whether it has closed its session and gone. */
  get isDone(): boolean {
    return this.done
  }

  step(event: HostEvent, now: Now): readonly HostEffect[] {
    this.effects = []
    this.take(event, now)
    if (event.kind !== 'turn') this.ask(now)
    return this.effects
  }

  private take(event: HostEvent, now: Now): void {
    switch (event.kind) {
      case 'start':
        return this.drive({ kind: 'start' }, now)
      case 'connected':
      case 'closed':
      case 'data': {
        const connection = this.fromWorldId(event.connection)
        if (connection === null) return
        return event.kind === 'data'
          ? this.onData(connection, event.bytes, now)
          : this.drive({ ...event, connection }, now)
      }
      case 'timeout':
        return this.onTimeout(event.timer, now)
      default:
        return
    }
  }

  private onTimeout(timer: string, now: Now): void {
    if (timer === 'think') {
      this.upcomingReady = true
    } else if (timer === 'again') {
      this.isResting = false
      this.drive({ kind: 'start' }, now)
    } else if (!this.isResting || timer !== 'reconnect') {
      this.drive({ kind: 'timeout', timer: timer as ClientTimer }, now)
    }
  }

  /**
   * Only a complete reply proves that the server has seen this client. A watch event or a partial
   * frame does not.
   */
  private onData(connection: number, bytes: Uint8Array, now: Now): void {
    const { history, trueTime } = this.options
    const { session } = this
    const events = history.events
    const isWhole = this.cnxn.inbox.isEmpty
    this.drive({ kind: 'data', connection, bytes }, now)
    if (isWhole && this.cnxn.inbox.isEmpty && history.events === events)
      session?.heard.push(trueTime())
  }

  private drive(event: ClientEvent, now: Now): void {
    for (const effect of stepWithHabits(this.options.habits, this.cnxn, event, now))
      this.carryOut(effect)
  }

  private carryOut(effect: ClientEffect): void {
    switch (effect.kind) {
      case 'connect': {
        const { host, port } = effect
        return this.perform({
          kind: 'connect',
          connection: this.toWorldId(effect.connection),
          host,
          port,
          timeout: CONNECT_TIMEOUT,
        })
      }
      case 'send':
        return this.perform({
          kind: 'send',
          connection: this.toWorldId(effect.connection),
          bytes: effect.bytes,
        })
      case 'close':
        return this.perform({
          kind: 'close',
          connection: this.toWorldId(effect.connection),
          reason: 'the client leaves',
        })
      case 'setTimer':
      case 'cancelTimer':
        return this.perform(effect)
      case 'settle':
        return this.settle(effect.token, effect.outcome)
      case 'watchEvent':
        return this.onWatchEvent(effect.watches, effect.event)
      case 'sessionEvent':
        return this.onSessionEvent(effect.event)
      case 'note':
        this.onNote(effect.name, effect.text)
        return this.perform(effect)
    }
  }

  private perform(effect: HostEffect): void {
    this.effects.push(effect)
  }

  /**
   * Each session's machine numbers its connections from 1. In the world, an id must be unique
   * across sessions, and negative, because positive ids are for connections that a host accepts.
   */
  private toWorldId(connection: number): ConnectionId {
    return -(this.earlierConnections + connection)
  }

  /** The inverse of `toWorldId`. Returns null for a connection of an earlier session. */
  private fromWorldId(id: ConnectionId): number | null {
    const connection = -id - this.earlierConnections
    return connection > 0 ? connection : null
  }

  // Results from the client's machine.

  private settle(token: Token, outcome: Outcome): void {
    const operation = this.pending.get(token)
    if (operation === undefined) return
    this.pending.delete(token)
    const answered = outcome.ok
      ? outcome.zxid >= 0n
      : outcome.code !== KeeperErrorCode.CONNECTIONLOSS
    if (answered) this.onAnswer(token, operation, outcome)
    else operation.outcome = 'unknown'

    const { reopens = false } = this.options.workload
    this.options.workload.ended(operation)
    if (operation.request.kind === 'closeSession') this.onCloseSettled(answered, reopens)
  }

  private onAnswer(token: Token, operation: Operation, outcome: Outcome): void {
    const { history, trueTime } = this.options
    operation.outcome = outcome.ok ? 'ok' : 'failed'
    operation.endedAt = trueTime()
    operation.place = history.nextPlace()
    operation.zxid = outcome.zxid
    if (outcome.ok) operation.answer = outcome.reply as Answer
    else operation.error = outcome.code

    if (!watchIsSet(operation)) return
    const record: WatchRecord = {
      read: operation,
      event: null,
      forgottenAt: Number.POSITIVE_INFINITY,
    }
    history.watches.push(record)
    this.watches.set(token, record)
  }

  private onWatchEvent(tokens: readonly Token[], { type, path }: WatchedEvent): void {
    const { history, trueTime } = this.options
    const connection = this.session?.moves ?? 0
    const event = { type, path: path ?? '', at: trueTime(), place: history.nextPlace(), connection }
    history.events++

    for (const token of tokens) {
      const record = this.watches.get(token)
      if (record !== undefined) record.event = event
      this.watches.delete(token)
    }
  }

  private onSessionEvent({ state }: WatchedEvent): void {
    if (state === 'SyncConnected') return this.onConnected()
    if (state === 'Disconnected' && this.options.habits.setWatches === 'never') this.forgetWatches()
    if (state !== 'Expired') return
    this.endSession(this.session?.state === 'expired' ? 'expired' : 'given up')
    this.begin(0n, NO_PASSWORD)
  }

  private onNote(name: string, text: string): void {
    const { history, name: client, trueTime } = this.options
    const entry = { at: trueTime(), client, what: text }
    if (name === 'reply-rejected') history.protocolErrors.push(entry)
    else if (name === 'event-without-watch') {
      history.events++
      history.strayEvents.push(entry)
    } else if (name === 'session-expired-by-server' && this.session !== null)
      this.session.state = 'expired'
  }

  private onConnected(): void {
    const { sessionId, timeout } = this.cnxn
    const { history, name: client, trueTime } = this.options
    const at = trueTime()

    if (this.session !== null) {
      if (sessionId !== this.session.sessionId) {
        history.protocolErrors.push({
          at,
          client,
          what: `got session 0x${sessionId.toString(16)} for another`,
        })
      }
      this.session.moves++
      return
    }

    if (history.sessions.has(sessionId)) {
      history.protocolErrors.push({
        at,
        client,
        what: `session 0x${sessionId.toString(16)} was given out twice`,
      })
    }

    const ending = { state: 'open', endedAt: Number.POSITIVE_INFINITY } as const
    this.session = { client, sessionId, openedAt: at, timeout, heard: [], moves: 0, ...ending }
    history.sessions.set(sessionId, this.session)
  }

  // Sessions.

  private onCloseSettled(answered: boolean, reopens: boolean): void {
    if (answered || reopens || !this.options.habits.retriesClose) {
      this.endSession(answered ? 'closed' : 'given up')
      if (reopens) this.begin(0n, NO_PASSWORD)
      else this.done = true
    } else if (this.session !== null) this.begin(this.session.sessionId, this.cnxn.passwd)
  }

  private endSession(state: SessionRecord['state']): void {
    if (this.session !== null)
      Object.assign(this.session, { state, endedAt: this.options.trueTime() })
    this.session = null
  }

  /** Creates the machine for a new or resumed session, after a pause. The old watches are lost. */
  private begin(sessionId: SessionId, passwd: Uint8Array): void {
    this.forgetWatches()
    this.earlierConnections += this.cnxn.links
    this.cnxn = this.newSession(sessionId, passwd)
    this.isResting = true
    this.perform({ kind: 'setTimer', timer: 'again', delay: this.options.random.below(300) })
  }

  private forgetWatches(): void {
    const forgottenAt = this.options.history.nextPlace()
    for (const record of this.watches.values()) record.forgottenAt = forgottenAt
    this.watches.clear()
  }

  private newSession(sessionId: SessionId, passwd: Uint8Array): Cnxn {
    const { servers, sessionTimeout, random, depth } = this.options
    const limits = { queueLimit: depth + 1, maxFrameLength: 0xfffff }
    const cnxn = newCnxn({
      servers,
      sessionTimeout,
      canBeReadOnly: false,
      sessionId,
      passwd,
      seed: BigInt(random.next()),
      ...limits,
    })

    const { credentials } = this.options.workload
    if (credentials) cnxn.credentials.push({ scheme: 'digest', auth: utf8(credentials) })

    // Keeps the caller's list, which a demo may still change, and starts at a random server.
    return Object.assign(cnxn, { servers, nextServer: random.below(servers.length) })
  }

  // Requests from the workload.

  /** Sends requests until the limit of requests in flight is reached. */
  private ask(now: Now): void {
    while (this.isConnected && this.pending.size < this.options.depth) {
      if (this.upcoming === null) {
        const next = this.options.workload.next()
        this.upcoming = next?.request ?? null
        this.upcomingReady = next !== null && next.after <= 0
        if (!this.upcomingReady) {
          return this.perform({
            kind: 'setTimer',
            timer: 'think',
            delay: next?.after ?? IDLE_PAUSE,
          })
        }
      }

      if (!this.upcomingReady) return
      const request = this.upcoming!
      this.upcoming = null
      this.invoke(request, now)
    }
  }

  private invoke(request: SpecifiedRequest, now: Now): void {
    const { history, name, servers, trueTime } = this.options
    const server = servers.find(({ host }) => host === this.cnxn.server?.host)?.name ?? ''
    const token = ++this.lastToken
    const operation = history.invoke(name, this.cnxn.sessionId, server, request, trueTime())
    this.pending.set(token, operation)

    this.drive(
      request.kind === 'closeSession'
        ? { kind: 'close', token }
        : { kind: 'request', token, request: forMachine(request) },
      now,
    )
    operation.xid = this.cnxn.lastXid
  }
}

/** Whether this read has set its watch. Only `exists` sets a watch on a missing znode. */
function watchIsSet({ request, outcome, error }: Operation): boolean {
  if (!('watch' in request) || request.watch !== true) return false
  return outcome === 'ok' || (request.kind === 'exists' && error === KeeperErrorCode.NONODE)
}
