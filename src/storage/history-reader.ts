/**
 * The one reader of the history in the log files. Recovery, truncation, and a leader that sends its
 * log to a learner all use it, so they cannot disagree about what the files hold.
 *
 * {@link LogReader} judges one record. That is not enough, because a damaged length or end mark
 * looks like the end of a file, and a missing file looks like nothing at all. So this reader adds
 * two checks:
 *
 * 1. What follows the last record of a file must be zeros, or a torn write (`torn-tail.ts`).
 * 2. Each record must continue the history. Within an epoch the zxids show that. At the start of an
 *    epoch they do not, so there the header of the file names the zxid before it.
 *
 * Source: `FileTxnLog.FileTxnIterator`, which makes neither check.
 */
import { follows, formatId, type Zxid } from '../kernel/index.ts'
import type { DiskFile, DiskOperation } from './disk.ts'
import { emptyLogs, logFiles, logFilesFrom, type NamedFile } from './file-names.ts'
import { dataLength, READ_LENGTH } from './reading.ts'
import { damageIn, MAX_TAIL_LENGTH } from './torn-tail.ts'
import { LOG_HEADER_LENGTH, LogReader } from './txn-log.ts'

export interface HistoryRecord {
  readonly kind: 'record'
  readonly zxid: Zxid
  readonly bytes: Uint8Array
  /** The file, and the offset after the record. */
  readonly file: string
  readonly end: number
  /**
   * True for the next transaction of the history. False for one that the caller has already: a file
   * may begin before the caller's position, and a Java learner may log a part of its history twice.
   */
  readonly isNew: boolean
  /** True if the files prove that nothing lies between the previous record and this one. */
  readonly isLinked: boolean
}

/** A file has no more records, and is not damaged. */
export interface FileEnd {
  readonly kind: 'fileEnd'
  readonly file: NamedFile
  readonly isNewest: boolean
  /** The offset after the last record; 0 if not even the header was written. */
  readonly end: number
  /** The remains of a torn write after `end`, or null if there are only zeros. */
  readonly torn: Uint8Array | null
}

/** The result of {@link HistoryReader.next}. Do not call it again after the last three kinds. */
export type HistoryItem =
  | HistoryRecord
  | FileEnd
  /** Carry out this operation, and pass its result to {@link HistoryReader.push}. */
  | { readonly kind: 'read'; readonly operation: DiskOperation }
  /** All files have been read. */
  | { readonly kind: 'end' }
  | { readonly kind: 'damaged'; readonly message: string }
  /** Transactions are missing before the record `next`. */
  | { readonly kind: 'gap'; readonly message: string; readonly next: Zxid }

/** The file that is being read. */
interface OpenLog {
  readonly file: NamedFile
  readonly isNewest: boolean
  readonly records: LogReader
  /** Where the next read begins. */
  offset: number
  /** The offset after the last valid record. */
  end: number
  /** Null until the records have ended. */
  tail: Tail | null
}

/** The bytes after the last valid record, as far as they have been read. */
interface Tail {
  /** The log reader's message, if it has stopped at a wrong checksum or length. */
  readonly damage: string | null
  /** The parts that are not zeros, with their offsets in the tail. */
  readonly parts: { readonly at: number; readonly bytes: Uint8Array }[]
  isComplete: boolean
}

export class HistoryReader {
  /** How many bytes the next `read` asks for. */
  readLength = READ_LENGTH
  private readonly files: readonly DiskFile[]
  private readonly maxLength: number
  private readonly newest: string | undefined
  /** The files that have not been opened, the next one last. */
  private readonly unread: NamedFile[]
  private log: OpenLog | null = null
  /** The last transaction that the caller has. */
  private position: Zxid
  private previous: HistoryRecord | null = null
  private damage: string | null = null

  /**
   * @param files a listing
   * @param after the caller has the history up to this zxid
   * @param upTo files that begin after this zxid are not read; null to read all
   * @param maxLength see {@link LogReader}
   */
  constructor(files: readonly DiskFile[], after: Zxid, upTo: Zxid | null, maxLength: number) {
    this.files = files
    this.position = after
    this.maxLength = maxLength
    this.newest = logFiles(files).at(-1)?.name
    this.unread = logFilesFrom(files, after + 1n)
      .filter(({ zxid }) => upTo === null || zxid <= upTo)
      .reverse()
  }

