/** The last steps of recovery: check what was loaded, clean up, and report the result. */
import { counterOf, formatId, type Zxid } from '../kernel/index.ts'
import {
  discardedFile,
  emptyLogs,
  logFiles,
  type NamedFile,
  parseCopiedFile,
} from './file-names.ts'
import * as notes from './notes.ts'
import { misreadTtlNode, removeOrphans } from './orphans.ts'
import {
  fail,
  inBackground,
  type Recovered,
  type RecoveryEffect,
  type RecoveryState,
} from './recovery-state.ts'

/** Runs when all files have been read. */
export function finish(state: RecoveryState): RecoveryEffect[] {
  const { database, epochs } = state
  const lastZxid = database.lastProcessedZxid

  // A snapshot's name proves that its transaction was committed, even if the file is unreadable.
  const ahead = state.skipped.find(({ file }) => file.zxid > lastZxid && counterOf(file.zxid) > 0n)
  if (ahead !== undefined) {
    const missing = `the transactions after ${formatId(lastZxid)} are in no other file`
    return fail(state, `${ahead.file.name} cannot be loaded (${ahead.reason}), and ${missing}`)
  }

  const ttlNode = misreadTtlNode(database)
  if (ttlNode !== undefined) {
    const problem = `${ttlNode} has a time to live, and would be deleted because TTLs are turned off`
    return fail(state, problem, 'Add extendedTypesEnabled=true to zoo.cfg')
  }

  state.phase = 'over'
  const recovered: Recovered = {
    kind: 'recovered',
    database,
    lastZxid,
    logFrom: logFrom(state),
    recent: state.recent.toArray(),
    replayed: state.replayed,
    currentEpoch: epochs.get('currentEpoch') ?? null,
    acceptedEpoch: epochs.get('acceptedEpoch') ?? null,
    currentEpochTmp: epochs.get('currentEpoch.tmp') ?? null,
    standaloneEpoch: epochs.get('standaloneEpoch') ?? null,
  }
  return [
    ...emptyLogs(state.files).flatMap(deleteEmptyLog),
    // No log is appended to after a recovery, so its preallocated end can go. Otherwise every later
    // start would read those zeros again: 64 MiB for each restart since the last snapshot.
    ...state.padded.map(({ file, size }) => inBackground({ kind: 'resize', file, size })),
    ...discardSkippedSnapshots(state),
    ...signsOfMissingLogs(state),
    ...removeOrphans(state),
    notes.recovered(lastZxid),
    recovered,
  ]
}

export function deleteEmptyLog({ name: file }: NamedFile): RecoveryEffect[] {
  return [notes.unwrittenLogDeleted(file), inBackground({ kind: 'delete', file })]
}

function discardSkippedSnapshots({ skipped, startedAt }: RecoveryState): RecoveryEffect[] {
  return skipped.flatMap(({ file, reason }) => {
    const to = discardedFile(file.name, startedAt)
    return [
      notes.snapshotSkipped(file.name, reason, to),
      inBackground({ kind: 'setAside', file: file.name, to }),
    ]
  })
}

/** If the newest logs are lost, the history just looks shorter. Other files may reveal the loss. */
function signsOfMissingLogs({ files, epochs, database }: RecoveryState): notes.Warning[] {
  const lastZxid = database.lastProcessedZxid
  const hasServed = lastZxid > 0n || (epochs.get('currentEpoch') ?? 0n) > 0n

  // SNAP and TRUNC can leave no log either, but they leave a copy of the former one.
  const isJustReplaced = files.some(
    ({ name }) => name.includes('.log.') && parseCopiedFile(name)?.zxid === lastZxid,
  )
  if (hasServed && !isJustReplaced && logFiles(files).length === 0) {
    return [notes.noLog(lastZxid)]
  }

  const digest = database.digests.awaited
  if (digest !== null && counterOf(digest.zxid) > 0n) {
    return [notes.logBehindSnapshot(digest.zxid, lastZxid)]
  }
  return []
}

/** The log may end before the snapshot, if a crash interrupted the installation of a SNAP. */
function logFrom({ unbrokenFrom, lastRecord, database }: RecoveryState): Zxid {
  return unbrokenFrom !== null && lastRecord === database.lastProcessedZxid
    ? unbrokenFrom
    : database.lastProcessedZxid
}
