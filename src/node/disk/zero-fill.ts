/** How many zeros are written at a time. That takes a fraction of a millisecond. */
const ZEROS_LENGTH = 512 << 10
/**
 * From this average write length on, zero-filling saves too little to justify writing each block
 * twice.
 */
const LARGE_WRITE = 32 << 10

/**
 * The end of a log file, which was grown in advance and has never been written. It reads as zeros,
 * but it has no blocks on the device. When a write needs a new block, the sync must also wait for
 * the file system's own journal. So behind a small write, we fill the next part of the hole with
 * real zeros. The following syncs only overwrite blocks that exist already. The content of the file
 * stays the same.
 */
export class ZeroFill {
  /** All data in the file is before this offset. */
  private dataEnd: number
  /** The hole begins here. Between the data and the hole, there are real zeros. */
  private start: number
  /** The size to which the file has been grown. */
  private end: number
  /**
   * The average length of the last few writes. Under load, short and long writes alternate, so a
   * single write says little.
   */
  private usualLength = 0

  /** @param size of a file that has just been opened; everything in it counts as data */
  constructor(size: number) {
    this.dataEnd = size
    this.start = size
    this.end = size
  }

  /** The file has been extended or truncated to this size, in bytes. */
  resized(size: number): void {
    this.dataEnd = Math.min(this.dataEnd, size)
    this.start = Math.min(this.start, size)
    this.end = size
  }

  /**
   * How many bytes the file has from `position` on, if all of them are known to be zeros. Otherwise
   * 0.
   */
  roomAt(position: number): number {
    return position < this.dataEnd ? 0 : Math.max(0, this.end - position)
  }

  /**
   * `length` bytes are about to be written at `position`. Returns how many zeros should be written
   * behind them.
   */
  take(position: number, length: number): number {
    const end = position + length
    this.usualLength += (length - this.usualLength) / 8
    this.dataEnd = Math.max(this.dataEnd, end)
    if (end <= this.start) return 0
    const isLarge = Math.max(length, this.usualLength) >= LARGE_WRITE
    const zeros = isLarge ? 0 : Math.min(ZEROS_LENGTH, this.roomAt(end))
    this.start = end + zeros
    return zeros
  }
}
