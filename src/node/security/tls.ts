/**
 * TLS around the bytes of ZooKeeper, which stay what they are. The peer hears of a connection when
 * the handshake is done, as if there had been none; what it learns besides is the name in the
 * client's certificate.
 */
import type net from 'node:net'
import tls from 'node:tls'
import type { Port } from '../../peer/index.ts'
import { subjectOf } from './distinguished-name.ts'

/** How one port takes connections. */
export interface PortTls {
  /** Key, certificates, versions, and whether clients are asked for a certificate. */
  readonly options: tls.TlsOptions
  /** Whether a connection that begins without TLS is taken as it is (port unification). */
  readonly plainToo: boolean
  /** Whether the other side's certificate must name the address that it calls from. */
  readonly verifyAddress: boolean
  /** How long the handshake may take, in ms. */
  readonly handshakeTimeout: number
  /** How many connections may be in the middle of a handshake; any number when left out. */
  readonly handshakeLimit?: number | undefined
}

/** What a server does with TLS. */
export interface ServerTls {
  /** The ports that speak it. */
  readonly ports: ReadonlyMap<Port, PortTls>
  /** How it connects to other servers; null for plain TCP. */
  readonly dial: tls.ConnectionOptions | null
}

/** Every connection is plain TCP. */
export const NO_TLS: ServerTls = { ports: new Map(), dial: null }

/**
 * The first byte of TLS: a record of type handshake. No first byte of ZooKeeper's own is that on
 * any port.
 */
export const HANDSHAKE = 0x16

/**
 * Lets connections to one port in: a handshake with each that begins one. Source:
 * `UnifiedServerSocket`, `NettyServerCnxnFactory`.
 */
export class TlsAcceptor {
  readonly #settings: PortTls
  readonly #handshakes: tls.Server
  /** Connections that are not through yet, by the other end's address and port. */
  readonly #waiting = new Map<string, net.Socket>()
  /**
   * Addresses of those in the middle of a handshake, by the same: a connection that is gone does
   * not tell any more whose it was.
   */
  readonly #shaking = new Map<string, string>()
  readonly #enter: (socket: net.Socket, subject: string | null) => void
  readonly #refuse: (address: string, reason: string) => void

