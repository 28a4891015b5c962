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
 * How far the backup's epoch is ahead in an ensemble. The other servers may hold elections while
 * this one writes the backup to its disk, and must not reach that epoch.
 */
const EPOCH_LEAD = 100n

/**
 * How far a restore has come.
 * - `inForce`: a quorum has the backup on disk, as the start of an established epoch. It stays.
 * - `replaced`: a leader has sent this server another history.
 * - `undecided`: the ensemble has not adopted the backup in time, but this server may have it.
 */
export type RestoreStatus = 'running' | 'inForce' | 'replaced' | 'undecided'

/** What the log and the AdminServer say at the end of a restore. */
export const RESTORE_OUTCOMES: Readonly<Record<Exclude<RestoreStatus, 'running'>, string>> = {
  inForce: 'The backup is in force',
  replaced:
    "A leader replaced this server's database before the backup was known to be in force. " +
    'Send the backup again',
  undecided:
    'The ensemble has not adopted the backup: there is no quorum, the leader is an Apache server, ' +
    'or this server is stopping. The backup may still take effect if this server wins an ' +
    'election, and this server may stay out until then. To bring it back without the backup, ' +
    'stop it, move version-2 out of its dataDir and dataLogDir, and start it while the others ' +
    'have a leader. To put the backup in force, restore it while the servers are stopped',
}

/**
 * Replaces a server's history with a backup, and then the ensemble's. The old files are kept under
 * other names.
 *
 * The backup becomes the end of an epoch that is newer than any that the server has seen. So this
 * server wins the next election, and sends its history to the other servers as a whole snapshot: no
 * server mistakes it for an earlier state of its own. The zxid's counter is a checksum of the
 * content, so that two different backups get different zxids. If the ensemble has a leader, this
 * server asks it to step down (`zab/later-epoch.ts`).
 *
 * Each step is durable before the next begins: acceptedEpoch, the snapshot, currentEpoch.
 */
export class Restore {
  status: RestoreStatus = 'running'
  readonly epoch: Epoch
  readonly zxid: Zxid
  private readonly store: Store
  private stream: readonly Uint8Array[]
  private readonly hasEpochs: boolean
  private readonly adapt: () => void
  private step: 'promising' | 'installing' | 'entering' | 'over' = 'promising'

  /**
   * @param last the end of the present history
   * @param hasEpochs whether the server has epoch files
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
    this.epoch =
      epochs.reduce((highest, epoch) => (epoch > highest ? epoch : highest)) +
      (hasEpochs ? EPOCH_LEAD : 1n)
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

  /** Called when the disk is idle. Returns true once the backup is this server's history. */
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
      this.stream = []
      this.adapt()
      this.store.installSnapshot(now, 'restore')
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
