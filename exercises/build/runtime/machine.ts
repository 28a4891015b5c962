/**
 * Runs a student's program as a machine with the boundary of a real server. So the simulator and
 * the Node host can both drive it, and the simulator's checkers can judge it.
 *
 * The checkers see only what passes through the kit: the disk, the announced role, and the replies.
 * A reply with a zxid shows a client the log up to that zxid, so that much counts as committed.
 */
import { JuteError } from '../../../src/jute/index.ts'
import { formatId, type Now, Prng } from '../../../src/kernel/index.ts'
import type { Observation, Observer, PeerSettings, ServingRole } from '../../../src/peer/index.ts'
import type { HostEffect, HostEvent } from '../../../src/simulator/index.ts'
import type { DiskOperation, DiskResult } from '../../../src/storage/index.ts'
import type { Kit, Link, Message, Program } from '../kit.ts'
import { ClientConnection, type ClientHost } from './client-port.ts'
import { JOURNAL_FILE, Journal, readJournal } from './journal.ts'
import type { LoadedProgram } from './load.ts'
import { Socket } from './socket.ts'
import { PlainTransport, type Serializer, type Transport, type TransportHost } from './transport.ts'
import { encodeTxn } from './txn-codec.ts'
import { ZooKeeperTransport } from './zookeeper-transport.ts'

const TICK = 100
const CONNECT_TIMEOUT = 1000
/** More effects than this in one step come from a loop that does not end. */
const MAX_EFFECTS = 1_000_000

export type MachineSettings = Pick<
  PeerSettings,
  'myid' | 'ensemble' | 'seed' | 'clientPort' | 'clientPortAddress'
>

/** Receives what a diagram of the run shows. */
export interface Tracer {
  message(to: number, message: Message): void
  /** What the kit does. */
  note(text: string): void
  /** What the program prints. */
  log(text: string): void
}

export interface MachineOptions {
  /** From stage 8 on, the servers speak ZooKeeper's own protocols. */
  readonly stage: number
  /** Encodes the messages before stage 8. The default needs Node. */
  readonly serializer?: Serializer
  readonly tracer?: Tracer | undefined
}

export class KitMachine {
  observer: Observer | null = null
  private now: Now = { elapsed: 0, wall: 0 }
  private effects: HostEffect[] = []
  /** Null until the disk has been read. */
  private running: { readonly program: Program; readonly journal: Journal } | null = null
  private role: ServingRole | null = null
  /** The epoch that the checkers know for this role. */
  private epoch = 0n
  /** The last zxid that was shown to a client in this role. */
  private shown = 0n
  private lastConnection = 0
  private lastToken = 0
  private lastSession: bigint
  private readonly sockets = new Map<number, Socket>()
  private readonly diskCallbacks = new Map<number, (result: DiskResult) => void>()
  private readonly id: number
  private readonly servers: readonly number[]
  private readonly random: Prng
  private readonly transport: Transport
  private readonly settings: MachineSettings
  private readonly loaded: LoadedProgram
  private readonly tracer: Tracer | undefined

  constructor(settings: MachineSettings, loaded: LoadedProgram, options: MachineOptions) {
    this.settings = settings
    this.loaded = loaded
    this.tracer = options.tracer
    this.id = Number(settings.myid)
    this.servers = [...(settings.ensemble?.servers.keys() ?? [settings.myid])].map(Number)
    this.random = new Prng(settings.seed)
    this.lastSession = (settings.myid << 56n) | (BigInt(this.random.next()) << 24n)

    const host: TransportHost = {
      id: this.id,
      now: () => this.now.elapsed,
      connect: (to, port) => this.connect(to, port),
      deliver: (from, message) => this.running?.program.onMessage?.(from, message),
    }
    const { ensemble } = settings
    const isReal = options.stage >= 8 && ensemble !== null
    this.transport = isReal
      ? new ZooKeeperTransport(host, ensemble)
      : new PlainTransport(host, options.serializer)
  }

  step(event: HostEvent, now: Now): readonly HostEffect[] {
    this.now = now
    this.effects = []
    try {
      this.handle(event)
    } catch (error) {
      throw this.loaded.withSourceLines(error)
    }
    return this.effects
  }

