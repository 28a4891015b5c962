import { copyBytes, putLong, utf8 } from '../kernel/index.ts'

/**
 * Writes jute values into a growing buffer. Source: `org.apache.jute.BinaryOutputArchive`. Unlike
 * Java, it writes characters above U+FFFF as proper UTF-8.
 */
export class JuteWriter {
  private bytes: Uint8Array
  private view: DataView
  length = 0

  constructor(capacity = 256) {
    this.bytes = new Uint8Array(capacity)
    this.view = new DataView(this.bytes.buffer)
  }

  private reserve(count: number): number {
    const at = this.length
    if (at + count > this.bytes.length) this.grow(at + count)
    this.length = at + count
    return at
  }

  private grow(needed: number): void {
    const grown = new Uint8Array(Math.max(needed, 2 * this.bytes.length))
    grown.set(this.bytes.subarray(0, this.length))
    this.bytes = grown
    this.view = new DataView(grown.buffer)
  }

  /** A signed byte. */
  byte(value: number): void {
    const at = this.reserve(1)
    this.view.setInt8(at, value)
  }

  /** One byte, 1 or 0. */
  boolean(value: boolean): void {
    this.byte(value ? 1 : 0)
  }

  /** Four bytes, signed, big-endian. */
  int(value: number): void {
    const at = this.reserve(4)
    this.view.setInt32(at, value)
  }

  /** Eight bytes, signed, big-endian. */
  long(value: bigint): void {
    const at = this.reserve(8)
    putLong(this.view, at, value)
  }

  /** Appends bytes that are already encoded, without a length. */
  raw(value: Uint8Array): void {
    const at = this.reserve(value.length)
    this.bytes.set(value, at)
  }

  /** Length and bytes; null is length -1. */
  buffer(value: Uint8Array | null): void {
    if (value === null) return this.int(-1)
    this.int(value.length)
    this.raw(value)
  }

  /** A length in bytes, followed by UTF-8. Null is length -1. */
  ustring(value: string | null): void {
    if (value === null) return this.int(-1)
    if (value.length <= 64 && this.ascii(value)) return
    this.buffer(utf8(value))
  }

  private ascii(value: string): boolean {
    const start = this.length
    const at = this.reserve(4 + value.length)
    const { bytes } = this

    for (let i = 0; i < value.length; i++) {
      const code = value.charCodeAt(i)
      if (code > 127) {
        this.length = start
        return false
      }
      bytes[at + 4 + i] = code
    }

    this.view.setInt32(at, value.length)
    return true
  }

  /** Count and elements; null is count -1. */
  vector<T>(values: readonly T[] | null, element: (writer: JuteWriter, value: T) => void): void {
    if (values === null) return this.int(-1)
    this.int(values.length)
    for (const value of values) element(this, value)
  }

  /** Overwrites the int at `at`: for a length that is known only at the end. */
  patchInt(at: number, value: number): void {
    this.view.setInt32(at, value)
  }

  /** A view of the bytes from offset `at` on. It is valid until the next write. */
  written(at: number): Uint8Array {
    return this.bytes.subarray(at, this.length)
  }

  /** A copy of what was written. */
  finish(): Uint8Array {
    return copyBytes(this.bytes, 0, this.length)
  }

  /** Empties the writer and keeps its buffer. */
  reset(): void {
    this.length = 0
  }
}
