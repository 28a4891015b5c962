/**
 * Reads committed transactions back from the log. This serves a learner that is too far behind for
 * the leader's memory, but not so far that a snapshot would be cheaper.
 * Source: `ZKDatabase.getProposalsFromTxnLog`, `calculateTxnLogSizeLimit`.
 */
import { DEFAULT_MAX_LENGTH } from '../jute/index.ts'
import { assert, formatId, type Machine, type Zxid } from '../kernel/index.ts'
import type { DiskEffect, DiskFile, DiskOperation, DiskResult } from './disk.ts'
import { logFilesFrom, snapshotFiles } from './file-names.ts'
import { HistoryReader, type HistoryRecord } from './history-reader.ts'
import { dataLength, READ_LENGTH } from './reading.ts'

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
  /** The most bytes of records that the files may hold. */
  sizeLimit: number
  /** For each file to read: its records end between these two offsets. */
  sizes: { readonly name: string; low: number; high: number }[]
  /** The offset of the probe in flight. */
  offset: number
  history: HistoryReader | null
  loggedBytes: number
  /** The last record that has been read. */
  last: Zxid | null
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
  /** Every transaction of the range has been delivered. */
  | { readonly kind: 'rangeEnd' }
  /**
   * The log does not reach back far enough, or is too long. Or it `isDamaged`: it should have the
   * transactions, but cannot prove that it has all of them.
   */
  | { readonly kind: 'unusable'; readonly reason: string; readonly isDamaged: boolean }

/**
 * Reads the transactions `from` to `upTo`, both included. `upTo` must be durable, and the log must
 * reach back to `from`. The records in the files may be `snapshotSizeFactor` times as long as the
 * newest snapshot, or of any length if the factor is 0. For `maxLength`, see `LogReader`.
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
    sizeLimit: 0,
    sizes: [],
    offset: 0,
    history: null,
    loggedBytes: 0,
    last: null,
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
    if (state.phase !== 'paused' || state.history === null) return []
    // The reader must be faster than the writer, or the learner would never catch up.
    state.history.readLength = Math.min(READ_LENGTH + 2 * growth, MAX_READ_LENGTH)
    return readRecords(state)
  },
}

function onDisk(state: LogRangeState, token: number, result: DiskResult): LogRangeEffect[] {
  if (result.kind === 'failed') return damaged(state, result.message)
  if (token !== state.token || state.phase === 'over') return []
  if (state.phase === 'listing') {
    assert(result.kind === 'listing', 'a list is answered by a listing')
    return onListing(state, result.files)
  }
  assert(result.kind === 'content', 'a read is answered by content')
  if (state.phase === 'measuring') return onProbe(state, result.bytes ?? new Uint8Array(0))
  state.history?.push(result.bytes)
  return readRecords(state)
}

function onListing(state: LogRangeState, files: readonly DiskFile[]): LogRangeEffect[] {
  const { from, upTo } = state
  if (upTo < from) return end(state)
  state.history = new HistoryReader(files, from - 1n, upTo, state.maxLength)
  const logs = logFilesFrom(files, from).filter(({ zxid }) => zxid <= upTo)
  state.sizes = logs.reverse().map(({ name, size }) => ({ name, low: 0, high: size }))
  state.sizeLimit = (snapshotFiles(files).at(-1)?.size ?? 0) * state.snapshotSizeFactor
  return state.sizeLimit > 0 ? measure(state) : readRecords(state)
}

/**
 * Decides whether the logs are too long. The size of a file says little, because most of it may be
 * preallocated zeros. So a binary search looks for the end of the records, until the answer is
 * clear.
 */
function measure(state: LogRangeState): LogRangeEffect[] {
  const { sizes, sizeLimit } = state
  if (sizes.reduce((sum, { high }) => sum + high, 0) <= sizeLimit) return readRecords(state)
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

/** Delivers the records of the chunk that the reader has, or asks for the next chunk. */
function readRecords(state: LogRangeState): LogRangeEffect[] {
  const history = state.history!
  const txns: Txn[] = []

  while (true) {
    const item = history.next()
    switch (item.kind) {
      case 'record': {
        const failure = checkContinuity(state, item)
        if (failure !== null) return failure

        const { zxid, bytes } = item
        state.last = zxid
        if (item.isNew && zxid <= state.upTo) txns.push({ zxid, bytes })
        if (zxid < state.upTo) continue

        // The next record may be half written, so it must not even be read.
        return txns.length === 0 ? end(state) : [{ kind: 'txns', txns }, ...end(state)]
      }
      case 'fileEnd':
        // If a torn tail hides a transaction, the next record shows that.
        continue
      case 'read':
        return onChunkEnd(state, txns, item.operation)
      case 'damaged':
        return damaged(state, item.message)
      case 'gap':
        return state.last === null ? beginsLater(state, item.next) : damaged(state, item.message)
      case 'end':
        return endsEarlier(state)
    }
  }
}

/** Gives up the range if transactions may be missing before this record. Otherwise returns null. */
function checkContinuity(state: LogRangeState, record: HistoryRecord): LogRangeEffect[] | null {
  const { from, last } = state
  if (record.zxid <= from) return null
  if (last === null) return beginsLater(state, record.zxid)
  if (record.isLinked) return null

  // The learner would never notice a gap at the end of an epoch, so doubt is enough.
  return damaged(state, `nothing shows that ${record.file} continues after ${formatId(last)}`)
}

function onChunkEnd(state: LogRangeState, txns: Txn[], nextRead: DiskOperation): LogRangeEffect[] {
  if (txns.length > 0) {
    // After a pause, the reader asks for the same read again.
    state.phase = 'paused'
    return [{ kind: 'txns', txns }]
  }

  state.phase = 'reading'
  return [ask(state, nextRead)]
}

function end(state: LogRangeState): LogRangeEffect[] {
  state.phase = 'over'
  return [{ kind: 'rangeEnd' }]
}

/** Older logs have been purged, or the history began with a leader's snapshot. */
function beginsLater(state: LogRangeState, first: Zxid): LogRangeEffect[] {
  return unusable(state, `the log begins with ${formatId(first)} only`)
}

function endsEarlier(state: LogRangeState): LogRangeEffect[] {
  const { from, upTo, last } = state
  // Every transaction up to `upTo` was durable, so an earlier end is a loss.
  if (last !== null && from < upTo)
    return damaged(state, `the log ends with ${formatId(last)}, before ${formatId(upTo)}`)
  return unusable(state, `the log does not reach back to ${formatId(from)}`)
}

function damaged(state: LogRangeState, reason: string): LogRangeEffect[] {
  return unusable(state, reason, true)
}

function unusable(state: LogRangeState, reason: string, isDamaged = false): LogRangeEffect[] {
  state.phase = 'over'
  return [{ kind: 'unusable', reason, isDamaged }]
}

function ask(state: LogRangeState, operation: DiskOperation): DiskEffect {
  return { kind: 'disk', token: ++state.token, operation }
}