  /**
   * @param enter called with a connection that may be used, and the subject of the certificate that
   * came with it
   * @param refuse called with the other end's address and a sentence when a connection has come to
   * nothing
   */
  constructor(
    settings: PortTls,
    enter: (socket: net.Socket, subject: string | null) => void,
    refuse: (address: string, reason: string) => void,
  ) {
    this.#settings = settings
    this.#enter = enter
    this.#refuse = refuse
    // It listens on no port: connections are handed to it. Certificates are judged after the
    // handshake, when there is somebody to name.
    const { options, handshakeTimeout } = settings
    this.#handshakes = tls.createServer({ ...options, rejectUnauthorized: false, handshakeTimeout })
    this.#handshakes.on('secureConnection', (socket) => this.#onSecure(socket))
    this.#handshakes.on('tlsClientError', (error, socket) => {
      this.#fail(endOf(socket), reasonOf(error))
      socket.destroy()
    })
  }

  /** Takes a connection that has just been made. */
  admit(socket: net.Socket): void {
    if (this.#waiting.size >= (this.#settings.handshakeLimit ?? Number.POSITIVE_INFINITY)) {
      this.#refuse(
        plainAddress(socket.remoteAddress ?? 'a client'),
        'there are too many TLS handshakes at once, so it has to come again',
      )
      socket.destroy()
      return
    }
    const end = endOf(socket)
    this.#waiting.set(end, socket)
    socket.once('close', () => this.#forget(end, socket))
    if (this.#settings.plainToo) this.#listenFirst(socket)
    else this.#shakeHands(socket)
  }

  /** Certificates for the handshakes to come. */
  renew({ options }: PortTls): void {
    this.#handshakes.setSecureContext(options)
  }

  /** Breaks off the handshakes that are under way. */
  close(): void {
    for (const socket of this.#waiting.values()) socket.destroy()
    this.#waiting.clear()
    this.#shaking.clear()
  }

  #shakeHands(socket: net.Socket): void {
    this.#shaking.set(endOf(socket), plainAddress(socket.remoteAddress ?? ''))
    this.#handshakes.emit('connection', socket)
  }

  /**
   * Whoever connects speaks first, on every port of ZooKeeper's: the first byte tells what it
   * speaks.
   */
  #listenFirst(socket: net.Socket): void {
    const giveUp = () => socket.destroy()
    const timer = setTimeout(giveUp, this.#settings.handshakeTimeout)
    socket.once('error', giveUp).once('close', () => clearTimeout(timer))
    socket.once('readable', () => {
      const first: Buffer | null = socket.read()
      if (first === null) {
        giveUp()
        return
      }
      clearTimeout(timer)
      socket.off('error', giveUp)
      socket.unshift(first)
      if (first[0] === HANDSHAKE) this.#shakeHands(socket)
      else this.#pass(socket, null)
    })
  }

  #onSecure(socket: tls.TLSSocket): void {
    const certificate = socket.getPeerX509Certificate()
    const reason =
      this.#certificateFault(socket, certificate !== undefined) ?? this.#addressFault(socket)
    if (reason !== null) {
      this.#fail(endOf(socket), reason)
      socket.destroy()
      return
    }
    this.#pass(socket, certificate === undefined ? null : subjectOf(certificate.raw))
  }

  /** Who need not show a certificate must not show a false one. */
  #certificateFault(
    { authorized, authorizationError }: tls.TLSSocket,
    isShown: boolean,
  ): string | null {
    if (isShown)
      return authorized ? null : `its certificate is not accepted (${authorizationError})`
    return this.#settings.options.rejectUnauthorized ? 'it shows no certificate' : null
  }

  /**
   * A name that the address stands for in DNS does not count: whoever owns an address says what
   * that is. Source: ZOOKEEPER-4986.
   */
  #addressFault(socket: tls.TLSSocket): string | null {
    if (!this.#settings.verifyAddress) return null
    return (
      tls.checkServerIdentity(plainAddress(socket.remoteAddress ?? ''), socket.getPeerCertificate())
        ?.message ?? null
    )
  }

  #pass(socket: net.Socket, subject: string | null): void {
    this.#waiting.delete(endOf(socket))
    this.#shaking.delete(endOf(socket))
    this.#enter(socket, subject)
  }

  #forget(end: string, socket: net.Socket): void {
    if (this.#waiting.get(end) === socket) this.#waiting.delete(end)
    this.#fail(
      end,
      'it has ended the handshake, perhaps because it does not accept the certificate of this server',
    )
  }

  /** A handshake has come to nothing. What is heard of it later is a consequence. */
  #fail(end: string, reason: string): void {
    const address = this.#shaking.get(end)
    if (this.#shaking.delete(end))
      this.#refuse(address as string, `no TLS with ${address}: ${reason}`)
  }
}

/** OpenSSL's messages name its functions and source files, and end with a line break. */
function reasonOf(error: Error & { readonly code?: string; readonly reason?: string }): string {
  if (error.code === 'ERR_SSL_WRONG_VERSION_NUMBER' || error.code === 'ERR_SSL_HTTP_REQUEST')
    return 'it does not speak TLS'
  return (error.reason ?? error.message).trim()
}

function endOf({ remoteAddress, remotePort }: net.Socket): string {
  return `${remoteAddress} ${remotePort}`
}

/** An IPv4 address that came in over an IPv6 socket loses its `::ffff:`. */
export function plainAddress(address: string): string {
  return address.startsWith('::ffff:') && address.includes('.')
    ? address.slice('::ffff:'.length)
    : address
}
