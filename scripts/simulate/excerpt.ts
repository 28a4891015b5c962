/**
 * Extracts the part of a run that leads to a violation. It keeps the events that mention a zxid,
 * session or znode of the verdict's subject, up to the time of the violation. It also keeps
 * elections and synchronization, because most bugs happen around those.
 */
import { Demo } from '../../chapters/support/demo.ts'
import type { RenderOptions } from '../../chapters/support/render.ts'
import {
  ascending,
  type Millis,
  parseTrace,
  type Trace,
  type TraceRecord,
} from '../../src/kernel/index.ts'
import { Conversation, type Fault, formatFault, type Verdict } from '../../src/simulator/index.ts'

/** Notes that are always kept, because they mark the turning points of a run. */
const TURNS = new Set([
  'elected',
  'recovered',
  'epoch-proposed',
  'leader-serves',
  'quorum-lost',
  'sync-decided',
  'learner-serves',
])
/** Packets of discovery and synchronization. */
const PACKETS = new Set(['ACKEPOCH', 'DIFF', 'TRUNC', 'SNAP', 'NEWLEADER', 'UPTODATE'])
/** Only the last moments are kept: this many. */
const MOMENTS = 32
/** The longest text of a moment. A reply may list hundreds of znodes. */
const TEXT_MAX = 120

interface Moment {
  readonly at: Millis
  readonly host: string
  /** The receiver; null for a note that the host made itself. */
  readonly to: string | null
  readonly text: string
}

/** Collects the excerpt for a verdict. Pass it every step of the run, in order. */
export class Excerpt {
  private readonly conversation = new Conversation()
  private readonly moments: Moment[] = []
  /** Matches the names in the verdict; null if it has none. */
  private readonly named: RegExp | null
  /** The clients that the verdict mentions. Messages of other clients are dropped. */
  private readonly clients: ReadonlySet<string>
  private readonly end: Millis

  constructor({ subject }: Verdict) {
    const { at = null, clients = [], names = [] } = subject ?? {}
    const patterns = names.map((name) => name.replace(/[^\w/-]/g, '\\$&'))
    this.named = names.length === 0 ? null : new RegExp(`(?:${patterns.join('|')})(?![\\w-])`)
    this.clients = new Set(clients)
    this.end = at ?? Number.POSITIVE_INFINITY
  }

  hear(step: TraceRecord): void {
    const { at, host, notes } = step
    const said = this.conversation.observe(step)
    if (at > this.end) return
    for (const { name, text } of notes)
      if (TURNS.has(name) || this.isNamed(text)) this.keep({ at, host, to: null, text })
    for (const { from, to, port, name, text } of said) {
      if (port === 'client' && !this.clients.has(from) && !this.clients.has(to)) continue
      if (PACKETS.has(name) || this.isNamed(text)) this.keep({ at, host: from, to, text })
    }
  }

  /** The excerpt as a trace, with the faults merged in and `ending` as its last line. */
  trace(seed: bigint, faults: readonly Fault[], ending: string): Trace {
    let now = this.moments[0]?.at ?? 0
    const stage = new Demo(seed, {}, () => now)
    const ahead = faults.filter(({ at }) => at >= now).sort((a, b) => a.at - b.at)
    for (const { at, host, to, text } of this.moments) {
      for (; ahead[0] !== undefined && ahead[0].at <= at; ahead.shift())
        stage.direct({ kind: 'fault' }, formatFault(ahead[0]))
      now = at
      if (to === null) stage.think(host, 'turn', text)
      else stage.recordMessage(host, to, 'packet', text)
    }
    stage.direct({ kind: 'aside' }, `✗ ${ending}`)
    return parseTrace(`${stage.lines.join('\n')}\n`)
  }

  /** Gives each server a column, and each client that appears in the excerpt. */
  renderOptions(servers: readonly string[]): RenderOptions {
    const clients = new Set(
      this.moments
        .flatMap(({ host, to }) => (to === null ? [host] : [host, to]))
        .filter((host) => !servers.includes(host)),
    )
    return {
      hosts: [...servers, ...[...clients].sort(ascending)],
      shows: () => true,
      notes: new Set(),
    }
  }

  private keep(moment: Moment): void {
    const { text } = moment
    this.moments.push(
      text.length <= TEXT_MAX ? moment : { ...moment, text: `${text.slice(0, TEXT_MAX)} …` },
    )
    if (this.moments.length > MOMENTS) this.moments.shift()
  }

  private isNamed(text: string): boolean {
    return this.named?.test(text) ?? false
  }
}
