import { adler32, type Epoch, epochOf, makeZxid, type Now, type Zxid } from '../kernel/index.ts'
import type { RestoredHistory } from './boundary.ts'
import type { Store } from './disk/store.ts'

/** Few enough that a counter of 32 bits has room behind them. */
const COUNTERS = 1 << 30

/**
 * Puts a backup in the place of a server's history; what was there before is kept beside it, under
 * other names.
 *
 * The backup becomes the end of an epoch that is newer than everything the server has seen. So
 * whoever leads next with this history brings it to all others as a whole: nobody takes it for an
 * earlier state of his own. The counter comes from the content, so two different backups are never
 * taken for the same one.
 *
 * The steps come one after the other, each durable before the next: the promise to follow no older
 * epoch, the history, the epoch.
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
      BigInt(stream.reduce((sum, piece) => adler32(piece, sum), 1) % COUNTERS),
    )
    this.store = store
    this.stream = stream
    this.hasEpochs = hasEpochs
    this.adapt = adapt
    if (hasEpochs) store.writeEpoch('acceptedEpoch', this.epoch)
  }

  /** The last thing asked for is durable. Returns whether that was all. */
  turn(now: Now): boolean {
    if (this.step === 'promising') {
      this.step = 'installing'
      this.store.beginSnapshotStream(this.zxid)
      for (const piece of this.stream) this.store.readSnapshotStream(piece)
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
