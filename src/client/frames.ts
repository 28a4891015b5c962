/** Frames: a 4-byte length and as many bytes. */

import { bytesWritten, type Codec, JuteError } from '../jute/index.ts'
import { putInt, ReceiveBuffer } from '../kernel/index.ts'
import { RequestHeader } from '../wire/index.ts'

/** What a server has sent. Of a frame that is longer than the limit there is only the beginning. */
export interface Frame {
  readonly bytes: Uint8Array
  /** How long it is as a whole. */
  readonly length: number
}

/** What is kept of a frame that is too long: the header of an answer, which says whose answer it is. */
const HEADER_LENGTH = 16

/** Cuts what arrives into frames, however many pieces it comes in. */
export class FrameReader {
  private readonly limit: number
  /** What has arrived and is in no frame yet. */
  readonly arrived = new ReceiveBuffer()
  /** How many bytes of a frame that is too long are still to be thrown away. */
  private unwanted = 0

  /** @param limit the most bytes of a frame that is kept whole */
  constructor(limit: number) {
    this.limit = limit
  }

  /** Whether nothing of a next frame has arrived. */
  get isEmpty(): boolean {
    return this.arrived.length === 0 && this.unwanted === 0
  }

  /**
   * The frames that this piece completes, each as a copy: a caller may keep one, and must not keep its neighbours with it. Throws a
   * JuteError on a length that no frame has.
   */
  *take(piece: Uint8Array): Generator<Frame, void, void> {
    const { arrived } = this
    arrived.push(piece)
    for (;;) {
      const passed = Math.min(this.unwanted, arrived.length)
      arrived.skip(passed)
      this.unwanted -= passed
      const length = arrived.peekInt()
      if (length === undefined) return
      if (length < 0) throw new JuteError(`a frame of ${length} bytes`)
      const kept = length > this.limit ? Math.min(length, HEADER_LENGTH) : length
      if (arrived.length < 4 + kept) return
      arrived.skip(4)
      this.unwanted = length - kept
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

/** The frame of one request. */
export function requestFrame<T>(xid: number, type: number, codec: Codec<T>, value: T): Uint8Array {
  return bytesWritten((writer) => {
    writer.int(0)
    RequestHeader.write(writer, { xid, type })
    codec.write(writer, value)
    writer.patchInt(0, writer.length - 4)
  })
}

/** Gives a frame that was made earlier its number. */
export function numberFrame(frame: Uint8Array, xid: number): void {
  putInt(frame, 4, xid)
}

/** The frame of a request that is nothing but its header. */
export function headerFrame(xid: number, type: number): Uint8Array {
  return bytesWritten((writer) => {
    writer.int(8)
    RequestHeader.write(writer, { xid, type })
  })
}
