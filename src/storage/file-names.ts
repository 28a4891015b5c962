/** Builds and parses the names of the files in a data directory. */
import { ascending, toHex, type Zxid } from '../kernel/index.ts'
import type { DiskFile } from './disk.ts'
import { LOG_HEADER_LENGTH } from './txn-log.ts'

/** The log file whose first record is `zxid`. Source: `Util.makeLogName`. */
export function logFile(zxid: Zxid): string {
  return `log/log.${toHex(zxid)}`
}

/**
 * Whether a file name (without folder) is that of a log. Needed when logs and snapshots share a
 * folder.
 */
export function isLogFile(name: string): boolean {
  return name.startsWith('log.')
}

/**
 * The snapshot that was begun when `zxid` was the last transaction applied. Source:
 * `Util.makeSnapshotName`.
 */
export function snapshotFile(zxid: Zxid): string {
  return `snap/snapshot.${toHex(zxid)}`
}

/**
 * The name of a snapshot while it is being written. Neither this server nor Java takes it for a
 * snapshot.
 */
export function unfinishedSnapshotFile(zxid: Zxid): string {
  return `snap/unfinished.${toHex(zxid)}`
}

/**
 * Whether this is an {@link unfinishedSnapshotFile}. At startup, such a file is left over from a
 * crash.
 */
export function isUnfinishedSnapshot(name: string): boolean {
  return name.startsWith('snap/unfinished.')
}

/** Why a server keeps files that are no longer part of its history. */
export interface Copy {
  /** A snapshot has replaced the whole history, or a truncation has removed its end. */
  readonly cause: 'replaced' | 'truncated'
  /** The end of the history afterwards. */
  readonly zxid: Zxid
  /** True if the files may hold the last trace of acknowledged writes, so that they must stay. */
  readonly mustKeep: boolean
}

/**
 * The prefix of the files of a copy. Neither this server nor Java reads such a file.
 *
 * @param at the wall-clock time in ms
 */
export function copyPrefix({ cause, zxid, mustKeep }: Copy, at: number): string {
  const preposition = cause === 'replaced' ? 'by' : 'after'
  return `${cause}-${timestamp(at)}-${preposition}-${toHex(zxid)}${mustKeep ? '-keep' : ''}.`
}

export function withPrefix(prefix: string, file: string): string {
  return file.replace('/', `/${prefix}`)
}

/** What the name of a file with a {@link copyPrefix} says. */
export interface CopiedFile extends Copy {
  readonly prefix: string
  /** When the copy was made, as text that sorts by time. */
  readonly time: string
  /** The name of the file while it was in use. */
  readonly original: string
}

const COPIED_FILE =
  /^\w+\/((replaced|truncated)-([\dTZ-]+)-(?:by|after)-([0-9a-f]{1,16})(-keep)?\.)(.+)/

/** Null for a file that is not part of a copy. */
export function parseCopiedFile(file: string): CopiedFile | null {
  const match = COPIED_FILE.exec(file)
  if (match === null) return null
  const [, prefix = '', cause, time = '', zxid, keep, name = ''] = match
  return {
    cause: cause === 'replaced' ? cause : 'truncated',
    zxid: BigInt(`0x${zxid}`),
    mustKeep: keep !== undefined,
    prefix,
    time,
    original: `${isLogFile(name) ? 'log' : 'snap'}/${name}`,
  }
}

/**
 * The zxid of the snapshot that replaced this file, or null. Solutions of exercise 08c that were
 * saved with release 0.1.0 import it.
 * @public
 */
export function replacedBy(file: string): Zxid | null {
  const copied = parseCopiedFile(file)
  return copied?.cause === 'replaced' && !copied.mustKeep ? copied.zxid : null
}

/** The name under which recovery keeps a file, or the end of a file, that it cannot use. */
export function discardedFile(file: string, at: number): string {
  return withPrefix(`discarded-${timestamp(at)}.`, file)
}

function timestamp(at: number): string {
  return new Date(at).toISOString().replace(/[:.]/g, '-')
}

/** A log file or snapshot of a listing with the zxid in its name. */
export interface NamedFile extends DiskFile {
  readonly zxid: Zxid
}

/** The log files of a listing, oldest first. */
export function logFiles(files: readonly DiskFile[]): NamedFile[] {
  return named(files, 'log/log.')
}

/** The snapshots of a listing, oldest first, including compressed ones. */
export function snapshotFiles(files: readonly DiskFile[]): NamedFile[] {
  return named(files, 'snap/snapshot.')
}

/** The files whose names begin like that of a log or a snapshot, but have no zxid. */
export function misnamedFiles(files: readonly DiskFile[]): DiskFile[] {
  const valid = new Set([...logFiles(files), ...snapshotFiles(files)].map(({ name }) => name))
  return files.filter(({ name }) => /^\w+\/(log|snapshot)/.test(name) && !valid.has(name))
}

/** Source: `Util.getZxidFromName`, `Util.sortDataDir`. */
function named(files: readonly DiskFile[], prefix: string): NamedFile[] {
  const found: NamedFile[] = []
  for (const { name, size } of files) {
    if (!name.startsWith(prefix)) continue
    const digits = name.slice(prefix.length).split('.')[0]!
    if (/^[0-9a-f]{1,16}$/i.test(digits)) found.push({ name, size, zxid: BigInt(`0x${digits}`) })
  }
  return found.sort((a, b) => ascending(a.zxid, b.zxid) || ascending(a.name, b.name))
}

/**
 * The log files that are shorter than a header, except the newest log. The server died while
 * creating such a file, and later continued in another one.
 */
export function emptyLogs(files: readonly DiskFile[]): NamedFile[] {
  return logFiles(files)
    .slice(0, -1)
    .filter(({ size }) => size < LOG_HEADER_LENGTH)
}

/**
 * The log files that can hold the record `from` or later ones, oldest first: from the file with the
 * greatest name not above `from` on, and without {@link emptyLogs}. Source:
 * `FileTxnLog.FileTxnIterator.init`.
 */
export function logFilesFrom(files: readonly DiskFile[], from: Zxid): NamedFile[] {
  const logs = logFiles(files).filter(
    ({ size }, i, { length }) => size >= LOG_HEADER_LENGTH || i === length - 1,
  )
  let first = 0
  while (first + 1 < logs.length && logs[first + 1]!.zxid <= from) first++
  return logs.slice(first)
}
