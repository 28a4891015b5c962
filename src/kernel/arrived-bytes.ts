import { copyBytes, intAt, newBytes } from './bytes.ts'

const NOTHING = new Uint8Array(0)

/**
 * Bytes that have arrived on one connection and are not taken yet. A long message comes in many small chunks; while it is
 * incomplete, its memory doubles whenever it is full. So each byte is copied about twice, however long the message is.
 */
export class ArrivedBytes {
  /** Bytes before `end` never change: views of them have been given away. */
  private memory: Uint8Array = NOTHING
  private at = 0
  private end = 0

  /** Bytes that are waiting. */
  get length(): number {
    return this.end - this.at
  }

  /** All bytes that are waiting, as a view. */
  get waiting(): Uint8Array {
    if (this.length === 0) return NOTHING
    return this.length === this.memory.length ? this.memory : this.memory.subarray(this.at, this.end)
  }

  /** Takes in what has arrived, as a copy: the host may use its buffer again. */
  push(bytes: Uint8Array): void {
    if (this.end + bytes.length > this.memory.length) this.makeRoom(bytes.length)
    this.memory.set(bytes, this.end)
    this.end += bytes.length
  }

  /** The int at the front, or undefined while its four bytes have not arrived. It is not taken. */
  peekInt(): number | undefined {
    return this.length < 4 ? undefined : intAt(this.memory, this.at)
  }

  /** Takes this many bytes, which must have arrived, as a view. */
  take(count: number): Uint8Array {
    this.at += count
    return this.memory.subarray(this.at - count, this.at)
  }

  /** Takes this many bytes, which must have arrived, as a copy. */
  takeCopy(count: number): Uint8Array {
    this.at += count
    return copyBytes(this.memory, this.at - count, this.at)
  }

  /** Takes this many bytes and drops them. */
  skip(count: number): void {
    this.at += count
  }

  private makeRoom(count: number): void {
    const { waiting } = this
    this.memory = newBytes(Math.max(waiting.length + count, 2 * waiting.length))
    if (waiting.length > 0) this.memory.set(waiting)
    this.at = 0
    this.end = waiting.length
  }
}
