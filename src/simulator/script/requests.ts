/** What the search and its reports need to know about the decoded requests of a program. */
import { JuteReader } from '../../jute/index.ts'
import {
  keeperErrorName,
  MultiHeader,
  OpCode,
  ReplyHeader,
  ZNODE_WRITES,
} from '../../wire/index.ts'
import type { RequestRecord, TracedOperation } from '../trace/records.ts'

export function isWrite({ type }: RequestRecord): boolean {
  return ZNODE_WRITES.has(type) || type === OpCode.closeSession
}

/** The header of a failed multi says "ok". Its results hold the error, or 0 if rolled back. */
export function errorOfMulti(reply: Uint8Array): string | null {
  const reader = new JuteReader(reply)
  ReplyHeader.read(reader)
  for (;;) {
    const { type, done } = MultiHeader.read(reader)
    if (done || type !== OpCode.error) return null
    const error = reader.int()
    if (error !== 0) return keeperErrorName(error) ?? `${error}`
  }
}

/** Such as `create /orders/ben (persistent sequential)`. A sentence can go on after it. */
export function describeRequest(operation: TracedOperation): string {
  const { op, path, data, mode, watch, version = -1, parts } = operation
  if (parts !== undefined)
    return `${op} of ${parts.map(describeRequest).join(' and ') || 'nothing (a heartbeat)'}`
  // A program calls `create`, whichever version of the operation its client sends.
  const text = op.replace('2', '') + (path ? ` ${path}` : '')
  if (watch) return `${text} (with a watch)`
  if (op === 'setData')
    return `${text}${data ? ` "${data}"` : ''}${version === -1 ? '' : ` (if version ${version})`}`
  if (mode === undefined || mode === 'PERSISTENT' || mode === 'CONTAINER') return text
  return `${text} (${mode.toLowerCase().replaceAll('_', ' ')})`
}
