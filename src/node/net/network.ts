/** The ports and connections of a server, over `node:net`. */
import net from 'node:net'
import tls from 'node:tls'
import { ShortLivedMap } from '../../kernel/index.ts'
import type { Address, ConnectionId, PeerEvent, Port } from '../../peer/index.ts'
import { type DedupedLog, dedupe, type Log, WarnOnce } from '../log.ts'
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

/** How long one of several addresses of a name may take to answer before Node gives it up for the next, in ms. */
const ADDRESS_TIMEOUT = 1000
const NOTHING = new Uint8Array(0)
const NO_REASON = 'the other side closed the connection'

export class Network {
  readonly #deliver: (event: PeerEvent) => void
  readonly #log: Log
  /** How logins at other servers end. */
  readonly #tellLogin: DedupedLog
  readonly #misunderstandings: TlsMismatchDetector
  readonly #clientBacklog: number
  readonly #sockets: SocketSettings
  readonly #names = new Resolver()
  #tls: ServerTls
  readonly #listeners = new Map<Port, Set<PortListener>>()
  /** How servers prove who they are; null when they need not. */
  readonly #auth: QuorumAuth | null
  readonly #saslDoor: SaslAcceptor | null
  readonly #doors = new Map<TlsAcceptor, Port>()
  readonly #connections = new ShortLivedMap<ConnectionId, Connection>()
  /** Connections that are being made. */
  readonly #calls = new Map<ConnectionId, Dial>()
  /** The connections that have something to send. */
  readonly #outbox = new Outbox()
  #lastAccepted = 0
  #partitioned = false

  /** `clientBacklog`: how many connections may wait to be accepted on the client port; -1 leaves it to the system. */
  constructor(
    deliver: (event: PeerEvent) => void,
    log: Log,
    clientBacklog: number,
    sockets: SocketSettings,
    tls: ServerTls,
    auth: QuorumAuth | null,
  ) {
    this.#deliver = deliver
    this.#log = log
    this.#tellLogin = dedupe(log)
    this.#misunderstandings = new TlsMismatchDetector(log)
    this.#clientBacklog = clientBacklog
    this.#sockets = sockets
    this.#tls = tls
    this.#auth = auth
    this.#saslDoor = auth && new SaslAcceptor(auth, log)
  }

  listen(port: Port, host: string, number: number): void {
    const door = this.#door(port)
    const { tcpKeepAlive, clientTcpKeepAlive, electionPortBindRetry } = this.#sockets
    const clients = isClient(port)
    const options = { noDelay: true, keepAlive: clients ? clientTcpKeepAlive : tcpKeepAlive }
    const server = net.createServer(options, (socket) =>
      door === null ? this.#onPlain(port, socket) : door.admit(socket),
    )
    // Not on other ports: a TLS handshake and a server's login read from the stream.
    if (clients && door === null) server.once('listening', () => shareReadBuffer(server, options))
    server.on(
      'error',
      (error) => server.listening && this.#log('warn', `${port} port: ${error.message}`),
    )
    const retries = clients ? 0 : electionPortBindRetry || Number.POSITIVE_INFINITY
    const where = { host, number, backlog: clients ? this.#clientBacklog : -1, retries }
    const listeners = this.#listeners.get(port) ?? new Set()
    const listener = new PortListener(server, where, this.#names.lookup, (failure) => {
      if (failure === null) {
        const warning =
          port === 'election'
            ? warnOfLoopback(host, (server.address() as net.AddressInfo).address)
            : null
        if (warning !== null) this.#log('warn', warning)
        return this.#deliver({ kind: 'listening', port })
      }
      listeners.delete(listener)
      if (listeners.size > 0)
        return this.#log('warn', `${port} port: ${failure}: going on with the other addresses`)
      this.#listeners.delete(port)
      this.#deliver({ kind: 'listenFailed', port, message: failure })
    })
    this.#listeners.set(port, listeners.add(listener))
  }

