/** One TCP connection: what is sent during a turn goes out as one write. */
import type { Socket } from 'node:net'
import { writeJoined } from './coalesced-write.ts'

/** How long a connection that the peer has closed may take to swallow what was sent before. */
const LINGER = 5_000

/** Proves to the other side who we are. `introduction`: the message that goes before, empty when there is none. Always resolves. */
export type Login = (introduction: Uint8Array) => Promise<void>

export class Connection {
  readonly socket: Socket
  /** A client reaches a server that is cut off from the others. */
  readonly isClient: boolean
  #pieces: Uint8Array[] = []
  #bytes = 0
  #pausedByPeer = false
  #held = false
  #onDrained: (() => void) | null = null
  /** What has to be done before anything else is sent; null when it is done. */
  #login: Login | null = null
  #loggingIn = false
  #closing = false

  constructor(socket: Socket, isClient: boolean) {
    this.socket = socket
    this.isClient = isClient
    socket.on('drain', () => this.#tellDrained())
  }

  /** Adds to what goes out at the next {@link flush}; true for the first piece of a turn. */
  queue(bytes: Uint8Array): boolean {
    this.#bytes += bytes.length
    return this.#pieces.push(bytes) === 1
  }

  /** Begins with a login. What is sent meanwhile waits until it is done, and so does the end of the connection. */
  logInFirst(login: Login): void {
    this.#login = login
  }

  /** Hands what was queued to the socket. */
  flush(): void {
    this.#write()
    this.#tellDrained()
  }

  /** Calls back once, when all that was queued is with the socket and the socket, which keeps little itself, wants more. */
  whenDrained(then: () => void): void {
    this.#onDrained = then
  }

  #write(): void {
    const pieces = this.#pieces
    if (pieces.length === 0 || this.#held || this.#loggingIn) return
    if (this.#login !== null) return void this.#logIn(this.#login)
    this.#pieces = []
    const bytes = this.#bytes
    this.#bytes = 0
    if (this.socket.writable) writeJoined(this.socket, pieces, bytes)
  }

  async #logIn(login: Login): Promise<void> {
    this.#loggingIn = true
    const introduction = isIntroduction(this.#pieces[0])
      ? (this.#pieces.shift() as Uint8Array)
      : new Uint8Array(0)
    this.#bytes -= introduction.length
    await login(introduction)
    this.#login = null
    this.#loggingIn = false
    this.#applyPause()
    if (this.#closing) this.close()
    else this.flush()
  }

  #tellDrained(): void {
    const then = this.#onDrained
    if (then === null || this.#held || this.#pieces.length > 0 || this.socket.writableNeedDrain)
      return
    this.#onDrained = null
    then()
  }

  /** Stops or resumes reading, as the peer wishes. */
  setPaused(paused: boolean): void {
    this.#pausedByPeer = paused
    this.#applyPause()
  }

  /** Keeps everything back, in both directions, until it is let go again: a network that does not deliver. */
  setHeld(held: boolean): void {
    this.#held = held
    this.#applyPause()
    if (!held) this.flush()
  }

  /** Sends what is waiting, then closes. */
  close(): void {
    this.flush()
    if (this.socket.connecting) return void this.socket.destroy()
    this.#closing = true
    // A smaller server that calls is called back only when it has logged in.
    if (this.#loggingIn) return
    this.socket.removeAllListeners('data').resume()
    this.socket.setTimeout(LINGER, () => this.socket.destroy())
    this.socket.destroySoon()
  }

  #applyPause(): void {
    // The login reads by itself.
    if (this.#login !== null) return
    if (this.#pausedByPeer || this.#held) this.socket.pause()
    else this.socket.resume()
  }
}

/** On the election port a server first says who it is: a negative version begins that message. No message of the quorum port begins so. */
function isIntroduction(message: Uint8Array | undefined): boolean {
  return message?.[0] === 0xff
}
