/** The state, events and effects of recovery. */
import { DEFAULT_MAX_LENGTH } from '../jute/index.ts'
import { type Epoch, type Millis, type Note, Queue, type Zxid } from '../kernel/index.ts'
import type { ZKDatabase } from '../tree/index.ts'
import type { DiskEffect, DiskFile, DiskOperation, DiskResult } from './disk.ts'
import type { NamedFile } from './file-names.ts'
import type { HistoryReader } from './history-reader.ts'
import type { Warning } from './notes.ts'
import { READ_LENGTH } from './reading.ts'
import type { SnapshotReader } from './snapshot-reader.ts'

/** The epoch files, in the order in which they are read. */
export const EPOCH_FILES = [
  'currentEpoch',
  'acceptedEpoch',
  'currentEpoch.tmp',
  'standaloneEpoch',
] as const
export type EpochFileName = (typeof EPOCH_FILES)[number]

/** What recovery found. */
export interface Recovered {
  readonly kind: 'recovered'
  readonly database: ZKDatabase
  /**
   * The last transaction on disk: that of the log, or of the snapshot when no record follows it; 0
   * for an empty database, and -1 for one that is empty because the server has lost its data.
   */
  readonly lastZxid: Zxid
  /**
   * The log files have no gap from this zxid up to `lastZxid`. Equal to `lastZxid` if there is no
   * such range.
   */
  readonly logFrom: Zxid
  /**
   * The last replayed transactions as they were logged, oldest first, for the leader's
   * committedLog.
   */
  readonly recent: readonly { readonly zxid: Zxid; readonly bytes: Uint8Array }[]
  /** How many transactions the log holds after the snapshot, and their size in bytes. */
  readonly replayed: { readonly count: number; readonly size: number }
  /**
   * The contents of the epoch files; null for a missing file. The temporary file is left over from
   * an interrupted write. `standaloneEpoch` marks a member that has run standalone.
   */
  readonly currentEpoch: Epoch | null
  readonly acceptedEpoch: Epoch | null
  readonly currentEpochTmp: Epoch | null
  readonly standaloneEpoch: Epoch | null
}

/** Plain data: the database that is being filled, and what is still to be read. */
export interface RecoveryState {
  readonly database: ZKDatabase
  readonly commitLogCount: number
  readonly maxLength: number
  readonly mayBeginEmpty: boolean
  phase:
    | 'listing'
    | 'epochs'
    | 'snapshotTail'
    | 'snapshot'
    | 'log'
    | 'keeping'
    | 'syncing'
    | 'firstSnapshot'
    | 'over'
  /** The wall-clock time of the start, for the names of discarded files. */
  startedAt: Millis
  files: readonly DiskFile[]
  epochs: Map<EpochFileName, Epoch>
  /** Snapshots that have not been tried, oldest first. */
  candidates: NamedFile[]
  /** Snapshots that could not be loaded, newest first. */
  readonly skipped: { readonly file: NamedFile; readonly reason: string }[]
  /** The file that is being read, the offset of the next chunk, and the reader. */
  file: NamedFile | null
  offset: number
  snapshotReader: SnapshotReader | null
  history: HistoryReader | null
  /** The offset after the last valid record of the log that was read last. */
  recordsEnd: number
  /** The logs that end with preallocated zeros, and their sizes without these. */
  readonly padded: { readonly file: string; readonly size: number }[]
  /** The first and the last zxid of the latest run of records without a gap. */
  unbrokenFrom: Zxid | null
  lastRecord: Zxid
  readonly recent: Queue<{ zxid: Zxid; bytes: Uint8Array }>
  recentBytes: number
  readonly replayed: { count: number; size: number }
  token: number
}

export type RecoveryEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'disk'; readonly token: number; readonly result: DiskResult }

export type RecoveryEffect =
  | DiskEffect
  | Recovered
  /** The server must not start. `remedy` says what to do, unless a disk operation has failed. */
  | { readonly kind: 'failed'; readonly message: string; readonly remedy?: string }
  | Warning
  | Note

/**
 * Recovery into `database`, whose content it replaces.
 *
 * @param commitLogCount how many transactions `recent` holds at most
 * @param maxLength the longest transaction, path or data to accept, in bytes
 * @param mayBeginEmpty whether a server without any file is a new one, or has lost its data
 */
export function newRecovery(
  database: ZKDatabase,
  commitLogCount: number,
  maxLength = DEFAULT_MAX_LENGTH,
  mayBeginEmpty = true,
): RecoveryState {
  return {
    database,
    commitLogCount,
    maxLength,
    mayBeginEmpty,
    phase: 'listing',
    startedAt: 0,
    files: [],
    epochs: new Map(),
    candidates: [],
    skipped: [],
    file: null,
    offset: 0,
    snapshotReader: null,
    history: null,
    recordsEnd: 0,
    padded: [],
    unbrokenFrom: null,
    lastRecord: 0n,
    recent: new Queue(),
    recentBytes: 0,
    replayed: { count: 0, size: 0 },
    token: 0,
  }
}

/** Asks for the next chunk of the snapshot that is being read. */
export function readChunk(state: RecoveryState): DiskEffect {
  return ask(state, {
    kind: 'read',
    file: state.file!.name,
    offset: state.offset,
    length: READ_LENGTH,
  })
}

/** The advice to the operator for most kinds of damage. */
export const RESTORE_OR_REJOIN =
  'Restore the files from a backup. If the rest of the ensemble is serving, you can instead ' +
  "move this server's version-2 folders away and start it empty (see docs/recovery.md)"

/** Refuses to start. */
export function fail(
  state: RecoveryState,
  message: string,
  remedy = RESTORE_OR_REJOIN,
): RecoveryEffect[] {
  state.phase = 'over'
  return [{ kind: 'failed', message, remedy }]
}

/** Requests a disk operation. Only the result of the latest request is used. */
export function ask(state: RecoveryState, operation: DiskOperation): DiskEffect {
  return { kind: 'disk', token: ++state.token, operation }
}

/** Requests a disk operation without waiting for it. A failure still stops the server. */
export function inBackground(operation: DiskOperation): DiskEffect {
  return { kind: 'disk', token: 0, operation }
}