  private handle(event: HostEvent): void {
    switch (event.kind) {
      case 'start':
        return this.perform({ kind: 'read', file: JOURNAL_FILE }, (result) => this.recover(result))
      case 'stop':
        return this.emit({ kind: 'exit', code: 0, message: 'stopped' })
      case 'listenFailed':
        return this.emit({ kind: 'exit', code: 1, message: event.message })
      case 'disk':
        return this.onDisk(event.token, event.result)
      case 'timeout':
        this.emit({ kind: 'setTimer', timer: 'tick', delay: TICK })
        return this.running?.program.onTick?.()
      case 'turn':
        return this.running?.journal.flush()
      case 'accepted':
        return this.accept(this.newSocket(event.connection, true), event.port)
      case 'connected':
        return this.sockets.get(event.connection)?.onConnected()
      case 'data':
        return this.onData(event.connection, event.bytes)
      case 'closed':
        return this.onClosed(event.connection)
    }
  }

  private emit(effect: HostEffect): void {
    if (effect.kind === 'close') this.sockets.delete(effect.connection)
    if (this.effects.push(effect) > MAX_EFFECTS) {
      throw new Error('one call of your program has sent or written a million things')
    }
  }

  // The disk.

  private perform(operation: DiskOperation, done?: (result: DiskResult) => void): void {
    const token = done === undefined ? 0 : ++this.lastToken
    if (done !== undefined) this.diskCallbacks.set(token, done)
    this.emit({ kind: 'disk', token, operation })
  }

  private onDisk(token: number, result: DiskResult): void {
    if (result.kind === 'failed')
      return this.emit({ kind: 'exit', code: 1, message: result.message })
    const done = this.diskCallbacks.get(token)
    this.diskCallbacks.delete(token)
    done?.(result)
  }

  /** Cuts off a torn record, and syncs: all that the program finds on its disk is durable. */
  private recover(result: DiskResult): void {
    const bytes = result.kind === 'content' ? result.bytes : null
    const contents = readJournal(bytes)
    const torn = (bytes?.subarray(contents.size).findLastIndex((byte) => byte !== 0) ?? -1) + 1
    if (torn > 0) {
      const message = `The journal ends with ${torn} damaged bytes, which are dropped.`
      this.emit({ kind: 'log', level: 'warn', message })
    }

    this.perform({ kind: 'resize', file: JOURNAL_FILE, size: contents.size })
    this.perform({ kind: 'sync', file: JOURNAL_FILE }, () => {
      const journal = new Journal(contents, {
        perform: (operation, done) => this.perform(operation, done),
        observe: (fact) => this.onDiskChange(fact),
        trace: (text) => this.tracer?.note(text),
      })
      this.listen()
      this.emit({ kind: 'setTimer', timer: 'tick', delay: TICK })
      if (this.servers.length === 1) this.announce('standalone', journal)
      const program = this.loaded.start(this.newKit(journal), () => this.random.float())
      this.running = { program, journal }
    })
  }

  // Connections.

  private listen(): void {
    const { clientPortAddress, clientPort } = this.settings
    this.emit({ kind: 'listen', port: 'client', host: clientPortAddress, number: clientPort ?? 0 })
    if (this.servers.length === 1) return
    const { host, quorumPort, electionPort } = this.addressOf(this.id)
    this.emit({ kind: 'listen', port: 'quorum', host, number: quorumPort })
    this.emit({ kind: 'listen', port: 'election', host, number: electionPort })
  }

  private addressOf(id: number) {
    const known = this.servers.includes(id) ? this.settings.ensemble : null
    const address = known?.servers.get(BigInt(id))?.addresses[0]
    if (address !== undefined) return address
    throw new RangeError(`there is no server ${id}: the servers are ${this.servers.join(', ')}`)
  }

  private connect(to: number, port: 'quorumPort' | 'electionPort'): Socket {
    const { host, [port]: number } = this.addressOf(to)
    const connection = --this.lastConnection
    this.emit({ kind: 'connect', connection, host, port: number, timeout: CONNECT_TIMEOUT })
    return this.newSocket(connection, false)
  }

  private newSocket(connection: number, isOpen: boolean): Socket {
    const socket = new Socket(connection, isOpen, (effect) => this.emit(effect))
    this.sockets.set(connection, socket)
    return socket
  }

  private accept(socket: Socket, port: string): void {
    if (port === 'election') this.transport.accept(socket)
    else if (port === 'quorum') this.newLink(socket, null)
    else new ClientConnection(socket, this.clientHost)
  }

  private onData(connection: number, bytes: Uint8Array): void {
    const socket = this.sockets.get(connection)
    if (socket === undefined) return
    socket.input.push(bytes)
    try {
      socket.onData()
    } catch (error) {
      if (!(error instanceof JuteError)) throw error
      this.emit({ kind: 'log', level: 'warn', message: `Closing a connection: ${error.message}` })
      socket.close()
      socket.onClosed()
    }
  }

