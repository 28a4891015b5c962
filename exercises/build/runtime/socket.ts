/** One TCP connection, on top of the events and effects that a host exchanges with a machine. */
import { FrameDecoder } from '../../../src/peer/frames.ts'
import type { HostEffect } from '../../../src/simulator/index.ts'

export class Socket {
  readonly input = new FrameDecoder()
  isClosed = false
  /** Takes what it can from `input`. A `JuteError` ends the connection. */
  onData: () => void = () => undefined
  /** Not called after `close`. */
  onClosed: () => void = () => undefined
  /** What was sent while the connection was being opened. Null once it is open. */
  private waiting: Uint8Array[] | null
  private readonly connection: number
  private readonly emit: (effect: HostEffect) => void

  constructor(connection: number, isOpen: boolean, emit: (effect: HostEffect) => void) {
    this.connection = connection
    this.waiting = isOpen ? null : []
    this.emit = emit
  }

  send(bytes: Uint8Array): void {
    if (this.isClosed) return
    if (this.waiting !== null) this.waiting.push(bytes)
    else this.emit({ kind: 'send', connection: this.connection, bytes })
  }

  close(): void {
    if (this.isClosed) return
    this.isClosed = true
    this.emit({ kind: 'close', connection: this.connection, reason: 'closed by the program' })
  }

  onConnected(): void {
    const waiting = this.waiting ?? []
    this.waiting = null
    for (const bytes of waiting) this.send(bytes)
  }
}
