/** Records one run: who said what to whom, what went wrong on purpose, and what the disks held. */
import { formatId, type Millis, type TraceRecord } from '../../../src/kernel/index.ts'
import { Conversation, type Ensemble, type Observed } from '../../../src/simulator/index.ts'
import type { Message, Txn } from '../kit.ts'
import { type Contents, JOURNAL_FILE, readJournal } from '../runtime/journal.ts'
import type { Tracer } from '../runtime/machine.ts'

export interface Line {
  readonly at: Millis
  /** Null for what the grader does. */
  readonly from: string | null
  /** Null for something that happens inside a host. */
  readonly to: string | null
  readonly text: string
  /** An excerpt prefers faults and roles, and has few pings. `log` is what the program prints. */
  readonly kind: 'fault' | 'role' | 'message' | 'ping' | 'note' | 'log'
  /** How often the same message followed this one. */
  repeats: number
}

export class Recorder {
  readonly lines: Line[] = []
  /** The journal of each of the student's servers, when the recording ended. */
  readonly disks = new Map<string, Contents>()
  servers: readonly string[] = []
  /** Stage 8: the servers that do not run the student's program. */
  readonly real = new Set<string>()
  /** When the recording ended. */
  until: Millis = 0
  /** Called for each new line, before the program goes on. */
  onLine: ((line: Line) => void) | null = null
  /** Null unless the recording is in progress. */
  protected ensemble: Ensemble | null = null
  private readonly conversation = new Conversation()
  /** The servers that run the student's program. */
  protected readonly traced = new Set<string>()
  /** The last message in each direction. A message that only repeats it is left out. */
  private readonly lastSaid = new Map<string, Line | undefined>()
  /** The same for pings, which other messages interrupt all the time. */
  private readonly lastPing = new Map<string, Line | undefined>()

  attach(ensemble: Ensemble): void {
    this.ensemble = ensemble
    this.servers = ensemble.members.map(({ name }) => name)
    ensemble.listeners.push((observed) => this.observe(observed))
    ensemble.world.onStep = (step) => this.onStep(step)
  }

  tracerOf(server: string): Tracer {
    this.traced.add(server)
    return {
      message: (to, message) => this.said(server, `s${to}`, message.kind, formatMessage(message)),
      note: (text) => this.add(server, null, text, 'note'),
      log: (text) => {
        for (const line of text.split('\n')) this.add(server, null, line, 'log')
      },
    }
  }

  /** Something that the grader does to the servers. */
  narrate(text: string): void {
    this.add(null, null, text, 'fault')
  }

  /** Ends the recording, and reads the disks. Only the first call counts. */
  stop(): void {
    if (this.ensemble === null) return
    const { world } = this.ensemble
    for (const server of this.servers.filter((name) => this.traced.has(name))) {
      this.disks.set(server, readJournal(world.diskOf(server).peek(JOURNAL_FILE)))
    }
    this.until = world.now
    this.ensemble = null
  }

  protected onStep(step: TraceRecord): void {
    for (const { from, to, port, name, text, fields } of this.conversation.observe(step)) {
      if (port !== 'client') {
        const sessions =
          fields?.['sessions'] === undefined ? '' : ` sessions [${fields['sessions']}]`
        if (!this.traced.has(from) && name !== 'INITIAL')
          this.said(from, to, name, withKitNames(text) + sessions)
      } else if (name !== 'ping') {
        // A client's data can be any bytes, and a terminal would act on some of them.
        this.add(from, to, withKitNames(text).replaceAll(/\p{C}/gu, '\ufffd'), 'message')
      }
    }
  }

  private said(from: string, to: string, name: string, text: string): void {
    const kind = isPing(name) ? 'ping' : 'message'
    const latest = kind === 'ping' ? this.lastPing : this.lastSaid
    const last = latest.get(`${from} ${to}`)
    if (last?.text !== text) latest.set(`${from} ${to}`, this.add(from, to, text, kind))
    else if (this.ensemble !== null) last.repeats++
  }

  protected observe({ host, fact }: Observed): void {
    // The first ping of a new link is news, even if it reads like the last one of the old link.
    if (fact.kind === 'elected') {
      this.lastPing.delete(`${host} s${fact.leader}`)
      this.lastPing.delete(`s${fact.leader} ${host}`)
    }
    if (fact.kind === 'started') this.add(host, null, 'starts', 'role')
    else if (fact.kind === 'ended') this.add(host, null, 'is down', 'role')
    else if (fact.kind === 'stoppedServing') this.add(host, null, 'stops serving', 'role')
    else if (fact.kind === 'serving' && fact.role !== 'standalone') {
      const epoch = fact.epoch === 0n ? '' : ` in epoch ${fact.epoch}`
      this.add(host, null, `serves as ${fact.role}${epoch}`, 'role')
    }
  }

  private add(
    from: string | null,
    to: string | null,
    text: string,
    kind: Line['kind'],
  ): Line | undefined {
    if (this.ensemble === null) return undefined
    const line = { at: this.ensemble.world.now, from, to, text, kind, repeats: 0 }
    this.lines.push(line)
    this.onLine?.(line)
    return line
  }
}

/** `name` is the `kind` of a message, which the student chooses. */
export function isPing(name: string): boolean {
  return /^(ping|pong|heartbeat)\b/i.test(name)
}

/** ZooKeeper has two versions of some operations, and the kit has one name for both. */
export function withKitNames(text: string): string {
  return text.replaceAll(/\b(create|getChildren|setWatches)2\b/g, '$1')
}

export function formatTxn(txn: Txn): string {
  const title = `${formatId(txn.zxid)} ${txn.kind}`
  if ('path' in txn) return `${title} ${txn.path}`
  return txn.kind === 'error' ? `${title} ${txn.error}` : title
}

export function formatMessage({ kind, ...fields }: Message): string {
  return `${kind} ${formatFields(fields)}`.trimEnd()
}

/** Transactions and requests speak for themselves, so they go without the name of their field. */
function formatFields(fields: object): string {
  const parts = Object.entries(fields).map(([name, value]) =>
    isTxn(value) || isRequest(value) ? formatValue(value) : `${name} ${formatValue(value)}`,
  )
  return parts.join(', ')
}

export function formatValue(value: unknown): string {
  if (typeof value === 'bigint') return formatId(value)
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Uint8Array) return `(${value.length} bytes)`
  if (isTxn(value)) return formatTxn(value)
  if (isRequest(value)) return value.path === undefined ? value.op : `${value.op} ${value.path}`
  if (!(Symbol.iterator in value)) return `{${formatFields(value)}}`
  const items = Array.from(value as Iterable<unknown>, (item) =>
    isTxn(item) ? formatId(item.zxid) : formatValue(item),
  )
  return `[${(items.length > 3 ? [items[0], '…', items.at(-1)] : items).join(' ')}]`
}

function isTxn(value: unknown): value is Txn {
  return hasFields(value, 'kind', 'zxid', 'session') && typeof value.zxid === 'bigint'
}

function isRequest(value: unknown): value is { op: string; path?: string } {
  return hasFields(value, 'op', 'xid')
}

function hasFields<K extends string>(value: unknown, ...names: K[]): value is Record<K, unknown> {
  return typeof value === 'object' && value !== null && names.every((name) => name in value)
}
