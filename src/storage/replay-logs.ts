/**
 * The second half of recovery: applies every log record after the snapshot, and checks what follows
 * the last record of each file. Source: `FileTxnSnapLog.fastForwardFromEdits`.
 */
import { JuteError } from '../jute/index.ts'
import { follows, formatId, type Zxid } from '../kernel/index.ts'
import { decodeTransaction } from '../wire/index.ts'
import { compareDigest, deleteEmptyLog, finish } from './after-replay.ts'
import { discardedFile, emptyLogs, logFilesFrom, type NamedFile } from './file-names.ts'
import { dataLength, READ_LENGTH } from './reading.ts'
import {
  ask,
  fail,
  inBackground,
  type LogTail,
  type RecoveryEffect,
  type RecoveryState,
  readChunk,
  warning,
} from './recovery-state.ts'
import { damageIn } from './torn-tail.ts'
import { LOG_HEADER_LENGTH, LogReader } from './txn-log.ts'

/** The most bytes in `Recovered.recent`. A `CommittedLog` would not keep more. */
const MAX_RECENT_BYTES = 32 << 20
/** A longer tail is damage: a single batch is not that long. */
const MAX_TAIL_LENGTH = 256 << 20

/** Starts the replay once the snapshot is loaded. */
export function replayLogs(state: RecoveryState): RecoveryEffect[] {
  state.logs = logFilesFrom(state.files, state.database.lastProcessedZxid + 1n).reverse()
  return readNextLog(state)
}

export function readNextLog(state: RecoveryState): RecoveryEffect[] {
  const log = state.logs.pop()
  if (log === undefined) return finish(state)
  state.phase = 'log'
  state.file = log
  state.offset = 0
  state.recordsEnd = LOG_HEADER_LENGTH
  state.logReader = new LogReader(log.name, state.logs.length === 0, state.maxLength)
  return [readChunk(state)]
}

export function onLogChunk(state: RecoveryState, chunk: Uint8Array): RecoveryEffect[] {
  const reader = state.logReader as LogReader
  const out: RecoveryEffect[] = []
  state.offset += chunk.length
  reader.push(chunk)
  if (chunk.length < READ_LENGTH) reader.finish()
  for (;;) {
    const item = reader.next()
    switch (item.kind) {
      case 'more':
        return [...out, readChunk(state)]
      case 'end':
        return [...out, ...readTail(state, null)]
      case 'unwritten':
        state.recordsEnd = 0
        return readTail(state, null)
      case 'damaged':
        // The server made every older log durable before it began the next one.
        if (state.logs.length > 0) return fail(state, item.message)
        return [...out, ...readTail(state, item.message)]
      case 'record': {
        const trouble = onRecord(state, item.zxid, item.bytes)
        if (trouble !== null) return fail(state, trouble)
        state.recordsEnd = item.end
        if (state.digest !== null) out.push(...compareDigest(state))
      }
    }
  }
}

/**
 * Applies a record, committed or not. If the ensemble did not commit it, the next leader truncates
 * it. Returns null, or why recovery must stop.
 */
function onRecord(state: RecoveryState, zxid: Zxid, bytes: Uint8Array): string | null {
  if (state.unbrokenFrom === null || !follows(state.lastRecord, zxid)) state.unbrokenFrom = zxid
  state.lastRecord = zxid
  // The snapshot has it, or an earlier file: a Java learner may log part of its history twice.
  if (zxid <= state.database.lastProcessedZxid) return null
  const gap = gapBefore(state, zxid)
  if (gap !== null) return gap
  try {
    state.database.apply(decodeTransaction(bytes), false)
  } catch (error) {
    if (!(error instanceof JuteError)) throw error
    const { name } = state.file as NamedFile
    return `${name}: transaction ${formatId(zxid)} cannot be understood: ${error.message}`
  }
  state.replayed.count++
  state.replayed.size += bytes.length
  keepRecent(state, zxid, bytes)
  return null
}

