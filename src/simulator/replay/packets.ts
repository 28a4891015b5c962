/**
 * Every packet of a run, with its connection and its times of departure and arrival. All of this
 * follows from the trace. A turn takes no virtual time, so a packet departs when it is sent. It has
 * arrived when the receiver has read all bytes up to the packet's end.
 */
import type { Millis, TraceRecord } from '../../kernel/index.ts'
import { hostAt } from '../ensemble.ts'
import { Conversation, type Listener, type Message } from '../trace/messages.ts'

/** A packet, in flight or delivered. */
export interface Packet extends Message {
  readonly id: number
  /** The connection, named by the sending host and that host's connection id. */
  readonly connection: string
  readonly sent: Millis
  /** Null if the packet has not arrived. */
  arrived: Millis | null
  /** When its connection ended before it arrived; null otherwise. */
  lost: Millis | null
}

/** One direction of a connection. */
interface Pipe {
  sent: number
  got: number
  readonly flying: { readonly packet: Packet; readonly upTo: number }[]
}

type Bytes = { readonly kind: string; readonly connection: number; readonly bytes: Uint8Array }
type Accepted = {
  readonly connection: number
  readonly remoteAddress: string
  readonly remotePort: number
}

/** A connection's source port is this number plus the connection id. */
const FIRST_PORT = 40_000

/** Tracks the packets of a run. It must be given every step, in order. */
export class Packets {
  /** All of them, in the order in which they were sent. */
  readonly all: Packet[] = []
  private readonly conversation: Listener
  /** By the sending end. */
  private readonly pipes = new Map<string, Pipe>()
  /** Maps each end of a connection to the other end. */
  private readonly others = new Map<string, string>()

  /** @param conversation decodes the bytes; by default, as ZooKeeper's own protocols */
  constructor(conversation: Listener = new Conversation()) {
    this.conversation = conversation
  }

  observe(step: TraceRecord): void {
    const { host, at } = step
    const event = step.event as Bytes
    if (event.kind === 'start') this.startAgain(host, at)
    if (event.kind === 'accepted') this.join(host, step.event as Accepted)

    const other = this.others.get(`${host} ${event.connection}`)
    if (event.kind === 'data' && other !== undefined) this.arrive(other, event.bytes.length, at)
    // The other side has closed first, so it reads no more either.
    if (event.kind === 'closed')
      for (const end of [other, `${host} ${event.connection}`]) this.lose(end, at)

    this.conversation.observe({ ...step, effects: [] })
    for (const effect of step.effects as readonly Bytes[]) {
      const messages = this.conversation.observe({
        ...step,
        event: { kind: 'effect' },
        effects: [effect],
      })
      if (effect.kind === 'send')
        this.depart(`${host} ${effect.connection}`, effect.bytes.length, messages, at)
      if (effect.kind === 'close') this.lose(this.others.get(`${host} ${effect.connection}`), at)
    }
  }

  private depart(
    connection: string,
    bytes: number,
    messages: readonly Message[],
    sent: Millis,
  ): void {
    const pipe = this.pipeOf(connection)
    pipe.sent += bytes
    for (const message of messages) {
      const packet: Packet = {
        ...message,
        id: this.all.length,
        connection,
        sent,
        arrived: null,
        lost: null,
      }
      this.all.push(packet)
      pipe.flying.push({ packet, upTo: pipe.sent })
    }
  }

  private arrive(connection: string, bytes: number, at: Millis): void {
    const pipe = this.pipeOf(connection)
    pipe.got += bytes
    for (
      let next = pipe.flying[0];
      next !== undefined && next.upTo <= pipe.got;
      next = pipe.flying[0]
    ) {
      next.packet.arrived = at
      pipe.flying.shift()
    }
  }

  private lose(connection: string | undefined, at: Millis): void {
    if (connection === undefined) return
    for (const { packet } of this.pipeOf(connection).flying) packet.lost = at
    this.pipes.delete(connection)
  }

  /** The accepting side identifies the connecting side by its source port. */
  private join(host: string, { connection, remoteAddress, remotePort }: Accepted): void {
    const mine = `${host} ${connection}`
    const theirs = `${hostAt(remoteAddress)} ${FIRST_PORT - remotePort}`
    this.others.set(mine, theirs)
    this.others.set(theirs, mine)
  }

  /** A process that starts numbers its connections from the beginning. */
  private startAgain(host: string, at: Millis): void {
    const isIts = (end: string | undefined) => end?.startsWith(`${host} `) === true
    for (const end of [...this.pipes.keys()])
      if (isIts(end) || isIts(this.others.get(end))) this.lose(end, at)
    for (const [end, other] of [...this.others])
      if (isIts(end) || isIts(other)) this.others.delete(end)
  }

  private pipeOf(connection: string): Pipe {
    let pipe = this.pipes.get(connection)
    if (pipe === undefined) {
      pipe = { sent: 0, got: 0, flying: [] }
      this.pipes.set(connection, pipe)
    }
    return pipe
  }
}
