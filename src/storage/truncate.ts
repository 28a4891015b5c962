/**
 * Truncates the history on disk. The leader orders this with TRUNC if a learner has logged
 * transactions that the ensemble did not commit. The decisive rule is in {@link cutAfter}.
 *
 * Nothing is destroyed: whole files are renamed, and the end of a log is copied before it is cut.
 */
import { DEFAULT_MAX_LENGTH } from '../jute/index.ts'
import {
  assert,
  formatId,
  type Machine,
  type Note,
  unreachable,
  type Zxid,
} from '../kernel/index.ts'
import type { DiskEffect, DiskFile, DiskOperation, DiskResult } from './disk.ts'
import { logFile, logFiles, type NamedFile, snapshotFiles, withPrefix } from './file-names.ts'
import { HistoryReader, type HistoryRecord } from './history-reader.ts'
import * as notes from './notes.ts'
import { looksValid, READ_LENGTH, SNAPSHOT_TAIL_LENGTH } from './reading.ts'
import { encodeLogFile, LOG_HEADER_LENGTH, RECORD_OVERHEAD } from './txn-log.ts'

/** A log with records on both sides of the zxid. The bytes `from` to `to` move to `copy`. */
interface Cut {
  readonly file: string
  readonly copy: string
  readonly from: number
  to: number
  /** How many of these bytes have been copied. */
  copied: number
}

/** Plain data: where to truncate, and which files are still to be read or removed. */
export interface TruncateState {
  readonly zxid: Zxid
  readonly prefix: string
  readonly maxLength: number
  phase: 'listing' | 'checkingSnapshot' | 'searching' | 'removing' | 'reading' | 'copying' | 'over'
  files: readonly DiskFile[]
  /** Snapshots at or below the zxid that have not been checked, oldest first. */
  candidates: NamedFile[]
  snapshotZxid: Zxid
  history: HistoryReader | null
  /** The last transaction that stays; -1 until the reader has found one. */
  lastKept: Zxid
  /** There is more than one cut only if a Java learner has logged a part of its history twice. */
  readonly cuts: Cut[]
  /** Files to remove from the history; the last one goes next. */
  toRemove: string[]
  token: number
}

export type TruncateEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'disk'; readonly token: number; readonly result: DiskResult }

export type TruncateEffect =
  | DiskEffect
  /** The checks have passed, and the next operation changes the history. */
  | { readonly kind: 'givingUp' }
  /** The log and the snapshots now end at `zxid`, durably. The database must be reloaded. */
  | { readonly kind: 'truncated'; readonly zxid: Zxid }
  /**
   * If `damaged` is false, nothing was changed, and the server needs a SNAP. If it is true, the
   * server must stop.
   */
  | { readonly kind: 'failed'; readonly message: string; readonly damaged: boolean }
  | Note

/**
 * Moves everything after `zxid` to files whose names begin with `prefix`. The log must be idle, and
 * must be `reset` afterwards. For `maxLength`, see `LogReader`.
 */
export function newTruncate(
  zxid: Zxid,
  prefix: string,
  maxLength = DEFAULT_MAX_LENGTH,
): TruncateState {
  return {
    zxid,
    prefix,
    maxLength,
    phase: 'listing',
    files: [],
    candidates: [],
    snapshotZxid: -1n,
    history: null,
    lastKept: -1n,
    cuts: [],
    toRemove: [],
    token: 0,
  }
}

/**
 * The machine requests one disk operation at a time, because their order makes a crash harmless.
 */
export const truncate: Machine<TruncateState, TruncateEvent, TruncateEffect> = {
  step(state, event) {
    switch (event.kind) {
      case 'start':
        return [ask(state, { kind: 'list', behind: 'snapshot' })]
      case 'disk':
        return onDisk(state, event.token, event.result)
      default:
        return unreachable(event)
    }
  },
}

function onDisk(state: TruncateState, token: number, result: DiskResult): TruncateEffect[] {
  if (result.kind === 'failed')
    return fail(state, `the log cannot be truncated: ${result.message}`, true)
  if (token !== state.token) return []

  switch (state.phase) {
    case 'listing':
      assert(result.kind === 'listing', 'a list is answered by a listing')
      return onListing(state, result.files)
    case 'checkingSnapshot':
      assert(result.kind === 'content', 'a read is answered by content')
      return onSnapshotTail(state, result.bytes)
    case 'searching':
      assert(result.kind === 'content', 'a read is answered by content')
      state.history?.push(result.bytes)
      return search(state)
    case 'removing':
      return removeNext(state)
    case 'reading':
      assert(result.kind === 'content', 'a read is answered by content')
      return onChunk(state, result.bytes)
    case 'copying':
      return copyOrCut(state)
    case 'over':
      return []
  }
}

function onListing(state: TruncateState, files: readonly DiskFile[]): TruncateEffect[] {
  state.files = files
  state.candidates = snapshotFiles(files).filter(({ zxid }) => zxid <= state.zxid)
  state.phase = 'checkingSnapshot'
  return checkNextSnapshot(state)
}

