/**
 * A bare connection to a server. A client library hides what some scenes need to see: it pings, it
 * reconnects, and it drops events for which it has no watch. This sends only what the script says.
 */
import { bytesWritten, JuteError, JuteReader, type JuteWriter } from '../../../src/jute/index.ts'
import { ascending, copyBytes, type Millis } from '../../../src/kernel/index.ts'
import { framed } from '../../../src/peer/frames.ts'
import { generatePassword } from '../../../src/sessions/index.ts'
import type {
  ClientRequest,
  Ensemble,
  HostEffect,
  HostEvent,
  ServerAddress,
} from '../../../src/simulator/index.ts'
import * as wire from '../../../src/wire/index.ts'
import { Socket } from '../runtime/socket.ts'
import { Call, type Reply, type Script, Sender } from './call.ts'

const { OpCode } = wire

/** So long that the session does not expire in the middle of a scene that has forgotten it. */
const LONG_TIMEOUT: Millis = 40_000
const MAX_REPLY_LENGTH = 1 << 20
const LOST: Reply = { outcome: 'unknown', error: 0, zxid: -1n, place: -1, answer: {} }
const EVENT_NAMES = new Map<number, string>(
  Object.entries(wire.EventType).map(([name, type]) => [type, name]),
)

export interface ConnectOptions {
  /** Resumes this session, instead of creating one. */
  readonly session?: bigint
  readonly timeout?: Millis
  readonly lastZxidSeen?: bigint
}

/** The machine that holds all bare connections of one client. */
export class ClientHost {
  readonly name: string
  readonly ensemble: Ensemble
  private readonly sockets: Socket[] = []
  private effects: HostEffect[] = []

  constructor(name: string, ensemble: Ensemble) {
    this.name = name
    this.ensemble = ensemble
  }

  open({ host, port }: ServerAddress): Socket {
    const connection = -(this.sockets.length + 1)
    const socket = new Socket(connection, false, (effect) => this.emit(effect))
    this.sockets.push(socket)
    this.emit({ kind: 'connect', connection, host, port, timeout: 1000 })
    return socket
  }

  step(event: HostEvent): readonly HostEffect[] {
    const socket = 'connection' in event ? this.sockets[-event.connection - 1] : undefined
    if (event.kind === 'connected') socket?.onConnected()
    if (event.kind === 'closed' && socket !== undefined) {
      socket.isClosed = true
      socket.onClosed()
    }
    // A reply can arrive between the script's disconnect and the event that carries it out.
    if (event.kind === 'data' && socket?.isClosed === false) {
      socket.input.push(event.bytes)
      socket.onData()
    }

    const { effects } = this
    this.effects = []
    return effects
  }

  /** The script runs between two events, so an effect needs an event that carries it out. */
  private emit(effect: HostEffect): void {
    this.effects.push(effect)
    this.ensemble.world.inject(this.name, { kind: 'timeout', timer: 'script' })
  }
}

interface Pending {
  readonly xid: number
  readonly opcode: number
  readonly title: string
  reply?: Reply
}

export class Connection extends Sender {
  readonly server: string
  readonly timeout: Millis
  /** The request that creates or resumes the session. */
  readonly opening: Call
  session: bigint
  lastZxidSeen: bigint
  /** The position of its latest event among all replies and events. */
  lastEventPlace = -1
  private events: string[] = []
  private readonly pending: Pending[] = []
  private readonly socket: Socket
  private readonly script: Script
  private readonly host: ClientHost
  private lastXid: number

  constructor(script: Script, host: ClientHost, address: ServerAddress, options: ConnectOptions) {
    super(host.name)
    const { session = 0n, timeout = LONG_TIMEOUT, lastZxidSeen = 0n } = options
    this.server = address.name
    this.timeout = timeout
    this.session = session
    this.lastZxidSeen = lastZxidSeen
    this.script = script
    this.host = host
    // The stages let a program find a request by session and xid, so no xid may repeat.
    this.lastXid = session === 0n ? 0 : 100 * Math.ceil(host.ensemble.world.now)

    this.socket = host.open(address)
    this.socket.onData = () => this.onData()
    this.socket.onClosed = () => this.loseReplies()

    const title = `${this.name}'s ${session === 0n ? 'createSession' : 'resumeSession'}`
    const passwd = session === 0n ? new Uint8Array(16) : generatePassword(session)
    const request = { protocolVersion: 0, lastZxidSeen, timeOut: timeout, sessionId: session }
    this.opening = this.call({ xid: 0, opcode: OpCode.createSession, title }, (writer) =>
      wire.ConnectRequest.write(writer, { ...request, passwd, readOnly: false }),
    )
  }

  get isClosed(): boolean {
    return this.socket.isClosed
  }

  get inFlight(): number {
    return this.pending.length
  }

