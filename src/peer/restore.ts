import {
  adler32,
  assert,
  type Epoch,
  epochOf,
  makeZxid,
  type Now,
  type Zxid,
} from '../kernel/index.ts'
import type { RestoredHistory } from './boundary.ts'
import type { Store } from './disk/store.ts'

/** The restored zxid's counter is below this, which leaves room for later transactions. */
const COUNTERS = 1 << 30

/**
 * Replaces a server's history with a backup. The old files are kept under other names.
 *
 * The backup becomes the end of an epoch that is newer than any that the server has seen. So the
 * next leader with this history sends it to the other servers as a whole snapshot: no server
 * mistakes it for an earlier state of its own. The zxid's counter is a checksum of the content, so
 * that two different backups get different zxids.
 *
 * Each step is durable before the next begins: acceptedEpoch, the snapshot, currentEpoch.
 */
export class Restoration {
  readonly epoch: Epoch
  readonly zxid: Zxid
  private readonly store: Store
  private readonly stream: readonly Uint8Array[]
  private readonly hasEpochs: boolean
  private readonly adapt: () => void
  private step: 'promising' | 'installing' | 'entering' | 'over' = 'promising'

  /**
   * @param last the end of the present history
   * @param hasEpochs whether the server is one of an ensemble
   * @param adapt changes in the database what must not come from the backup, before it is written
   * to the disk
   */
  constructor(
    store: Store,
    last: Zxid,
    { zxid, stream }: RestoredHistory,
    hasEpochs: boolean,
    adapt: () => void,
  ) {
    const epochs = [store.acceptedEpoch, epochOf(last), epochOf(zxid)]
    this.epoch = epochs.reduce((highest, epoch) => (epoch > highest ? epoch : highest)) + 1n
    this.zxid = makeZxid(
      this.epoch,
      BigInt(stream.reduce((sum, chunk) => adler32(chunk, sum), 1) % COUNTERS),
    )
    this.store = store
    this.stream = stream
    this.hasEpochs = hasEpochs
    this.adapt = adapt
    if (hasEpochs) store.writeEpoch('acceptedEpoch', this.epoch)
  }

  /** Called when the disk is idle. Returns true if the restore is complete. */
  turn(now: Now): boolean {
    if (this.step === 'promising') {
      this.step = 'installing'
      this.store.beginSnapshotStream(this.zxid)
      let isWhole = false
      for (const chunk of this.stream) {
        const reading = this.store.readSnapshotStream(chunk)
        isWhole = reading !== null && 'rest' in reading
        if (reading !== null) break
      }
      // The host has checked the backup. Even so, a part of one must never replace the files.
      assert(isWhole, 'a backup is read completely')
      this.adapt()
      this.store.installSnapshot(now)
    }
    return this.step === 'over' || (this.step === 'entering' && !this.hasEpochs)
  }

  /** The history is on the disk. */
  installed(): void {
    this.step = 'entering'
    if (this.hasEpochs) this.store.writeEpoch('currentEpoch', this.epoch)
  }

  /** The epoch is on the disk. */
  entered(): void {
    if (this.step === 'entering') this.step = 'over'
  }
}
