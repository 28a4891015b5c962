/** The least time from one chunk of a snapshot to the next while the log is busy, in ms. */
const INTERVAL = 4

/**
 * Makes a snapshot yield to the log. The server makes the next chunk as soon as one is written, so
 * without pauses it would make one in every turn, and slow down all writes. The pauses cannot make
 * the snapshot fall behind, because its chunks grow with the log (`nextBesideLog`).
 */
export class SnapshotThrottle {
  /** When the last pause ended. */
  private releasedAt = 0

  /** The pause before a chunk that was made `now`, in whole ms. */
  pauseBefore(isLogBusy: boolean, now: number): number {
    const pause = isLogBusy ? Math.max(0, Math.floor(this.releasedAt + INTERVAL - now)) : 0
    this.releasedAt = now + pause
    return pause
  }
}
