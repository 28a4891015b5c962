/** The ports and connections of a server, over `node:net`. */
import net from 'node:net'
import tls from 'node:tls'
import { ShortLivedMap } from '../../kernel/index.ts'
import type { Address, ConnectionId, PeerEvent, Port } from '../../peer/index.ts'
import { type DedupedLog, dedupe, type Log, WarnOnce } from '../log.ts'
import { acceptAliases } from '../security/hostname-verification.ts'
import { logInAtServer, type QuorumAuth } from '../security/quorum-auth.ts'
import { SaslAcceptor } from '../security/sasl-acceptor.ts'
import { plainAddress, type ServerTls, TlsAcceptor } from '../security/tls.ts'
import { TlsMismatchDetector } from '../security/tls-mismatch.ts'
import { Connection, type Login } from './connection.ts'
import { Dial } from './dial.ts'
import { Resolver } from './dns.ts'
import { Outbox } from './outbox.ts'
import { PortListener, type SocketSettings, warnOfLoopback } from './port-listener.ts'
import { shareReadBuffer } from './socket-fast-path.ts'

/**
 * How long one of several addresses of a name may take to answer before Node gives it up for the
 * next, in ms.
 */
const ADDRESS_TIMEOUT = 1000
const NOTHING = new Uint8Array(0)
const NO_REASON = 'the other side closed the connection'

export class Network {
  private readonly deliver: (event: PeerEvent) => void
  private readonly log: Log
  /** Logs the outcome of logins at other servers. */
  private readonly logLogin: DedupedLog
  private readonly tlsMismatches: TlsMismatchDetector
  private readonly clientBacklog: number
  private readonly sockets: SocketSettings
  private readonly resolver = new Resolver()
  private tls: ServerTls
  private readonly listeners = new Map<Port, Set<PortListener>>()
  /** The ports that are open, or have been. */
  private readonly everOpened = new Set<Port>()
  /** How servers authenticate to each other. Null if they do not. */
  private readonly auth: QuorumAuth | null
  private readonly saslAcceptor: SaslAcceptor | null
  private readonly tlsAcceptors = new Map<TlsAcceptor, Port>()
  private readonly connections = new ShortLivedMap<ConnectionId, Connection>()
  /** Connections that are being made. */
  private readonly dials = new Map<ConnectionId, Dial>()
  /** The connections that have something to send. */
  private readonly outbox = new Outbox()
  private lastAccepted = 0
  private partitioned = false

  /** @param clientBacklog the listen backlog of the client port; -1 uses the kernel's default */
  constructor(
    deliver: (event: PeerEvent) => void,
    log: Log,
    clientBacklog: number,
    sockets: SocketSettings,
    tls: ServerTls,
    auth: QuorumAuth | null,
  ) {
    this.deliver = deliver
    this.log = log
    this.logLogin = dedupe(log)
    this.tlsMismatches = new TlsMismatchDetector(log)
    this.clientBacklog = clientBacklog
    this.sockets = sockets
    this.tls = tls
    this.auth = auth
    this.saslAcceptor = auth && new SaslAcceptor(auth, log)
  }

  listen(port: Port, host: string, number: number): void {
    const acceptor = this.createTlsAcceptor(port)
    const { tcpKeepAlive, clientTcpKeepAlive, electionPortBindRetry } = this.sockets
    const clients = isClient(port)
    const options = { noDelay: true, keepAlive: clients ? clientTcpKeepAlive : tcpKeepAlive }
    const server = net.createServer(options, (socket) =>
      acceptor === null ? this.onPlain(port, socket) : acceptor.admit(socket),
    )

    // Only for plain client ports: a TLS handshake and a server's login need the stream.
    if (clients && acceptor === null)
      server.once('listening', () => shareReadBuffer(server, options))
    server.on(
      'error',
      (error) => server.listening && this.log('warn', `${port} port: ${error.message}`),
    )

    const retries = clients ? 0 : electionPortBindRetry || Number.POSITIVE_INFINITY
    const where = { host, number, backlog: clients ? this.clientBacklog : -1, retries }
    const listeners = this.listeners.get(port) ?? new Set()
    const listener = new PortListener(server, where, this.resolver.lookup, (failure) => {
      if (failure === null) {
        this.everOpened.add(port)
        const warning =
          port === 'election'
            ? warnOfLoopback(host, (server.address() as net.AddressInfo).address)
            : null
        if (warning !== null) this.log('warn', warning)
        return this.deliver({ kind: 'listening', port })
      }

      listeners.delete(listener)
      if (listeners.size > 0)
        return this.log('warn', `${port} port: ${failure}: going on with the other addresses`)
      this.listeners.delete(port)
      this.deliver({ kind: 'listenFailed', port, message: failure })
    })
    this.listeners.set(port, listeners.add(listener))
  }