/** The remaining log is useless without a snapshot to start from (ZOOKEEPER-4837). */
function checkNextSnapshot(state: TruncateState): TruncateEffect[] {
  const candidate = state.candidates.at(-1)
  if (candidate === undefined)
    return fail(state, `there is no snapshot at or below ${formatId(state.zxid)}`)
  const offset = Math.max(0, candidate.size - SNAPSHOT_TAIL_LENGTH)
  return [ask(state, { kind: 'read', file: candidate.name, offset, length: SNAPSHOT_TAIL_LENGTH })]
}

function onSnapshotTail(state: TruncateState, tail: Uint8Array | null): TruncateEffect[] {
  const candidate = state.candidates.pop()!
  if (!looksValid(candidate, tail)) return checkNextSnapshot(state)
  state.snapshotZxid = candidate.zxid
  // Read all that the recovery after the truncation will read. If any of it is damaged, a snapshot
  // from the leader can still repair this server.
  state.history = new HistoryReader(state.files, candidate.zxid, state.zxid, state.maxLength)
  state.phase = 'searching'
  return search(state)
}

function search(state: TruncateState): TruncateEffect[] {
  const history = state.history!
  while (true) {
    const item = history.next()
    if (item.kind === 'read') return [ask(state, item.operation)]
    if (item.kind === 'damaged' || item.kind === 'gap') return fail(state, item.message)
    if (item.kind === 'end') return cutAfter(state)
    if (item.kind === 'record') onRecord(state, item)
  }
}

function onRecord(state: TruncateState, { zxid, bytes, file, end }: HistoryRecord): void {
  const cut = state.cuts.at(-1)
  if (cut?.file === file) cut.to = end
  else if (zxid > state.zxid) {
    const copy = withPrefix(state.prefix, logFile(zxid))
    state.cuts.push({ file, copy, from: end - RECORD_OVERHEAD - bytes.length, to: end, copied: 0 })
  }
  if (zxid <= state.zxid && zxid > state.lastKept) state.lastKept = zxid
}

/**
 * The zxid must be that of a record, or of the snapshot with which the history on this disk begins.
 * This server has never had any other zxid, and truncating near it would lose or keep the wrong
 * transactions.
 */
function cutAfter(state: TruncateState): TruncateEffect[] {
  const known = state.lastKept === state.zxid || state.snapshotZxid === state.zxid
  if (!known) return fail(state, `transaction ${formatId(state.zxid)} is not in the log`)

  // A later snapshot holds the abandoned transactions, and would bring them back at the next start.
  const snapshots = snapshotFiles(state.files).filter(({ zxid }) => zxid > state.zxid)
  const logs = logFiles(state.files).filter(({ zxid }) => zxid > state.zxid)
  // Remove the newest first, snapshots before logs, and truncate last. A crash in between then
  // leaves a prefix of the old history, never a gap.
  state.toRemove = [...logs, ...snapshots].map(({ name }) => name)
  return [{ kind: 'givingUp' }, ...removeNext(state)]
}

function removeNext(state: TruncateState): TruncateEffect[] {
  state.phase = 'removing'
  const file = state.toRemove.pop()
  if (file !== undefined)
    return [ask(state, { kind: 'setAside', file, to: withPrefix(state.prefix, file) })]

  const cut = state.cuts.at(-1)
  if (cut !== undefined) {
    state.phase = 'copying'
    return [ask(state, { kind: 'write', file: cut.copy, position: 0, bytes: encodeLogFile([]) })]
  }
  state.phase = 'over'
  return [notes.logTruncated(state.zxid), { kind: 'truncated', zxid: state.zxid }]
}

/** Reads the next chunk to copy, or cuts the log if the whole copy is durable. */
function copyOrCut(state: TruncateState): TruncateEffect[] {
  const { file, from, to, copied } = state.cuts.at(-1)!
  const offset = from + copied
  if (offset < to) {
    state.phase = 'reading'
    return [ask(state, { kind: 'read', file, offset, length: Math.min(to - offset, READ_LENGTH) })]
  }
  state.cuts.pop()
  state.phase = 'removing'
  return durably(state, { kind: 'resize', file, size: from })
}

function onChunk(state: TruncateState, bytes: Uint8Array | null): TruncateEffect[] {
  const cut = state.cuts.at(-1)!
  if (!bytes?.length) return fail(state, `${cut.file} has changed during its truncation`, true)
  const position = LOG_HEADER_LENGTH + cut.copied
  cut.copied += bytes.length
  state.phase = 'copying'
  return durably(state, { kind: 'write', file: cut.copy, position, bytes })
}

function durably(state: TruncateState, operation: DiskOperation & { file: string }): DiskEffect[] {
  return [{ kind: 'disk', token: 0, operation }, ask(state, { kind: 'sync', file: operation.file })]
}

function fail(state: TruncateState, message: string, damaged = false): TruncateEffect[] {
  state.phase = 'over'
  return [{ kind: 'failed', message, damaged }]
}

function ask(state: TruncateState, operation: DiskOperation): DiskEffect {
  return { kind: 'disk', token: ++state.token, operation }
}
