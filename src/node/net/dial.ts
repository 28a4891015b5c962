/** An attempt to reach a server that may have several addresses. */
import type net from 'node:net'
import type { Address } from '../../peer/index.ts'
import { formatPlace } from '../../quorum/index.ts'
import { explainFailure } from './connect-failure.ts'

/** After so many ms without an answer from one address the next one is tried as well. Source: RFC 8305, section 8. */
const NEXT_AFTER = 250
/** After so many ms an address that has failed is tried again, if another one still keeps the call waiting. */
const AGAIN_AFTER = 250

/** What a call needs, and how it ends. */
export interface Caller {
  /** Begins to connect. */
  dial(place: Address): net.Socket
  /** The event by which such a socket tells that it can be used. */
  readonly ready: 'connect' | 'secureConnect'
  /** Called once, unless {@link Dial.end} comes before. */
  connected(socket: net.Socket): void
  failed(reason: string): void
}

/**
 * Calls a server at its addresses in their order. The next one has its turn when one has failed, or has not answered for a moment,
 * and the first that answers is taken. An address on a network that is cut may keep silent to the end. Meanwhile the others are tried
 * again: a new leader refuses until its port is open. Source: `MultipleAddresses`, `Learner.LeaderConnector`.
 */
export class Dial {
  readonly #caller: Caller
  /** Those that have not been tried. */
  readonly #places: Address[]
  readonly #sockets = new Set<net.Socket>()
  /** Why each address has failed, the last time. */
  readonly #failures = new Map<Address, string>()
  readonly #retries = new Set<NodeJS.Timeout>()
  readonly #timer: NodeJS.Timeout
  #next: NodeJS.Timeout | undefined
  #over = false

  /** @param timeout for all addresses together, in ms */
  constructor(places: readonly Address[], timeout: number, caller: Caller) {
    this.#places = [...places]
    this.#caller = caller
    const silence = (place: Address) =>
      `${formatPlace(place.host, place.port)}: no answer within ${timeout} ms`
    this.#timer = setTimeout(
      () => this.#fail(places.map((place) => this.#failures.get(place) ?? silence(place))),
      timeout,
    )
    this.#dialNext()
  }

  /** Nobody wants the connection any more. */
  end(): void {
    this.#finish(null)
  }

  #dialNext(): void {
    clearTimeout(this.#next)
    const place = this.#places.shift()
    if (place === undefined) return
    this.#dial(place)
    if (this.#places.length > 0) this.#next = setTimeout(() => this.#dialNext(), NEXT_AFTER)
  }

  #dial(place: Address): void {
    const socket = this.#caller.dial(place)
    this.#sockets.add(socket)
    socket.on('error', (error) =>
      this.#onFailure(socket, place, explainFailure(error, place.host, place.port)),
    )
    socket.once(this.#caller.ready, () => {
      if (this.#over) return
      this.#finish(socket)
      this.#caller.connected(socket)
    })
  }

  #onFailure(socket: net.Socket, place: Address, reason: string): void {
    if (this.#over || !this.#sockets.delete(socket)) return
    this.#failures.set(place, reason)
    this.#dialNext()
    if (this.#sockets.size === 0) return this.#fail([...this.#failures.values()])
    this.#retries.add(setTimeout(() => this.#dial(place), AGAIN_AFTER))
  }

  #fail(reasons: readonly string[]): void {
    this.#finish(null)
    this.#caller.failed(reasons.join('; '))
  }

  /** Only this socket is kept. */
  #finish(kept: net.Socket | null): void {
    this.#over = true
    clearTimeout(this.#timer)
    clearTimeout(this.#next)
    for (const retry of this.#retries) clearTimeout(retry)
    for (const socket of this.#sockets) if (socket !== kept) socket.destroy()
    this.#sockets.clear()
  }
}
