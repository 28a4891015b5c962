/**
 * One session that makes load: many requests are on their way at once, and each reply is checked. It does as little as possible itself, because it
 * shares the machine with the servers that it measures.
 */
import { connect, type Socket } from 'node:net'
import { type Codec, decode, JuteReader, JuteWriter } from '../src/jute/index.ts'
import { concatBytes } from '../src/kernel/index.ts'
import { ConnectRequest, ConnectResponse, OpCode, XID_NOTIFICATION } from '../src/wire/index.ts'

/** In ms: a server that was silent for this long does not answer any more. */
const PATIENCE = 10_000
const SESSION_TIMEOUT = 30_000

/** What the server has answered: the body, and how many watches of this session had fired by then. */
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

/** For {@link Session.run}: this request and no more. */
export function once(only: Request): () => Request | undefined {
  const requests = [only]
  return () => requests.pop()
}

/** Throws unless the server has said what it must say. */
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
  /** What has come of a frame that is not complete. */
  private rest: Uint8Array = new Uint8Array(0)
  private readonly waiting: Waiting[] = []
  private lastXid = 0
  private lastZxid = 0n
  private events = 0
  private hear: (frame: Uint8Array) => void = () => {}
  private fail: (error: Error) => void = () => {}
  private fault: Error | undefined

  private constructor(port: number) {
    this.socket = connect({ port, host: '127.0.0.1', noDelay: true })
    this.socket.setTimeout(PATIENCE, () => this.end(`no answer for ${PATIENCE / 1000} s`))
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
      session.hear = resolve
      session.fail = reject
      session.frame((out) => ConnectRequest.write(out, hello))
      session.flush()
    })
    expectSame(
      'the timeout of a new session',
      decode(ConnectResponse, answer).timeOut,
      SESSION_TIMEOUT,
    )
    session.hear = (frame) => session.reply(frame)
    return session
  }

  /**
   * Keeps `depth` requests on their way until `next` has no more, and waits for the last reply.
   * @param answered hears of each right reply, with the time it took, in ms
   */
  run(
    depth: number,
    next: () => Request | undefined,
    answered: (took: number) => void = () => {},
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.fault !== undefined) return reject(this.fault)
      this.fail = reject
      this.hear = (frame) => {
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

  /** Closes the connection without a word. */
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

  /** Sends what was asked since the last time, in one piece. */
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
        this.hear(bytes.subarray(at + 4, end))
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
    const [xid, zxid, error] = [body.int(), body.long(), body.int()]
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
    this.fault ??= new Error(reason)
    this.fail(this.fault)
    this.abandon()
  }
}
