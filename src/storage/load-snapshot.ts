/**
 * The first half of recovery: loads the newest valid snapshot. Source: `FileSnap.deserialize`.
 */
import { concatBytes } from '../kernel/index.ts'
import type { ZKDatabase } from '../tree/index.ts'
import { finish } from './after-replay.ts'
import { logFiles, snapshotFile } from './file-names.ts'
import * as notes from './notes.ts'
import { isCompressed, looksValid, READ_LENGTH, SNAPSHOT_TAIL_LENGTH } from './reading.ts'
import { ask, fail, type RecoveryEffect, type RecoveryState, readChunk } from './recovery-state.ts'
import { replayLogs } from './replay-logs.ts'
import { SnapshotReader } from './snapshot-reader.ts'
import { SnapshotSerializer } from './snapshot-serializer.ts'

/** Reads the last bytes of the next candidate, newest first. */
export function tryNextSnapshot(state: RecoveryState): RecoveryEffect[] {
  const candidate = state.candidates.pop()
  if (candidate === undefined) return onNoSnapshot(state)
  state.file = candidate
  if (isCompressed(candidate)) return skip(state, 'the file has not been decompressed')

  // The last bytes show whether the file was finished, before gigabytes are read for nothing.
  state.phase = 'snapshotTail'
  const offset = Math.max(0, candidate.size - SNAPSHOT_TAIL_LENGTH)
  return [ask(state, { kind: 'read', file: candidate.name, offset, length: SNAPSHOT_TAIL_LENGTH })]
}

export function onSnapshotTail(state: RecoveryState, tail: Uint8Array | null): RecoveryEffect[] {
  const file = state.file!
  if (!looksValid(file, tail)) return skip(state, 'the file is incomplete')
  state.phase = 'snapshot'
  state.offset = 0
  state.snapshotReader = new SnapshotReader(state.database, 'file', state.maxLength)
  return [readChunk(state)]
}

export function onSnapshotChunk(state: RecoveryState, chunk: Uint8Array): RecoveryEffect[] {
  const reader = state.snapshotReader!
  const file = state.file!
  state.offset += chunk.length
  const taken = reader.push(chunk)
  if (taken.kind === 'more' && chunk.length === READ_LENGTH) return [readChunk(state)]

  const verdict = taken.kind === 'more' ? reader.finish() : taken
  state.snapshotReader = null
  if (verdict.kind === 'failed') return skip(state, verdict.message)

  // The tree may hold later changes too. The name promises only that nothing up to it is missing.
  state.database.lastProcessedZxid = file.zxid
  state.database.digests.loaded(file.zxid, reader.digest)
  return [notes.snapshotLoaded(file.name), ...replayLogs(state)]
}

function skip(state: RecoveryState, reason: string): RecoveryEffect[] {
  state.skipped.push({ file: state.file!, reason })
  return tryNextSnapshot(state)
}

/** No snapshot could be loaded. Source: `FileTxnSnapLog.restore`. */
function onNoSnapshot(state: RecoveryState): RecoveryEffect[] {
  // Java may leave an incomplete snapshot.0 if it dies during its first start.
  const [newest] = state.skipped
  if (newest !== undefined && (newest.file.zxid > 0n || logFiles(state.files).length > 0)) {
    const { file, reason } = newest
    return fail(state, `Not able to find valid snapshots. The newest is ${file.name}: ${reason}`)
  }
  state.skipped.length = 0

  // A log without a snapshot has lost the beginning of its history (ZOOKEEPER-2325).
  if (logFiles(state.files).length > 0)
    return fail(state, 'No snapshot found, but there are log entries. Something is broken!')

  // If new servers must be declared as such, an empty disk means lost data. Zxid -1 says so.
  state.database.clear()
  if (!state.mayBeginEmpty) {
    state.database.lastProcessedZxid = -1n
    return [notes.dataLost(), ...finish(state)]
  }

  // Even an empty database gets its snapshot, so that a log without one is always a sign of loss.
  state.phase = 'firstSnapshot'
  return [
    notes.emptyDatabase(),
    ask(state, { kind: 'replace', file: snapshotFile(0n), bytes: wholeSnapshot(state.database) }),
  ]
}

function wholeSnapshot(database: ZKDatabase): Uint8Array {
  const serializer = new SnapshotSerializer(database, 'file')
  const chunks: Uint8Array[] = []
  for (let chunk = serializer.next(); chunk !== null; chunk = serializer.next()) chunks.push(chunk)
  return concatBytes(chunks)
}
