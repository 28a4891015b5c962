/** A frame is a 4-byte length, followed by that many bytes. */

import { bytesWritten, type Codec, JuteError } from '../jute/index.ts'
import { putInt, ReceiveBuffer } from '../kernel/index.ts'
import { RequestHeader } from '../wire/index.ts'

/** A frame from a server. If it exceeds the limit, `bytes` holds only its header. */
export interface Frame {
  readonly bytes: Uint8Array
  /** The full length of the frame. */
  readonly length: number
}

/** The length of a reply header, which identifies the request of an oversized reply. */
const HEADER_LENGTH = 16

/** Splits a stream of chunks into frames. */
export class FrameReader {
  private readonly limit: number
  /** Received bytes that do not form a whole frame yet. */
  readonly arrived = new ReceiveBuffer()
  /** How many bytes of an oversized frame remain to be skipped. */
  private bytesToSkip = 0

  /** @param limit the length of the longest frame that is kept whole */
  constructor(limit: number) {
    this.limit = limit
  }

  /** True if no part of the next frame has arrived. */
  get isEmpty(): boolean {
    return this.arrived.length === 0 && this.bytesToSkip === 0
  }

  /**
   * Yields the frames that this chunk completes. Each is a copy, so a caller that keeps a frame
   * does not keep the whole buffer alive. Throws a JuteError on a negative length.
   */
  *take(chunk: Uint8Array): Generator<Frame, void, void> {
    const { arrived } = this
    arrived.push(chunk)
    for (;;) {
      const passed = Math.min(this.bytesToSkip, arrived.length)
      arrived.skip(passed)
      this.bytesToSkip -= passed
      const length = arrived.peekInt()
      if (length === undefined) return
      if (length < 0) throw new JuteError(`a frame of ${length} bytes`)
      const kept = length > this.limit ? Math.min(length, HEADER_LENGTH) : length
      if (arrived.length < 4 + kept) return
      arrived.skip(4)
      this.bytesToSkip = length - kept
      yield { bytes: new Uint8Array(arrived.take(kept)), length }
    }
  }
}

/** The frame of one record without a header: the handshake. */
export function bareFrame<T>(codec: Codec<T>, value: T): Uint8Array {
  return bytesWritten((writer) => {
    writer.int(0)
    codec.write(writer, value)
    writer.patchInt(0, writer.length - 4)
  })
}

export function requestFrame<T>(xid: number, type: number, codec: Codec<T>, value: T): Uint8Array {
  return bytesWritten((writer) => {
    writer.int(0)
    RequestHeader.write(writer, { xid, type })
    codec.write(writer, value)
    writer.patchInt(0, writer.length - 4)
  })
}

/** Writes the xid into an encoded request. */
export function numberFrame(frame: Uint8Array, xid: number): void {
  putInt(frame, 4, xid)
}

/** The frame of a request without a body. */
export function headerFrame(xid: number, type: number): Uint8Array {
  return bytesWritten((writer) => {
    writer.int(8)
    RequestHeader.write(writer, { xid, type })
  })
}