  unlisten(port: Port): void {
    for (const listener of this.#listeners.get(port) ?? []) listener.close()
    this.#listeners.delete(port)
    for (const [door, itsPort] of this.#doors) {
      if (itsPort !== port) continue
      door.close()
      this.#doors.delete(door)
    }
  }

  /** Calls a server at the first of its addresses that answers. */
  connect(id: ConnectionId, places: readonly Address[], timeout: number): void {
    const call = new Dial(places, timeout, {
      // Behind a broken network a connection is not refused: nothing comes back.
      dial: ({ host, port }) => (this.#partitioned ? new net.Socket() : this.#dial(host, port)),
      ready: this.#tls.dial === null ? 'connect' : 'secureConnect',
      connected: (socket) => {
        this.#calls.delete(id)
        const connection = this.#adopt(id, socket, false)
        this.#misunderstandings.onDialed(socket)
        if (this.#auth === null || this.#auth.login === null) this.#listenTo(id, connection)
        else connection.logInFirst(this.#loginOf(id, connection, this.#auth))
        if (this.#partitioned) connection.setHeld(true)
        this.#deliver({ kind: 'connected', connection: id })
      },
      failed: (reason) => {
        this.#calls.delete(id)
        this.#deliver({ kind: 'closed', connection: id, reason })
      },
    })
    this.#calls.set(id, call)
  }

  send(id: ConnectionId, bytes: Uint8Array): void {
    const connection = this.#connections.get(id)
    if (connection?.queue(bytes)) this.#outbox.add(connection)
  }

  /** Says `drained` when the socket wants more: after the turn, or when the other side has read on. */
  askDrained(id: ConnectionId): void {
    const connection = this.#connections.get(id)
    if (connection === undefined) return
    connection.whenDrained(() => {
      if (this.#connections.get(id) === connection)
        this.#deliver({ kind: 'drained', connection: id })
    })
    this.#outbox.add(connection)
  }

  setPaused(id: ConnectionId, paused: boolean): void {
    this.#connections.get(id)?.setPaused(paused)
  }

  close(id: ConnectionId): void {
    this.#calls.get(id)?.end()
    this.#calls.delete(id)
    const connection = this.#connections.get(id)
    this.#connections.delete(id)
    connection?.close()
  }

  /** Ends a turn: what was sent goes out, as far as the outbox allows. */
  flush(isLogBusy: boolean): void {
    this.#outbox.flush(isLogBusy)
  }

  /** Whether some connections still wait for a {@link flush}. */
  get hasUnflushed(): boolean {
    return !this.#outbox.isEmpty
  }

  /**
   * Cuts the connections between servers, or heals them. While they are cut nothing gets through and nothing is lost: what was sent
   * arrives after the healing, if the other side has not given up. Connections that others open meanwhile come to nothing.
   */
  setPartitioned(partitioned: boolean): void {
    this.#partitioned = partitioned
    for (const [, connection] of this.#connections.toArray())
      if (!connection.isClient) connection.setHeld(partitioned)
  }

  /** From now on connections are made and taken with these certificates. */
  renewTls(renewed: ServerTls): void {
    this.#tls = renewed
    for (const [door, port] of this.#doors) {
      const settings = renewed.ports.get(port)
      if (settings !== undefined) door.renew(settings)
    }
  }

  /** Closes everything at once; nothing more is sent. */
  destroyAll(): void {
    this.#closePorts()
    for (const [id, { socket }] of this.#connections.toArray()) {
      this.#connections.delete(id)
      socket.destroy()
    }
  }

  /** Closes all ports, and all connections after sending what is waiting. */
  closeAll(): void {
    this.#closePorts()
    for (const [id] of this.#connections.toArray()) this.close(id)
  }

  #closePorts(): void {
    for (const port of this.#listeners.keys()) this.unlisten(port)
    this.#saslDoor?.close()
    for (const call of this.#calls.values()) call.end()
    this.#calls.clear()
  }

  /** What stands between a port and those who call when the port speaks TLS. */
  #door(port: Port): TlsAcceptor | null {
    const settings = this.#tls.ports.get(port)
    if (settings === undefined) return null
    // A server that is refused comes again and again. Of clients each one is told: behind one address there may be many.
    const troubles = isClient(port) ? null : new WarnOnce(this.#log)
    const door = new TlsAcceptor(
      settings,
      (socket, subject) => {
        const address = plainAddress(socket.remoteAddress ?? '')
        troubles?.end(address, `${port} port: ${address} connects again`)
        this.#onArrived(port, socket, subject)
      },
      (address, reason) => {
        const message = `${port} port: ${reason}`
        if (troubles === null) this.#log('warn', message)
        else troubles.tell(address, message)
      },
    )
    this.#doors.set(door, port)
    return door
  }

  #dial(host: string, port: number): net.Socket {
    const { dial } = this.#tls
    const where = {
      host,
      port,
      lookup: this.#names.lookup,
      autoSelectFamilyAttemptTimeout: ADDRESS_TIMEOUT,
    }
    const socket = dial === null ? net.connect(where) : tls.connect({ ...dial, ...where })
    return socket.setNoDelay(true).setKeepAlive(this.#sockets.tcpKeepAlive)
  }

  #onPlain(port: Port, socket: net.Socket): void {
    this.#misunderstandings.onPlain(socket, port)
    this.#onArrived(port, socket, null)
  }

  /** Other servers may have to log in before the peer hears of them. */
  #onArrived(port: Port, socket: net.Socket, subject: string | null): void {
    if (this.#saslDoor === null || isClient(port)) this.#onAccepted(port, socket, subject, NOTHING)
    else
      void this.#saslDoor.admit(port, socket, (head) =>
        this.#onAccepted(port, socket, subject, head),
      )
  }

  #loginOf(id: ConnectionId, connection: Connection, auth: QuorumAuth): Login {
    const { socket } = connection
    const where = `${plainAddress(socket.remoteAddress ?? '')}:${socket.remotePort}`
    return async (introduction) => {
      try {
        const head = await logInAtServer(socket, introduction, auth)
        this.#tellLogin(where, 'info', `this server has logged in to the server at ${where}`)
        if (this.#connections.get(id) === connection) this.#listenTo(id, connection, head)
      } catch (error) {
        const reason = `this server cannot log in at the server at ${where}: ${(error as Error).message}`
        this.#tellLogin(where, 'warn', reason)
        socket.destroy(new Error(reason))
      }
    }
  }

  /**
   * @param subject of the client's certificate; null without one
   * @param head what has arrived already
   */
  #onAccepted(port: Port, socket: net.Socket, subject: string | null, head: Uint8Array): void {
    const { remoteAddress, remotePort } = socket
    // Gone again already, or come through where nothing gets through.
    const isCut = this.#partitioned && !isClient(port)
    if (remoteAddress === undefined || remotePort === undefined || isCut)
      return void socket.destroy()
    const id = ++this.#lastAccepted
    const connection = this.#adopt(id, socket, isClient(port))
    const who = {
      remoteAddress: plainAddress(remoteAddress),
      remotePort,
      ...(subject !== null && { subject }),
    }
    this.#deliver({ kind: 'accepted', connection: id, port, ...who })
    this.#listenTo(id, connection, head)
  }

  #adopt(id: ConnectionId, socket: net.Socket, isClient: boolean): Connection {
    const connection = new Connection(socket, isClient)
    this.#connections.set(id, connection)
    let reason = NO_REASON
    socket.on('end', () => this.#lose(id, connection, reason))
    socket.on('error', (error) => {
      reason = error.message
    })
    socket.on('close', () => this.#lose(id, connection, reason))
    return connection
  }

  /** Passes on what arrives, after what has arrived already. */
  #listenTo(id: ConnectionId, { socket }: Connection, head: Uint8Array = NOTHING): void {
    if (head.length > 0) this.#deliver({ kind: 'data', connection: id, bytes: head })
    socket.on('data', (bytes) => this.#deliver({ kind: 'data', connection: id, bytes }))
  }

  /** A connection is over and the peer did not close it itself. */
  #lose(id: ConnectionId, connection: Connection, reason: string): void {
    if (this.#connections.get(id) !== connection) return
    this.#connections.delete(id)
    this.#misunderstandings.onLost(connection.socket, connection.socket instanceof tls.TLSSocket)
    connection.socket.destroy()
    this.#deliver({ kind: 'closed', connection: id, reason })
  }
}

function isClient(port: Port): boolean {
  return port === 'client' || port === 'secureClient'
}
