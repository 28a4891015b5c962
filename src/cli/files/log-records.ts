/** Reads and formats the records of transaction logs. */

import fs from 'node:fs'
import path from 'node:path'
import { escapeControls, formatId, type Zxid } from '../../kernel/index.ts'
import {
  encodeLogRecord,
  LOG_HEADER_LENGTH,
  LogReader,
  putLogHeader,
  RECORD_OVERHEAD,
} from '../../storage/index.ts'
import { decodeTransaction, KeeperErrorCode, type Transaction, type Txn } from '../../wire/index.ts'
import { chunksOf, UnusableFile } from './data-files.ts'

/** The longest plausible transaction, in bytes: more than any `jute.maxbuffer` in use. */
const MAX_LENGTH = 1 << 30

const ERRORS: ReadonlyMap<number, string> = new Map(
  Object.entries(KeeperErrorCode).map(([name, code]) => [code, name]),
)

/** How far past the last readable transaction to search for more, in bytes. */
const MAX_SEARCH_LENGTH = 1 << 26

/** The last byte of every record. */
const END_MARK = encodeLogRecord(new Uint8Array(0)).at(-1)

/** One record of a log. */
export interface LogEntry {
  readonly zxid: Zxid
  /** The serialized transaction. */
  readonly bytes: Uint8Array
  /** The file offset just after the record. */
  readonly end: number
}

/**
 * The records of a log file, oldest first. Throws {@link UnusableFile} on reaching a damaged one.
 */
export function* recordsOf(file: string): Generator<LogEntry> {
  const reader = new LogReader(path.basename(file), true, MAX_LENGTH)
  const chunks = chunksOf(file)
  for (;;) {
    const item = reader.next()
    if (item.kind === 'record') yield item
    else if (item.kind === 'damaged') throw new UnusableFile(item.message)
    else if (item.kind !== 'more') return
    else {
      const { value, done } = chunks.next()
      if (done) reader.finish()
      else reader.push(value)
    }
  }
}

/**
 * Finds an intact transaction after the apparent end of a log, which means that a part of the file
 * was lost. Returns its offset, or null if there is none within 64 MiB. A torn last write does not
 * count.
 * @param end the offset just after the last readable transaction
 */
export function lostBehind(file: string, end: number): number | null {
  const bytes = bytesFrom(file, end)
  for (let at = 0; at + RECORD_OVERHEAD < bytes.length; at++) {
    const length = bytes.readInt32BE(at + 8)
    const next = at + RECORD_OVERHEAD + length
    if (
      length <= 0 ||
      next > bytes.length ||
      bytes[next - 1] !== END_MARK ||
      bytes.readInt32BE(at) !== 0
    )
      continue
    if (
      Buffer.compare(
        encodeLogRecord(bytes.subarray(at + RECORD_OVERHEAD - 1, next - 1)),
        bytes.subarray(at, next),
      ) === 0
    )
      return end + at
  }
  return null
}

/** Reads a bounded part only: a log may not fit into a buffer, and a lost part is short. */
function bytesFrom(file: string, start: number): Buffer {
  const handle = fs.openSync(file, 'r')
  try {
    const bytes = Buffer.alloc(
      Math.min(MAX_SEARCH_LENGTH, Math.max(0, fs.fstatSync(handle).size - start)),
    )
    return bytes.subarray(0, fs.readSync(handle, bytes, 0, bytes.length, start))
  } finally {
    fs.closeSync(handle)
  }
}

/** The bytes of a log file with these records. */
export function* logFileOf(records: Iterable<LogEntry>): Generator<Uint8Array> {
  const header = new Uint8Array(LOG_HEADER_LENGTH)
  putLogHeader(new DataView(header.buffer))
  yield header
  for (const { bytes } of records) yield encodeLogRecord(bytes)
}

/** Formats a record as one line of text. */
export function lineOf({ bytes }: LogEntry): string {
  const { header, txn } = decodeTransaction(bytes)
  const time = new Date(Number(header.time)).toISOString().replace('T', ' ').slice(0, -1)
  const text = escapeControls(describe(txn))
  return `${formatId(header.zxid)}  ${time}  session ${formatId(header.clientId)}  ${text}`
}

/** The whole transaction, for `--json`. */
export function transactionOf({ bytes }: LogEntry): Transaction {
  return decodeTransaction(bytes)
}

function describe(txn: Txn): string {
  switch (txn.kind) {
    case 'create':
    case 'create2':
      return `create ${txn.path} ${sizeOf(txn.data)}${txn.ephemeral ? ', ephemeral' : ''}`
    case 'createContainer':
      return `create ${txn.path} ${sizeOf(txn.data)}, container`
    case 'createTTL':
      return `create ${txn.path} ${sizeOf(txn.data)}, lives ${txn.ttl} ms`
    case 'setData':
    case 'reconfig':
      return `${txn.kind} ${txn.path} ${sizeOf(txn.data)}, version ${txn.version}`
    case 'setACL': {
      const acl = txn.acl?.map(({ perms, id }) => `${id.scheme}:${id.id}:${perms}`).join(' ')
      return `setACL ${txn.path} ${acl}, version ${txn.version}`
    }
    case 'delete':
    case 'deleteContainer':
      return `delete ${txn.path}`
    case 'check':
      return `check ${txn.path}, version ${txn.version}`
    case 'createSession':
      return `the session begins, timeout ${txn.timeOut} ms`
    case 'closeSession':
      return txn.paths2Delete?.length
        ? `the session ends and deletes ${txn.paths2Delete.join(' ')}`
        : 'the session ends'
    case 'error':
      return `refused: ${ERRORS.get(txn.err) ?? `error ${txn.err}`}`
    case 'multi':
      return `multi: ${txn.txns.map(describe).join('; ')}`
  }
}

function sizeOf(data: Uint8Array | null): string {
  return data === null ? 'without data' : `${data.length} bytes`
}
