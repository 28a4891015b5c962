/**
 * Reads committed transactions back from the log. This serves a learner that is too far behind for
 * the leader's memory, but not so far that a snapshot would be cheaper.
 * Source: `ZKDatabase.getProposalsFromTxnLog`, `calculateTxnLogSizeLimit`.
 */
import { DEFAULT_MAX_LENGTH } from '../jute/index.ts'
import { assert, formatId, type Machine, type Zxid } from '../kernel/index.ts'
import type { DiskEffect, DiskFile, DiskOperation, DiskResult } from './disk.ts'
import { logFilesFrom, type NamedFile, snapshotFiles } from './file-names.ts'
import { dataLength, READ_LENGTH } from './reading.ts'
import { LogReader } from './txn-log.ts'

/** Under heavy writes, a chunk grows up to this many bytes. */
const MAX_READ_LENGTH = 32 << 20
/** If this many bytes of a log are zeros, they are taken for its preallocated end. */
const PROBE_LENGTH = 512

type Txn = { readonly zxid: Zxid; readonly bytes: Uint8Array }

/** Plain data: the range to read, and the progress so far. */
export interface LogRangeState {
  readonly from: Zxid
  readonly upTo: Zxid
  readonly snapshotSizeFactor: number
  readonly maxLength: number
  phase: 'listing' | 'measuring' | 'reading' | 'paused' | 'over'
  /** Log files that have not been read, the next one last. */
  logs: NamedFile[]
  /** The most bytes of records that the files may hold. */
  sizeLimit: number
  /** For each file in `logs`: its records end between these two offsets. */
  sizes: { readonly name: string; low: number; high: number }[]
  file: NamedFile | null
  reader: LogReader | null
  offset: number
  readLength: number
  loggedBytes: number
  /** Whether the first record has been seen. */
  begun: boolean
  token: number
}

export type LogRangeEvent =
  /**
   * `continue` requests the next chunk. `loggedBytes` is a running total of the bytes that the
   * server has logged.
   */
  | { readonly kind: 'start' | 'continue'; readonly loggedBytes?: number }
  | { readonly kind: 'disk'; readonly token: number; readonly result: DiskResult }

export type LogRangeEffect =
  | DiskEffect
  /** The next transactions of the range, oldest first. More follow after `continue`. */
  | { readonly kind: 'txns'; readonly txns: readonly Txn[] }
  /** The log has no more transactions of the range. It may have ended before `upTo`. */
  | { readonly kind: 'rangeEnd' }
  /** The log does not reach back far enough, is too long, or is damaged. */
  | { readonly kind: 'unusable'; readonly reason: string }

/**
 * Reads the transactions `from` to `upTo`, both included. The log must reach back to `from`. The
 * records in the files may be `snapshotSizeFactor` times as long as the newest snapshot, or of any
 * length if the factor is 0. For `maxLength`, see {@link LogReader}.
 */
export function newLogRange(
  from: Zxid,
  upTo: Zxid,
  snapshotSizeFactor: number,
  maxLength = DEFAULT_MAX_LENGTH,
): LogRangeState {
  return {
    from,
    upTo,
    snapshotSizeFactor,
    maxLength,
    phase: 'listing',
    logs: [],
    sizeLimit: 0,
    sizes: [],
    file: null,
    reader: null,
    offset: 0,
    readLength: READ_LENGTH,
    loggedBytes: 0,
    begun: false,
    token: 0,
  }
}

/** The machine holds one chunk of the log in memory at a time. */
export const logRange: Machine<LogRangeState, LogRangeEvent, LogRangeEffect> = {
  step(state, event) {
    if (event.kind === 'disk') return onDisk(state, event.token, event.result)
    const growth = (event.loggedBytes ?? 0) - state.loggedBytes
    state.loggedBytes += growth
    if (event.kind === 'start') return [ask(state, { kind: 'list' })]
    if (state.phase !== 'paused') return []
    // The reader must be faster than the writer, or the learner would never catch up.
    state.readLength = Math.min(READ_LENGTH + 2 * growth, MAX_READ_LENGTH)
    return readChunk(state)
  },
}

function onDisk(state: LogRangeState, token: number, result: DiskResult): LogRangeEffect[] {
  if (result.kind === 'failed') return unusable(state, result.message)
  if (token !== state.token || state.phase === 'over') return []
  if (state.phase === 'listing') {
    assert(result.kind === 'listing', 'a list is answered by a listing')
    return onListing(state, result.files)
  }
  assert(result.kind === 'content', 'a read is answered by content')
  const bytes = result.bytes ?? new Uint8Array(0)
  return state.phase === 'measuring' ? onProbe(state, bytes) : onChunk(state, bytes)
}

