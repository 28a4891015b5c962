/**
 * The format of a txn log file: a header, then the records one after another, then zeros up to the
 * size to which the file was grown in advance. The key rule is in {@link LogReader.next}, which
 * tells the end of the log from damage.
 */

import { DEFAULT_MAX_LENGTH } from '../jute/index.ts'
import { adler32, concatBytes, copyBytes, formatId, type Zxid } from '../kernel/index.ts'

/** Length of the file header in bytes. */
export const LOG_HEADER_LENGTH = 16
/** The bytes that a record adds to its transaction: checksum, length and end mark. */
export const RECORD_OVERHEAD = 13

/**
 * The offset of the transaction in its record, and the length of the header that starts every
 * transaction. Source: `TxnHeader`.
 */
export const TXN_OFFSET = 12
export const TXN_HEADER_LENGTH = 32

const LOG_MAGIC = 0x5a4b4c47
/** The sign bit of the long in the header, which no zxid has. */
const ONE_BATCH = 1n << 63n
export const END_MARK = 0x42

/**
 * Puts the file header at the start of `into`: magic `ZKLG`, version 2, and a long. Java calls the
 * long `dbid`, always writes 0, and ignores it. Here it holds {@link LogReader.previousZxid} and
 * {@link LogReader.isOneBatch}. Source: `FileHeader`.
 */
export function putLogHeader(into: DataView, previousZxid: Zxid = 0n, isOneBatch = false): void {
  into.setInt32(0, LOG_MAGIC)
  into.setInt32(4, 2)
  into.setBigUint64(8, isOneBatch ? previousZxid | ONE_BATCH : previousZxid)
}

const HEADER = new Uint8Array(LOG_HEADER_LENGTH)
putLogHeader(new DataView(HEADER.buffer))

/**
 * Writes the record of one encoded transaction at `at`: the transaction's Adler-32 checksum as a
 * long, the transaction's length, the transaction itself, and the end mark. Returns the position
 * after the record. Source: `FileTxnLog.append`.
 */
export function putLogRecord(
  into: Uint8Array,
  view: DataView,
  at: number,
  txn: Uint8Array,
): number {
  view.setUint32(at, 0)
  view.setUint32(at + 4, adler32(txn))
  view.setInt32(at + 8, txn.length)
  into.set(txn, at + 12)
  const end = at + RECORD_OVERHEAD + txn.length
  into[end - 1] = END_MARK
  return end
}

/** The record of one encoded transaction on its own. */
export function encodeLogRecord(txn: Uint8Array): Uint8Array {
  const record = new Uint8Array(RECORD_OVERHEAD + txn.length)
  putLogRecord(record, new DataView(record.buffer), 0, txn)
  return record
}

/** A whole log file with these encoded transactions. */
export function encodeLogFile(txns: readonly Uint8Array[]): Uint8Array {
  return concatBytes([HEADER, ...txns.map(encodeLogRecord)])
}

/** The result of {@link LogReader.next}. */
export type LogItem =
  /**
   * A valid record. `end` is the offset right after its end mark. `bytes` is a copy of the encoded
   * transaction.
   */
  | {
      readonly kind: 'record'
      readonly zxid: Zxid
      readonly bytes: Uint8Array
      readonly end: number
    }
  /** The reader needs more of the file before it can answer: push the next chunk. */
  | { readonly kind: 'more' }
  /** The records of this file end here. */
  | { readonly kind: 'end' }
  /**
   * The server died while it was creating this file. The file holds nothing, and would count as
   * damaged once a newer log file exists.
   */
  | { readonly kind: 'unwritten' }
  /** The file must not be used; `message` names the file and the offset. */
  | { readonly kind: 'damaged'; readonly message: string }

const MORE: LogItem = { kind: 'more' }
const END: LogItem = { kind: 'end' }
const UNWRITTEN: LogItem = { kind: 'unwritten' }

/**
 * Reads the records of one log file, which you feed to it in chunks. Call `push` with a chunk, call
 * `next` until it asks for more, and repeat. Call `finish` when you have pushed the whole file.
 */
export class LogReader {
  /**
   * From the header: the zxid before the file's first record, or 0 if it is not stated. It is
   * stated if the file begins a new epoch, because then the zxids alone cannot show that a log is
   * missing.
   */
  previousZxid: Zxid = 0n
  /** From the header: all records of this file were written with one sync. See `torn-tail.ts`. */
  isOneBatch = false
  private readonly file: string
  private readonly newest: boolean
  private readonly maxLength: number
  private bytes: Uint8Array = new Uint8Array(0)
  private view = new DataView(this.bytes.buffer)
  /** Offset in the file of `bytes[0]`. */
  private base = 0
  private at = 0
  private whole = false
  private over = false

