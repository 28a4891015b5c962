/** How the files of a data directory are called, and how a name is read back. */
import { toHex, type Zxid } from '../kernel/index.ts'
import type { DiskFile } from './disk.ts'
import { LOG_HEADER_LENGTH } from './txn-log.ts'

/** The log file whose first record is `zxid`. Source: `Util.makeLogName`. */
export function logFile(zxid: Zxid): string {
  return `log/log.${toHex(zxid)}`
}

/** Whether a file of this name, without its folder, belongs to the log: where both have one folder, only the name tells. */
export function isLogFile(name: string): boolean {
  return name.startsWith('log.')
}

/** The snapshot that was begun when `zxid` was the last transaction applied. Source: `Util.makeSnapshotName`. */
export function snapshotFile(zxid: Zxid): string {
  return `snap/snapshot.${toHex(zxid)}`
}

/** Where a snapshot grows until it is whole. No reader, Java's neither, takes this name for a snapshot. */
export function unfinishedSnapshotFile(zxid: Zxid): string {
  return `snap/unfinished.${toHex(zxid)}`
}

/** Whether a file is what {@link unfinishedSnapshotFile} names: the remains of a crash, when found at start. */
export function isUnfinishedSnapshot(name: string): boolean {
  return name.startsWith('snap/unfinished.')
}

/**
 * What a file of the former history is called once the database of a leader has taken its place: its own name, behind when that was
 * and by which snapshot. No reader, Java's neither, takes it for a log or a snapshot any more.
 *
 * @param at the time of day in ms
 */
export function replacedFile(file: string, by: Zxid, at: number): string {
  const [folder, name] = file.split('/')
  return `${folder}/replaced-${new Date(at).toISOString().replace(/[:.]/g, '-')}-by-${toHex(by)}.${name}`
}

/** The snapshot that has taken the place of a {@link replacedFile}; null for all other files. */
export function replacedBy(file: string): Zxid | null {
  const zxid = /^\w+\/replaced-[\dTZ-]+-by-([0-9a-f]{1,16})\./.exec(file)?.[1]
  return zxid === undefined ? null : BigInt(`0x${zxid}`)
}

/** A log file or snapshot of a listing with the zxid in its name. */
export interface NamedFile extends DiskFile {
  readonly zxid: Zxid
}

/** The log files of a listing, oldest first. Files with foreign names are left out. */
export function logFiles(files: readonly DiskFile[]): NamedFile[] {
  return named(files, 'log/log.')
}

/** The snapshots of a listing, oldest first, compressed ones included. Files with foreign names are left out. */
export function snapshotFiles(files: readonly DiskFile[]): NamedFile[] {
  return named(files, 'snap/snapshot.')
}

/** Source: `Util.getZxidFromName`, `Util.sortDataDir`. */
function named(files: readonly DiskFile[], prefix: string): NamedFile[] {
  const found: NamedFile[] = []
  for (const { name, size } of files) {
    if (!name.startsWith(prefix)) continue
    const digits = name.slice(prefix.length).split('.')[0] as string
    if (/^[0-9a-f]{1,16}$/i.test(digits)) found.push({ name, size, zxid: BigInt(`0x${digits}`) })
  }
  return found.sort((a, b) =>
    a.zxid < b.zxid ? -1 : a.zxid > b.zxid ? 1 : a.name < b.name ? -1 : 1,
  )
}

/**
 * The log files that are shorter than their header, without the newest one. They hold nothing: the server died while it made them,
 * and later went on in another file.
 */
export function emptyLogs(files: readonly DiskFile[]): NamedFile[] {
  return logFiles(files)
    .slice(0, -1)
    .filter(({ size }) => size < LOG_HEADER_LENGTH)
}

/**
 * The log files that can hold the record `from` or later ones, oldest first: from the file with the greatest name not above
 * `from` on, and without {@link emptyLogs}. Source: `FileTxnLog.FileTxnIterator.init`.
 */
export function logFilesFrom(files: readonly DiskFile[], from: Zxid): NamedFile[] {
  const logs = logFiles(files).filter(
    ({ size }, i, { length }) => size >= LOG_HEADER_LENGTH || i === length - 1,
  )
  let first = 0
  while (first + 1 < logs.length && (logs[first + 1] as NamedFile).zxid <= from) first++
  return logs.slice(first)
}
