/** Runs the machine on a host: carries out its effects, and turns its answers into promises and events. */
import { type Millis, type Note, type Now, note, unreachable } from '../kernel/index.ts'
import { KeeperErrorCode } from '../wire/index.ts'
import type {
  ClientEffect,
  ClientEvent,
  ClientTimer,
  Outcome,
  Token,
  WatchedEvent,
} from './boundary.ts'
import { clientCnxn } from './cnxn.ts'
import { KeeperError } from './errors.ts'
import { withResolvers } from './event-queue.ts'
import type { ClientConnection, ClientHost, ConnectionHandlers } from './host.ts'
import { silenceLimit } from './liveness.ts'
import type { ClientRequest, OperationName, ReplyOf, RequestOf } from './operations.ts'
import { stripChroot } from './paths.ts'
import { onAbort } from './signals.ts'
import { presented } from './stat.ts'
import { type Cnxn, type CnxnOptions, newCnxn } from './state.ts'

/** One who listens to watch events. Told of the session only when it says so or when the session ends. */
export interface WatchListener {
  readonly persistent: boolean
  deliver(event: WatchedEvent): void
  /** An earlier listener hears the same: this one is not needed. */
  giveWayTo?(earlier: WatchListener): void
}

const ENDINGS = new Set(['Expired', 'Closed', 'AuthFailed'])

/** Whether an event says that the session is over for good. */
export function isEnding(event: WatchedEvent): boolean {
  return event.type === 'None' && ENDINGS.has(event.state)
}

export class Driver {
  readonly cnxn: Cnxn
  private readonly host: ClientHost
  private readonly chroot: string
  private readonly onSessionEvent: (event: WatchedEvent) => void
  private readonly log: ((note: Note) => void) | undefined
  private readonly connections = new Map<number, ClientConnection>()
  private readonly timers = new Map<ClientTimer, () => void>()
  /** Who waits for which outcome. */
  private readonly waiters = new Map<Token, (outcome: Outcome) => void>()
  private readonly listeners = new Map<Token, WatchListener>()
  private lastToken: Token = 0
  private readonly events: ClientEvent[] = []
  private driving = false

  /** @param chroot taken off the paths of events, so that all listeners share one translated event */
  constructor(
    host: ClientHost,
    chroot: string,
    options: CnxnOptions,
    onSessionEvent: (event: WatchedEvent) => void,
    log?: (note: Note) => void,
  ) {
    this.host = host
    this.log = log
    this.chroot = chroot
    this.cnxn = newCnxn(options)
    this.onSessionEvent = onSessionEvent
    this.drive({ kind: 'start' })
  }

  /**
   * Whether a server has been silent for so long that this client should have left it by now. That is so when the process was paused:
   * the program asks before the timers and the sockets have had their turn, and the session may be over. While a machine sleeps, `elapsed` can stand
   * still, and only the wall clock shows the pause. If somebody sets the wall clock forward, the client is late until the server answers its next ping.
   */
  get isLate(): boolean {
    const { elapsed, wall } = this.host.now()
    const { lastHeard, timeout } = this.cnxn
    return Math.max(elapsed - lastHeard.elapsed, wall - lastHeard.wall) > silenceLimit(timeout)
  }

  /**
   * Gives the machine one event and carries out what follows. What an effect causes in turn (a watch that overflows removes
   * itself) waits until all effects before it are done, or bytes would leave in the wrong order.
   */
  drive(event: ClientEvent): void {
    this.events.push(event)
    if (this.driving) return
    this.driving = true
    try {
      for (let next = this.events.shift(); next !== undefined; next = this.events.shift())
        this.step(next, this.host.now())
    } catch (error) {
      this.breakDown(error)
    } finally {
      this.driving = false
    }
  }

  private step(event: ClientEvent, now: Now): void {
    for (const effect of clientCnxn.step(this.cnxn, event, now)) this.carryOut(effect)
  }

  /**
   * Nothing here should throw. If something does, the worst would be to go on as if nothing had happened: deaf, and with locks that
   * say they are held. So the client ends, and everybody who waits or holds something is told.
   */
  private breakDown(error: unknown): void {
    const reason = `the client has failed: ${error instanceof Error ? error.stack : String(error)}`
    this.events.length = 0
    this.tell(note('client-failed', reason, 'ClientCnxn'))
    // The clock may be what has failed, and an end needs none.
    this.step({ kind: 'broken', reason }, { elapsed: 0, wall: 0 })
    const outcome: Outcome = {
      ok: false,
      zxid: -1n,
      code: KeeperErrorCode.SESSIONEXPIRED,
      maybeApplied: true,
      detail: reason,
    }
    for (const settle of this.waiters.values()) settle(outcome)
    this.waiters.clear()
  }

  /** A name for a promise or a watch that has not been used yet. */
  private newToken(): Token {
    this.lastToken += 1
    return this.lastToken
  }

  /**
   * Sends one operation. The listener hears the watch that the operation sets, from the moment the server has set it.
   * Rejects with a KeeperError, or with the signal's reason.
   */
  async call<Name extends OperationName>(
    op: Name,
    record: RequestOf<Name>,
    path: string | null,
    signal?: AbortSignal,
    listener?: WatchListener,
  ): Promise<ReplyOf<Name>> {
    const token = this.newToken()
    // The pair of op and record is right by the signature; the union of all pairs is more than the compiler can follow.
    const request = { op, record } as unknown as ClientRequest
    if (listener !== undefined) this.listeners.set(token, listener)
    let watches = false
    try {
      const outcome = await this.outcome(token, signal, () =>
        this.drive({
          kind: 'request',
          token,
          request,
          sharesWatch: listener?.giveWayTo !== undefined,
        }),
      )
      // A failed request has set no watch, but for exists on a missing node.
      watches = outcome.ok || (op === 'exists' && outcome.code === KeeperErrorCode.NONODE)
      return presented(replyOf(outcome, path), this.host) as ReplyOf<Name>
    } finally {
      if (!watches) this.listeners.delete(token)
    }
  }

