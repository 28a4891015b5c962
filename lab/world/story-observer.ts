/** Follows one story, and collects what its script adds to the recording of its ensemble. */
import { SCRIPT_HOST, type ScriptEvent, type ScriptMessage } from '../../chapters/support/demo.ts'
import { type Observer, SHOWN_WAIT } from '../../chapters/support/play.ts'
import type { Millis, TraceRecord } from '../../src/kernel/index.ts'
import type { FaultSnapshot, Packet, Simulator } from '../../src/simulator/index.ts'
import { Captions } from './captions.ts'
import { summaryOf } from './narration.ts'
import type { Recorder } from './recorder.ts'
import { type Highlight, NO_FAULTS, type Step } from './run-data.ts'

/** The effect with which an election ends. */
type Elected = { readonly kind: 'elected'; readonly state: string }

/** The flight time of a message that is not sent as bytes. */
const FLIGHT: Millis = 0.9

export class StoryObserver implements Observer {
  readonly steps: Step[] = []
  readonly highlights: Highlight[] = []
  readonly captions = new Captions()
  readonly skipped: [from: Millis, to: Millis][] = []
  /** Time does not tell these from the packets just before and after a hidden part. */
  readonly hiddenPackets = new Set<Packet>()
  /** The messages that are not sent as bytes. */
  readonly messages: Packet[] = []
  /** The cuts in a small world. An ensemble's faults are read from its world instead. */
  readonly faults: FaultSnapshot[]
  sim: Simulator | null = null
  private readonly recorder: Recorder
  private readonly isDirected: boolean
  private readonly takeover: Millis | undefined
  /** The starts of the hidden parts that have not ended yet. */
  private readonly hidden: Millis[] = []
  private readonly faultsSinceStep: string[] = []
  private lastSaid = 0

  constructor(recorder: Recorder, isDirected: boolean, takeover?: Millis) {
    this.recorder = recorder
    this.isDirected = isDirected
    this.takeover = takeover
    this.faults = [{ ...NO_FAULTS, at: recorder.base }]
    this.highlights.push({ at: recorder.base, groups: [] })
  }

  opened(sim: Simulator): void {
    const { recorder, takeover } = this
    this.sim = sim
    recorder.opened(sim.ensemble, {
      runUntil: async (at) => void (await sim.loop.runWhile(() => true, at)),
    })
    if (takeover === undefined) return
    sim.ensemble.world.plan(takeover - recorder.base, () => {
      sim.abandon()
      this.reveal(recorder.base + sim.now, 0)
      this.highlights.push({ at: takeover, groups: [] })
    })
  }

  recorded(record: TraceRecord): void {
    const { recorder, sim, messages } = this
    const event = record.host === SCRIPT_HOST ? (record.event as ScriptEvent) : undefined
    const isStep = this.isDirected && event?.kind === 'aside' && event.step !== undefined
    // The step at which the reader takes over stays, and programs still report their state.
    if (event && sim?.isAbandoned && !isStep && event.kind !== 'caption') return
    if (event?.kind === 'failure') this.reveal(recorder.now, 0)

    const before = recorder.paragraphs.length + messages.length
    const sent = recorder.camera.packets.length
    recorder.recorded(record, this.hidden.length === 0 && !isStep)
    if (this.hidden.length > 0)
      for (const packet of recorder.camera.packets.slice(sent)) this.hiddenPackets.add(packet)
    if (event) this.follow(event, record.notes[0]?.text ?? '', recorder.now)
    else if (sim === null || record.machine === SCRIPT_HOST) this.followHost(record, recorder.now)
    // A small world has no clock, so each thing to see counts as a millisecond.
    const isSeen = isStep || recorder.paragraphs.length + messages.length > before
    if (sim === null && isSeen) recorder.now++
  }

  private follow(event: ScriptEvent, text: string, at: Millis): void {
    const { lastSaid, steps } = this
    const isShown = this.isDirected && this.hidden.length === 0
    const faults = () => summaryOf(this.faultsSinceStep.splice(0))
    this.lastSaid = at

    switch (event.kind) {
      case 'aside':
        if (isShown && event.step) steps.push({ at, text, faults: faults(), ...event.step })
        return
      case 'fault':
        if (isShown || steps.length > 0) this.faultsSinceStep.push(text)
        for (const [host, { hasEnded }] of this.sim?.processes ?? [])
          if (hasEnded) this.captions.set({ at, host, lines: [] })
        if (this.sim !== null) return
        // A server that a fault names may have crashed, so its caption cannot be trusted any more.
        this.captions.clear(at, text.match(/\bs\d\b/g) ?? [])
        if (event.cuts)
          this.faults.push({ ...NO_FAULTS, at, cuts: new Set(event.cuts.map((l) => l.join('>'))) })
        return
      case 'hide':
        return void this.hidden.push(at)
      case 'reveal':
        return this.reveal(at, -1)
      case 'highlight':
        return void this.highlights.push({ at, groups: event.groups })
      case 'caption':
        return this.captions.set({ at, ...event })
      case 'violation': {
        const { broken } = this.recorder.camera
        const violation = { checker: event.checker, sentence: text, evidence: [] }
        if (broken.length === 0) broken.push({ at: steps.at(-1)?.at ?? at, ...violation })
        return
      }
      case 'failure':
        if (at > lastSaid + SHOWN_WAIT) this.skipped.push([lastSaid + SHOWN_WAIT, at])
        if (steps.length > 0)
          steps.push({ at, text: 'The story cannot go on from here.', faults: faults(), focus: '' })
    }
  }

  private followHost({ host: from, effects }: TraceRecord, sent: Millis): void {
    for (const effect of effects as readonly (ScriptMessage | Elected)[]) {
      if (effect.kind === 'elected') this.captions.elected(sent, from, effect.state)
      if (effect.kind !== 'message' || effect.to === from) continue
      if (this.sim === null) this.captions.sent(sent, from, effect)
      if (this.hidden.length > 0) continue
      const connection = `${from}>${effect.to}`
      const isLost = this.faults.at(-1)!.cuts.has(connection)
      const [arrived, lost] = isLost ? [null, sent + FLIGHT] : [sent + FLIGHT, null]
      this.messages.push({ ...effect, id: 0, from, connection, sent, arrived, lost })
    }
  }

  /** Ends the hidden parts from this index on: -1 for the innermost one, and 0 for all. */
  private reveal(at: Millis, index: number): void {
    for (const from of this.hidden.splice(index)) this.skipped.push([from, at])
  }
}
