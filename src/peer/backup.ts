import { assert, type Zxid } from '../kernel/index.ts'
import { SnapshotReader, SnapshotSerializer } from '../storage/index.ts'
import { ZKDatabase } from '../tree/index.ts'
import { decodeTransaction } from '../wire/index.ts'

/**
 * A copy of the database as it is after one transaction, made in small steps while others are
 * applied. The snapshots that a server writes for itself are fuzzy: they need the log that was
 * written beside them. A backup has to stand on its own. So the tree is read into a second one,
 * which then takes in every transaction that came meanwhile, and only that copy, which nothing
 * changes any more, is written.
 */
export class Backup {
  private readonly source: ZKDatabase
  private readonly copy = new ZKDatabase()
  private readonly copying: SnapshotSerializer
  private readonly reader: SnapshotReader
  private readonly meanwhile: Uint8Array[] = []
  private writing: SnapshotSerializer | null = null
  /** Why there will be no backup; null while there may be one. */
  private failure: string | null = null
  private readonly copied: () => void

  /**
   * @param copied called once, when the backup no longer has to hear of what is applied: the copy
   * is whole, or will never be
   */
  constructor(source: ZKDatabase, maxLength: number, copied: () => void) {
    this.source = source
    this.copied = copied
    this.copying = new SnapshotSerializer(source, 'stream')
    this.reader = new SnapshotReader(this.copy, 'stream', maxLength)
  }

  /** The last transaction in the backup; to be asked when the first piece is there. */
  get zxid(): Zxid {
    return this.copy.lastProcessedZxid
  }

  /** A transaction has been applied to the database. */
  applied(bytes: Uint8Array): void {
    this.meanwhile.push(bytes)
  }

  /**
   * The database is about to be replaced by another one, or nobody wants the backup any more. Once
   * the copy is whole, this changes nothing.
   */
  giveUp(reason: string): void {
    if (this.writing !== null || this.failure !== null) return
    this.failure = reason
    this.copied()
  }

  /**
   * Does a part of the work. Returns the next piece of a snapshot file, of no bytes while the copy
   * grows, and null after the last one. Throws when there will be none.
   */
  next(): Uint8Array | null {
    if (this.failure !== null) throw new Error(this.failure)
    if (this.writing !== null) return this.writing.next()
    const piece = this.copying.next()
    if (piece !== null) {
      const reading = this.reader.push(piece)
      assert(
        reading.kind !== 'failed',
        () => `a copy of the database cannot be read: ${JSON.stringify(reading)}`,
      )
      return new Uint8Array(0)
    }
    for (const bytes of this.meanwhile.splice(0)) this.copy.apply(decodeTransaction(bytes), false)
    this.copy.lastProcessedZxid = this.source.lastProcessedZxid
    this.writing = new SnapshotSerializer(this.copy, 'file')
    this.copied()
    return new Uint8Array(0)
  }
}