  next(): HistoryItem {
    if (this.damage !== null) return { kind: 'damaged', message: this.damage }
    this.log ??= this.openNext()
    const { log } = this
    if (log === null) return { kind: 'end' }
    if (log.tail !== null) return log.tail.isComplete ? this.close(log, log.tail) : this.read(log)

    const item = log.records.next()
    if (item.kind === 'more') return this.read(log)
    if (item.kind === 'record') return this.onRecord(log, item)

    // The server made every older log durable before it began the next one, so a crash cannot
    // explain a bad record there.
    if (item.kind === 'damaged' && !log.isNewest) return item

    // The records seem to end here. Only the rest of the file can confirm that.
    if (item.kind === 'unwritten') log.end = 0
    const damage = item.kind === 'damaged' ? item.message : null
    log.tail = { damage, parts: [], isComplete: false }
    log.offset = log.end
    return this.read(log)
  }

  /** Takes the result of the last `read`; null if the file does not exist. */
  push(chunk: Uint8Array | null): void {
    const { log } = this
    if (log === null) return
    if (chunk === null) {
      this.damage = `${log.file.name} has disappeared`
      return
    }

    const isLast = chunk.length < this.readLength
    const at = log.offset - log.end
    log.offset += chunk.length
    if (log.tail === null) {
      log.records.push(chunk)
      if (isLast) log.records.finish()
      return
    }

    const bytes = chunk.subarray(0, dataLength(chunk))
    log.tail.isComplete = isLast
    if (bytes.length === 0) return
    if (at > MAX_TAIL_LENGTH) this.damage = describe(log, 'an incomplete record')
    else log.tail.parts.push({ at, bytes })
  }

  private openNext(): OpenLog | null {
    const file = this.unread.pop()
    if (file === undefined) return null
    const isNewest = file.name === this.newest
    const records = new LogReader(file.name, isNewest, this.maxLength)
    return { file, isNewest, records, offset: 0, end: LOG_HEADER_LENGTH, tail: null }
  }

  private read({ file, offset }: OpenLog): HistoryItem {
    const length = this.readLength
    return { kind: 'read', operation: { kind: 'read', file: file.name, offset, length } }
  }

  private onRecord(
    log: OpenLog,
    { zxid, bytes, end }: Pick<HistoryRecord, 'zxid' | 'bytes' | 'end'>,
  ): HistoryItem {
    const { position, previous } = this
    const { previousZxid } = log.records
    const file = log.file.name

    // Any epoch may follow any zxid, so only the header shows that an epoch has lost its end.
    const isNew = zxid > position
    const isEndMissing = previousZxid !== 0n && previousZxid > position
    if (isNew && (!follows(position, zxid) || isEndMissing)) return this.gap(file, zxid)
    if (isNew) this.position = zxid

    // Java does not name the previous zxid. Its logs may be whole, but they cannot prove it.
    const isLinked =
      previous !== null &&
      follows(previous.zxid, zxid) &&
      (file === previous.file || zxid === previous.zxid + 1n || previousZxid === previous.zxid)
    log.end = end
    this.previous = { kind: 'record', zxid, bytes, file, end, isNew, isLinked }
    return this.previous
  }

  private gap(file: string, next: Zxid): HistoryItem {
    const { position } = this
    const gap = `the transactions between ${formatId(position)} and ${formatId(next)} are missing`
    const empty = emptyLogs(this.files).find(({ zxid }) => zxid > position && zxid <= next)
    const message =
      empty === undefined
        ? `${file} does not continue the history: ${gap}`
        : `${empty.name} is empty, and ${gap}`
    return { kind: 'gap', message, next }
  }

  /** The whole tail has been read: it is zeros, a torn write, or damage. */
  private close(log: OpenLog, { damage, parts }: Tail): HistoryItem {
    const { file, isNewest, end } = log
    this.log = null
    const last = parts.at(-1)
    if (last === undefined) {
      if (damage !== null) return { kind: 'damaged', message: damage }
      return { kind: 'fileEnd', file, isNewest, end, torn: null }
    }
    const torn = new Uint8Array(last.at + last.bytes.length)
    for (const part of parts) torn.set(part.bytes, part.at)
    const found = damageIn(torn, end, damage !== null, log.records.isOneBatch)
    if (found !== null) return { kind: 'damaged', message: describe(log, found) }
    return { kind: 'fileEnd', file, isNewest, end, torn }
  }
}

function describe({ file, end, tail }: OpenLog, what: string): string {
  return tail?.damage ?? `${file.name}: ${what} at offset ${end}`
}
