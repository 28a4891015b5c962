import { JuteError, JuteReader, longestTransaction } from '../jute/index.ts'
import { newBytes, putInt, ReceiveBuffer } from '../kernel/index.ts'
import { QuorumPacket, quorumPacketLength } from '../wire/index.ts'

/** Splits the bytes that arrive on one connection into messages. */
export class FrameDecoder extends ReceiveBuffer {
  /**
   * The next frame without its length, or null while it has not arrived. Throws `JuteError` for a
   * length out of bounds.
   * @param maxLength the longest frame to accept, in bytes
   */
  frame(maxLength: number): Uint8Array | null {
    const length = this.peekInt()
    if (length === undefined) return null
    if (length < 0 || length > maxLength)
      throw new JuteError(`frame of ${length} bytes, at most ${maxLength} are allowed`)
    if (this.length < 4 + length) return null
    this.skip(4)
    return this.take(length)
  }

  /**
   * The next packet of the quorum port, or null while it has not arrived whole. Its data is a view.
   * Throws `JuteError`.
   * @param maxFrame `jute.maxbuffer`, in bytes
   */
  packet(maxFrame: number): QuorumPacket | null {
    const { arrived, position } = this
    const length = quorumPacketLength(arrived, position, longestTransaction(maxFrame))
    if (length === -1) return null
    this.skip(length)
    return QuorumPacket.read(new JuteReader(arrived, position))
  }

  /**
   * Reads one value without frame, or null while it has not arrived whole. Throws `JuteError` when
   * it is malformed.
   * @param read reads from the reader; throws an `incomplete` error when bytes are missing
   */
  value<T>(read: (reader: JuteReader) => T): T | null {
    const reader = new JuteReader(this.waiting)
    try {
      const value = read(reader)
      this.skip(reader.position)
      return value
    } catch (error) {
      if (error instanceof JuteError && error.incomplete) return null
      throw error
    }
  }
}

/** Prefixes the body with its length. */
export function framed(body: Uint8Array): Uint8Array {
  const frame = newBytes(4 + body.length)
  putInt(frame, 0, body.length)
  frame.set(body, 4)
  return frame
}