  /** The IP addresses on which a port listens now. Null if the port has not been open yet. */
  addressesOf(port: Port): readonly string[] | null {
    if (!this.everOpened.has(port)) return null
    const listeners = [...(this.listeners.get(port) ?? [])]
    return listeners.flatMap(({ address }) => address ?? []).map(plainAddress)
  }

  unlisten(port: Port): void {
    for (const listener of this.listeners.get(port) ?? []) listener.close()
    this.listeners.delete(port)
    for (const [acceptor, itsPort] of this.tlsAcceptors) {
      if (itsPort !== port) continue
      acceptor.close()
      this.tlsAcceptors.delete(acceptor)
    }
  }

  /** Connects to the first address that responds. */
  connect(id: ConnectionId, addresses: readonly Address[], timeout: number): void {
    const attempt = new Dial(addresses, timeout, {
      // A partitioned network does not refuse a connection. It just never responds.
      dial: (address) => (this.partitioned ? new net.Socket() : this.openSocket(address)),
      ready: this.tls.dial === null ? 'connect' : 'secureConnect',
      connected: (socket) => {
        this.dials.delete(id)
        const connection = this.adopt(id, socket, false)
        this.tlsMismatches.onDialed(socket)
        if (this.auth === null || this.auth.login === null) this.listenTo(id, connection)
        else connection.logInFirst(this.loginOf(id, connection, this.auth))
        if (this.partitioned) connection.setHeld(true)
        this.deliver({ kind: 'connected', connection: id })
      },
      failed: (reason) => {
        this.dials.delete(id)
        this.deliver({ kind: 'closed', connection: id, reason })
      },
    })
    this.dials.set(id, attempt)
  }

  send(id: ConnectionId, bytes: Uint8Array): void {
    const connection = this.connections.get(id)
    if (connection?.queue(bytes)) this.outbox.add(connection)
  }

  /**
   * Delivers `drained` when the socket's buffer has room: after this turn, or when the other side
   * has read.
   */
  askDrained(id: ConnectionId): void {
    const connection = this.connections.get(id)
    if (connection === undefined) return
    connection.whenDrained(() => {
      if (this.connections.get(id) === connection) this.deliver({ kind: 'drained', connection: id })
    })
    this.outbox.add(connection)
  }

  setPaused(id: ConnectionId, paused: boolean): void {
    this.connections.get(id)?.setPaused(paused)
  }

  close(id: ConnectionId): void {
    this.dials.get(id)?.end()
    this.dials.delete(id)
    const connection = this.connections.get(id)
    this.connections.delete(id)
    connection?.close()
  }

  /** Ends a turn: what was sent goes out, as far as the outbox allows. */
  flush(isLogBusy: boolean): void {
    this.outbox.flush(isLogBusy)
  }

  /** Whether some connections still wait for a {@link flush}. */
  get hasUnflushed(): boolean {
    return !this.outbox.isEmpty
  }

  /**
   * Partitions this server from the others, or heals the partition. Bytes are delayed, not lost:
   * they arrive after the healing, unless the other side has given up. Connections that other
   * servers open in the meantime are dropped.
   */
  setPartitioned(partitioned: boolean): void {
    this.partitioned = partitioned
    for (const [, connection] of this.connections.toArray())
      if (!connection.isClient) connection.setHeld(partitioned)
  }

  /** New connections use these certificates. */
  renewTls(renewed: ServerTls): void {
    this.tls = renewed
    for (const [acceptor, port] of this.tlsAcceptors) {
      const settings = renewed.ports.get(port)
      if (settings !== undefined) acceptor.renew(settings)
    }
  }

  /** Closes everything at once; nothing more is sent. */
  destroyAll(): void {
    this.closePorts()
    for (const [id, { socket }] of this.connections.toArray()) {
      this.connections.delete(id)
      socket.destroy()
    }
  }

  /** Closes all ports, and all connections after sending what is waiting. */
  closeAll(): void {
    this.closePorts()
    for (const [id] of this.connections.toArray()) this.close(id)
  }

  private closePorts(): void {
    for (const port of this.listeners.keys()) this.unlisten(port)
    this.saslAcceptor?.close()
    for (const attempt of this.dials.values()) attempt.end()
    this.dials.clear()
  }

