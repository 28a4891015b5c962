import fs from 'node:fs'

/** How many zeros are written at a time. Copying them into the page cache takes a fraction of a millisecond. */
const ZEROS_LENGTH = 512 << 10
/** If the writes have this many bytes on average, they gain too little to be worth writing their blocks twice. */
const LARGE_WRITE = 32 << 10

let zeros: Uint8Array | undefined

/**
 * The end of a log file, which was grown in advance and has never been written. It reads as zeros, but it has no blocks on the device.
 * When a write needs a new block, the sync must also wait for the file system's own journal. So before a small write, we fill the next
 * part of the hole with real zeros. The following syncs only overwrite blocks that exist already. The content of the file stays the same.
 */
export class Hole {
  readonly #fd: number
  /** All data in the file is before this offset. */
  #start: number
  /** The size to which the file has been grown. */
  #end: number
  /** The average length of the last few writes. Under load, short and long ones take turns, so one write alone says little. */
  #usualLength = 0

  /** @param fd a file that has just been opened; everything in it counts as data */
  constructor(fd: number) {
    this.#fd = fd
    this.#start = fs.fstatSync(fd).size
    this.#end = this.#start
  }

  /** The file has been grown or cut to this size, in bytes. */
  resized(size: number): void {
    this.#start = Math.min(this.#start, size)
    this.#end = size
  }

  /** `length` bytes are about to be written at `position`. If they reach into the hole, the part behind them is filled. */
  beforeWrite(position: number, length: number): void {
    this.#usualLength += (length - this.#usualLength) / 8
    if (position + length <= this.#start) return
    this.#start = position + length
    if (Math.max(length, this.#usualLength) >= LARGE_WRITE || this.#start >= this.#end) return
    zeros ??= new Uint8Array(ZEROS_LENGTH)
    try {
      this.#start += fs.writeSync(this.#fd, zeros, 0, Math.min(ZEROS_LENGTH, this.#end - this.#start), this.#start)
    } catch {
      // A disk without room for the zeros may still have room for the transactions. If it has none, their own write reports that.
    }
  }
}
