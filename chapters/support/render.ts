/** Renders a trace as text for a terminal, or as a sequence diagram. */

import { note, type Trace, type TraceRecord } from '../../src/kernel/index.ts'
import { sequenceDiagram } from '../../src/simulator/trace/mermaid.ts'
import { Conversation, type Message } from '../../src/simulator/trace/messages.ts'
import { Narrator } from '../../src/simulator/trace/narrate.ts'
import { SCRIPT_HOST, type ScriptEvent, type ScriptMessage } from './demo.ts'

export interface RenderOptions {
  /** The hosts that get a column, from left to right. */
  readonly hosts: readonly string[]
  readonly shows: (message: Message) => boolean
  /** The names of the notes to show. The script's own notes are always shown. */
  readonly notes: ReadonlySet<string>
  /** Extra headings, keyed by the name of the note that each one precedes. */
  readonly headings?: ReadonlyMap<string, string>
  /** Paragraphs below those headings. Each is shown once. */
  readonly remarks?: ReadonlyMap<string, string | undefined>
}

/** The rendered lines. `ends` holds the number of lines up to and including each event. */
export interface Rendering {
  readonly lines: readonly string[]
  readonly ends: readonly number[]
  /** The number of the step in the trace that each event shows. */
  readonly steps: readonly number[]
  readonly kinds: readonly EventKind[]
  /** The names of the servers, each above its column. */
  readonly titles: string
}

type EventKind = 'heading' | 'question' | 'paragraph' | 'columns'

/** Columns of the terminal for which everything is laid out. */
export const WIDTH = 80

/** The story in plain text, for a terminal of 80 columns. */
export function story(trace: Trace, renderOptions: RenderOptions, colours: boolean): string {
  return `${renderTrace(trace, renderOptions, colours).lines.join('\n')}\n`
}

/** Renders a trace event by event. The width changes the lines, but not the events. */
export function renderTrace(
  { records }: Trace,
  renderOptions: RenderOptions,
  colours: boolean,
  width = WIDTH,
): Rendering {
  const scenes = new Scenes(renderOptions)
  const timed = records.some(({ at }) => at > 0)
  const narrator = new Narrator({
    hosts: renderOptions.hosts,
    ...scenes.filters,
    width,
    colours,
    timed,
  })

  const titles = narrator.head().trimEnd()
  const page = new Page(titles)
  const ends: number[] = []
  const steps: number[] = []
  const kinds: EventKind[] = []
  for (const record of scenes.of(records)) {
    if (record.host === SCRIPT_HOST)
      page.paragraph(direction(record, colours, width), (record.event as ScriptEvent).kind)
    else page.columns(narrator.format(record))

    if (page.lines.length === (ends.at(-1) ?? 0)) continue
    ends.push(page.lines.length)
    steps.push(record.seq)
    kinds.push(kindOf(record))
  }
  return { lines: page.lines, ends, steps, kinds, titles }
}

function kindOf({ host, event }: TraceRecord): EventKind {
  if (host !== SCRIPT_HOST) return 'columns'

  const scripted = event as ScriptEvent
  if (scripted.kind === 'aside' && scripted.step?.choices !== undefined) return 'question'
  return scripted.kind === 'heading' ? 'heading' : 'paragraph'
}

/**
 * The story as a Mermaid `sequenceDiagram`. Of the script's records, it shows headings and faults.
 */
export function diagram({ records }: Trace, renderOptions: RenderOptions): string {
  const scenes = new Scenes(renderOptions)
  const steps = function* () {
    for (const record of scenes.of(records)) {
      const { kind } = record.event as ScriptEvent
      if (record.host !== SCRIPT_HOST || kind === 'heading' || kind === 'fault') yield record
    }
  }
  return sequenceDiagram(steps(), {
    hosts: renderOptions.hosts,
    ...scenes.filters,
    notes: null,
    stage: SCRIPT_HOST,
  })
}

/** Breaks a text at blanks into lines of at most `width` characters. */
export function wrapped(text: string, width = WIDTH): string[] {
  return (
    text.match(new RegExp(`.{1,${width}}(?= |$)|\\S+`, 'g'))?.map((line) => line.trimStart()) ?? []
  )
}

/**
 * Filters the records of a run and inserts the extra headings. It tracks which links are
 * partitioned, and whether the current scene is omitted.
 */
class Scenes {
  /** The filters for a renderer that reads the records in order. */
  readonly filters = {
    shows: (message: Message) => !this.omitted && this.renderOptions.shows(message),
    lost: ({ from, to }: Message) => this.cuts.has(`${from}>${to}`),
    listener: { observe: (record: TraceRecord) => this.observe(record) },
  }
  /** Decodes the packets of real servers. The script's messages need no decoding. */
  private readonly servers: Conversation
  private readonly renderOptions: RenderOptions
  private readonly cuts = new Set<string>()
  private omitted = false
  /** The number of `hide` events without their `reveal`. */
  private depth = 0
  private readonly remarked = new Set<string>()

