/** ZooKeeper's client protocol, as the kit's requests and results. */
import { bytesWritten, JuteReader, type JuteWriter } from '../../../src/jute/index.ts'
import { copyBytes, utf8, validatePath } from '../../../src/kernel/index.ts'
import { framed } from '../../../src/peer/frames.ts'
import { checkPassword, generatePassword } from '../../../src/sessions/index.ts'
import * as wire from '../../../src/wire/index.ts'
import type { Client, EventType, Request, Result } from '../kit.ts'
import type { Socket } from './socket.ts'

const { OpCode, CreateMode } = wire

/** ZooKeeper's default limits, for a request in bytes and for a session's timeout in ms. */
const MAX_REQUEST_LENGTH = 0xfffff
const MIN_TIMEOUT = 4000
const MAX_TIMEOUT = 40_000
/** A four-letter word looks like a frame of at least this length. The kit knows only `srvr`. */
const FIRST_WORD = 0x61616161
const SRVR = 0x73727672

export interface ClientHost {
  newSessionId(): bigint
  /** An xid for a connect request, which has none on the wire. */
  newXid(): number
  /** The answer to `srvr`. */
  status(): string
  onRequest(client: Client, request: Request): void
  onClosed(client: Client): void
  /** A client is about to see the state at this zxid. */
  onReply(zxid: bigint): void
}

export class ClientConnection implements Client {
  session = 0n
  /** The opcodes of the unanswered requests, by xid. Two opcodes can be one `op` of the kit. */
  private readonly opcodes = new Map<number, number>()
  private readOnly: boolean | undefined
  private readonly socket: Socket
  private readonly host: ClientHost

  constructor(socket: Socket, host: ClientHost) {
    this.socket = socket
    this.host = host
    socket.onData = () => this.onData()
    socket.onClosed = () => this.session !== 0n && host.onClosed(this)
  }

  reply(request: Request, zxid: bigint, result: Result = {}): void {
    if (this.socket.isClosed) return
    if (typeof zxid !== 'bigint') {
      throw new TypeError(`client.reply: the zxid must be a bigint such as 0n, but it is ${zxid}`)
    }

    const { error } = result
    if (request.op === 'createSession' || request.op === 'resumeSession') {
      // A connect response has one way to refuse: a timeout of 0, which means "expired".
      if (error !== undefined) return this.sendConnectResponse(0n, 0)
      this.host.onReply(zxid)
      return this.sendConnectResponse(this.session, request.timeout)
    }

    const err = error === undefined ? 0 : wire.KeeperErrorCode[error]
    if (err === undefined) throw new TypeError(`client.reply: there is no error called ${error}`)
    const opcode = this.opcodes.get(request.xid)
    this.opcodes.delete(request.xid)
    this.host.onReply(zxid)
    this.send((writer) => {
      wire.ReplyHeader.write(writer, { xid: request.xid, zxid, err })
      if (err === 0) writeResult(writer, request, opcode, result)
    })
  }

  notify(type: EventType, path: string): void {
    this.send((writer) => {
      const state = wire.KeeperState.SyncConnected
      wire.ReplyHeader.write(writer, { xid: wire.XID_NOTIFICATION, zxid: -1n, err: 0 })
      wire.WatcherEvent.write(writer, { type: wire.EventType[type], state, path })
    })
  }

  close(): void {
    this.socket.close()
  }

  private onData(): void {
    const { socket } = this
    const first = socket.input.peekInt() ?? 0
    if (this.session === 0n && first >= FIRST_WORD) {
      if (first === SRVR) socket.send(utf8(this.host.status()))
      return socket.close()
    }
    while (!socket.isClosed) {
      const frame = socket.input.frame(MAX_REQUEST_LENGTH)
      if (frame === null) return
      const reader = new JuteReader(copyBytes(frame))
      if (this.session === 0n) this.onConnect(wire.ConnectRequest.read(reader))
      else {
        const { xid, type } = wire.RequestHeader.read(reader)
        this.opcodes.set(xid, type)
        this.host.onRequest(this, readRequest(xid, type, reader))
      }
    }
  }

  private onConnect(request: wire.ConnectRequest): void {
    const { sessionId, passwd, lastZxidSeen } = request
    const timeout = Math.min(MAX_TIMEOUT, Math.max(MIN_TIMEOUT, request.timeOut))
    const xid = this.host.newXid()
    this.readOnly = request.readOnly === undefined ? undefined : false
    if (sessionId === 0n) {
      this.session = this.host.newSessionId()
      this.host.onRequest(this, { op: 'createSession', xid, timeout })
    } else if (checkPassword(sessionId, passwd)) {
      this.session = sessionId
      this.host.onRequest(this, { op: 'resumeSession', xid, timeout, lastZxidSeen })
    } else {
      this.sendConnectResponse(0n, 0)
      this.close()
    }
  }

