/**
 * A network of ordered byte streams. An open connection never loses, duplicates or reorders a byte.
 * Reordering happens only between connections, because each has its own latency. The network can
 * delay bytes, stall one direction, refuse a connection, let an attempt time out, and break a
 * connection.
 */
import { concatBytes, copyBytes, type Prng } from '../../kernel/index.ts'
import type { ConnectionId, Port } from '../../peer/index.ts'
import type { HostEvent } from './boundary.ts'
import { toMicros } from './clock.ts'
import { type End, newEnd, type Segment } from './endpoint.ts'
import { Links } from './links.ts'

/** Times in milliseconds. */
export interface NetworkOptions {
  /** The shortest and longest delay that a connection draws for itself. */
  readonly delayMin: number
  readonly delayMax: number
  /** The maximum extra delay of a single segment. */
  readonly jitterMax: number
  /** How long an end may take to notice that its connection has broken. */
  readonly breakMax: number
  /** The share of segments, from 0 to 1, that arrive in two halves at different times. */
  readonly splitShare: number
}

/** The events that the network schedules for itself. */
export type NetworkWakeup =
  | {
      readonly kind: 'syn'
      readonly end: End
      readonly address: string
      readonly port: number
      readonly deadline: number
    }
  | { readonly kind: 'connectFailed'; readonly end: End; readonly reason: string }
  | { readonly kind: 'arrive'; readonly end: End }
  | { readonly kind: 'drained'; readonly end: End }
  | { readonly kind: 'reset'; readonly end: End; readonly reason: string }

/** What the network needs of the world around it. */
export interface NetworkEnv {
  /** True time now, in milliseconds. */
  now(): number
  /** Asks to be called back with `wakeup` at this time. */
  wake(at: number, wakeup: NetworkWakeup): void
  /** Hands an event to the machine on a host. */
  deliver(host: string, event: HostEvent): void
}

interface Station {
  readonly name: string
  /** A `dark` host has no power, so it does not even refuse connections. */
  state: 'up' | 'down' | 'dark'
  nextAccepted: number
  /** Something was written in this turn. */
  hasWritten: boolean
  readonly listeners: Map<number, Port>
  readonly ends: Map<ConnectionId, End>
  /**
   * The far ends of connections that a power cut has ended. They are reset when this host is back.
   */
  orphans: End[]
  /** While its process is paused: the ends that wait for it to read. Otherwise null. */
  undrained: End[] | null
}

const SYN_RETRY = 1000

/** All connections of a world. */
export class SimulatedNetwork {
  private readonly stations = new Map<string, Station>()
  private readonly names = new Map<string, string>()
  private readonly addresses = new Map<string, string>()
  private readonly links = new Links()
  private readonly random: Prng
  private readonly options: NetworkOptions
  private readonly world: NetworkEnv

  constructor(random: Prng, options: NetworkOptions, world: NetworkEnv) {
    this.random = random
    this.options = options
    this.world = world
  }

  /** Makes a host known under its address. */
  attach(host: string, address: string): void {
    this.names.set(address, host)
    this.addresses.set(host, address)
    this.stations.set(host, {
      name: host,
      state: 'down',
      nextAccepted: 1,
      hasWritten: false,
      listeners: new Map(),
      ends: new Map(),
      orphans: [],
      undrained: null,
    })
  }

  /** Makes every trip between two hosts take `ms` longer, in both directions. */
  setLatency(a: string, b: string, ms: number): void {
    this.links.setLatency(a, b, ms)
    this.links.setLatency(b, a, ms)
  }

  /** True if the host has accepted this connection on its client port. */
  isClient(host: string, id: ConnectionId): boolean {
    return this.station(host).ends.get(id)?.port === 'client'
  }

  // Effects of machines.

  /** Opens a port. The host then gets `listening` or `listenFailed`. */
  listen(host: string, port: Port, number: number): void {
    const { listeners } = this.station(host)
    if (listeners.has(number)) {
      return this.world.deliver(host, {
        kind: 'listenFailed',
        port,
        message: `port ${number}: address already in use`,
      })
    }
    listeners.set(number, port)
    this.world.deliver(host, { kind: 'listening', port })
  }

