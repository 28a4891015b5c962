/** Reads the first bytes of a connection on demand, before the connection is handed on. */
import { once } from 'node:events'
import type net from 'node:net'

export class SocketReader {
  private readonly socket: net.Socket
  /** Aborted, with a reason, when the connection ends or times out. */
  private readonly over = new AbortController()
  private readonly timer: NodeJS.Timeout
  private readonly onEnd = () => this.over.abort('it closed the connection')
  private bytes: Buffer = Buffer.alloc(0)

  /** @param timeout for everything that is read, in ms */
  constructor(socket: net.Socket, timeout: number) {
    this.socket = socket
    this.timer = setTimeout(() => this.over.abort(`it was silent for ${timeout} ms`), timeout)
    socket.once('end', this.onEnd).once('close', this.onEnd)
  }

  /** Returns the next bytes without consuming them. Rejects if they do not arrive. */
  async peek(length: number): Promise<Buffer> {
    while (this.bytes.length < length) {
      const more: Buffer | null = this.socket.read()
      if (more === null) await this.readable()
      else this.bytes = Buffer.concat([this.bytes, more])
    }
    return this.bytes.subarray(0, length)
  }

  /** Consumes the next bytes. */
  async take(length: number): Promise<Buffer> {
    const taken = await this.peek(length)
    this.bytes = this.bytes.subarray(length)
    return taken
  }

  /** Stops reading. Returns the bytes that have arrived and were not consumed. */
  finish(): Buffer {
    clearTimeout(this.timer)
    this.socket.off('end', this.onEnd).off('close', this.onEnd)
    return this.bytes
  }

  private async readable(): Promise<void> {
    const { signal } = this.over
    try {
      await once(this.socket, 'readable', { signal })
    } catch (error) {
      throw signal.aborted ? new Error(String(signal.reason)) : error
    }
  }
}
