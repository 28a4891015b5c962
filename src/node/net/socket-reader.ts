/** Reads the first bytes of a connection piece by piece, before it is handed on. */
import { once } from 'node:events'
import type net from 'node:net'

export class SocketReader {
  readonly #socket: net.Socket
  /** Aborted when nothing more comes, with a sentence as the reason. */
  readonly #over = new AbortController()
  readonly #timer: NodeJS.Timeout
  readonly #onEnd = () => this.#over.abort('it closed the connection')
  #bytes: Buffer = Buffer.alloc(0)

  /** @param timeout for everything that is read, in ms */
  constructor(socket: net.Socket, timeout: number) {
    this.#socket = socket
    this.#timer = setTimeout(() => this.#over.abort(`it was silent for ${timeout} ms`), timeout)
    socket.once('end', this.#onEnd).once('close', this.#onEnd)
  }

  /** The next bytes, which stay. Rejects with the reason when they do not come. */
  async peek(length: number): Promise<Buffer> {
    while (this.#bytes.length < length) {
      const more: Buffer | null = this.#socket.read()
      if (more === null) await this.#readable()
      else this.#bytes = Buffer.concat([this.#bytes, more])
    }
    return this.#bytes.subarray(0, length)
  }

  /** The next bytes. */
  async take(length: number): Promise<Buffer> {
    const taken = await this.peek(length)
    this.#bytes = this.#bytes.subarray(length)
    return taken
  }

  /** Ends the reading; returns what has arrived and was not taken. */
  finish(): Buffer {
    clearTimeout(this.#timer)
    this.#socket.off('end', this.#onEnd).off('close', this.#onEnd)
    return this.#bytes
  }

  async #readable(): Promise<void> {
    const { signal } = this.#over
    try {
      await once(this.#socket, 'readable', { signal })
    } catch (error) {
      throw signal.aborted ? new Error(String(signal.reason)) : error
    }
  }
}
