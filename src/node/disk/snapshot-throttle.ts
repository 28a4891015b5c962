/** How long the next chunk of a snapshot waits, so that the snapshot gives way to the log. */

/**
 * The snapshot grows by one byte for this many bytes of the log. A faster snapshot takes more time
 * from the writes, and a slower one leaves more of the log to replay after a crash.
 */
const LOG_PER_SNAPSHOT = 4

/**
 * The least and the most time from one chunk to the next, in ms. Between these limits, the speed of
 * the log decides.
 */
const SHORTEST_INTERVAL = 4
const LONGEST_INTERVAL = 48

/**
 * The server makes the next chunk as soon as one is written. Without a pause, it would make one in
 * every turn. And a busy server with a large tree is always writing a snapshot, so its writes would
 * be slower all the time.
 */
export class SnapshotThrottle {
  /** When the last chunk was made, and when its pause ended. */
  private madeAt = 0
  private releasedAt = 0
  /** Bytes of the log since the last chunk was made. */
  private logged = 0

  /** Counts bytes that are written to the log. */
  countLogged(length: number): void {
    this.logged += length
  }

  /**
   * The pause before a chunk of `length` bytes that was made `now`, in whole ms. There is none
   * while the log is idle.
   */
  pauseBefore(length: number, isLogBusy: boolean, now: number): number {
    const timePerLogByte = (now - this.madeAt) / Math.max(1, this.logged)
    const interval = Math.min(
      Math.max(LOG_PER_SNAPSHOT * length * timePerLogByte, SHORTEST_INTERVAL),
      LONGEST_INTERVAL,
    )
    const pause = isLogBusy ? Math.max(0, Math.floor(this.releasedAt + interval - now)) : 0
    this.madeAt = now
    this.releasedAt = now + pause
    this.logged = 0
    return pause
  }
}
