/**
 * The second half of recovery: every log record after the snapshot is applied. Source:
 * `FileTxnSnapLog.fastForwardFromEdits`.
 */
import { JuteError } from '../jute/index.ts'
import { follows, formatId, note, type Zxid } from '../kernel/index.ts'
import { decodeTransaction } from '../wire/index.ts'
import { closeOrphans } from './after-replay.ts'
import { emptyLogs, logFilesFrom, type NamedFile } from './file-names.ts'
import { READ_LENGTH } from './reading.ts'
import {
  ask,
  compareDigest,
  fail,
  type Recovered,
  type RecoveryEffect,
  type RecoveryState,
  readChunk,
} from './recovery-state.ts'
import type { TornTail } from './torn-tail.ts'
import { LogReader } from './txn-log.ts'

/** The snapshot is loaded: begins to read the logs. */
export function replayLogs(state: RecoveryState): RecoveryEffect[] {
  state.phase = 'log'
  state.logs = logFilesFrom(state.files, state.database.lastProcessedZxid + 1n).reverse()
  return readNextLog(state)
}

/** A log has been read to its end: goes on with the next one. */
export function readNextLog(state: RecoveryState): RecoveryEffect[] {
  const log = state.logs.pop()
  if (log === undefined)
    return [...emptyLogs(state.files).flatMap(deleteUnwritten), ...finish(state)]
  state.file = log
  state.offset = 0
  state.logReader = new LogReader(log.name, state.logs.length === 0, state.maxLength)
  return [readChunk(state)]
}

/** A chunk of a log has been read. */
export function onLogChunk(state: RecoveryState, chunk: Uint8Array): RecoveryEffect[] {
  const reader = state.logReader as LogReader
  const notes: RecoveryEffect[] = []
  state.offset += chunk.length
  reader.push(chunk)
  if (chunk.length < READ_LENGTH) reader.finish()
  for (;;) {
    const item = reader.next()
    switch (item.kind) {
      case 'more':
        return [...notes, readChunk(state)]
      case 'end':
        if (state.torn?.isOneBatch === false) return fail(state, state.torn.damage)
        if (state.torn?.offset === 0)
          return [...notes, ...deleteUnwritten(state.file as NamedFile), ...readNextLog(state)]
        return [...notes, ...makeDurable(state)]
      case 'unwritten':
        state.torn = reader.passTornBeginning()
        if (state.torn === null)
          return [...notes, ...deleteUnwritten(state.file as NamedFile), ...readNextLog(state)]
        continue
      case 'damaged': {
        const torn = state.logs.length === 0 ? reader.passTorn(item.message) : null
        if (torn === null) return fail(state, item.message)
        state.torn ??= torn
        continue
      }
      case 'record': {
        if (state.torn !== null) {
          state.torn.add(item.bytes)
          continue
        }
        if (state.unbrokenFrom === null || !follows(state.lastRecord, item.zxid))
          state.unbrokenFrom = item.zxid
        state.lastRecord = item.zxid
        // In the snapshot, or read already: a Java learner may log a part of its history once more.
        if (item.zxid <= state.database.lastProcessedZxid) continue
        const gap = gapBefore(state, item.zxid)
        if (gap !== null) return fail(state, gap)
        const trouble = replay(state, item.zxid, item.bytes)
        if (trouble !== null) return fail(state, `${(state.file as NamedFile).name}: ${trouble}`)
        notes.push(...compareDigest(state))
      }
    }
  }
}

/**
 * What was read need not be durable: after the death of the process alone, or a sync that failed,
 * it may be in the operating system's memory only. From here on this server votes with it and never
 * writes it again, so it is made durable first. Java leaves this out, and can lose what it has
 * promised to the power cut after the next.
 */
function makeDurable(state: RecoveryState): RecoveryEffect[] {
  const cut = state.torn === null ? [] : cutTorn(state, state.torn)
  state.phase = 'syncing'
  return [...cut, ask(state, { kind: 'sync', file: (state.file as NamedFile).name })]
}

/**
 * The file will not be the newest for long, and then a torn record in it would count as damage, for
 * Java too.
 */
function cutTorn(state: RecoveryState, { offset }: TornTail): RecoveryEffect[] {
  const file = (state.file as NamedFile).name
  const text = `${file} is cut at offset ${offset}: what follows was being written when the power failed.`
  return [
    note('torn-tail-cut', text, 'Util.readTxnBytes'),
    { kind: 'disk', token: 0, operation: { kind: 'resize', file, size: offset } },
  ]
}

/** Source: ZOOKEEPER-2332. */
function deleteUnwritten({ name: file }: NamedFile): RecoveryEffect[] {
  return [
    note(
      'unwritten-log-deleted',
      `${file} is empty: the server died while creating it.`,
      'ZOOKEEPER-2332',
    ),
    { kind: 'disk', token: 0, operation: { kind: 'delete', file } },
  ]
}

/**
 * An empty log does no harm where the history goes on as if the file had never been there. Where it
 * does not, the file has lost transactions that may have been acknowledged.
 */
function gapBefore({ files, database }: RecoveryState, zxid: Zxid): string | null {
  const position = database.lastProcessedZxid
  if (follows(position, zxid)) return null
  const empty = emptyLogs(files).find((log) => log.zxid > position && log.zxid <= zxid)
  if (empty === undefined) return null
  const what =
    `${empty.name} is empty, and the transactions between ${formatId(position)} and ` +
    `${formatId(zxid)} are missing`
  return (
    `${what}: put the file back from a backup, ` +
    'or let this server join the others with an empty data folder'
  )
}

/**
 * All logged transactions are applied, committed or not: those that the ensemble did not keep are
 * cut off when it is met again.
 */
function replay(state: RecoveryState, zxid: Zxid, bytes: Uint8Array): string | null {
  try {
    state.database.apply(decodeTransaction(bytes), false)
  } catch (error) {
    if (error instanceof JuteError)
      return `transaction ${formatId(zxid)} cannot be understood: ${error.message}`
    throw error
  }
  state.replayed.count++
  state.replayed.size += bytes.length
  state.recent.push({ zxid, bytes })
  if (state.recent.length >= 2 * state.commitLogCount) state.recent = newest(state)
  return null
}

/**
 * The log may break off before the snapshot begins, when that came from a leader and a crash spared
 * what it replaces.
 */
function logFrom({ unbrokenFrom, lastRecord, database }: RecoveryState): Zxid {
  return unbrokenFrom !== null && lastRecord === database.lastProcessedZxid
    ? unbrokenFrom
    : database.lastProcessedZxid
}

function newest(state: RecoveryState): RecoveryState['recent'] {
  return state.recent.slice(Math.max(0, state.recent.length - state.commitLogCount))
}

/** Nothing is left to be read: what has been recovered. */
export function finish(state: RecoveryState): RecoveryEffect[] {
  const { database, epochs } = state
  state.phase = 'over'
  const notes = closeOrphans(database)
  const recovered: Recovered = {
    kind: 'recovered',
    database,
    lastZxid: database.lastProcessedZxid,
    logFrom: logFrom(state),
    recent: newest(state),
    replayed: state.replayed,
    currentEpoch: epochs.get('currentEpoch') ?? null,
    acceptedEpoch: epochs.get('acceptedEpoch') ?? null,
    currentEpochTmp: epochs.get('currentEpoch.tmp') ?? null,
  }
  const text = `The history on disk ends with ${formatId(recovered.lastZxid)}.`
  return [...notes, note('recovered', text, 'FileTxnSnapLog.restore'), recovered]
}
