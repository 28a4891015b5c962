/** Decodes the packets of one client connection into records. */
import { type Codec, JuteReader } from '../../jute/index.ts'
import { fromUtf8 } from '../../kernel/index.ts'
import {
  ConnectRequest,
  ConnectResponse,
  CreateMode,
  CreateRequest,
  EventType,
  GetChildren2Response,
  GetDataResponse,
  keeperErrorName,
  MultiHeader,
  OpCode,
  PathWatchRequest,
  ReplyHeader,
  RequestHeader,
  SetDataRequest,
  SetWatches,
  SetWatches2,
  WatcherEvent,
  XID_NOTIFICATION,
  XID_PING,
} from '../../wire/index.ts'
import type { ClientRecord, ReplyRecord, TracedOperation } from './records.ts'

/** Longer data is abbreviated. */
const DATA_MAX = 24

const opNames = new Map<number, string>(Object.entries(OpCode).map(([name, code]) => [code, name]))
const eventNames = new Map<number, string>(
  Object.entries(EventType).map(([name, code]) => [code, name]),
)
const modeNames = new Map<number, string>(
  Object.entries(CreateMode).map(([name, code]) => [code, name]),
)

/** Operations whose path is missing or meaningless. */
const PATHLESS = new Set<number>([OpCode.ping, OpCode.closeSession, OpCode.auth, OpCode.whoAmI])
/** Operations of a multi in which a version follows the decoded fields. */
const VERSIONED = new Set<number>([OpCode.delete, OpCode.check])
const READS = new Set<number>([
  OpCode.exists,
  OpCode.getData,
  OpCode.getChildren,
  OpCode.getChildren2,
])

export class ClientTalk {
  /** The opcodes of the unanswered requests, by xid. */
  private readonly asked = new Map<number, number>()
  private greeted = false
  private welcomed = false

  request(frame: Uint8Array): ClientRecord {
    const reader = new JuteReader(frame)
    if (!this.greeted) {
      this.greeted = true
      return { kind: 'connect', sessionId: ConnectRequest.read(reader).sessionId }
    }
    const { xid, type } = RequestHeader.read(reader)
    this.asked.set(xid, type)
    return { kind: 'request', xid, type, ...operationOf(type, reader) }
  }

  reply(frame: Uint8Array): ClientRecord {
    const reader = new JuteReader(frame)
    if (!this.welcomed) {
      this.welcomed = true
      const { timeOut, sessionId } = ConnectResponse.read(reader)
      return timeOut > 0 ? { kind: 'connected', sessionId } : { kind: 'expired' }
    }

    const { xid, zxid, err } = ReplyHeader.read(reader)
    if (xid === XID_PING) return { kind: 'pong' }
    if (xid === XID_NOTIFICATION) {
      const { type, path } = WatcherEvent.read(reader)
      return { kind: 'event', type: eventNames.get(type) ?? `${type}`, path: `${path}` }
    }

    const type = this.asked.get(xid)
    this.asked.delete(xid)
    const header = { kind: 'reply', xid, zxid, err } as const
    if (err === 0) return { ...header, error: null, ...resultOf(type, reader) }
    return { ...header, error: keeperErrorName(err) ?? `${err}` }
  }
}

export function opNameOf(type: number): string {
  return opNames.get(type) ?? 'unknown'
}

function operationOf(type: number, reader: JuteReader): TracedOperation {
  const op = opNameOf(type)
  if (PATHLESS.has(type)) return { op }

  const read = <T>(codec: Codec<T>) => codec.read(reader)
  if (READS.has(type)) {
    const { path, watch } = read(PathWatchRequest)
    return { op, path: `${path}`, watch }
  }
  if (type === OpCode.multi || type === OpCode.multiRead) return { op, parts: partsIn(reader) }
  if (type === OpCode.create || type === OpCode.create2 || type === OpCode.createContainer) {
    const { path, data, flags } = read(CreateRequest)
    return { op, path: `${path}`, data: textOf(data), mode: modeNames.get(flags) ?? `${flags}` }
  }
  if (type === OpCode.setData) {
    const { path, data, version } = read(SetDataRequest)
    return { op, path: `${path}`, data: textOf(data), version }
  }
  if (type === OpCode.setWatches || type === OpCode.setWatches2) {
    const { relativeZxid, ...lists } =
      type === OpCode.setWatches ? read(SetWatches) : read(SetWatches2)
    return { op, watches: { since: relativeZxid, paths: Object.values(lists).flat().map(String) } }
  }
  return { op, path: reader.ustring() ?? '' }
}

function partsIn(reader: JuteReader): TracedOperation[] {
  const parts: TracedOperation[] = []
  for (
    let { type, done } = MultiHeader.read(reader);
    !done;
    { type, done } = MultiHeader.read(reader)
  ) {
    parts.push(operationOf(type, reader))
    if (type === OpCode.createTTL) return [...parts, { op: '…' }]
    if (VERSIONED.has(type)) reader.int()
  }
  return parts
}

/** Decodes the body of a successful reply to a request of this type. */
function resultOf(type: number | undefined, reader: JuteReader): Partial<ReplyRecord> {
  if (type === OpCode.getData) return { data: textOf(GetDataResponse.read(reader).data) }
  if (type === OpCode.getChildren2) return { children: GetChildren2Response.read(reader).children }
  return type === OpCode.create2 && reader.remaining > 0 ? { path: reader.ustring() ?? '' } : {}
}

function textOf(data: Uint8Array | null): string {
  if (data === null) return ''
  return `${fromUtf8(data.subarray(0, DATA_MAX))}${data.length > DATA_MAX ? '…' : ''}`
}
