/** Decodes the bytes in a trace into messages with a sender, a receiver and a record. */
import { JuteReader } from '../../jute/index.ts'
import { epochOf, formatId, fromHex, fromUtf8, type TraceRecord } from '../../kernel/index.ts'
import { parseConfiguration } from '../../quorum/index.ts'
import {
  AckEpoch,
  decodeLearnerRequest,
  decodeNotification,
  decodeTouches,
  decodeTransaction,
  keeperErrorName,
  type Notification,
  QuorumPacket,
  quorumPacketLength,
} from '../../wire/index.ts'
import { hostAt } from '../ensemble.ts'
import { ClientTalk, opNameOf } from './client-messages.ts'
import { describeClientRecord } from './client-sentences.ts'
import type { Described, Fields, PacketRecord } from './records.ts'

export interface Message extends Described {
  readonly from: string
  readonly to: string
  /** The server port that the message goes to or comes from, if it has one. */
  readonly port?: 'client' | 'quorum' | 'election'
}

/** Decodes the messages of a run. It must be given every step, in order. */
export interface Listener {
  /** The messages that were sent in this step. */
  observe(step: TraceRecord): readonly Message[]
}

interface Line {
  readonly to: string
  readonly port: Port
  readonly opener: boolean
  /** True until the first bytes are sent in this direction. */
  fresh: boolean
  /** The decoder for both directions of a client connection. */
  readonly talk: ClientTalk
}

type Port = NonNullable<Message['port']>
type Effect = { readonly kind: string; readonly [key: string]: unknown }

const PORTS: ReadonlyMap<number, Port> = new Map([
  [2181, 'client'],
  [2888, 'quorum'],
  [3888, 'election'],
])

/** Follows the connections of an ensemble's run. */
export class Conversation implements Listener {
  private readonly lines = new Map<string, Line>()
  /** The latest connection between each client and server. */
  private readonly talks = new Map<string, ClientTalk>()
  private readonly hosts: ReadonlySet<string> | null

  /** @param hosts decodes only the messages between these hosts; by default, between all */
  constructor(hosts: readonly string[] | null = null) {
    this.hosts = hosts && new Set(hosts)
  }

  observe(step: TraceRecord): Message[] {
    const event = step.event as Effect
    if (event.kind === 'start') this.forget(step.host)
    if (event.kind === 'accepted') {
      const to = hostAt(event['remoteAddress'] as string)
      const talk = this.talks.get(`${to} ${step.host}`) ?? new ClientTalk()
      this.lines.set(`${step.host} ${event['connection']}`, {
        to,
        port: event['port'] as Port,
        opener: false,
        fresh: true,
        talk,
      })
    }

    const messages: Message[] = []
    for (const effect of step.effects as readonly Effect[]) {
      if (effect.kind === 'connect') {
        const port = PORTS.get(effect['port'] as number) ?? 'client'
        const to = hostAt(effect['host'] as string)
        const talk = new ClientTalk()
        this.talks.set(`${step.host} ${to}`, talk)
        this.lines.set(`${step.host} ${effect['connection']}`, {
          to,
          port,
          opener: true,
          fresh: true,
          talk,
        })
      }
      if (effect.kind === 'send') this.onSend(step.host, effect, messages)
    }
    return messages
  }

  private onSend(from: string, effect: Effect, messages: Message[]): void {
    const line = this.lines.get(`${from} ${effect['connection']}`)
    if (line === undefined || this.hosts?.has(from) === false || this.hosts?.has(line.to) === false)
      return
    const bytes =
      typeof effect['bytes'] === 'string'
        ? fromHex(effect['bytes'])
        : (effect['bytes'] as Uint8Array)
    const { to, port } = line
    for (const packet of said(line, bytes)) messages.push({ from, to, port, ...packet })
    line.fresh = false
  }

  private forget(host: string): void {
    for (const key of [...this.lines.keys()]) if (key.startsWith(`${host} `)) this.lines.delete(key)
  }
}

/** Decodes these bytes. It skips what it cannot decode, such as the middle of a snapshot. */
function said(line: Line, bytes: Uint8Array): Described[] {
  try {
    if (line.port === 'quorum') return packets(bytes)
    if (line.port === 'election') return notifications(line, bytes)
    const { opener, talk } = line
    return frames(bytes).map((frame) =>
      describeClientRecord(opener ? talk.request(frame) : talk.reply(frame)),
    )
  } catch {
    return []
  }
}