  constructor(renderOptions: RenderOptions) {
    this.renderOptions = renderOptions
    this.servers = new Conversation(renderOptions.hosts)
  }

  *of(records: readonly TraceRecord[]): Generator<TraceRecord> {
    const { headings, notes } = this.renderOptions
    for (const record of records) {
      if (record.host === SCRIPT_HOST) {
        this.follow(record)
        if (!this.omitted && isPrinted(record)) yield record
        continue
      }
      const shown = this.omitted
        ? []
        : record.notes.filter(({ name }) => record.machine === SCRIPT_HOST || notes.has(name))
      const turn = shown.findIndex(({ name }) => headings?.has(name))
      const heading = headings?.get(shown[turn]?.name ?? '')
      if (heading === undefined) {
        yield {
          ...record,
          event: this.omitted ? withoutStart(record.event) : record.event,
          notes: shown,
        }
        continue
      }
      yield { ...record, effects: [], notes: shown.slice(0, turn) }
      const event: ScriptEvent = { kind: 'heading' }
      yield {
        ...record,
        host: SCRIPT_HOST,
        event,
        effects: [],
        notes: [note('phase', heading, 'the script')],
      }
      const remark = this.renderOptions.remarks?.get(shown[turn]!.name)
      if (remark !== undefined && !this.remarked.has(remark)) {
        this.remarked.add(remark)
        yield {
          ...record,
          host: SCRIPT_HOST,
          event: { kind: 'aside' },
          effects: [],
          notes: [note('aside', remark, 'the script')],
        }
      }
      yield { ...record, notes: shown.slice(turn) }
    }
  }

  private observe(record: TraceRecord): readonly Message[] {
    const messages = (record.effects as readonly ScriptMessage[]).filter(
      ({ kind }) => kind === 'message',
    )
    if (messages.length > 0)
      return messages.map(({ to, name, text }) => ({ from: record.host, to, name, text }))
    return record.machine === SCRIPT_HOST ? [] : this.servers.observe(record)
  }

  private follow({ event }: TraceRecord): void {
    const scripted = event as ScriptEvent
    if (scripted.kind === 'hide') this.omitted = ++this.depth > 0
    if (scripted.kind === 'reveal') this.omitted = --this.depth > 0
    if (scripted.kind === 'failure' || scripted.kind === 'verdict') this.omitted = false
    if (scripted.kind === 'fault' && scripted.cuts !== undefined) {
      this.cuts.clear()
      for (const [from, to] of scripted.cuts) this.cuts.add(`${from}>${to}`)
    }
  }
}

/** The narrator always prints a host's start, so an omitted scene must hide that event. */
function withoutStart(event: unknown): unknown {
  return (event as { readonly kind: string }).kind === 'start' ? { kind: 'omitted' } : event
}

function direction(
  { event, notes }: TraceRecord,
  colours: boolean,
  width: number,
): readonly string[] {
  const scripted = event as ScriptEvent
  const text = notes[0]?.text ?? ''
  const bold = (line: string) => (colours ? `\u001b[1m${line}\u001b[0m` : line)
  switch (scripted.kind) {
    case 'heading':
      return [bold(`── ${text} ${'─'.repeat(Math.max(0, width - 4 - text.length))}`)]
    case 'table':
      return scripted.rows
    case 'aside': {
      const { choices, answer } = scripted.step ?? {}
      if (choices !== undefined) return wrapped(`Predict: ${text} (${choices.join(' · ')})`, width)
      return wrapped(answer === undefined ? text : `Answer: ${answer}. ${text}`, width)
    }
    case 'failure':
    case 'verdict':
      return text
        .split('\n')
        .flatMap((line) => wrapped(line, width))
        .map(bold)
    default:
      return wrapped(`⚡ ${text}`, width).map(bold)
  }
}

function isPrinted({ event }: TraceRecord): boolean {
  return !['hide', 'reveal', 'highlight', 'caption'].includes((event as ScriptEvent).kind)
}

/** Paragraphs with a blank line between them. Columns get their titles once below each heading. */
class Page {
  readonly lines: string[] = []
  private readonly titles: string
  private titled = false
  private inColumns = false
  private belowHeading = false

  constructor(titles: string) {
    this.titles = titles
  }

  paragraph(lines: readonly string[], kind: ScriptEvent['kind']): void {
    // A fault stands among the messages, without blank lines.
    const isHeading = kind === 'heading'
    const isFault = kind === 'fault'
    if (this.lines.length > 0 && !(isFault && this.inColumns)) this.lines.push('')
    this.lines.push(...lines)
    this.inColumns = isFault
    this.belowHeading = isHeading
    if (isHeading) this.titled = false
  }

  columns(lines: readonly string[]): void {
    if (lines.length === 0) return
    if (!this.inColumns && !this.belowHeading) this.lines.push('')
    if (!this.titled) this.lines.push(this.titles)
    this.belowHeading = false
    this.titled = true
    this.inColumns = true
    this.lines.push(...lines)
  }
}
