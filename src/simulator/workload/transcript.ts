/**
 * The bytes of each client connection, as in a packet capture. They also show what a client library
 * hides from its program: pings, `setWatches`, and events that it drops.
 */
import { digestId, eventTypeName, FrameReader } from '../../client/index.ts'
import { JuteError, JuteReader } from '../../jute/index.ts'
import { fromUtf8, type Millis, type Zxid } from '../../kernel/index.ts'
import {
  AuthPacket,
  ConnectResponse,
  ReplyHeader,
  RequestHeader,
  WatcherEvent,
  XID_AUTH,
  XID_NOTIFICATION,
} from '../../wire/index.ts'
import type { Caller, Reply, SpecifiedRequest, WatchEvent } from '../specification/requests.ts'
import type { HostedMachine } from '../world/boundary.ts'
import { readAnswer, readRequest } from './encoding.ts'

/** A request and its reply, which may have been lost. */
export interface Exchange {
  readonly caller: DecodedTranscript
  readonly xid: number
  /** Null for a ping, and for other requests that the specification does not define. */
  readonly request: SpecifiedRequest | null
  received?: {
    readonly at: Millis
    readonly zxid: Zxid
    readonly reply: Reply
    /** The events that came after the previous reply, and before this one. */
    readonly events: readonly WatchEvent[]
  }
}

export interface DecodedTranscript extends Caller {
  readonly client: string
  user: string | null
  readonly exchanges: Exchange[]
  /** The events that came after the last reply. */
  readonly lastEvents: WatchEvent[]
}

interface Chunk {
  readonly at: Millis
  readonly bytes: Uint8Array
}

export interface Transcript {
  readonly client: string
  readonly sent: Chunk[]
  readonly received: Chunk[]
}

/** Wraps a client, and adds a transcript to the list for each of its connections. */
export function withTranscripts(
  machine: HostedMachine,
  client: string,
  transcripts: Transcript[],
  trueTime: () => Millis,
): HostedMachine {
  const connections = new Map<number, Transcript>()
  // The world reuses its buffers.
  const copy = (bytes: Uint8Array) => ({ at: trueTime(), bytes: new Uint8Array(bytes) })

  return {
    step(event, now) {
      if (event.kind === 'connected') {
        transcripts.push({ client, sent: [], received: [] })
        connections.set(event.connection, transcripts.at(-1)!)
      }
      if (event.kind === 'data') connections.get(event.connection)?.received.push(copy(event.bytes))

      const effects = machine.step(event, now)
      for (const one of effects) {
        if (one.kind === 'send') connections.get(one.connection)?.sent.push(copy(one.bytes))
      }
      return effects
    },
  }
}

/** Returns null if the handshake got no reply. Throws a `JuteError` for a malformed frame. */
export function decodeTranscript({ client, sent, received }: Transcript): DecodedTranscript | null {
  const [handshake, ...replies] = framesOf(received)
  if (handshake === undefined) return null
  const { sessionId } = ConnectResponse.read(handshake.reader)
  const caller: DecodedTranscript = { client, sessionId, user: null, exchanges: [], lastEvents: [] }

  for (const { reader } of framesOf(sent).slice(1)) {
    const { xid, type } = RequestHeader.read(reader)
    if (xid === XID_AUTH) caller.user = userOf(AuthPacket.read(reader))
    else caller.exchanges.push({ caller, xid, request: readRequest(type, reader) })
  }

  let answered = 0
  for (const { at, reader } of replies) {
    const { xid, zxid, err } = ReplyHeader.read(reader)
    if (xid === XID_AUTH) continue
    if (xid === XID_NOTIFICATION) {
      const { type, path } = WatcherEvent.read(reader)
      caller.lastEvents.push({ type: eventTypeName(type) ?? 'None', path })
      continue
    }

    const exchange = caller.exchanges[answered++]
    if (exchange?.xid !== xid) throw new JuteError(`the reply with xid ${xid} is out of order`)
    const answer = err === 0 && exchange.request ? readAnswer(exchange.request, reader) : {}
    exchange.received = { at, zxid, reply: { err, ...answer }, events: caller.lastEvents.splice(0) }
  }
  return caller
}

function framesOf(chunks: readonly Chunk[]): { at: Millis; reader: JuteReader }[] {
  const frames = new FrameReader(Number.POSITIVE_INFINITY)
  return chunks.flatMap(({ at, bytes }) =>
    Array.from(frames.take(bytes), (frame) => ({ at, reader: new JuteReader(frame.bytes) })),
  )
}

/** A simulated client authenticates at most once on a connection, before its first request. */
function userOf({ auth }: AuthPacket): string | null {
  const [user, password] = fromUtf8(auth!).split(':')
  return digestId(user!, password!).id
}
