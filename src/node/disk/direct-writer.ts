/**
 * Appends to a log file past the page cache (`O_DIRECT`). Each write is durable when it returns
 * (`O_DSYNC`), just as after an fdatasync.
 *
 * A log is rarely read. Yet a cached write takes new pages of the cache for every batch, and the
 * event loop waits while the system finds them. A direct write takes none. In return it must
 * consist of whole blocks: it repeats the beginning of the file's last block, and it ends with
 * zeros. So the file gets the same bytes as from a cached write.
 */
import fs from 'node:fs'

/**
 * Position and length of a direct write must be multiples of this, in bytes. So must the address of
 * its memory.
 */
const BLOCK = 4096
/** The longest direct write, in bytes. A longer batch goes through the cache. */
const LONGEST = 4 << 20

/**
 * Linux's numbers for ext4 and XFS. With these, a program that reads the file through the cache
 * sees what was written past it.
 */
const FILE_SYSTEMS = [0xef53, 0x58465342]
/**
 * The device needs another block size, or the zeros do not fit on the disk. A cached write may
 * still work.
 */
const REFUSALS = ['EINVAL', 'ENOSPC', 'EDQUOT', 'EFBIG']

export class DirectWriter {
  private readonly fd: number
  private readonly cachedFd: number
  private readonly memory = alignedBytes(LONGEST)
  /**
   * Where the last write ended. The memory begins with the data of the file's last block. Null if
   * that data must be read first.
   */
  private end: number | null = null

  /**
   * Returns null if the system does not offer direct writes to this file.
   *
   * @param cachedFd the same file, opened for reading through the cache
   */
  static open(path: string, cachedFd: number): DirectWriter | null {
    const { O_WRONLY, O_DIRECT, O_DSYNC } = fs.constants
    try {
      if (process.platform !== 'linux' || !FILE_SYSTEMS.includes(fs.statfsSync(path).type))
        return null
      return new DirectWriter(fs.openSync(path, O_WRONLY | O_DIRECT | O_DSYNC), cachedFd)
    } catch {
      return null
    }
  }

  private constructor(fd: number, cachedFd: number) {
    this.fd = fd
    this.cachedFd = cachedFd
  }

  /**
   * Whether this write can be direct. @param room how many zeros the file has from `position` to
   * its end
   */
  fits(position: number, length: number, room: number): boolean {
    return length > 0 && position + length <= limitOf(position, room)
  }

  /**
   * Makes a write that {@link fits}. After `refused`, any part of it may be in the file.
   *
   * @param zeros how many zeros to write behind the bytes, as far as there is room
   */
  write(
    bytes: Uint8Array,
    position: number,
    zeros: number,
    room: number,
    settle: (outcome: Error | 'refused' | null) => void,
  ): void {
    const memory = this.memory
    const start = roundDown(position)
    const end = position + bytes.length
    const length = Math.min(roundDown(end + zeros + BLOCK - 1), limitOf(position, room)) - start

    if (this.end !== position) this.readLastBlock(start, position - start)
    this.end = null
    memory.set(bytes, position - start)
    memory.fill(0, end - start, length)

    fs.write(this.fd, memory, 0, length, start, (error, written) => {
      if (error !== null) return settle(REFUSALS.includes(error.code ?? '') ? 'refused' : error)
      if (written < length) return settle('refused')
      memory.copyWithin(0, roundDown(end) - start, end - start)
      this.end = end
      settle(null)
    })
  }

  /** Call this when something other than this writer has changed the file. */
  forgetLastBlock(): void {
    this.end = null
  }

  close(): void {
    fs.closeSync(this.fd)
  }

  private readLastBlock(start: number, length: number): void {
    if (fs.readSync(this.cachedFd, this.memory, 0, length, start) < length)
      throw new Error('the log file has become shorter')
  }
}

/**
 * The offset up to which a direct write at `position` can reach. It never makes the file longer.
 */
function limitOf(position: number, room: number): number {
  return roundDown(position + Math.min(room, LONGEST))
}

function roundDown(offset: number): number {
  return offset - (offset % BLOCK)
}

/**
 * V8 takes the memory of a resizable buffer from the system in whole pages. A page costs memory
 * only when it is used.
 */
function alignedBytes(length: number): Uint8Array {
  return new Uint8Array(new ArrayBuffer(length, { maxByteLength: length }), 0, length)
}