/** Describes the transactions that are missing before `zxid`; null if there are none. */
function gapBefore(state: RecoveryState, zxid: Zxid): string | null {
  const position = state.database.lastProcessedZxid
  const { previousZxid } = state.logReader as LogReader
  if (follows(position, zxid) && previousZxid <= position) return null
  const gap = `the transactions between ${formatId(position)} and ${formatId(zxid)} are missing`
  const empty = emptyLogs(state.files).find((log) => log.zxid > position && log.zxid <= zxid)
  if (empty !== undefined) return `${empty.name} is empty, and ${gap}`
  return `${(state.file as NamedFile).name} does not continue the history: ${gap}`
}

function keepRecent(state: RecoveryState, zxid: Zxid, bytes: Uint8Array): void {
  const { recent, commitLogCount } = state
  recent.push({ zxid, bytes })
  state.recentBytes += bytes.length
  while (recent.size > commitLogCount || (state.recentBytes > MAX_RECENT_BYTES && recent.size > 1))
    state.recentBytes -= recent.shift()?.bytes.length ?? 0
}

/** A damaged length looks like the end of the log, so the rest of the file must be read too. */
function readTail(state: RecoveryState, damage: string | null): RecoveryEffect[] {
  state.phase = 'tail'
  state.tail = { damage, parts: [] }
  state.offset = state.recordsEnd
  return [readChunk(state)]
}

export function onTailChunk(state: RecoveryState, chunk: Uint8Array): RecoveryEffect[] {
  const { damage, parts } = state.tail as LogTail
  const file = state.file as NamedFile
  const position = state.recordsEnd
  const refuse = (what: string) =>
    fail(state, damage ?? `${file.name}: ${what} at offset ${position}`)

  const bytes = chunk.subarray(0, dataLength(chunk))
  const at = state.offset - position
  if (bytes.length > 0 && at > MAX_TAIL_LENGTH) return refuse('an incomplete record')
  if (bytes.length > 0) parts.push({ at, bytes })
  state.offset += chunk.length
  if (chunk.length === READ_LENGTH) return [readChunk(state)]

  const last = parts.at(-1)
  if (last === undefined) {
    if (damage !== null) return fail(state, damage)
    return position === 0 ? [...deleteEmptyLog(file), ...readNextLog(state)] : makeDurable(state)
  }
  const tail = new Uint8Array(last.at + last.bytes.length)
  for (const part of parts) tail.set(part.bytes, part.at)
  const found = damageIn(tail, position, damage !== null)
  return found === null ? onTornTail(state, tail) : refuse(found)
}

function onTornTail(state: RecoveryState, tail: Uint8Array): RecoveryEffect[] {
  const file = (state.file as NamedFile).name
  const position = state.recordsEnd
  const torn = `${file} has an incomplete record at offset ${position}`
  if (state.logs.length > 0) {
    // Java leaves a torn tail in place. If transactions are missing, the next log will show it.
    const text = `${torn}. The last ${tail.length} bytes are ignored, and the next log is read.`
    return [warning('torn-tail-skipped', text, 'Util.readTxnBytes'), ...makeDurable(state)]
  }
  const copy = `${discardedFile(file, state.startedAt)}.from-${position}`
  const text =
    `${torn}, so the history ends with ${formatId(state.database.lastProcessedZxid)}. ` +
    `The last ${tail.length} bytes are moved to ${copy}. After a crash this is normal, and ` +
    'those writes were never acknowledged. Otherwise the disk has lost data.'
  state.phase = 'keeping'
  return [
    warning('torn-tail-cut', text, 'Util.readTxnBytes'),
    ask(state, { kind: 'replace', file: copy, bytes: tail }),
  ]
}

/** The copy is durable. The tail must go, or it would count as damage once a newer log exists. */
export function onTailKept(state: RecoveryState): RecoveryEffect[] {
  const file = (state.file as NamedFile).name
  if (state.recordsEnd === 0) return [inBackground({ kind: 'delete', file }), ...readNextLog(state)]
  return [inBackground({ kind: 'resize', file, size: state.recordsEnd }), ...makeDurable(state)]
}

/**
 * The files that recovery has read may not be durable: if only the process died, they may still be
 * in the page cache. The server will vote with these transactions and never write them again, so it
 * syncs them first. Java does not, and can lose them in a later power cut.
 */
function makeDurable(state: RecoveryState): RecoveryEffect[] {
  state.phase = 'syncing'
  return [ask(state, { kind: 'sync', file: (state.file as NamedFile).name })]
}
