/**
 * One session that generates load. It keeps many requests in flight and checks each reply. It does
 * as little as possible, because it shares the machine with the servers.
 */
import { connect, type Socket } from 'node:net'
import { type Codec, decode, JuteReader, JuteWriter } from '../src/jute/index.ts'
import { concatBytes } from '../src/kernel/index.ts'
import { ConnectRequest, ConnectResponse, OpCode, XID_NOTIFICATION } from '../src/wire/index.ts'

/** How long a server may be silent before the measurement fails, in ms. */
const REPLY_TIMEOUT = 10_000
const SESSION_TIMEOUT = 30_000

/** A reply's body, and how many watches of this session had fired by then. */
export interface Reply {
  readonly body: JuteReader
  readonly events: number
}

export interface Request {
  readonly type: number
  readonly write: (writer: JuteWriter) => void
  /** Throws when the reply is wrong. */
  readonly check: (reply: Reply) => void
}

export function request<T>(
  type: number,
  codec: Codec<T>,
  body: T,
  check: Request['check'],
): Request {
  return { type, write: (writer) => codec.write(writer, body), check }
}

/** A source of exactly one request, for {@link Session.run}. */
export function once(only: Request): () => Request | undefined {
  const requests = [only]
  return () => requests.pop()
}

/** Throws unless the server's reply has the expected value. */
export function expectSame(what: string, found: unknown, right: unknown): void {
  if (found !== right) throw new Error(`wrong answer: ${what} is ${found} instead of ${right}`)
}

interface Waiting {
  readonly xid: number
  readonly since: number
  readonly check: Request['check']
}

export class Session {
  private readonly socket: Socket
  private readonly out = new JuteWriter(4096)
  /** The received part of an incomplete frame. */
  private rest: Uint8Array = new Uint8Array(0)
  private readonly waiting: Waiting[] = []
  private lastXid = 0
  private lastZxid = 0n
  private events = 0
  private onFrame: (frame: Uint8Array) => void = () => {}
  private fail: (error: Error) => void = () => {}
  private error: Error | undefined

  private constructor(port: number) {
    this.socket = connect({ port, host: '127.0.0.1', noDelay: true })
    this.socket.setTimeout(REPLY_TIMEOUT, () => this.end(`no answer for ${REPLY_TIMEOUT / 1000} s`))
    this.socket.on('error', ({ message }) => this.end(message))
    this.socket.on('close', () => this.end('the server has closed the connection'))
    this.socket.on('data', (bytes) => this.receive(bytes))
  }

  /** Begins a session with the server at this port. */
  static async open(port: number): Promise<Session> {
    const session = new Session(port)
    const hello = {
      protocolVersion: 0,
      lastZxidSeen: 0n,
      timeOut: SESSION_TIMEOUT,
      sessionId: 0n,
      passwd: new Uint8Array(16),
      readOnly: false,
    }

    const answer = await new Promise<Uint8Array>((resolve, reject) => {
      session.onFrame = resolve
      session.fail = reject
      session.frame((out) => ConnectRequest.write(out, hello))
      session.flush()
    })
    expectSame(
      'the timeout of a new session',
      decode(ConnectResponse, answer).timeOut,
      SESSION_TIMEOUT,
    )

    session.onFrame = (frame) => session.reply(frame)
    return session
  }

  /**
   * Keeps `depth` requests in flight until `next` has no more, and waits for the last reply.
   * @param answered called for each correct reply, with its latency in ms
   */
  run(
    depth: number,
    next: () => Request | undefined,
    answered: (took: number) => void = () => {},
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.error !== undefined) return reject(this.error)

      this.fail = reject
      this.onFrame = (frame) => {
        const since = this.reply(frame)
        if (since === undefined) return
        answered(performance.now() - since)
        const more = next()
        if (more !== undefined) this.ask(more)
        else if (this.waiting.length === 0) resolve()
      }

      for (let i = 0; i < depth; i++) {
        const first = next()
        if (first !== undefined) this.ask(first)
      }
      if (this.waiting.length === 0) return resolve()
      this.flush()
    })
  }

  /** Ends the session, and the connection with it. */
  async close(): Promise<void> {
    await this.run(1, once({ type: OpCode.closeSession, write: () => {}, check: () => {} }))
    this.abandon()
  }

  /** Closes the connection without closing the session. */
  abandon(): void {
    this.fail = () => {}
    this.socket.destroy()
  }

  private ask({ type, write, check }: Request): void {
    const xid = ++this.lastXid
    this.waiting.push({ xid, since: performance.now(), check })
    this.frame((out) => {
      out.int(xid)
      out.int(type)
      write(out)
    })
  }

  private frame(write: (out: JuteWriter) => void): void {
    const { out } = this
    const at = out.length
    out.int(0)
    write(out)
    out.patchInt(at, out.length - at - 4)
  }

  /** Sends all buffered requests with one write. */
  private flush(): void {
    if (this.out.length === 0) return
    this.socket.write(this.out.finish())
    this.out.reset()
  }

  private receive(arrived: Uint8Array): void {
    const bytes = this.rest.length === 0 ? arrived : concatBytes([this.rest, arrived])
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)

    let at = 0
    try {
      while (bytes.length - at >= 4 && bytes.length - at - 4 >= view.getInt32(at)) {
        const end = at + 4 + view.getInt32(at)
        this.onFrame(bytes.subarray(at + 4, end))
        at = end
      }
    } catch (error) {
      this.end((error as Error).message)
    }

    this.rest = bytes.subarray(at)
    this.flush()
  }

  /** Checks a reply. Returns when its request was made; undefined for the event of a watch. */
  private reply(frame: Uint8Array): number | undefined {
    const body = new JuteReader(frame)
    const xid = body.int()
    const zxid = body.long()
    const error = body.int()
    if (xid === XID_NOTIFICATION) {
      this.events++
      return undefined
    }

    const asked = this.waiting.shift()
    expectSame('the number of a reply', xid, asked?.xid)
    expectSame('the error of a reply', error, 0)
    if (zxid < this.lastZxid)
      throw new Error(`wrong answer: the zxid goes back from ${this.lastZxid} to ${zxid}`)

    this.lastZxid = zxid
    asked?.check({ body, events: this.events })
    return asked?.since
  }

  private end(reason: string): void {
    this.error ??= new Error(reason)
    this.fail(this.error)
    this.abandon()
  }
}
