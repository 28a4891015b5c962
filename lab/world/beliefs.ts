/**
 * What each client knows, from the packets that it has sent and received. A client can be wrong: it
 * may have read a stale value, or believe that it owns a znode after its session has ended.
 */
import { formatId, type Millis } from '../../src/kernel/index.ts'
import { lineOf } from '../../src/recipes/index.ts'
import type { Packet, ReplyRecord, RequestRecord } from '../../src/simulator/index.ts'
import { shortPath } from './entries.ts'
import type { Belief } from './run-data.ts'

/** The end of a connection at its client, of a client's process, or of a session on the servers. */
export interface Ending {
  readonly at: Millis
  readonly connection?: string
  readonly process?: string
  readonly session?: string
}

type Text = Pick<Belief, 'text' | 'tone'>
/** A request with its sender and its time. */
type Request = RequestRecord & Pick<Packet, 'from' | 'sent'>
/** A `setData` whose reply has arrived. */
type Write = { readonly path: string; readonly at: Millis; readonly zxid: bigint }

/** The requests that a card shows, in plain words. */
const VERBS: Readonly<Record<string, string>> = {
  create: 'create',
  create2: 'create',
  setData: 'set',
  delete: 'delete',
  multi: 'multi',
  getData: 'read',
  getChildren2: 'list',
  exists: 'check',
  sync: 'sync',
  closeSession: 'close',
}
const CLOSED: Text = { text: 'has closed its session', tone: 'plain' }
const LOCK = 'the lock'

export function beliefsOf(packets: readonly Packet[], endings: readonly Ending[] = []): Belief[] {
  const writes: Write[] = []
  const names = packets.filter(({ name }) => name === 'CONNECT').map(({ from }) => from)
  const clients = new Map(names.map((name) => [name, new Client(name, writes)]))

  const changes = packets.flatMap((packet) => {
    const sender = clients.get(packet.from)
    const receiver = clients.get(packet.to)
    if (sender) return { at: packet.sent, client: sender, apply: () => sender.sent(packet) }
    if (!receiver || packet.arrived === null) return []
    return { at: packet.arrived, client: receiver, apply: () => receiver.received(packet) }
  })
  for (const ending of endings) {
    for (const client of clients.values())
      changes.push({ at: ending.at, client, apply: () => client.ended(ending) })
  }

  return changes
    .sort((a, b) => a.at - b.at)
    .flatMap(({ at, client, apply }) => {
      const before = client.belief
      apply()
      const { belief } = client
      return JSON.stringify(belief) === JSON.stringify(before) ? [] : { at, ...belief }
    })
}

class Client {
  private readonly name: string
  /** Those of all clients. */
  private readonly writes: Write[]
  /** The requests without a reply, by xid. */
  private readonly pending = new Map<number, Request>()
  private result = plain('')
  private server = ''
  /** Null while it has no connection with a session. */
  private connection: string | null = null
  private attempt = ''
  private session = ''
  /** What the client owns for as long as its session lives. */
  private holds: string | null = null
  /** How the name of its znode in a lock's queue begins. */
  private contender: string | undefined
  private events = 0
  /** The result that it shows while it does not know that its session has ended. */
  private falseBelief: Text | null = null

  constructor(name: string, writes: Write[]) {
    this.name = name
    this.writes = writes
  }

  get belief(): Omit<Belief, 'at'> {
    const [oldest] = this.pending.values()
    const isConnected = this.connection !== null
    let text = oldest ? waiting(`waiting: ${purposeOf(oldest)}`) : this.result
    // An error, such as an unknown outcome, says more than the lost connection does.
    if (!isConnected && text.tone !== 'bad' && text !== CLOSED)
      text = waiting(text.text && !this.holds ? `${text.text}, not connected` : 'is not connected')
    return { client: this.name, server: this.server, isConnected, ...text }
  }

  sent({ from, to, sent, connection, record }: Packet): void {
    if (record?.kind === 'connect') {
      this.disconnect()
      this.server ||= to
      this.attempt = connection
    }

    if (record?.kind !== 'request') return
    const operations = record.parts ?? [record]
    const inLine = operations.find(
      ({ mode, path }) => mode === 'EPHEMERAL_SEQUENTIAL' && path?.endsWith('-lock-'),
    )
    this.contender = inLine?.path?.split('/').at(-1) ?? this.contender

    // The holder of a lock sends heartbeats, which would hide that it holds the lock.
    const isHeartbeat = this.holds === LOCK && operations.every(({ op }) => op === 'check')
    if (record.op in VERBS && !isHeartbeat) this.pending.set(record.xid, { ...record, from, sent })
  }

