/**
 * A file that a lane of the disk is writing. Writes, changes of size and syncs run in libuv's
 * thread pool.
 */
import fs from 'node:fs'

/** Gets null if the operation has succeeded. */
export type NodeCallback = (error: Error | null) => void

export class OpenFile {
  readonly path: string
  protected readonly fd: number

  /** Creates the file if it does not exist. */
  constructor(path: string) {
    this.path = path
    this.fd = fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o644)
  }

  write(bytes: Uint8Array, position: number, settle: NodeCallback): void {
    fs.write(this.fd, bytes, 0, bytes.length, position, (error, written) => {
      if (error !== null || written === bytes.length) settle(error)
      else this.write(bytes.subarray(written), position + written, settle)
    })
  }

  resize(size: number, settle: NodeCallback): void {
    fs.ftruncate(this.fd, size, settle)
  }

  sync(settle: NodeCallback): void {
    fs.fdatasync(this.fd, settle)
  }

  close(): void {
    fs.closeSync(this.fd)
  }
}
