/**
 * Warns when one side of a connection uses TLS and the other does not, or when the other side
 * rejects this server's certificate. The rejected side only sees the connection close, so its log
 * would otherwise be empty.
 */
import type net from 'node:net'
import type { Port } from '../../peer/index.ts'
import { formatPlace } from '../../quorum/index.ts'
import { type DedupedLog, dedupe, type Log } from '../log.ts'
import { HANDSHAKE, plainAddress } from './tls.ts'

/**
 * Warn after this many connections in a row have closed without data. A single one is normal: a
 * server closes election connections from smaller ids, and connects back.
 */
const WARN_AFTER = 3

const REMEDIES: Readonly<Record<Port, string>> = {
  client: 'set client.portUnification=true, or let it connect to the secureClientPort',
  secureClient: '',
  quorum: 'set sslQuorum=true, or portUnification=true until all servers use TLS',
  election: 'set sslQuorum=true, or portUnification=true until all servers use TLS',
}

export class TlsMismatchDetector {
  private readonly log: DedupedLog
  /** Outgoing connections on which nothing has arrived yet. */
  private readonly silent = new WeakMap<
    net.Socket,
    { readonly address: string; readonly where: string }
  >()
  /** How many of those have closed in a row, by address and then by address with port. */
  private readonly ends = new Map<string, Map<string, number>>()

  constructor(log: Log) {
    this.log = dedupe(log)
  }

  /** Called when this server has connected to another server. */
  onDialed(socket: net.Socket): void {
    const address = plainAddress(socket.remoteAddress ?? '')
    this.silent.set(socket, { address, where: formatPlace(address, socket.remotePort ?? 0) })
    // `once` would start the stream before its real reader is attached.
    socket.prependOnceListener('data', () => {
      this.silent.delete(socket)
      this.ends.delete(address)
    })
  }

  /** The other side has closed a connection. `isSecure` is true if it used TLS. */
  onLost(socket: net.Socket, isSecure: boolean): void {
    const silent = this.silent.get(socket)
    if (silent === undefined) return

    const ends = this.ends.get(silent.address) ?? new Map<string, number>()
    const count = (ends.get(silent.where) ?? 0) + 1
    this.ends.set(silent.address, ends.set(silent.where, count))
    if (count < WARN_AFTER) return

    const guess = isSecure
      ? 'it may not accept the certificate of this server'
      : 'it may want TLS, which this server uses with sslQuorum=true'
    this.log(
      silent.where,
      'warn',
      `The server at ${silent.where} closes each connection without a reply: ${guess}. ` +
        `The log of that server says why`,
    )
  }

  /** Another server or a client has connected to a port without TLS. */
  onPlain(socket: net.Socket, port: Port): void {
    const address = plainAddress(socket.remoteAddress ?? '')
    if (port !== 'client') this.ends.delete(address)
    socket.prependOnceListener('data', (bytes: Uint8Array) => {
      if (bytes[0] === HANDSHAKE) {
        this.log(
          address,
          'warn',
          `${port} port: ${address} speaks TLS, and this port does not: ${REMEDIES[port]}`,
        )
      }
    })
  }
}