  /**
   * @param file the file's name, for messages
   * @param newest whether this is the last log file; if so, a crash may have left it without its
   * header
   * @param maxLength the longest transaction to accept, in bytes; a greater length counts as damage
   */
  constructor(file: string, newest: boolean, maxLength = DEFAULT_MAX_LENGTH) {
    this.file = file
    this.newest = newest
    this.maxLength = maxLength
  }

  /** Adds the next chunk of the file. */
  push(chunk: Uint8Array): void {
    const rest = this.bytes.subarray(this.at)
    this.base += this.at
    this.at = 0
    this.bytes = rest.length === 0 ? chunk : concatBytes([rest, chunk])
    this.view = new DataView(this.bytes.buffer, this.bytes.byteOffset, this.bytes.byteLength)
  }

  /** Says that all chunks have been pushed. */
  finish(): void {
    this.whole = true
  }

  /**
   * Returns the next item in the file. Source: `FileTxnLog.FileTxnIterator.next`,
   * `Util.readTxnBytes`.
   */
  next(): LogItem {
    if (this.over) return END
    if (this.base + this.at === 0) return this.header()
    if (!this.has(12)) return this.breakOff()

    // The file was grown with zeros in advance, so a length of 0 is where the writing stopped.
    const offset = this.base + this.at
    const length = this.view.getInt32(this.at + 8)
    if (length === 0) return this.end()
    if (length < 0 || length > this.maxLength)
      return this.damage(offset, `a record of unreasonable length ${length}`)

    // A record without its end mark was being written when the server died. The server never
    // acknowledged it, so the log may end before it.
    if (!this.has(RECORD_OVERHEAD + length)) return this.breakOff()
    const end = this.at + RECORD_OVERHEAD + length
    if (this.bytes[end - 1] !== END_MARK) return this.end()

    // With an end mark, the record was once complete and may have been acknowledged. If it is wrong
    // now, that is damage, and the server must not go on without it.
    const bytes = copyBytes(this.bytes, this.at + 12, end - 1)
    if (this.view.getUint32(this.at) !== 0 || this.view.getUint32(this.at + 4) !== adler32(bytes))
      return this.damage(offset, 'CRC check failed')
    if (length < 32) {
      return this.damage(
        offset,
        `a record of ${length} bytes, which is too short for a transaction`,
      )
    }

    const zxid = this.view.getBigInt64(this.at + 12 + 12)
    this.at = end
    return { kind: 'record', zxid, bytes, end: this.base + end }
  }

  private header(): LogItem {
    if (!this.has(LOG_HEADER_LENGTH) && !this.whole) return MORE
    if (this.newest && this.headerWasNeverWritten()) return UNWRITTEN
    if (!this.has(LOG_HEADER_LENGTH)) {
      return this.damage(
        0,
        `the file has only ${this.bytes.length} bytes, which is less than its header`,
      )
    }

    const magic = this.view.getInt32(0)
    if (magic !== LOG_MAGIC)
      return this.damage(0, `invalid magic number ${hex32(magic)}, expected ${hex32(LOG_MAGIC)}`)

    const dbid = this.view.getBigUint64(8)
    this.previousZxid = dbid & ~ONE_BATCH
    this.isOneBatch = dbid >= ONE_BATCH
    this.at = LOG_HEADER_LENGTH
    return this.next()
  }

  /**
   * The server writes the header and the first records together, and syncs them before it
   * acknowledges any record. So the server died while creating the file if the file is empty, holds
   * only a part of the header, or has only zeros where the header and the first record belong.
   * Source: ZOOKEEPER-2332, which covers only the file of length 0.
   */
  private headerWasNeverWritten(): boolean {
    const start = this.bytes.subarray(0, LOG_HEADER_LENGTH + 12)
    return (
      start.every((byte) => byte === 0) ||
      (start.length < LOG_HEADER_LENGTH &&
        start.subarray(0, 8).every((byte, i) => byte === HEADER[i]))
    )
  }

  private has(count: number): boolean {
    return this.at + count <= this.bytes.length
  }

  private breakOff(): LogItem {
    return this.whole ? this.end() : MORE
  }

  private end(): LogItem {
    this.over = true
    return END
  }

  private damage(offset: number, what: string): LogItem {
    this.over = true
    return { kind: 'damaged', message: `${this.file}: ${what} at offset ${offset}` }
  }
}

function hex32(value: number): string {
  return formatId(BigInt(value >>> 0))
}