function onListing(state: LogRangeState, files: readonly DiskFile[]): LogRangeEffect[] {
  const logs = logFilesFrom(files, state.from).filter(({ zxid }) => zxid <= state.upTo)
  state.logs = logs.reverse()
  state.sizes = logs.map(({ name, size }) => ({ name, low: 0, high: size }))
  state.sizeLimit = (snapshotFiles(files).at(-1)?.size ?? 0) * state.snapshotSizeFactor
  return state.sizeLimit > 0 ? measure(state) : readNextLog(state)
}

/**
 * Decides whether the logs are too long. The size of a file says little, because most of it may be
 * preallocated zeros. So a binary search looks for the end of the records, until the answer is
 * clear.
 */
function measure(state: LogRangeState): LogRangeEffect[] {
  const { sizes, sizeLimit } = state
  if (sizes.reduce((sum, { high }) => sum + high, 0) <= sizeLimit) return readNextLog(state)
  const open = sizes.sort((a, b) => b.high - b.low - (a.high - a.low))[0]
  const isTooLong = sizes.reduce((sum, { low }) => sum + low, 0) > sizeLimit
  if (isTooLong || open === undefined || open.high - open.low <= PROBE_LENGTH)
    return unusable(state, `the log to read has more than ${Math.floor(sizeLimit)} bytes`)
  state.phase = 'measuring'
  state.offset = Math.floor((open.low + open.high) / 2)
  return [ask(state, { kind: 'read', file: open.name, offset: state.offset, length: PROBE_LENGTH })]
}

function onProbe(state: LogRangeState, bytes: Uint8Array): LogRangeEffect[] {
  const [open] = state.sizes
  assert(open !== undefined, 'only a log is probed')
  if (dataLength(bytes) === 0) open.high = state.offset
  else open.low = state.offset
  return measure(state)
}

function readNextLog(state: LogRangeState): LogRangeEffect[] {
  const log = state.logs.pop()
  if (log === undefined) return end(state)
  state.file = log
  state.offset = 0
  state.reader = new LogReader(log.name, state.logs.length === 0, state.maxLength)
  return readChunk(state)
}

function readChunk(state: LogRangeState): LogRangeEffect[] {
  const { offset, readLength: length } = state
  state.phase = 'reading'
  return [ask(state, { kind: 'read', file: (state.file as NamedFile).name, offset, length })]
}

function onChunk(state: LogRangeState, chunk: Uint8Array): LogRangeEffect[] {
  const reader = state.reader as LogReader
  const txns: Txn[] = []
  state.offset += chunk.length
  reader.push(chunk)
  if (chunk.length < state.readLength) reader.finish()
  for (;;) {
    const item = reader.next()
    switch (item.kind) {
      case 'more':
        return txns.length === 0 ? readChunk(state) : pause(state, txns)
      case 'end':
      case 'unwritten':
        return txns.length === 0 ? readNextLog(state) : pause(state, txns)
      case 'damaged':
        return unusable(state, item.message)
      case 'record': {
        const { zxid, bytes } = item
        if (!state.begun && zxid > state.from)
          return unusable(state, `the log begins with ${formatId(zxid)} only`)
        state.begun = true
        if (zxid >= state.from && zxid <= state.upTo) txns.push({ zxid, bytes })
        // The next record may be half written, so it must not even be read.
        if (zxid >= state.upTo)
          return txns.length === 0 ? end(state) : [{ kind: 'txns', txns }, ...end(state)]
      }
    }
  }
}

/** If the file has ended, its reader reports the end again after `continue`. */
function pause(state: LogRangeState, txns: readonly Txn[]): LogRangeEffect[] {
  state.phase = 'paused'
  return [{ kind: 'txns', txns }]
}

function end(state: LogRangeState): LogRangeEffect[] {
  if (!state.begun) return unusable(state, `the log does not reach back to ${formatId(state.from)}`)
  state.phase = 'over'
  return [{ kind: 'rangeEnd' }]
}

function unusable(state: LogRangeState, reason: string): LogRangeEffect[] {
  state.phase = 'over'
  return [{ kind: 'unusable', reason }]
}

function ask(state: LogRangeState, operation: DiskOperation): DiskEffect {
  return { kind: 'disk', token: ++state.token, operation }
}
