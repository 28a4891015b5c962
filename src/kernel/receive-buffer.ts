import { intAt, newBytes } from './bytes.ts'

const NOTHING = new Uint8Array(0)

/**
 * Bytes that have arrived on one connection and are not taken yet. A long message comes in many small chunks; while it is
 * incomplete, its memory doubles whenever it is full. So each byte is copied about twice, however long the message is.
 */
export class ReceiveBuffer {
  private memory: Uint8Array = NOTHING
  /** The part of the memory that is filled. These bytes never change: views of them have been given away. */
  protected arrived: Uint8Array = NOTHING
  /** How many of these bytes have been taken. */
  protected position = 0

  /** Bytes that are waiting. */
  get length(): number {
    return this.arrived.length - this.position
  }

  /** All bytes that are waiting, as a view. */
  get waiting(): Uint8Array {
    return this.position === 0 ? this.arrived : this.arrived.subarray(this.position)
  }

  /** Takes in what has arrived, as a copy: the host may use its buffer again. */
  push(bytes: Uint8Array): void {
    if (this.arrived.length + bytes.length > this.memory.length) this.makeRoom(bytes.length)
    const end = this.arrived.length + bytes.length
    this.memory.set(bytes, this.arrived.length)
    this.arrived = end === this.memory.length ? this.memory : this.memory.subarray(0, end)
  }

  /** The int at the front, or undefined while its four bytes have not arrived. It is not taken. */
  peekInt(): number | undefined {
    return this.length < 4 ? undefined : intAt(this.arrived, this.position)
  }

  /** Takes this many bytes, which must have arrived, as a view. */
  take(count: number): Uint8Array {
    const taken = this.arrived.subarray(this.position, this.position + count)
    this.skip(count)
    return taken
  }

  /** Takes this many bytes and drops them. When none are left, the memory is dropped too: an idle connection needs none. */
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
