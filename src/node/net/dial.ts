/** An attempt to reach a server that may have several addresses. */
import type net from 'node:net'
import type { Address } from '../../peer/index.ts'
import { formatPlace } from '../../quorum/index.ts'
import { explainFailure } from './connect-failure.ts'

/**
 * If an address has not responded after this many ms, the next one is tried too. Source: RFC 8305,
 * section 8.
 */
const NEXT_AFTER = 250
/** A failed address is retried after this many ms, as long as another one is still pending. */
const AGAIN_AFTER = 250

/** The callbacks of a {@link Dial}. */
export interface Dialer {
  /** Begins to connect. */
  dial(address: Address): net.Socket
  /** The event that shows that the socket is usable. */
  readonly ready: 'connect' | 'secureConnect'
  /** Called once, unless {@link Dial.end} comes before. */
  connected(socket: net.Socket): void
  failed(reason: string): void
}

/**
 * Connects to the first address of a server that responds. The addresses are tried in order: the
 * next one starts when one fails or is slow. An address in a partitioned network may stay silent
 * until the timeout. Meanwhile failed addresses are retried, because a new leader refuses
 * connections until its port is open. Source: `MultipleAddresses`, `Learner.LeaderConnector`.
 */
export class Dial {
  private readonly dialer: Dialer
  /** The addresses that have not been tried yet. */
  private readonly addresses: Address[]
  private readonly sockets = new Set<net.Socket>()
  /** The last failure of each address. */
  private readonly failures = new Map<Address, string>()
  private readonly retries = new Set<NodeJS.Timeout>()
  private readonly timer: NodeJS.Timeout
  private next: NodeJS.Timeout | undefined
  private over = false

  /** @param timeout for all addresses together, in ms */
  constructor(addresses: readonly Address[], timeout: number, dialer: Dialer) {
    this.addresses = [...addresses]
    this.dialer = dialer
    const silence = (address: Address) =>
      `${formatPlace(address.host, address.port)}: no answer within ${timeout} ms`
    this.timer = setTimeout(
      () => this.fail(addresses.map((address) => this.failures.get(address) ?? silence(address))),
      timeout,
    )
    this.dialNext()
  }

  /** Cancels the attempt. */
  end(): void {
    this.finish(null)
  }

  private dialNext(): void {
    clearTimeout(this.next)
    const address = this.addresses.shift()
    if (address === undefined) return
    this.dial(address)
    if (this.addresses.length > 0) this.next = setTimeout(() => this.dialNext(), NEXT_AFTER)
  }

  private dial(address: Address): void {
    const socket = this.dialer.dial(address)
    this.sockets.add(socket)
    socket.on('error', (error) =>
      this.onFailure(socket, address, explainFailure(error, address.host, address.port)),
    )
    socket.once(this.dialer.ready, () => {
      if (this.over) return
      this.finish(socket)
      this.dialer.connected(socket)
    })
  }

  private onFailure(socket: net.Socket, address: Address, reason: string): void {
    if (this.over || !this.sockets.delete(socket)) return
    this.failures.set(address, reason)
    this.dialNext()
    if (this.sockets.size === 0) return this.fail([...this.failures.values()])
    this.retries.add(setTimeout(() => this.dial(address), AGAIN_AFTER))
  }

  private fail(reasons: readonly string[]): void {
    this.finish(null)
    this.dialer.failed(reasons.join('; '))
  }

  /** Closes all sockets except `kept`. */
  private finish(kept: net.Socket | null): void {
    this.over = true
    clearTimeout(this.timer)
    clearTimeout(this.next)
    for (const retry of this.retries) clearTimeout(retry)
    for (const socket of this.sockets) if (socket !== kept) socket.destroy()
    this.sockets.clear()
  }
}