  private sendConnectResponse(sessionId: bigint, timeOut: number): void {
    const passwd = sessionId === 0n ? new Uint8Array(16) : generatePassword(sessionId)
    const response = { protocolVersion: 0, timeOut, sessionId, passwd, readOnly: this.readOnly }
    this.send((writer) => wire.ConnectResponse.write(writer, response))
  }

  private send(write: (writer: JuteWriter) => void): void {
    this.socket.send(framed(bytesWritten(write)))
  }
}

/** Reads the body of a request. The result keeps views of the reader's bytes. */
export function readRequest(xid: number, opcode: number, reader: JuteReader): Request {
  const request = readUnchecked(xid, opcode, reader)
  if (!('path' in request)) return request
  const path = request.op === 'create' && request.sequential ? `${request.path}0` : request.path
  const isBad = validatePath(path) !== null || (request.op === 'delete' && path === '/')
  return isBad ? { op: 'invalid', xid, error: 'BADARGUMENTS' } : request
}

function readUnchecked(xid: number, opcode: number, reader: JuteReader): Request {
  switch (opcode) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer: {
      const { path, data, flags } = wire.CreateRequest.read(reader)
      // Lock recipes create containers. Here a container is a persistent znode, and never goes.
      if (flags < 0 || flags > CreateMode.CONTAINER) break
      const ephemeral = (flags & CreateMode.EPHEMERAL) !== 0
      const sequential = (flags & CreateMode.PERSISTENT_SEQUENTIAL) !== 0
      return { op: 'create', xid, path, data: data ?? new Uint8Array(), sequential, ephemeral }
    }
    case OpCode.setData: {
      const { path, data, version } = wire.SetDataRequest.read(reader)
      return { op: 'setData', xid, path, data: data ?? new Uint8Array(), version }
    }
    case OpCode.delete:
      return { op: 'delete', xid, ...wire.DeleteRequest.read(reader) }
    case OpCode.sync:
      return { op: 'sync', xid, ...wire.SyncRequest.read(reader) }
    case OpCode.exists:
      return { op: 'exists', xid, ...wire.PathWatchRequest.read(reader) }
    case OpCode.getData:
      return { op: 'getData', xid, ...wire.PathWatchRequest.read(reader) }
    case OpCode.getChildren:
    case OpCode.getChildren2:
      return { op: 'getChildren', xid, ...wire.PathWatchRequest.read(reader) }
    case OpCode.setWatches:
    case OpCode.setWatches2: {
      const { relativeZxid: lastZxidSeen, ...watches } = wire.SetWatches.read(reader)
      return { op: 'setWatches', xid, lastZxidSeen, ...watches }
    }
    case OpCode.ping:
      return { op: 'ping', xid }
    case OpCode.closeSession:
      return { op: 'closeSession', xid }
  }
  return { op: 'invalid', xid, error: 'UNIMPLEMENTED' }
}

function writeResult(
  writer: JuteWriter,
  request: Request,
  opcode: number | undefined,
  result: Result,
): void {
  const need = <K extends keyof Result>(field: K): NonNullable<Result[K]> => {
    const value = result[field]
    if (value !== undefined) return value
    throw new TypeError(`client.reply: the result of ${request.op} needs the field ${field}`)
  }

  const { op } = request
  if (op === 'sync') writer.ustring(request.path)
  if (op === 'create') writer.ustring(need('path'))
  if (op === 'getData') writer.buffer(need('data'))
  if (op === 'getChildren') wire.GetChildrenResponse.write(writer, { children: need('children') })

  if (!['create', 'exists', 'getData', 'getChildren', 'setData'].includes(op)) return
  const stat = { ...need('stat'), aversion: 0 }
  for (const field of ['czxid', 'ctime', 'mzxid', 'mtime', 'pzxid', 'ephemeralOwner'] as const) {
    if (typeof stat[field] === 'bigint') continue
    throw new TypeError(`client.reply: stat.${field} must be a bigint, but it is ${stat[field]}`)
  }
  if (opcode !== OpCode.create && opcode !== OpCode.getChildren) wire.Stat.write(writer, stat)
}
