/** The files of a server in two folders: what a peer asks of its disk, done with `node:fs`. */
import { type DiskOperation, type Lane as LaneName, laneOf } from '../../storage/index.ts'
import { type DataFolders, type DiskCallback, Lane } from './disk-lane.ts'
import { OpenLog } from './log-file.ts'
import { OpenFile } from './open-file.ts'
import { SnapshotThrottle } from './snapshot-throttle.ts'

/**
 * A disk over two folders (`version-2` of `dataLogDir` and of `dataDir`), which must exist and may be the same. Then files
 * that are called as those of the log are in `log/`, and all others in `snap/`.
 */
export class NodeDisk {
  readonly #lanes: Readonly<Record<LaneName, Lane>>
  readonly #pace = new SnapshotThrottle()

  /** @param forceSync true if a `sync` follows every write to the log. The disk may then do both in one step, which is faster. */
  constructor(folders: DataFolders, forceSync = false) {
    const lane = () => new Lane(folders, (path) => new OpenFile(path))
    this.#lanes = {
      log: new Lane(folders, (path) => new OpenLog(path, forceSync)),
      snapshot: lane(),
      epoch: lane(),
      reading: lane(),
    }
  }

  /** Carries out an operation after all earlier ones of its lane, and tells how it ended. Never throws. */
  perform(operation: DiskOperation, done: DiskCallback): void {
    const lane = laneOf(operation)
    if (lane === 'log' && operation.kind === 'write') this.#pace.countLogged(operation.bytes.length)
    if (lane === 'snapshot' && operation.kind === 'write')
      this.#giveWayToLog(operation.bytes.length)
    this.#lanes[lane].add(operation, done)
  }

  /** Whether an operation on the log is under way. */
  get isLogBusy(): boolean {
    return this.#lanes.log.isBusy
  }

  #giveWayToLog(length: number): void {
    const pause = this.#pace.pauseBefore(length, this.isLogBusy, performance.now())
    if (pause > 0) this.#lanes.snapshot.rest(pause)
  }

  /** Removes a file that the server is done with. No log and no snapshot waits for it, as they would for a `delete`. */
  purge(file: string, done: DiskCallback): void {
    this.#lanes.reading.add({ kind: 'delete', file }, done)
  }

  /** Closes the open files. Only when nothing is under way. */
  close(): void {
    for (const lane of Object.values(this.#lanes)) lane.close()
  }

  /** What is waiting is not done any more; what is under way is ended, then the files are closed. As when a process dies. */
  async abandon(): Promise<void> {
    await Promise.all(
      Object.values(this.#lanes).map(
        (lane) => new Promise<void>((resolve) => lane.abandon(resolve)),
      ),
    )
  }
}
