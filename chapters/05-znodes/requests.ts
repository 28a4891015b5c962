/**
 * A short notation for requests, with functions that encode and format requests and transactions.
 */
import { type Codec, encode, JuteWriter } from '../../src/jute/index.ts'
import { fromUtf8, utf8 } from '../../src/kernel/index.ts'
import {
  type ACL,
  CreateMode,
  CreateRequest,
  CreateTTLRequest,
  DeleteRequest,
  keeperErrorName,
  MultiHeader,
  OPEN_ACL_UNSAFE,
  OpCode,
  SetACLRequest,
  SetDataRequest,
  type Txn,
} from '../../src/wire/index.ts'

/** A client's request. Data is text, or null for a znode without data. */
export type Request =
  | {
      readonly op: 'create'
      readonly path: string
      readonly data: string | null
      readonly mode?: keyof typeof CreateMode
      /** How long the node may go unchanged, in ms; for the modes with TTL. */
      readonly ttl?: number
      readonly acl?: readonly ACL[]
    }
  | {
      readonly op: 'setData'
      readonly path: string
      readonly data: string
      readonly version: number
    }
  | { readonly op: 'delete'; readonly path: string; readonly version: number }
  | {
      readonly op: 'setACL'
      readonly path: string
      readonly acl: readonly ACL[]
      readonly version: number
    }
  /** Made by the server itself, when a container is empty or a TTL has expired. */
  | { readonly op: 'deleteContainer'; readonly path: string }
  | { readonly op: 'closeSession' }
  | { readonly op: 'multi'; readonly of: readonly Exclude<Request, { op: 'multi' }>[] }

/** Returns the request's opcode and its encoded record. */
export function encodeRequest(request: Request): {
  readonly type: number
  readonly payload: Uint8Array
} {
  switch (request.op) {
    case 'create': {
      const { path, mode = 'PERSISTENT', acl = OPEN_ACL_UNSAFE } = request
      const record = {
        path,
        data: request.data === null ? null : utf8(request.data),
        acl,
        flags: CreateMode[mode],
      }
      if (request.ttl !== undefined)
        return of(OpCode.createTTL, CreateTTLRequest, { ...record, ttl: BigInt(request.ttl) })
      return of(
        mode === 'CONTAINER' ? OpCode.createContainer : OpCode.create2,
        CreateRequest,
        record,
      )
    }
    case 'setData':
      return of(OpCode.setData, SetDataRequest, { ...request, data: utf8(request.data) })
    case 'delete':
      return of(OpCode.delete, DeleteRequest, request)
    case 'setACL':
      return of(OpCode.setACL, SetACLRequest, request)
    case 'deleteContainer':
      return { type: OpCode.deleteContainer, payload: utf8(request.path) }
    case 'closeSession':
      return { type: OpCode.closeSession, payload: new Uint8Array(0) }
    case 'multi':
      return { type: OpCode.multi, payload: encodeMulti(request.of.map(encodeRequest)) }
  }
}

/** A request in a few words. */
export function formatRequest(request: Request): string {
  switch (request.op) {
    case 'create':
      return `create ${request.path}${quoted(request.data)}${kindOf(request.mode)}`
    case 'setData':
      return `setData ${request.path}${quoted(request.data)}${ifVersion(request.version)}`
    case 'delete':
      return `delete ${request.path}${ifVersion(request.version)}`
    case 'setACL':
    case 'deleteContainer':
      return `${request.op} ${request.path}`
    case 'closeSession':
      return request.op
    case 'multi':
      return `multi (${request.of.map(formatRequest).join('; ')})`
  }
}

/** A transaction in a few words. */
export function formatTxn(txn: Txn): string {
  switch (txn.kind) {
    case 'create':
    case 'create2':
    case 'createContainer':
    case 'createTTL':
      return `${txn.kind} ${txn.path}${quoted(textOf(txn.data))}`
    case 'setData':
      return `setData ${txn.path}${quoted(textOf(txn.data))}, version ${txn.version}`
    case 'multi':
      return `multi (${txn.txns.map(formatTxn).join('; ')})`
    case 'error':
      return `error ${keeperErrorName(txn.err) ?? txn.err}`
    default:
      return 'path' in txn ? `${txn.kind} ${txn.path}` : txn.kind
  }
}

/** Bytes as text; null for none. */
export function textOf(data: Uint8Array | null): string | null {
  return data === null ? null : fromUtf8(data)
}

/** Returns `ok`, or the name of the KeeperException. */
export function formatCode(code: number): string {
  return code === 0 ? 'ok' : (keeperErrorName(code) ?? `error ${code}`)
}

function of<T>(
  type: number,
  codec: Codec<T>,
  record: T,
): { readonly type: number; readonly payload: Uint8Array } {
  return { type, payload: encode(codec, record) }
}

function encodeMulti(
  parts: readonly { readonly type: number; readonly payload: Uint8Array }[],
): Uint8Array {
  const writer = new JuteWriter()
  for (const { type, payload } of parts) {
    MultiHeader.write(writer, { type, done: false, err: -1 })
    writer.raw(payload)
  }
  MultiHeader.write(writer, { type: -1, done: true, err: -1 })
  return writer.finish()
}

function quoted(text: string | null): string {
  return text === null || text === '' ? '' : ` "${text}"`
}

function ifVersion(version: number): string {
  return version === -1 ? '' : `, if version ${version}`
}

function kindOf(mode: keyof typeof CreateMode = 'PERSISTENT'): string {
  return mode === 'PERSISTENT'
    ? ''
    : `, ${mode.toLowerCase().replaceAll('_', ' ').replace('persistent ', '')}`
}