  private onClosed(connection: number): void {
    const socket = this.sockets.get(connection)
    if (socket === undefined) return
    this.sockets.delete(connection)
    socket.isClosed = true
    socket.onClosed()
  }

  /** `to` is null for a link that a peer has opened: its first message says who the peer is. */
  private newLink(socket: Socket, to: number | null): Link {
    const codec = this.transport.newCodec(to !== null)
    const link = {
      peer: to ?? 0,
      send: (message: Message) => {
        if (socket.isClosed) return
        this.tracer?.message(link.peer, message)
        socket.send(codec.encode(message))
      },
      close: () => socket.close(),
    }
    socket.onClosed = () => link.peer !== 0 && this.running?.program.onLinkClosed?.(link)
    socket.onData = () => {
      while (!socket.isClosed) {
        const next = codec.next(socket)
        if (next === null) return
        link.peer ||= next[0]
        if (!this.servers.includes(link.peer)) throw new JuteError(`unknown server ${link.peer}`)
        this.running?.program.onLinkMessage?.(link, next[1])
      }
    }
    return link
  }

  // What the program sees.

  private newKit(disk: Journal): Kit {
    const clock = () => this.now
    return {
      id: this.id,
      servers: this.servers,
      disk,
      get now() {
        return clock().elapsed
      },
      get timeOfDay() {
        return BigInt(Math.floor(clock().wall))
      },
      connect: (to) => {
        const link = this.newLink(this.connect(to, 'quorumPort'), to)
        this.observer?.({ kind: 'elected', leader: BigInt(to) })
        return link
      },
      send: (to, message) => {
        this.tracer?.message(to, message)
        this.transport.send(to, message)
      },
      announce: (role) => {
        if (this.servers.length > 1) this.announce(role === 'looking' ? null : role, disk)
      },
      log: (value) => {
        const text = String(value)
        this.tracer?.log(text)
        this.emit({ kind: 'log', level: 'info', message: text })
      },
    }
  }

  private readonly clientHost: ClientHost = {
    newSessionId: () => ++this.lastSession,
    newXid: () => -100 - this.random.below(2 ** 30),
    status: () => {
      if (this.role === null) return 'This ZooKeeper instance is not currently serving requests\n'
      return `Zxid: ${formatId(this.running?.journal.lastZxid ?? 0n)}\nMode: ${this.role}\n`
    },
    onRequest: (client, request) => this.running?.program.onRequest(client, request),
    onClosed: (client) => this.running?.program.onClientClosed?.(client),
    onReply: (zxid) => this.onReply(zxid),
  }

  // What the checkers see.

  private announce(role: ServingRole | null, journal: Journal): void {
    if (role === this.role) return
    if (this.role !== null) this.observer?.({ kind: 'stoppedServing' })
    this.role = role
    if (role === null) return
    const epoch = BigInt(journal.currentEpoch)
    this.epoch = epoch
    // A leader that serves has committed its whole log. A follower may not have.
    this.shown = role === 'follower' ? journal.snapshot.zxid : journal.lastZxid
    if (role === 'leader') this.observer?.({ kind: 'established', epoch })
    this.observer?.({ kind: 'serving', role, epoch, zxid: this.shown })
  }

  private onDiskChange(fact: Observation): void {
    if (this.observer === null) return
    if (fact.kind === 'restored' && this.role !== null) {
      throw new Error(
        "disk.install is only for a leader's snapshot, while a follower joins. The grader " +
          'compares replies with the log, so a server must not shorten its own log',
      )
    }
    this.observer(fact)
    // A follower may serve what is committed before it has set currentEpoch.
    const isEpoch = fact.kind === 'epochWritten' && fact.file === 'currentEpoch'
    if (!isEpoch || this.role !== 'follower' || fact.epoch <= this.epoch) return
    this.epoch = fact.epoch
    this.observer({ kind: 'serving', role: this.role, epoch: this.epoch, zxid: this.shown })
  }

  private onReply(zxid: bigint): void {
    if (this.role === null) {
      throw new Error(
        "client.reply: this server has not announced itself as 'leader' or 'follower'. " +
          'Until it has, it must close the connection of each client',
      )
    }
    if (zxid <= this.shown || this.running === null) return
    const { log } = this.running.journal
    for (const txn of log.slice(log.findLastIndex((old) => old.zxid <= this.shown) + 1)) {
      if (txn.zxid > zxid) break
      this.shown = txn.zxid
      this.observer?.({ kind: 'applied', zxid: txn.zxid, bytes: encodeTxn(txn) })
    }
  }
}