  received({ from, arrived, record }: Packet): void {
    if (record?.kind === 'reply') {
      const request = this.pending.get(record.xid)
      this.pending.delete(record.xid)
      if (request) this.result = this.resultOf(request, record, arrived!)
    }
    if (record?.kind === 'expired') this.result = bad('its session has expired')
    if (record?.kind === 'event') {
      this.result = plain(
        `got ${++this.events} event${this.events > 1 ? 's' : ''} for ${shortPath(record.path)}`,
      )
    }

    if (record?.kind !== 'connected') return
    const sessionId = formatId(record.sessionId)
    if (sessionId !== this.session) {
      this.holds = null
      this.result = plain('')
    }
    this.session = sessionId
    this.server = from
    this.connection = this.attempt
  }

  ended({ connection, process, session }: Ending): void {
    if (connection === this.connection || process === this.name) this.disconnect()
    if (process === this.name) this.result = bad('is not running')
    if (session === this.session && this.holds && this.connection) {
      this.falseBelief = bad(`believes that it holds ${this.holds}`)
      this.result = this.falseBelief
    }
  }

  private disconnect(): void {
    const [oldest] = this.pending.values()
    if (oldest) this.result = bad(`outcome unknown: ${purposeOf(oldest)}`)
    else if (this.result === this.falseBelief) this.result = plain('')
    this.pending.clear()
    this.connection = null
  }

  private resultOf(request: Request, reply: ReplyRecord, arrived: Millis): Text {
    const { op, mode, watch } = request
    const { error, zxid, data = '', children = [], path: full = request.path ?? '' } = reply
    const path = shortPath(full)
    if (error === 'NONODE' && op === 'exists') return plain(`${path} does not exist`)
    if (error) return bad(`${error}: ${purposeOf(request)}`)
    // A contender looks at the znode before its own.
    if (watch && /lock[-_]+\d+$/.test(full)) return this.result

    switch (VERBS[request.op]) {
      case 'create': {
        const sale = saleOf(request)
        if (sale !== null) return good(`${sale.includes(' to ') ? 'sold' : 'got'} ${sale}`)
        if (mode !== 'EPHEMERAL') return good(`created ${path}`)
        this.holds = /lock$/i.test(path) ? LOCK : path
        return good(`holds ${this.holds}`)
      }
      case 'set':
        this.writes.push({ path: full, at: arrived, zxid })
        return good(purposeOf(request))
      case 'read': {
        // A newer write had been confirmed before the read began.
        const isStale = this.writes.some(
          (write) => write.path === full && write.at <= request.sent && write.zxid > zxid,
        )
        const read = `read ${textOf(data)}`
        return isStale ? bad(`${read}, a stale value`) : good(`${read} from ${path}`)
      }
      case 'check':
        if (path === this.holds) return good(`holds ${path}`)
        return plain(watch ? `watches ${path}` : `${path} exists`)
      case 'list':
        return this.placeAmong(children) ?? plain(`listed ${path}`)
      case 'close':
        this.connection = null
        return CLOSED
      case 'sync':
        return plain('its sync has returned')
      default: {
        const isRelease = (request.parts ?? [request]).some(
          (one) => one.op === 'delete' && /-lock-|lock$/i.test(one.path ?? ''),
        )
        if (isRelease || path === this.holds) this.holds = null
        if (isRelease) return plain('released the lock')
        return good(request.op === 'multi' ? 'its multi is done' : `deleted ${path}`)
      }
    }
  }

  /** A client that lists a lock's queue learns whether it is the first. */
  private placeAmong(children: readonly string[]): Text | null {
    const { contender } = this
    const queue = lineOf(children.filter((name) => name.includes('-lock-')))
    const place = contender ? queue.findIndex(({ name }) => name.startsWith(contender)) : -1
    if (place !== 0) return place < 0 ? null : waiting('waits for the lock')
    this.holds = LOCK
    return good(`holds ${LOCK}`)
  }
}

/** A request in a few words. */
function purposeOf(request: Request): string {
  const { path = '', data = '' } = request
  const value = request.op === 'setData' ? ` to ${textOf(data)}` : ''
  return saleOf(request) ?? `${VERBS[request.op]} ${shortPath(path)}${value}`.trim()
}

/** The theatre's writes in its own words, such as `seat 2 to Ben`. Null for other requests. */
function saleOf({ op, from, path = '', data }: Request): string | null {
  const [, seat] = /^\/seat-(\d+)$/.exec(path) ?? []
  if (op !== 'create2' || seat === undefined || !data || data === 'free') return null
  return data === from ? `seat ${seat}` : `seat ${seat} to ${textOf(data)}`
}

function textOf(data: string): string {
  if (data === '') return 'no data'
  return /^[ -~]{1,15}$/.test(data) ? data : 'some data'
}

const plain = (text: string): Text => ({ text, tone: 'plain' })
const waiting = (text: string): Text => ({ text, tone: 'waiting' })
const good = (text: string): Text => ({ text, tone: 'good' })
const bad = (text: string): Text => ({ text, tone: 'bad' })