  /** Presents credentials, or ends the session: whatever is no operation. */
  async command(event: (token: Token) => ClientEvent, signal?: AbortSignal): Promise<void> {
    const token = this.newToken()
    replyOf(await this.outcome(token, signal, () => this.drive(event(token))), null)
  }

  /** Waits for the outcome of what `start` begins under `token`. */
  private outcome(
    token: Token,
    signal: AbortSignal | undefined,
    start: () => void,
  ): Promise<Outcome> {
    if (signal?.aborted) return Promise.reject(signal.reason)
    const { promise, resolve, reject } = withResolvers<Outcome>()
    const abandon = () => {
      this.waiters.delete(token)
      this.abandon(token)
      reject(signal?.reason)
    }
    const forget = onAbort(signal, abandon)
    this.waiters.set(token, (outcome) => {
      forget()
      resolve(outcome)
    })
    start()
    return promise
  }

  /**
   * The machine hears of it before its next event, which is soon enough: nothing follows from it at once. One signal may give up thousands of
   * calls, and the machine then looks through what waits only once.
   */
  private abandon(token: Token): void {
    const last = this.events.at(-1)
    if (last?.kind === 'abandon') last.tokens.add(token)
    else this.events.push({ kind: 'abandon', tokens: new Set([token]) })
  }

  /** A persistent listener has had enough. */
  unwatch(listener: WatchListener): void {
    for (const [token, other] of this.listeners) {
      if (other !== listener) continue
      this.listeners.delete(token)
      this.drive({ kind: 'unwatch', watch: token })
    }
  }

  private carryOut(effect: ClientEffect): void {
    switch (effect.kind) {
      case 'connect':
        return this.connect(effect.connection, effect.host, effect.port)
      case 'send':
        return this.connections.get(effect.connection)?.send(effect.bytes)
      case 'close':
        this.connections.get(effect.connection)?.close()
        this.connections.delete(effect.connection)
        return
      case 'setTimer':
        return this.setTimer(effect.timer, effect.delay)
      case 'cancelTimer':
        return this.cancelTimer(effect.timer)
      case 'settle': {
        if (effect.watch !== undefined) this.share(effect.token, effect.watch)
        const settle = this.waiters.get(effect.token)
        this.waiters.delete(effect.token)
        return settle?.(effect.outcome)
      }
      case 'watchEvent':
        return this.deliver(effect.watches, effect.event)
      case 'sessionEvent':
        return this.deliverSessionEvent(effect.event)
      case 'note':
        return this.tell(effect)
      default:
        return unreachable(effect)
    }
  }

  /** The program's own hook runs later and by itself: what it throws is not thrown in here. */
  private tell(note: Note): void {
    const { log } = this
    this.host.note?.(note)
    if (log !== undefined) void Promise.resolve(note).then(log)
  }

  private connect(connection: number, host: string, port: number): void {
    const handlers: ConnectionHandlers = {
      resolved: (addresses) => this.drive({ kind: 'resolved', connection, addresses }),
      connected: () => this.drive({ kind: 'connected', connection }),
      data: (bytes) => this.drive({ kind: 'data', connection, bytes }),
      closed: (reason) => {
        this.connections.delete(connection)
        this.drive({ kind: 'closed', connection, reason })
      },
    }
    try {
      this.connections.set(connection, this.host.connect(host, port, handlers))
    } catch (error) {
      this.drive({
        kind: 'closed',
        connection,
        reason: error instanceof Error ? error.message : String(error),
      })
    }
  }

  private setTimer(timer: ClientTimer, delay: Millis): void {
    this.cancelTimer(timer)
    const cancel = this.host.setTimer(delay, () => {
      this.timers.delete(timer)
      this.drive({ kind: 'timeout', timer })
    })
    this.timers.set(timer, cancel)
  }

  private cancelTimer(timer: ClientTimer): void {
    this.timers.get(timer)?.()
    this.timers.delete(timer)
  }

  private share(token: Token, watch: Token): void {
    const earlier = this.listeners.get(watch)
    if (earlier === undefined) return
    this.listeners.get(token)?.giveWayTo?.(earlier)
    this.listeners.delete(token)
  }

  /** A one-shot listener hears one event; a removal is the last that any of them hears. */
  private deliver(watches: readonly Token[], { path, ...rest }: WatchedEvent): void {
    const event: WatchedEvent = {
      ...rest,
      path: path === null ? null : stripChroot(this.chroot, path),
    }
    for (const token of watches) {
      const listener = this.listeners.get(token)
      if (listener === undefined) continue
      if (!listener.persistent || event.type === 'PersistentWatchRemoved')
        this.listeners.delete(token)
      listener.deliver(event)
    }
  }

  private deliverSessionEvent(event: WatchedEvent): void {
    const over = isEnding(event)
    for (const [token, listener] of [...this.listeners]) {
      if (!over && !listener.persistent) continue
      if (over) this.listeners.delete(token)
      listener.deliver(event)
    }
    this.onSessionEvent(event)
  }
}

/**
 * The answer, or the error. Thrown by an async function that has waited for the outcome, the error has a stack that names the
 * caller's line; made where the answer arrives it would name the socket's.
 */
function replyOf(outcome: Outcome, path: string | null): unknown {
  if (outcome.ok) return outcome.reply
  throw new KeeperError(outcome.code, path, outcome.maybeApplied, outcome.detail)
}
