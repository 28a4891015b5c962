/**
 * Loads a database from the files on disk: the newest valid snapshot, then every later log record.
 * Source: `FileTxnSnapLog.restore`, `ZooKeeperServer.loadData`, `QuorumPeer.loadDataBase`.
 */
import { assert, fromUtf8, type Machine, unreachable } from '../kernel/index.ts'
import { finish } from './after-replay.ts'
import type { DiskFile, DiskResult } from './disk.ts'
import { isUnfinishedSnapshot, misnamedFiles, snapshotFiles } from './file-names.ts'
import { onSnapshotChunk, onSnapshotTail, tryNextSnapshot } from './load-snapshot.ts'
import * as notes from './notes.ts'
import {
  ask,
  EPOCH_FILES,
  fail,
  inBackground,
  type RecoveryEffect,
  type RecoveryEvent,
  type RecoveryState,
} from './recovery-state.ts'
import { onLogChunk, onTailKept, readNextLog } from './replay-logs.ts'

/** What an operator can do about a damaged or contradictory epoch file. */
export const REPAIR_EPOCHS =
  'If you have copied a backup into this folder, restore it on all servers (docs/backup.md). ' +
  'Otherwise, while the rest of the ensemble is serving, ' +
  "move this server's version-2 folders away and start it empty (see docs/recovery.md)"

/** The machine reads one chunk of one file at a time. */
export const recovery: Machine<RecoveryState, RecoveryEvent, RecoveryEffect> = {
  step(state, event, now) {
    switch (event.kind) {
      case 'start':
        state.startedAt = now.wall
        return [ask(state, { kind: 'list', behind: 'snapshot' })]
      case 'disk':
        return onDisk(state, event.token, event.result)
      default:
        return unreachable(event)
    }
  },
}

function onDisk(state: RecoveryState, token: number, result: DiskResult): RecoveryEffect[] {
  if (result.kind === 'failed') {
    state.phase = 'over'
    return [{ kind: 'failed', message: result.message }]
  }
  if (token !== state.token) return []
  switch (state.phase) {
    case 'listing':
      assert(result.kind === 'listing', 'a list is answered by a listing')
      return onListing(state, result.files)
    case 'keeping':
      return onTailKept(state)
    case 'syncing':
      return readNextLog(state)
    case 'firstSnapshot':
      return finish(state)
    case 'over':
      return []
    default:
      assert(result.kind === 'content', 'a read is answered by content')
      return onContent(state, result.bytes)
  }
}

function onContent(state: RecoveryState, bytes: Uint8Array | null): RecoveryEffect[] {
  switch (state.phase) {
    case 'epochs':
      return onEpochFile(state, bytes)
    case 'snapshotTail':
      return onSnapshotTail(state, bytes)
    case 'snapshot':
      return onSnapshotChunk(state, bytes ?? new Uint8Array(0))
    default:
      return onLogChunk(state, bytes)
  }
}

function onListing(state: RecoveryState, files: readonly DiskFile[]): RecoveryEffect[] {
  state.files = files

  // With the two folders swapped, the server would find no history and start empty.
  const checkFolders = 'Check if dataLogDir and dataDir configuration is correct.'
  if (files.some(({ name }) => name.startsWith('log/snapshot.')))
    return fail(state, 'Log directory has snapshot files', checkFolders)
  if (files.some(({ name }) => name.startsWith('snap/log.')))
    return fail(state, 'Snapshot directory has log files', checkFolders)

  const warnings = misnamedFiles(files).map(({ name }) => notes.misnamedFileIgnored(name))
  const deletions = files.filter(({ name }) => isUnfinishedSnapshot(name)).flatMap(deleteUnfinished)
  state.candidates = snapshotFiles(files).slice(-100)
  return [...warnings, ...deletions, ...readNextEpoch(state, 0)]
}

function deleteUnfinished({ name: file }: DiskFile): RecoveryEffect[] {
  return [notes.unfinishedSnapshotDeleted(file), inBackground({ kind: 'delete', file })]
}

function readNextEpoch(state: RecoveryState, index: number): RecoveryEffect[] {
  const name = EPOCH_FILES[index]
  if (name === undefined) return tryNextSnapshot(state)

  // Few folders have the mark of a standalone server, so the listing saves that read.
  const file = `snap/${name}`
  const isListed = state.files.some((listed) => listed.name === file)
  if (name === 'standaloneEpoch' && !isListed) return readNextEpoch(state, index + 1)

  state.phase = 'epochs'
  state.offset = index
  return [ask(state, { kind: 'read', file })]
}

/** Source: `QuorumPeer.readLongFromFile`. */
function onEpochFile(state: RecoveryState, bytes: Uint8Array | null): RecoveryEffect[] {
  const name = EPOCH_FILES[state.offset]!
  if (bytes !== null) {
    const line = fromUtf8(bytes).split(/\r?\n/)[0]!
    if (/^-?\d{1,19}$/.test(line)) state.epochs.set(name, BigInt(line))
    // A crash may tear the temporary file before anything depends on it.
    else if (name !== 'currentEpoch.tmp')
      return fail(state, `the file ${name} does not hold a number`, REPAIR_EPOCHS)
  }
  return readNextEpoch(state, state.offset + 1)
}