  /** Stops listening; connections stay. */
  unlisten(host: string, port: Port): void {
    const { listeners } = this.station(host)
    for (const [number, listening] of listeners) if (listening === port) listeners.delete(number)
  }

  /** Opens a connection within `timeout` ms. The host then gets `connected` or `closed`. */
  connect(host: string, id: ConnectionId, address: string, port: number, timeout: number): void {
    const end = newEnd(host, id, 'opening', this.drawDelay())
    this.station(host).ends.set(id, end)
    const now = this.world.now()
    this.world.wake(now + timeout, { kind: 'connectFailed', end, reason: 'connect timed out' })
    this.world.wake(this.afterTrip(end, this.names.get(address)), {
      kind: 'syn',
      end,
      address,
      port,
      deadline: now + timeout,
    })
  }

  /** Queues bytes for the far end. They are sent at the end of the turn. */
  send(host: string, id: ConnectionId, bytes: Uint8Array): void {
    const station = this.station(host)
    station.ends.get(id)?.outgoing.push(bytes)
    station.hasWritten = true
  }

  /**
   * Delivers `drained` when the far end has consumed all that was sent, which models backpressure.
   */
  askDrained(host: string, id: ConnectionId): void {
    const station = this.station(host)
    const end = station.ends.get(id)
    if (end === undefined) return
    end.drainedAsked = true
    station.hasWritten = true
  }

  /** Ends a connection after what was sent on it. */
  close(host: string, id: ConnectionId): void {
    const end = this.station(host).ends.get(id)
    if (end === undefined) return
    this.flushEnd(end)
    this.drop(end)
    if (end.other !== null) {
      this.dispatch(
        end.other,
        { kind: 'end', at: 0, reason: 'connection closed by peer' },
        end.delay,
      )
    }
  }

  /** Stops reading from a connection, or goes on: what arrives meanwhile waits. */
  setPaused(host: string, id: ConnectionId, paused: boolean): void {
    const end = this.station(host).ends.get(id)
    if (end === undefined) return
    end.paused = paused
    if (!paused) this.world.wake(this.world.now(), { kind: 'arrive', end })
  }

  /** Sends what was written during the turn. */
  flush(host: string): void {
    const station = this.station(host)
    if (!station.hasWritten) return
    station.hasWritten = false
    for (const end of station.ends.values())
      if (end.outgoing.length > 0 || end.drainedAsked) this.flushEnd(end)
  }

  // What happens to hosts.

  /** A process starts. The far ends of connections that a power cut ended are reset now. */
  boot(host: string): void {
    const station = this.station(host)
    station.state = 'up'
    for (const end of station.orphans)
      this.world.wake(this.soon(), { kind: 'reset', end, reason: 'connection reset by peer' })
    station.orphans = []
  }

  /**
   * A process dies. If the power is on, the kernel closes its connections; otherwise the far ends
   * notice nothing.
   */
  kill(host: string, state: 'down' | 'dark'): void {
    const station = this.station(host)
    station.state = state
    station.undrained = null
    station.listeners.clear()

    for (const end of [...station.ends.values()]) {
      this.drop(end)
      if (end.other === null) continue
      if (state === 'dark') {
        station.orphans.push(end.other)
      } else {
        this.dispatch(
          end.other,
          { kind: 'end', at: 0, reason: 'connection reset by peer' },
          end.delay,
        )
      }
    }
  }

  /** A paused process reads nothing, so no connection to it drains. */
  freeze(host: string): void {
    this.station(host).undrained ??= []
  }

  thaw(host: string): void {
    const station = this.station(host)
    for (const end of station.undrained ?? [])
      this.world.wake(this.afterTrip(end, host), { kind: 'drained', end })
    for (const end of station.ends.values()) end.unread = 0
    station.undrained = null
  }

  /** The most bytes that one host has sent on one connection, and the other has not read. */
  unread(from: string, to: string): number {
    let most = 0
    for (const { other } of this.station(from).ends.values()) {
      if (other?.host !== to) continue
      const inFlight = other.incoming.reduce(
        (sum, segment) => sum + (segment.kind === 'bytes' ? segment.bytes.length : 0),
        0,
      )
      most = Math.max(most, other.unread + inFlight)
    }
    return most
  }