  /** Creates the TLS acceptor of a port. Null if the port does not use TLS. */
  private createTlsAcceptor(port: Port): TlsAcceptor | null {
    const settings = this.tls.ports.get(port)
    if (settings === undefined) return null

    // A refused server retries all the time, so it is logged once. Every client is logged, because
    // many may share one address.
    const warnings = isClient(port) ? null : new WarnOnce(this.log)
    const acceptor = new TlsAcceptor(
      settings,
      (socket, subject) => {
        const address = plainAddress(socket.remoteAddress ?? '')
        warnings?.end(address, `${port} port: ${address} connects again`)
        this.onArrived(port, socket, subject)
      },
      (address, reason) => {
        const message = `${port} port: ${reason}`
        if (warnings === null) this.log('warn', message)
        else warnings.warn(address, message)
      },
    )

    this.tlsAcceptors.set(acceptor, port)
    return acceptor
  }

  private openSocket({ host, port, aliases = [] }: Address): net.Socket {
    const { dial } = this.tls
    const where = {
      host,
      port,
      lookup: this.resolver.lookup,
      autoSelectFamilyAttemptTimeout: ADDRESS_TIMEOUT,
    }
    const checkServerIdentity = acceptAliases(aliases)
    const socket =
      dial === null ? net.connect(where) : tls.connect({ checkServerIdentity, ...dial, ...where })
    return socket.setNoDelay(true).setKeepAlive(this.sockets.tcpKeepAlive)
  }

  private onPlain(port: Port, socket: net.Socket): void {
    this.tlsMismatches.onPlain(socket, port)
    this.onArrived(port, socket, null)
  }

  /** Other servers may have to log in before their connection is delivered to the peer. */
  private onArrived(port: Port, socket: net.Socket, subject: string | null): void {
    if (this.saslAcceptor === null || isClient(port)) {
      this.onAccepted(port, socket, subject, NOTHING)
    } else {
      void this.saslAcceptor.admit(port, socket, (head) =>
        this.onAccepted(port, socket, subject, head),
      )
    }
  }

  private loginOf(id: ConnectionId, connection: Connection, auth: QuorumAuth): Login {
    const { socket } = connection
    const where = `${plainAddress(socket.remoteAddress ?? '')}:${socket.remotePort}`
    return async (introduction) => {
      try {
        const head = await logInAtServer(socket, introduction, auth)
        this.logLogin(where, 'info', `this server has logged in to the server at ${where}`)
        if (this.connections.get(id) === connection) this.listenTo(id, connection, head)
      } catch (error) {
        const reason =
          `this server cannot log in at the server at ${where}: ` + `${(error as Error).message}`
        this.logLogin(where, 'warn', reason)
        socket.destroy(new Error(reason))
      }
    }
  }

  /**
   * @param subject of the client's certificate; null without one
   * @param head what has arrived already
   */
  private onAccepted(
    port: Port,
    socket: net.Socket,
    subject: string | null,
    head: Uint8Array,
  ): void {
    const { remoteAddress, remotePort } = socket
    // The connection has already closed, or this server is partitioned.
    const isCut = this.partitioned && !isClient(port)
    if (remoteAddress === undefined || remotePort === undefined || isCut)
      return void socket.destroy()

    const id = ++this.lastAccepted
    const connection = this.adopt(id, socket, isClient(port))
    const who = {
      remoteAddress: plainAddress(remoteAddress),
      remotePort,
      ...(subject !== null && { subject }),
    }
    this.deliver({ kind: 'accepted', connection: id, port, ...who })
    this.listenTo(id, connection, head)
  }

  private adopt(id: ConnectionId, socket: net.Socket, isClient: boolean): Connection {
    const connection = new Connection(socket, isClient)
    this.connections.set(id, connection)
    let reason = NO_REASON
    socket.on('end', () => this.lose(id, connection, reason))
    socket.on('error', (error) => {
      reason = error.message
    })
    socket.on('close', () => this.lose(id, connection, reason))
    return connection
  }

  /** Delivers `head`, and then all bytes that arrive. */
  private listenTo(id: ConnectionId, { socket }: Connection, head: Uint8Array = NOTHING): void {
    if (head.length > 0) this.deliver({ kind: 'data', connection: id, bytes: head })
    socket.on('data', (bytes) => this.deliver({ kind: 'data', connection: id, bytes }))
  }

  /** Handles the end of a connection that the peer did not close itself. */
  private lose(id: ConnectionId, connection: Connection, reason: string): void {
    if (this.connections.get(id) !== connection) return
    this.connections.delete(id)
    this.tlsMismatches.onLost(connection.socket, connection.socket instanceof tls.TLSSocket)
    connection.socket.destroy()
    this.deliver({ kind: 'closed', connection: id, reason })
  }
}

function isClient(port: Port): boolean {
  return port === 'client' || port === 'secureClient'
}
