/**
 * Writes a snapshot file beside running transactions, so that it is there wholly and durably or not
 * at all.
 */
import {
  assert,
  formatId,
  type Machine,
  type Millis,
  type Note,
  type Now,
  note,
  unreachable,
  type Zxid,
} from '../kernel/index.ts'
import type { ZKDatabase } from '../tree/index.ts'
import type { DiskEffect, DiskFile, DiskOperation, DiskResult } from './disk.ts'
import {
  logFiles,
  replacedFile,
  snapshotFile,
  snapshotFiles,
  unfinishedSnapshotFile,
} from './file-names.ts'
import { SnapshotSerializer } from './snapshot-serializer.ts'

/**
 * How much is written between two syncs, in bytes. A file system takes what it has to write in the
 * order in which it has come: after a sync of hundreds of megabytes the log and the epoch files
 * would wait a second, if they are on the same device.
 */
const SYNC_LENGTH = 1 << 20

/**
 * Beside a server that serves, a chunk has this many bytes, and this many more for each transaction
 * since the last chunk.
 */
const SHORTEST_PIECE = 16 << 10
const PER_TRANSACTION = 256

/** Plain data: the snapshot, and how much of it is on disk. */
export interface SnapshotWriterState {
  readonly zxid: Zxid
  readonly database: ZKDatabase
  readonly serializer: SnapshotSerializer
  /** The transaction that was applied last when the last chunk was made. */
  lastPieceAt: Zxid
  /** See {@link newSnapshotWriter}. */
  readonly replacesHistory: boolean
  phase: 'writing' | 'syncing' | 'renaming' | 'listing' | 'settingAside' | 'over'
  position: number
  /** How much of it the device need not have yet, in bytes. */
  unsynced: number
  /** The time of day at which the snapshot has replaced the former history, in ms. */
  replacedAt: Millis
  /** Files of the former history that are still in use; the last one goes next. */
  former: string[]
  /** Whether the former history was more than the empty database of a new server. */
  keepsFormer: boolean
  /** The token of the one operation that is waited for. */
  token: number
}

/** What goes into the writing of a snapshot. */
export type SnapshotWriterEvent =
  | { readonly kind: 'start' }
  | { readonly kind: 'disk'; readonly token: number; readonly result: DiskResult }

/** What comes out of it. */
export type SnapshotWriterEffect =
  | DiskEffect
  /**
   * The snapshot is on disk under its name; `size` in bytes. `former` is how the names of the files
   * begin that it has replaced.
   */
  | {
      readonly kind: 'snapshotWritten'
      readonly zxid: Zxid
      readonly size: number
      readonly former: string | null
    }
  | { readonly kind: 'failed'; readonly message: string }
  | Note

/**
 * A snapshot of `database`, named after the transaction applied last. From `start` on the database
 * may change; it must stay the same database until the end: a role that replaces it drops this
 * machine and its answers.
 *
 * `replacesHistory` says that the database did not grow out of what is on this disk but came from a
 * leader by SNAP: once it is durable, the log and all other snapshots tell another history and are
 * set aside. They may be the last copy of what the other servers have lost, so an operator can go
 * back to them until they are purged. For this the log must be idle, and it must be `reset`
 * afterwards. `chunkLength` as for {@link SnapshotSerializer}.
 */
export function newSnapshotWriter(
  database: ZKDatabase,
  replacesHistory: boolean,
  chunkLength?: number,
): SnapshotWriterState {
  return {
    zxid: database.lastProcessedZxid,
    database,
    serializer: new SnapshotSerializer(database, 'file', chunkLength),
    lastPieceAt: database.lastProcessedZxid,
    replacesHistory,
    phase: 'writing',
    position: 0,
    unsynced: 0,
    replacedAt: 0,
    former: [],
    keepsFormer: false,
    token: 0,
  }
}

/**
 * Whether a snapshot that came from a leader is taking the place of the former history. This ends
 * soon, and whoever reads the disk waits for it: it would find files that are gone a moment later.
 */
export function isReplacing({ replacesHistory, phase }: SnapshotWriterState): boolean {
  return (
    replacesHistory && (phase === 'renaming' || phase === 'listing' || phase === 'settingAside')
  )
}

/**
 * The machine: it asks for one thing at a time, so a slow disk holds up the snapshot and nothing
 * else.
 */
export const snapshotWriter: Machine<
  SnapshotWriterState,
  SnapshotWriterEvent,
  SnapshotWriterEffect
> = {
  step(state, event, now) {
    switch (event.kind) {
      case 'start':
        return onStart(state)
      case 'disk':
        return onDisk(state, event.token, event.result, now)
      default:
        return unreachable(event)
    }
  },
}

