/**
 * A client that reconfigures the ensemble. It sends one request at a time, and retries until it
 * gets a final reply or times out.
 */
import { type Codec, decode, JuteWriter } from '../../jute/index.ts'
import { type Millis, type Now, type Prng, ReceiveBuffer } from '../../kernel/index.ts'
import { formatServerLine, type QuorumServer } from '../../quorum/index.ts'
import {
  ConnectRequest,
  KeeperErrorCode,
  OpCode,
  ReconfigRequest,
  ReplyHeader,
  RequestHeader,
} from '../../wire/index.ts'
import type { HostEffect, HostEvent, HostedMachine } from '../world/boundary.ts'
import type { ServerAddress } from './scripted-client.ts'

/** A server's new role. `gone` removes the server. */
export type MemberRole = QuorumServer['type'] | 'gone'

/** One reconfiguration: all these servers get the same role at once. */
export interface MembershipChange {
  readonly servers: readonly QuorumServer[]
  readonly part: MemberRole
  /** Called once, when the request is first sent. */
  readonly onAsked: () => void
}

/** The timeouts for one server's reply and for a whole change. */
const REPLY_TIMEOUT: Millis = 3000
const HOPELESS: Millis = 15_000
/** Between two tries. */
const PAUSE: Millis = 300

/**
 * Errors that are worth a retry: another change is in progress, or the new quorum is not connected.
 */
const TRY_AGAIN: ReadonlySet<number> = new Set([
  KeeperErrorCode.RECONFIGINPROGRESS,
  KeeperErrorCode.NEWCONFIGNOQUORUM,
])

export class Administrator implements HostedMachine {
  private readonly servers: readonly ServerAddress[]
  private readonly random: Prng
  private readonly orders: MembershipChange[] = []
  private connection = 0
  private arrived = new ReceiveBuffer()
  private greeted = false
  private isWorking = false
  private hasAsked = false
  private since: Millis = 0

  constructor(servers: readonly ServerAddress[], random: Prng) {
    this.servers = servers
    this.random = random
  }

  /** Queues a change. */
  order(order: MembershipChange): void {
    this.orders.push(order)
  }

  step(event: HostEvent, now: Now): readonly HostEffect[] {
    switch (event.kind) {
      case 'start':
        return [{ kind: 'setTimer', timer: 'look', delay: PAUSE }]
      case 'timeout':
        return this.tryAgain(now)
      case 'connected':
        return [
          this.send(ConnectRequest, {
            protocolVersion: 0,
            lastZxidSeen: 0n,
            timeOut: 6000,
            sessionId: 0n,
            passwd: new Uint8Array(16),
            readOnly: false,
          }),
        ]
      case 'data':
        this.arrived.push(event.bytes)
        return event.connection === this.connection ? this.read() : []
      default:
        return []
    }
  }

  /** Connects to any server, since each forwards the request to the leader. */
  private tryAgain({ elapsed }: Now): readonly HostEffect[] {
    const effects: HostEffect[] = [
      { kind: 'setTimer', timer: 'look', delay: this.orders.length > 0 ? REPLY_TIMEOUT : PAUSE },
    ]
    if (this.connection !== 0)
      effects.push({ kind: 'close', connection: this.connection, reason: 'no answer' })
    if (this.isWorking && elapsed - this.since > HOPELESS) this.finish()
    if (this.orders.length === 0) return effects

    if (!this.isWorking) this.since = elapsed
    this.isWorking = true

    this.arrived = new ReceiveBuffer()
    this.greeted = false
    this.connection--
    const { host, port } = this.random.pick(this.servers)
    return [
      ...effects,
      { kind: 'connect', connection: this.connection, host, port, timeout: REPLY_TIMEOUT },
    ]
  }

  private finish(): void {
    this.orders.shift()
    this.isWorking = false
    this.hasAsked = false
  }

  private read(): readonly HostEffect[] {
    const length = this.arrived.peekInt()
    if (length === undefined || this.arrived.length < 4 + length) return []
    this.arrived.skip(4)
    const frame = this.arrived.take(length)

    if (!this.greeted) {
      this.greeted = true
      if (!this.hasAsked) this.orders[0]?.onAsked()
      this.hasAsked = true
      return [
        this.send(
          RequestHeader,
          { xid: 1, type: OpCode.reconfig },
          ReconfigRequest,
          this.request(),
        ),
      ]
    }

    const { xid, err } = decode(ReplyHeader, frame)
    if (xid !== 1) return this.read()
    if (!TRY_AGAIN.has(err)) this.finish()
    return [{ kind: 'setTimer', timer: 'look', delay: PAUSE }]
  }

  private request(): ReconfigRequest {
    const { servers, part } = this.orders[0]!
    const request = {
      joiningServers: null,
      leavingServers: null,
      newMembers: null,
      curConfigId: -1n,
    }
    if (part === 'gone') return { ...request, leavingServers: servers.map(({ id }) => id).join() }
    return {
      ...request,
      joiningServers: servers
        .map((server) => `server.${server.id}=${formatServerLine({ ...server, type: part })}`)
        .join(),
    }
  }

  private send<A, B>(first: Codec<A>, a: A, second?: Codec<B>, b?: B): HostEffect {
    const body = new JuteWriter()
    first.write(body, a)
    second?.write(body, b as B)
    const frame = new JuteWriter()
    frame.buffer(body.finish())
    return { kind: 'send', connection: this.connection, bytes: frame.finish() }
  }
}
