import { intAt, newBytes } from './bytes.ts'

const NOTHING = new Uint8Array(0)

/**
 * The received bytes of one connection that have not been consumed yet. A long message arrives in
 * many chunks. The buffer doubles whenever it is full, so each byte is copied about twice, however
 * long the message is.
 */
export class ReceiveBuffer {
  private memory: Uint8Array = NOTHING
  /**
   * The filled part of the buffer. These bytes never change, because callers hold views of them.
   */
  protected arrived: Uint8Array = NOTHING
  /** How many of these bytes have been consumed. */
  protected position = 0

  /** Bytes that are waiting. */
  get length(): number {
    return this.arrived.length - this.position
  }

  /** All bytes that are waiting, as a view. */
  get waiting(): Uint8Array {
    return this.position === 0 ? this.arrived : this.arrived.subarray(this.position)
  }

  /** Appends a copy of the bytes, because the host may reuse its buffer. */
  push(bytes: Uint8Array): void {
    if (this.arrived.length + bytes.length > this.memory.length) this.makeRoom(bytes.length)
    const end = this.arrived.length + bytes.length
    this.memory.set(bytes, this.arrived.length)
    this.arrived = end === this.memory.length ? this.memory : this.memory.subarray(0, end)
  }

  /** Returns the int at the front without consuming it, or undefined if it is incomplete. */
  peekInt(): number | undefined {
    return this.length < 4 ? undefined : intAt(this.arrived, this.position)
  }

  /** Consumes this many bytes, which must have arrived, and returns a view of them. */
  take(count: number): Uint8Array {
    const taken = this.arrived.subarray(this.position, this.position + count)
    this.skip(count)
    return taken
  }

  /**
   * Discards this many bytes. An empty buffer is released, so an idle connection needs no memory.
   */
  skip(count: number): void {
    this.position += count
    if (this.length > 0) return
    this.memory = NOTHING
    this.arrived = NOTHING
    this.position = 0
  }

  private makeRoom(count: number): void {
    const { waiting } = this
    this.memory = newBytes(Math.max(waiting.length + count, 2 * waiting.length))
    if (waiting.length > 0) this.memory.set(waiting)
    this.arrived = waiting
    this.position = 0
  }
}
