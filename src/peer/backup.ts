import { JuteWriter } from '../jute/index.ts'
import { adler32, type Zxid } from '../kernel/index.ts'
import { SnapshotSerializer } from '../storage/index.ts'
import { DIGEST_VERSION, type FrozenDatabase, type ZKDatabase } from '../tree/index.ts'

/**
 * A snapshot file of the database at one zxid, produced in chunks while the server keeps working.
 *
 * The snapshots that a server writes for itself are fuzzy, and need the log that was written beside
 * them. A backup has no log, so it is made from a {@link FrozenDatabase}.
 */
export class Backup {
  private readonly frozen: FrozenDatabase
  private readonly serializer: SnapshotSerializer
  private readonly maxPreservedBytes: number
  private checksum = 1
  private isComplete = false

  /** @param maxPreservedBytes the memory that the old states of changed znodes may take */
  constructor(database: ZKDatabase, maxPreservedBytes: number) {
    this.frozen = database.freeze()
    this.serializer = new SnapshotSerializer(this.frozen, 'file')
    this.maxPreservedBytes = maxPreservedBytes
  }

  /** The last transaction in the backup. */
  get zxid(): Zxid {
    return this.frozen.lastProcessedZxid
  }

  /** The next chunk, or null after the last one. Throws if the backup cannot be completed. */
  next(): Uint8Array | null {
    if (this.isComplete) return null
    if (this.frozen.preservedBytes > this.maxPreservedBytes) {
      this.frozen.release(
        'too many znodes have changed during the backup: try again under less load, ' +
          'or with a larger heap',
      )
    }
    if (this.frozen.releasedBecause !== null) throw new Error(this.frozen.releasedBecause)

    const chunk = this.serializer.next()
    if (chunk === null) {
      this.isComplete = true
      return this.trailer()
    }
    this.checksum = adler32(chunk, this.checksum)
    return chunk
  }

  /** Always call this last, whether or not the backup was completed. */
  close(): void {
    this.frozen.release('the backup was closed')
  }

  /**
   * An empty digest and the zxid, each followed by a checksum. The restore command of ZooKeeper 3.9
   * takes the zxid from here. Source: `FileSnap.serialize` (3.9).
   */
  private trailer(): Uint8Array {
    const writer = new JuteWriter()
    const seal = () => {
      writer.long(BigInt(adler32(writer.written(0), this.checksum)))
      writer.ustring('/')
    }
    writer.long(0n)
    writer.int(DIGEST_VERSION)
    writer.long(0n)
    seal()
    writer.long(this.zxid)
    seal()
    return writer.finish()
  }
}