  // Faults.

  /** Holds back all bytes from one host to the other. Each `block` needs its own `unblock`. */
  block(from: string, to: string): void {
    this.links.block(from, to)
  }

  /** Undoes one {@link block}. After the last one, the held bytes are delivered. */
  unblock(from: string, to: string): void {
    this.links.unblock(from, to)
    if (!this.links.isBlocked(from, to)) this.release(from, to)
  }

  /** Segments from one host to the other take this many times as long; 1 is normal. */
  slow(from: string, to: string, factor: number): void {
    this.links.slow(from, to, factor)
  }

  /** Breaks every connection between two hosts. Some of the bytes in flight still arrive. */
  breakConnections(a: string, b: string): void {
    for (const end of this.station(a).ends.values()) {
      if (end.other === null || end.other.host !== b) continue
      for (const side of [end, end.other]) {
        side.incoming.length = this.random.below(side.incoming.length + 1)
        side.outgoing = []
        this.world.wake(this.soon(), { kind: 'reset', end: side, reason: 'connection reset' })
      }
      end.other.other = null
      end.other = null
    }
  }

  /** Every connection between two hosts stalls in the direction to `to` until this time. */
  clog(from: string, to: string, until: number): void {
    for (const end of this.station(to).ends.values()) {
      if (end.other?.host !== from) continue
      end.cloggedUntil = until
      this.world.wake(until, { kind: 'arrive', end })
    }
  }

  get faults(): Links['faults'] {
    return this.links.faults
  }

  /** Ends all blocks and slowness. */
  heal(): void {
    for (const [from, to] of this.links.heal()) this.release(from, to)
  }

  /** Handles an event that the network has scheduled. */
  wake(wakeup: NetworkWakeup): void {
    const { end } = wakeup
    switch (wakeup.kind) {
      case 'syn':
        return this.onSyn(end, wakeup)
      case 'connectFailed':
        if (end.state !== 'opening') return
        if (end.other !== null) {
          this.dispatch(
            end.other,
            { kind: 'end', at: 0, reason: 'connection reset by peer' },
            end.delay,
          )
        }
        return this.notifyClosed(end, wakeup.reason)
      case 'arrive':
        return this.handOver(end)
      case 'drained':
        if (end.state !== 'closed')
          this.world.deliver(end.host, { kind: 'drained', connection: end.id })
        return
      case 'reset':
        end.incoming = []
        return this.notifyClosed(end, wakeup.reason)
    }
  }

  // How it works.

  private onSyn(end: End, syn: Extract<NetworkWakeup, { kind: 'syn' }>): void {
    if (end.state !== 'opening') return

    const now = this.world.now()
    const target = this.names.get(syn.address)
    const station = target === undefined ? undefined : this.stations.get(target)
    if (station === undefined) {
      return this.world.wake(toMicros(now + end.delay), {
        kind: 'connectFailed',
        end,
        reason: `unknown host ${syn.address}`,
      })
    }

    if (
      station.state === 'dark' ||
      this.links.isBlocked(end.host, station.name) ||
      this.links.isBlocked(station.name, end.host)
    ) {
      if (now + SYN_RETRY < syn.deadline) this.world.wake(now + SYN_RETRY, syn)
      return
    }

    const port = station.listeners.get(syn.port)
    if (port === undefined) {
      return this.world.wake(this.afterTrip(end, station.name), {
        kind: 'connectFailed',
        end,
        reason: 'connection refused',
      })
    }

    const far = newEnd(station.name, station.nextAccepted++, 'open', end.delay)
    far.other = end
    far.port = port
    end.other = far
    station.ends.set(far.id, far)

    const remoteAddress = this.addresses.get(end.host) ?? end.host
    this.world.deliver(station.name, {
      kind: 'accepted',
      connection: far.id,
      port,
      remoteAddress,
      remotePort: 40_000 + (-end.id % 20_000),
    })
    this.dispatch(end, { kind: 'connected', at: 0 }, end.delay)
  }

