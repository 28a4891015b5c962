/** The least time from one chunk of a snapshot to the next while the log is busy, in ms. */
const INTERVAL = 4

/**
 * Pauses between the chunks of a snapshot while the log is busy. Without pauses, the server would
 * serialize a chunk in every turn of the event loop, which slows down all writes.
 *
 * The snapshot still keeps up with the log: the faster the log grows, the larger each chunk is
 * (see `nextBesideLog`).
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
