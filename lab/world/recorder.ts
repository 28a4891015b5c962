/** Records a run for the page: its film, its narration and the lines of its trace. */

import { STAGE, type StageEvent, type StageMessage } from '../../chapters/support/demo.ts'
import type { StageCamera } from '../../chapters/support/trace-hook.ts'
import type { Millis, TraceRecord } from '../../src/kernel/index.ts'
import {
  type Action,
  type Checker,
  type Ensemble,
  type Packet,
  Player,
  TraceRecorder,
} from '../../src/simulator/index.ts'
import { type Notes, type Told, tellDeed, toldBy } from './story.ts'

/** Thrown out of a director's work when the reader takes over. */
export class TakenOver extends Error {
  override name = 'TakenOver'
}

/** An ensemble that is filmed. */
interface Stead {
  readonly ensemble: Ensemble
  /** What has to be added to its world's time to get the film's. */
  readonly base: Millis
  readonly openedAt: Millis
  readonly runUntil: (at: Millis) => void | Promise<void>
}

/** How long a message of a world without a clock is on its way, in steps. */
const FLIGHT = 0.9

export class Recorder implements StageCamera {
  readonly told: Told[] = []
  readonly lines: string[] = []
  /** Messages of worlds that have no bytes. */
  readonly messages: Packet[] = []
  readonly cuts: {
    readonly at: Millis
    readonly from: string
    readonly to: string
    readonly ends: boolean
  }[] = []
  readonly camera: TraceRecorder
  stead: Stead | null = null
  /** The time of the film. */
  now = 0
  private readonly notes: Notes
  private readonly actions: readonly Action[]
  private readonly halt: Millis
  private readonly cut = new Set<string>()
  private stage: object | null = null
  private readonly omissions: (readonly [from: Millis, to: Millis])[] = []
  /** Since when the story leaves out what happens; null: it does not. */
  private omitted: Millis | null = null

  /** @param halt nothing happens after this time */
  constructor(
    notes: Notes,
    actions: readonly Action[],
    watchers: () => readonly Checker[],
    halt: Millis = Number.POSITIVE_INFINITY,
  ) {
    this.notes = notes
    this.actions = actions.filter(({ at }) => at <= halt)
    this.halt = halt
    this.camera = new TraceRecorder(watchers)
  }

  /** An ensemble opens. When the first action is due in it, its director has to go. */
  opened(
    stage: object,
    ensemble: Ensemble,
    openedAt: Millis,
    runUntil: (at: Millis) => void | Promise<void>,
  ): void {
    if (!this.isFilmed(stage)) return
    const base = this.now
    this.stead = { ensemble, base, openedAt, runUntil }
    this.camera.point(ensemble, base)
    const takeover = Math.min(this.halt, this.actions[0]?.at ?? Number.POSITIVE_INFINITY)
    if (!Number.isFinite(takeover)) return
    ensemble.world.plan(takeover - base, () => {
      throw new TakenOver()
    })
  }

  recorded(stage: object, step: TraceRecord, line: string): void {
    if (!this.isFilmed(stage)) return
    this.lines.push(line)
    const at = this.timeOf(step)
    this.now = at
    if (step.host === STAGE && (step.event as StageEvent).kind === 'heading')
      this.beginScene(step.notes[0]?.name ?? '', at)
    if (this.omitted === null) this.told.push(...toldBy(step, at, this.notes))
    if (step.host === STAGE) return this.follow(step.event as StageEvent, at)
    if (this.stead !== null && step.machine !== STAGE) return this.camera.hear({ ...step, at })
    for (const effect of step.effects as readonly StageMessage[])
      if (effect.kind === 'message') this.send(step.host, effect, at)
  }

  /** Whether the story leaves out what happens at this time. */
  isOmitted(at: Millis): boolean {
    return (
      this.omissions.some(([from, to]) => at >= from && at < to) ||
      (this.omitted !== null && at >= this.omitted)
    )
  }

  /** Goes on from where the director was interrupted, with the reader's actions. */
  async goOn(end: Millis): Promise<void> {
    if (this.stead === null) return
    const until = Math.min(end, this.halt)
    const { ensemble, base, runUntil } = this.stead
    const actions = this.actions.map((action) => ({ ...action, at: action.at - base }))
    await new Player(ensemble, actions, {
      driver: { runUntil },
      onSaid: (client, text) => this.said(client, text),
    }).runUntil(until - base)
    for (const action of this.actions)
      this.told.push({ at: action.at, kind: 'fault', host: '', name: '', text: tellDeed(action) })
    this.told.sort((a, b) => a.at - b.at)
    this.now = Math.max(this.now, until)
  }

  /** A client that is guided by hand has learned something. */
  said(host: string, text: string): void {
    const { ensemble, base } = this.stead ?? {}
    this.told.push({
      at: (base ?? 0) + (ensemble?.world.now ?? 0),
      kind: 'note',
      host,
      name: '',
      text,
    })
  }

  /** What a chapter plays elsewhere to count something is not on show. */
  private isFilmed(stage: object): boolean {
    this.stage ??= stage
    return stage === this.stage
  }

  /** An ensemble has a clock. Other worlds have none, or several, one after the other: there, each step takes a millisecond. */
  private timeOf({ at }: TraceRecord): Millis {
    return this.stead === null
      ? this.now + 1
      : Math.max(this.now, this.stead.base + at - this.stead.openedAt)
  }

  private beginScene(name: string, at: Millis): void {
    if (this.omitted !== null) this.omissions.push([this.omitted, at])
    this.omitted = this.notes.omits?.has(name) ? at : null
  }

  private send(from: string, { to, name, text }: StageMessage, sent: Millis): void {
    const isLost = this.cut.has(`${from}>${to}`)
    const end = sent + FLIGHT
    const id = -1 - this.messages.length
    this.messages.push({
      id,
      from,
      to,
      name,
      text,
      connection: `${from}>${to}`,
      sent,
      arrived: isLost ? null : end,
      lost: isLost ? end : null,
    })
  }

  private follow(event: StageEvent, at: Millis): void {
    const links =
      event.kind === 'cut'
        ? event.links
        : event.kind === 'mend'
          ? [...this.cut].map((link) => link.split('>') as [string, string])
          : []
    for (const [from, to] of links) this.cuts.push({ at, from, to, ends: event.kind === 'mend' })
    if (event.kind === 'mend') this.cut.clear()
    else for (const [from, to] of links) this.cut.add(`${from}>${to}`)
  }
}