  private flushEnd(end: End): void {
    const { outgoing, drainedAsked } = end
    end.outgoing = []
    end.drainedAsked = false
    if (end.other === null) return
    const bytes = outgoing.length === 1 ? copyBytes(outgoing[0]!) : concatBytes(outgoing)
    this.sendBytes(end, end.other, bytes)
    if (drainedAsked) this.dispatch(end.other, { kind: 'mark', at: 0 }, end.delay)
  }

  private sendBytes(end: End, other: End, bytes: Uint8Array): void {
    if (bytes.length === 0) return
    if (bytes.length > 1 && this.random.float() < this.options.splitShare) {
      const cut = 1 + this.random.below(bytes.length - 1)
      this.dispatch(other, { kind: 'bytes', at: 0, bytes: bytes.subarray(0, cut) }, end.delay)
      this.dispatch(other, { kind: 'bytes', at: 0, bytes: bytes.subarray(cut) }, end.delay)
    } else {
      this.dispatch(other, { kind: 'bytes', at: 0, bytes }, end.delay)
    }
  }

  /** Sends a segment to an end, behind the segments that are already in flight. */
  private dispatch(to: End, segment: Segment, delay: number): void {
    if (to.state === 'closed') return
    const factor = to.other === null ? 1 : this.links.slowness(to.other.host, to.host)
    const latency = to.other === null ? 0 : this.links.latency(to.other.host, to.host)
    const jitter = this.random.float() * this.options.jitterMax
    const at = Math.max(
      to.lastArrival,
      toMicros(this.world.now() + delay * factor + latency + jitter),
    )
    to.lastArrival = at
    segment.at = at
    to.incoming.push(segment)
    this.world.wake(at, { kind: 'arrive', end: to })
  }

  /**
   * Delivers the segments that have arrived, unless the link is blocked or the receiver is paused.
   */
  private handOver(end: End): void {
    const now = this.world.now()
    if (end.other !== null && this.links.isBlocked(end.other.host, end.host)) return

    const { undrained } = this.station(end.host)
    while (end.state !== 'closed' && !end.paused && end.cloggedUntil <= now) {
      const segment = end.incoming[0]
      if (segment === undefined || segment.at > now) return
      end.incoming.shift()

      switch (segment.kind) {
        case 'connected':
          end.state = 'open'
          this.world.deliver(end.host, { kind: 'connected', connection: end.id })
          break
        case 'bytes':
          if (undrained !== null) end.unread += segment.bytes.length
          this.world.deliver(end.host, { kind: 'data', connection: end.id, bytes: segment.bytes })
          break
        case 'mark':
          if (end.other === null) break
          if (undrained !== null) {
            undrained.push(end.other)
          } else {
            this.world.wake(this.afterTrip(end, end.other.host), {
              kind: 'drained',
              end: end.other,
            })
          }
          break
        case 'end':
          this.notifyClosed(end, segment.reason)
          break
      }
    }
  }

  private notifyClosed(end: End, reason: string): void {
    if (end.state === 'closed') return
    this.drop(end)
    this.world.deliver(end.host, { kind: 'closed', connection: end.id, reason })
  }

  private drop(end: End): void {
    end.state = 'closed'
    end.incoming = []
    end.outgoing = []
    const { ends } = this.station(end.host)
    if (ends.get(end.id) === end) ends.delete(end.id)
  }

  /** Delivers the held segments shortly after a link is unblocked. */
  private release(from: string, to: string): void {
    for (const end of this.station(to).ends.values())
      if (end.other?.host === from) this.world.wake(this.soon(), { kind: 'arrive', end })
  }

  /** The time at which a trip between an end and another host is over, if it begins now. */
  private afterTrip(end: End, other: string | undefined): number {
    const latency = other === undefined ? 0 : this.links.latency(end.host, other)
    return toMicros(this.world.now() + end.delay + latency)
  }

  private soon(): number {
    return toMicros(this.world.now() + this.random.float() * this.options.breakMax)
  }

  private drawDelay(): number {
    const { delayMin, delayMax } = this.options
    return delayMin + this.random.float() * (delayMax - delayMin)
  }

  private station(host: string): Station {
    return this.stations.get(host)!
  }
}