  /** The watch events since the last call, such as `NodeDeleted /a`, in alphabetical order. */
  takeEvents(): string[] {
    const { events } = this
    this.events = []
    return events.sort(ascending)
  }

  /** Closes the connection, and not the session. */
  disconnect(): void {
    this.socket.close()
    this.loseReplies()
  }

  send(request: ClientRequest): Call {
    const opcode = request.kind === 'create' ? OpCode.create2 : OpCode[request.kind]
    return this.request(this.titleOf(request), opcode, (writer) => writeBody(writer, request))
  }

  ping(): Call {
    return this.request(`${this.name}'s ping`, OpCode.ping, () => undefined)
  }

  /** An empty multi: an operation that the kit leaves out. */
  multi(): Call {
    return this.request(`${this.name}'s multi`, OpCode.multi, (writer) =>
      wire.MultiHeader.write(writer, { type: -1, done: true, err: -1 }),
    )
  }

  setWatches(watches: wire.SetWatches): Call {
    return this.request(`${this.name}'s setWatches`, OpCode.setWatches, (writer) =>
      wire.SetWatches.write(writer, watches),
    )
  }

  private request(title: string, opcode: number, write: (writer: JuteWriter) => void): Call {
    const xid = opcode === OpCode.ping ? wire.XID_PING : ++this.lastXid
    return this.call({ xid, opcode, title }, (writer) => {
      wire.RequestHeader.write(writer, { xid, type: opcode })
      write(writer)
    })
  }

  private call(pending: Pending, write: (writer: JuteWriter) => void): Call {
    this.pending.push(pending)
    this.socket.send(framed(bytesWritten(write)))
    if (this.isClosed) this.loseReplies()
    return new Call(this.script, pending.title, () => pending.reply)
  }

  private loseReplies(): void {
    for (const pending of this.pending.splice(0)) pending.reply = LOST
  }

  private onData(): void {
    const { history, world } = this.host.ensemble
    try {
      for (;;) {
        const frame = this.socket.input.frame(MAX_REPLY_LENGTH)
        if (frame === null) return
        this.onFrame(new JuteReader(copyBytes(frame)), history.nextPlace())
      }
    } catch (error) {
      if (!(error instanceof JuteError)) throw error
      history.protocolErrors.push({ at: world.now, client: this.name, what: error.message })
    }
  }

  private onFrame(reader: JuteReader, place: number): void {
    const [next] = this.pending
    const settle = (error: number, zxid: bigint, answer: Reply['answer'] = {}) => {
      const outcome = error === 0 ? 'ok' : 'failed'
      this.pending.shift()!.reply = { outcome, error, zxid, place, answer }
    }

    if (next?.opcode === OpCode.createSession) {
      const { sessionId, timeOut } = wire.ConnectResponse.read(reader)
      if (timeOut > 0) this.session = sessionId
      return settle(timeOut > 0 ? 0 : wire.KeeperErrorCode.SESSIONEXPIRED, 0n)
    }

    const { xid, zxid, err } = wire.ReplyHeader.read(reader)
    if (xid === wire.XID_NOTIFICATION) {
      const { type, path } = wire.WatcherEvent.read(reader)
      this.lastEventPlace = place
      return void this.events.push(`${EVENT_NAMES.get(type)} ${path}`)
    }

    if (next?.xid !== xid) {
      const due = next === undefined ? 'no reply is due' : `the reply to ${next.title} is due`
      throw new JuteError(
        `it replies to ${xid === wire.XID_PING ? 'a ping' : `xid ${xid}`}, but ${due}`,
      )
    }

    if (zxid > this.lastZxidSeen) this.lastZxidSeen = zxid
    settle(err, zxid, err === 0 ? readAnswer(reader, next.opcode) : {})
  }
}

function readAnswer(reader: JuteReader, opcode: number): Reply['answer'] {
  if (opcode === OpCode.create2) return wire.Create2Response.read(reader)
  if (opcode === OpCode.getData) return wire.GetDataResponse.read(reader)
  if (opcode === OpCode.getChildren2) return wire.GetChildren2Response.read(reader)
  const hasStat = opcode === OpCode.exists || opcode === OpCode.setData
  return hasStat ? { stat: wire.Stat.read(reader) } : {}
}

function writeBody(writer: JuteWriter, request: ClientRequest): void {
  switch (request.kind) {
    case 'create': {
      const acl = wire.OPEN_ACL_UNSAFE
      return wire.CreateRequest.write(writer, { ...request, acl, flags: request.mode })
    }
    case 'setData':
      return wire.SetDataRequest.write(writer, request)
    case 'delete':
      return wire.DeleteRequest.write(writer, request)
    case 'sync':
      return wire.SyncRequest.write(writer, request)
    case 'closeSession':
      return
    default:
      return wire.PathWatchRequest.write(writer, { ...request, watch: request.watch === true })
  }
}