function onStart(state: SnapshotWriterState): SnapshotWriterEffect[] {
  const leftover: DiskEffect = {
    kind: 'disk',
    token: 0,
    operation: { kind: 'delete', file: unfinishedSnapshotFile(state.zxid) },
  }
  const begun = note(
    'snapshot-begun',
    `A snapshot begins: the state after ${formatId(state.zxid)}.`,
    'FileTxnSnapLog.save',
  )
  return [begun, leftover, ...writeNext(state)]
}

function onDisk(
  state: SnapshotWriterState,
  token: number,
  result: DiskResult,
  now: Now,
): SnapshotWriterEffect[] {
  if (result.kind === 'failed')
    return [{ kind: 'failed', message: `the snapshot cannot be written: ${result.message}` }]
  if (token !== state.token) return []
  switch (state.phase) {
    case 'writing':
      return writeNext(state)
    case 'syncing':
      return rename(state, now)
    case 'renaming':
      return state.replacesHistory ? list(state) : finish(state)
    case 'listing':
      assert(result.kind === 'listing', 'a list is answered by a listing')
      return replaceFormer(state, result.files)
    case 'settingAside':
      return setAsideNext(state)
    case 'over':
      return []
  }
}

function writeNext(state: SnapshotWriterState): SnapshotWriterEffect[] {
  const file = unfinishedSnapshotFile(state.zxid)
  if (state.unsynced >= SYNC_LENGTH) {
    state.unsynced = 0
    return [ask(state, { kind: 'sync', file })]
  }
  const bytes = state.replacesHistory ? state.serializer.next() : nextBesideRequests(state)
  if (bytes === null) {
    state.phase = 'syncing'
    return [ask(state, { kind: 'sync', file })]
  }
  const position = state.position
  state.position += bytes.length
  state.unsynced += bytes.length
  return [ask(state, { kind: 'write', file, position, bytes })]
}

/**
 * Requests wait while a chunk is made, so the chunks are short. But the longer a snapshot takes,
 * the more of the log a restart has to replay. So when many writes come between two chunks, the
 * chunks grow to their full length.
 */
function nextBesideRequests(state: SnapshotWriterState): Uint8Array | null {
  const transactions = Number(state.database.lastProcessedZxid - state.lastPieceAt)
  state.lastPieceAt = state.database.lastProcessedZxid
  const { serializer } = state
  return serializer.next(
    Math.min(SHORTEST_PIECE + PER_TRANSACTION * Math.max(0, transactions), serializer.chunkLength),
  )
}

/** The former history may have a snapshot of the same zxid, and be worth nothing without it. */
function rename(state: SnapshotWriterState, now: Now): SnapshotWriterEffect[] {
  state.phase = 'renaming'
  state.replacedAt = now.wall
  const to = snapshotFile(state.zxid)
  const former =
    state.replacesHistory && state.zxid > 0n
      ? { former: replacedFile(to, state.zxid, now.wall) }
      : {}
  return [ask(state, { kind: 'rename', file: unfinishedSnapshotFile(state.zxid), to, ...former })]
}

function list(state: SnapshotWriterState): SnapshotWriterEffect[] {
  state.phase = 'listing'
  return [ask(state, { kind: 'list', behind: 'snapshot' })]
}

/**
 * The log first and newest first: a crash on the way leaves the beginning of the old history under
 * the newer snapshot, or this snapshot, with as little as possible of what does not belong to it.
 * Older snapshots go too: with their log gone, falling back to one would leave a hole in the
 * history.
 */
function replaceFormer(
  state: SnapshotWriterState,
  files: readonly DiskFile[],
): SnapshotWriterEffect[] {
  const others = snapshotFiles(files).filter(({ name }) => name !== snapshotFile(state.zxid))
  state.former = [...others, ...logFiles(files)].map(({ name }) => name)
  state.keepsFormer = state.former.some((name) => name !== snapshotFile(0n))
  state.phase = 'settingAside'
  return setAsideNext(state)
}

function setAsideNext(state: SnapshotWriterState): SnapshotWriterEffect[] {
  const file = state.former.pop()
  if (file === undefined) return finish(state)
  if (!state.keepsFormer) return [ask(state, { kind: 'delete', file })]
  return [
    ask(state, { kind: 'setAside', file, to: replacedFile(file, state.zxid, state.replacedAt) }),
  ]
}

function finish(state: SnapshotWriterState): SnapshotWriterEffect[] {
  state.phase = 'over'
  return [
    note(
      'snapshot-written',
      `The snapshot of ${formatId(state.zxid)} is on disk.`,
      'ZOOKEEPER-2872',
    ),
    {
      kind: 'snapshotWritten',
      zxid: state.zxid,
      size: state.position,
      former: state.keepsFormer ? formerPrefix(state) : null,
    },
  ]
}

function formerPrefix({ zxid, replacedAt }: SnapshotWriterState): string {
  return replacedFile('snap/', zxid, replacedAt).slice('snap/'.length)
}

function ask(state: SnapshotWriterState, operation: DiskOperation): DiskEffect {
  return { kind: 'disk', token: ++state.token, operation }
}
