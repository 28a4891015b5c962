/**
 * Connections on which the two sides do not understand each other: one speaks TLS and the other does not, or one refuses the other's
 * certificate. The side that is refused learns nothing from the protocol, and its log would have nothing to say.
 */
import type net from 'node:net'
import type { Port } from '../../peer/index.ts'
import { formatPlace } from '../../quorum/index.ts'
import { type DedupedLog, dedupe, type Log } from '../log.ts'
import { HANDSHAKE, plainAddress } from './tls.ts'

/** So many connections in a row have to end without a word: a server with a smaller number is called back, and one such end is usual. */
const TELLING = 3

const REMEDIES: Readonly<Record<Port, string>> = {
  client: 'set client.portUnification=true, or let it connect to the secureClientPort',
  secureClient: '',
  quorum: 'set sslQuorum=true, or portUnification=true until all servers use TLS',
  election: 'set sslQuorum=true, or portUnification=true until all servers use TLS',
}

export class TlsMismatchDetector {
  readonly #tell: DedupedLog
  /** Connections that this server has made and on which nothing has arrived yet, with the other end's address and port. */
  readonly #silent = new WeakMap<net.Socket, { readonly address: string; readonly where: string }>()
  /** By address: how many such connections have ended in a row, by the place that was called. */
  readonly #ends = new Map<string, Map<string, number>>()

  constructor(log: Log) {
    this.#tell = dedupe(log)
  }

  /** This server has connected to another. */
  onDialed(socket: net.Socket): void {
    const address = plainAddress(socket.remoteAddress ?? '')
    this.#silent.set(socket, { address, where: formatPlace(address, socket.remotePort ?? 0) })
    // Not `once`, which would set the bytes flowing before anybody listens.
    socket.prependOnceListener('data', () => {
      this.#silent.delete(socket)
      this.#ends.delete(address)
    })
  }

  /** The other side has ended a connection. @param isSecure whether it was over TLS */
  onLost(socket: net.Socket, isSecure: boolean): void {
    const silent = this.#silent.get(socket)
    if (silent === undefined) return
    const ends = this.#ends.get(silent.address) ?? new Map<string, number>()
    const count = (ends.get(silent.where) ?? 0) + 1
    this.#ends.set(silent.address, ends.set(silent.where, count))
    if (count < TELLING) return
    const guess = isSecure
      ? 'it may not accept the certificate of this server'
      : 'it may want TLS, which this server uses with sslQuorum=true'
    this.#tell(
      silent.where,
      'warn',
      `The server at ${silent.where} ends each connection without a word: ${guess}. The log of that server says why`,
    )
  }

  /** Another server or a client has connected to a port without TLS. */
  onPlain(socket: net.Socket, port: Port): void {
    const address = plainAddress(socket.remoteAddress ?? '')
    if (port !== 'client') this.#ends.delete(address)
    socket.prependOnceListener('data', (bytes: Uint8Array) => {
      if (bytes[0] === HANDSHAKE)
        this.#tell(
          address,
          'warn',
          `${port} port: ${address} speaks TLS, and this port does not: ${REMEDIES[port]}`,
        )
    })
  }
}
