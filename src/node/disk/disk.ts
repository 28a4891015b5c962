/** Carries out a peer's disk operations with `node:fs`. */
import { type DiskOperation, type Lane as LaneName, laneOf } from '../../storage/index.ts'
import { type DataFolders, type DiskCallback, Lane } from './disk-lane.ts'
import { OpenLog } from './log-file.ts'
import { OpenFile } from './open-file.ts'
import { SnapshotThrottle } from './snapshot-throttle.ts'

/**
 * A disk over two existing folders: `version-2` of `dataLogDir` and of `dataDir`. If they are the
 * same folder, files named `log.*` are listed under `log/`, and all others under `snap/`.
 */
export class NodeDisk {
  private readonly lanes: Readonly<Record<LaneName, Lane>>
  private readonly throttle = new SnapshotThrottle()

  /**
   * @param forceSync true if a `sync` follows every write to the log. The disk may then do both in
   * one step, which is faster.
   */
  constructor(folders: DataFolders, forceSync = false) {
    const lane = () => new Lane(folders, (path) => new OpenFile(path))
    this.lanes = {
      log: new Lane(folders, (path) => new OpenLog(path, forceSync)),
      snapshot: lane(),
      epoch: lane(),
      reading: lane(),
    }
  }

  /** Runs an operation after all earlier ones of its lane, and reports the result. Never throws. */
  perform(operation: DiskOperation, done: DiskCallback): void {
    const lane = laneOf(operation)
    if (lane === 'snapshot' && operation.kind === 'write') this.yieldToLog()
    this.lanes[lane].add(operation, done)
  }

  /** Whether an operation on the log is in flight. */
  get isLogBusy(): boolean {
    return this.lanes.log.isBusy
  }

  private yieldToLog(): void {
    const pause = this.throttle.pauseBefore(this.isLogBusy, performance.now())
    if (pause > 0) this.lanes.snapshot.rest(pause)
  }

  /**
   * Deletes an obsolete file. Unlike a `delete` operation, this delays neither the log nor a
   * snapshot.
   */
  purge(file: string, done: DiskCallback): void {
    this.lanes.reading.add({ kind: 'delete', file }, done)
  }

  /** Closes the open files. No operation may be in flight. */
  close(): void {
    for (const lane of Object.values(this.lanes)) lane.close()
  }

  /**
   * Behaves like the death of the process: drops queued operations, waits for those in flight, and
   * closes the files.
   */
  async abandon(): Promise<void> {
    await Promise.all(
      Object.values(this.lanes).map(
        (lane) => new Promise<void>((resolve) => lane.abandon(resolve)),
      ),
    )
  }
}
