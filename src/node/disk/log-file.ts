/**
 * A log file that is being written. Clients wait for it, so each batch gets only one job in the
 * thread pool. There are two ways:
 *
 * - A cached write copies the batch into the page cache in the event loop. That takes less time
 *   than handing it to a thread and back. Then a thread waits for the sync.
 * - A direct write (`direct-writer.ts`) writes and syncs in one call. The sync that follows has
 *   nothing left to do.
 */
import fs from 'node:fs'
import { DirectWriter } from './direct-writer.ts'
import { type NodeCallback, OpenFile } from './open-file.ts'
import { ZeroFill } from './zero-fill.ts'

export class OpenLog extends OpenFile {
  private readonly hole: ZeroFill
  /** Null if all writes go through the cache. */
  private direct: DirectWriter | null
  /** True if all changes to the file are durable. */
  private isSynced = false

  /**
   * @param forceSync whether a sync follows every write; if not, direct writes would only be slower
   */
  constructor(path: string, forceSync: boolean) {
    super(path)
    this.hole = new ZeroFill(fs.fstatSync(this.fd).size)
    this.direct = forceSync ? DirectWriter.open(path, this.fd) : null
  }

  override write(bytes: Uint8Array, position: number, settle: NodeCallback): void {
    const room = this.hole.roomAt(position)
    const zeros = this.hole.take(position, bytes.length)
    if (!this.direct?.fits(position, bytes.length, room))
      return this.writeToCache(bytes, position, zeros, settle)
    this.direct.write(bytes, position, zeros, room, (outcome) => {
      if (outcome !== 'refused') return settle(outcome)
      this.closeDirect()
      this.writeToCache(bytes, position, 0, settle)
    })
  }

  override resize(size: number, settle: NodeCallback): void {
    this.changedByCache()
    super.resize(size, (error) => {
      if (error === null) this.hole.resized(size)
      settle(error)
    })
  }

  override sync(settle: NodeCallback): void {
    if (this.isSynced) return settle(null)
    super.sync((error) => {
      this.isSynced = error === null
      settle(error)
    })
  }

  override close(): void {
    this.closeDirect()
    super.close()
  }

  private writeToCache(
    bytes: Uint8Array,
    position: number,
    zeros: number,
    settle: NodeCallback,
  ): void {
    this.changedByCache()
    try {
      for (let at = 0; at < bytes.length; )
        at += fs.writeSync(this.fd, bytes, at, bytes.length - at, position + at)
    } catch (error) {
      return settle(error as Error)
    }
    if (zeros > 0) tryToWriteZeros(this.fd, position + bytes.length, zeros)
    settle(null)
  }

  private changedByCache(): void {
    this.isSynced = false
    this.direct?.forgetLastBlock()
  }

  private closeDirect(): void {
    this.direct?.close()
    this.direct = null
  }
}

let manyZeros = new Uint8Array(0)

function tryToWriteZeros(fd: number, position: number, length: number): void {
  if (length > manyZeros.length) manyZeros = new Uint8Array(length)
  try {
    fs.writeSync(fd, manyZeros, 0, length, position)
  } catch {
    // The next transactions may still fit on the disk. If they do not, their own write reports the
    // error.
  }
}