function packets(bytes: Uint8Array): Described[] {
  const found: Described[] = []
  for (let at = 0; at < bytes.length; ) {
    const length = quorumPacketLength(bytes, at, bytes.length)
    if (length < 0) break
    const packet = QuorumPacket.read(new JuteReader(bytes, at))
    if (packet.kind === 'UNKNOWN') break
    const text = formatPacket(packet)
    const fields = fieldsOf(packet)
    found.push({ name: packet.kind, text, fields, record: recordOf(packet) })
    if (packet.kind === 'SNAP') break
    at += length
  }
  return found
}

function recordOf({ kind, zxid, data }: QuorumPacket): PacketRecord {
  if (kind !== 'REQUEST' || data === null) return { kind: 'quorum', zxid }
  return { kind: 'quorum', zxid, op: opNameOf(decodeLearnerRequest(data).type) }
}

function formatPacket({ kind, zxid, data }: QuorumPacket): string {
  switch (kind) {
    case 'FOLLOWERINFO':
    case 'OBSERVERINFO':
      return `${kind} acceptedEpoch ${epochOf(zxid)}`
    case 'LEADERINFO':
    case 'NEWLEADER':
      return `${kind} epoch ${epochOf(zxid)}`
    case 'ACKEPOCH': {
      const { currentEpoch } = AckEpoch.read(new JuteReader(data!))
      const epoch = currentEpoch < 0 ? 'repeated' : `currentEpoch ${currentEpoch}`
      return `${kind} ${epoch}, last zxid ${formatId(zxid)}`
    }
    case 'PING':
    case 'REQUEST':
    case 'REVALIDATE':
    case 'SYNC':
    case 'UPTODATE':
      return kind
    case 'PROPOSAL':
    case 'INFORM':
      return `${kind} ${formatId(zxid)}${data === null ? '' : ` ${formatTransaction(data)}`}`
    default:
      return `${kind} ${formatId(zxid)}`
  }
}

function fieldsOf({ kind, zxid, data }: QuorumPacket): Fields {
  const fields: Fields = { type: kind, zxid: formatId(zxid) }
  if (kind === 'PING' && data !== null) {
    const touches = decodeTouches(new JuteReader(data))
    return { ...fields, sessions: touches.map(({ sessionId }) => formatId(sessionId)).join(' ') }
  }
  if (data === null || (kind !== 'PROPOSAL' && kind !== 'INFORM'))
    return data === null ? fields : { ...fields, data: `${data.length} bytes` }

  const { header, txn } = decodeTransaction(data)
  return {
    ...fields,
    clientId: formatId(header.clientId),
    cxid: String(header.cxid),
    txn: formatTransaction(data),
    type: `${kind} (${txn.kind})`,
  }
}

function formatTransaction(bytes: Uint8Array): string {
  const { txn } = decodeTransaction(bytes)
  if (txn.kind === 'error') return `error ${keeperErrorName(txn.err) ?? txn.err}`
  if (txn.kind === 'reconfig') {
    return (
      'reconfig to ' +
      `${[...parseConfiguration(fromUtf8(txn.data ?? new Uint8Array(0))).servers.keys()].join(' ')}`
    )
  }
  if (txn.kind === 'setData') return `setData ${txn.path}, version ${txn.version}`
  if (txn.kind === 'closeSession' && txn.paths2Delete?.length)
    return `closeSession, deletes ${txn.paths2Delete.join(' ')}`
  return 'path' in txn ? `${txn.kind} ${txn.path}` : txn.kind
}

function notifications(line: Line, bytes: Uint8Array): Described[] {
  if (line.fresh && line.opener) return [{ name: 'INITIAL', text: 'introduces itself' }]
  return frames(bytes).flatMap((frame): Described[] => {
    const notification = decodeNotification(frame)
    if (notification === null) return []
    const { state, leader, zxid, electionEpoch, peerEpoch } = notification
    const numbers = {
      leader: String(leader),
      zxid: formatId(zxid),
      electionEpoch: String(electionEpoch),
      peerEpoch: String(peerEpoch),
    }
    const fields: Fields = { state, ...numbers }
    return [{ ...describeVote(notification), fields }]
  })
}

/** A vote has the same form in a message as in the election's notes. */
export function describeVote(notification: Notification): Described {
  const { state, leader, peerEpoch, zxid, electionEpoch } = notification
  const vote = leader < 0n ? 'no vote' : `s${leader} (epoch ${peerEpoch}, zxid ${formatId(zxid)})`
  const text = `${state}: ${vote}, round ${electionEpoch}`
  return { name: 'VOTE', text, record: { kind: 'vote', notification } }
}

function frames(bytes: Uint8Array): Uint8Array[] {
  const found: Uint8Array[] = []
  const reader = new JuteReader(bytes)
  while (reader.remaining >= 4) found.push(reader.buffer() ?? new Uint8Array(0))
  return found
}
