/**
 * Accepts TLS connections. The bytes inside are ZooKeeper's usual protocols. The peer learns of a
 * connection only after the handshake, together with the subject of the client's certificate.
 */
import type net from 'node:net'
import tls from 'node:tls'
import type { Port } from '../../peer/index.ts'
import { subjectOf } from './distinguished-name.ts'
import { verifyHostname } from './hostname-verification.ts'

/** The TLS settings of one port. */
export interface PortTls {
  /** Key, certificates, versions, and whether clients are asked for a certificate. */
  readonly options: tls.TlsOptions
  /** Whether the port also accepts connections without TLS (port unification). */
  readonly plainToo: boolean
  /** Whether the other side's certificate must belong to its host. See `verifyHostname`. */
  readonly verifyAddress: boolean
  /** The hosts in the `server` lines, on the ports for other servers. */
  readonly memberHosts?: readonly string[]
  /** How long the handshake may take, in ms. */
  readonly handshakeTimeout: number
  /** The maximum number of handshakes in progress; no limit if undefined. */
  readonly handshakeLimit?: number | undefined
}

/** The TLS settings of a server. */
export interface ServerTls {
  /** The ports that use TLS. */
  readonly ports: ReadonlyMap<Port, PortTls>
  /** The options for connections to other servers; null for plain TCP. */
  readonly dial: tls.ConnectionOptions | null
}

/** Every connection is plain TCP. */
export const NO_TLS: ServerTls = { ports: new Map(), dial: null }

/** The first byte of a TLS connection. None of ZooKeeper's protocols begins with this byte. */
export const HANDSHAKE = 0x16

/** Runs the TLS handshakes of one port. Source: `UnifiedServerSocket`, `NettyServerCnxnFactory`. */
export class TlsAcceptor {
  private readonly settings: PortTls
  private readonly handshakes: tls.Server
  /** Connections that are not accepted yet, by remote address and port. */
  private readonly waiting = new Map<string, net.Socket>()
  /** The addresses of those that have begun a handshake. A closed socket has no address. */
  private readonly inHandshake = new Map<string, string>()
  private readonly enter: (socket: net.Socket, subject: string | null) => void
  private readonly refuse: (address: string, reason: string) => void

  /**
   * @param enter receives each accepted connection, and the subject of its certificate
   * @param refuse receives the address of each refused connection, and the reason
   */
  constructor(
    settings: PortTls,
    enter: (socket: net.Socket, subject: string | null) => void,
    refuse: (address: string, reason: string) => void,
  ) {
    this.settings = settings
    this.enter = enter
    this.refuse = refuse

    // This server does not listen: `admit` passes connections to it. We check certificates after
    // the handshake, so that the log can name the address and the reason.
    const { options, handshakeTimeout } = settings
    this.handshakes = tls.createServer({ ...options, rejectUnauthorized: false, handshakeTimeout })
    allowPartialTrustChain(this.handshakes, options)

    this.handshakes.on('secureConnection', (socket) => void this.onSecure(socket))
    this.handshakes.on('tlsClientError', (error, socket) => {
      this.fail(endOf(socket), reasonOf(error))
      socket.destroy()
    })
  }

  /** Takes over a new connection. */
  admit(socket: net.Socket): void {
    if (this.waiting.size >= (this.settings.handshakeLimit ?? Number.POSITIVE_INFINITY)) {
      this.refuse(
        plainAddress(socket.remoteAddress ?? 'a client'),
        'there are too many TLS handshakes at once, so it has to retry',
      )
      socket.destroy()
      return
    }

    const end = endOf(socket)
    this.waiting.set(end, socket)
    socket.once('close', () => this.forget(end, socket))
    if (this.settings.plainToo) this.detectProtocol(socket)
    else this.beginHandshake(socket)
  }

  /** Uses new certificates for all later handshakes. */
  renew({ options }: PortTls): void {
    this.handshakes.setSecureContext(options)
    allowPartialTrustChain(this.handshakes, options)
  }

  /** Aborts the handshakes that are in progress. */
  close(): void {
    for (const socket of this.waiting.values()) socket.destroy()
    this.waiting.clear()
    this.inHandshake.clear()
  }

  private beginHandshake(socket: net.Socket): void {
    this.inHandshake.set(endOf(socket), plainAddress(socket.remoteAddress ?? ''))
    this.handshakes.emit('connection', socket)
  }

  /** The side that connects sends first, so the first byte shows whether it uses TLS. */
  private detectProtocol(socket: net.Socket): void {
    const giveUp = () => socket.destroy()
    const timer = setTimeout(giveUp, this.settings.handshakeTimeout)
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
      if (first[0] === HANDSHAKE) this.beginHandshake(socket)
      else this.pass(socket, null)
    })
  }

  private async onSecure(socket: tls.TLSSocket): Promise<void> {
    const { verifyAddress, memberHosts = [] } = this.settings
    const end = endOf(socket)
    const address = plainAddress(socket.remoteAddress ?? '')

    // Without a certificate, this is an empty object.
    const certificate = socket.getPeerCertificate()
    const isShown = certificate?.raw !== undefined
    let reason = this.certificateError(socket, isShown)
    if (reason === null && isShown && verifyAddress) {
      socket.on('error', () => socket.destroy())
      reason = await verifyHostname(certificate, address, memberHosts)
      if (socket.destroyed || !this.waiting.has(end)) return
    }

    if (reason !== null) {
      this.fail(end, reason)
      socket.destroy()
      return
    }
    this.pass(socket, isShown ? subjectOf(certificate.raw) : null)
  }

  /** A certificate must be valid even if it is optional. */
  private certificateError(
    { authorized, authorizationError }: tls.TLSSocket,
    isShown: boolean,
  ): string | null {
    if (isShown)
      return authorized ? null : `its certificate is not accepted (${authorizationError})`
    return this.settings.options.rejectUnauthorized ? 'it shows no certificate' : null
  }

  private pass(socket: net.Socket, subject: string | null): void {
    this.waiting.delete(endOf(socket))
    this.inHandshake.delete(endOf(socket))
    this.enter(socket, subject)
  }

  private forget(end: string, socket: net.Socket): void {
    if (this.waiting.get(end) === socket) this.waiting.delete(end)
    this.fail(
      end,
      'it has ended the handshake, perhaps because it does not accept the ' +
        'certificate of this server',
    )
  }

  /** Reports the first error of a handshake. Later errors are only consequences. */
  private fail(end: string, reason: string): void {
    const address = this.inHandshake.get(end)
    if (this.inHandshake.delete(end)) this.refuse(address!, `no TLS with ${address}: ${reason}`)
  }
}

/**
 * `tls.Server` does not pass this option on to its context, although `tls.connect` does. If a later
 * Node renames these internals, more certificates are refused, never fewer.
 */
function allowPartialTrustChain(server: tls.Server, options: tls.TlsOptions): void {
  const { _sharedCreds } = server as { _sharedCreds?: tls.SecureContext }
  if (options.allowPartialTrustChain) _sharedCreds?.context.setAllowPartialTrustChain?.()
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

/** Removes the `::ffff:` from an IPv4 address that arrived on an IPv6 socket. */
export function plainAddress(address: string): string {
  return address.startsWith('::ffff:') && address.includes('.')
    ? address.slice('::ffff:'.length)
    : address
}
