/** What is told beside the stage, in the order in which it happened. */
import { STAGE, type StageEvent } from '../../chapters/support/demo.ts'
import type { RenderOptions } from '../../chapters/support/render.ts'
import type { TraceRecord } from '../../src/kernel/index.ts'
import { type Action, formatAction } from '../../src/simulator/index.ts'

/** One paragraph of the narration. */
export interface Told {
  readonly at: number
  readonly kind: 'heading' | 'aside' | 'fault' | 'table' | 'note'
  /** Who says it; empty: the director. */
  readonly host: string
  /** The name of a machine's note, which leads to the code. */
  readonly name: string
  readonly text: string
}

/** Which notes of the machines are told, and which of them begin a part of the story. */
export type Notes = Pick<RenderOptions, 'notes' | 'headings' | 'omits'>

/** What this step adds to the narration. */
export function toldBy(
  { host, machine, event, notes }: TraceRecord,
  at: number,
  telling: Notes,
): Told[] {
  if (host === STAGE) return directed(event as StageEvent, at, notes[0]?.text ?? '')
  return notes
    .filter(({ name }) => machine === STAGE || telling.notes.has(name))
    .flatMap(({ name, text }): Told[] => {
      const heading = telling.headings?.get(name)
      const note: Told = { at, kind: 'note', host, name, text }
      return heading === undefined
        ? [note]
        : [{ at, kind: 'heading', host: '', name, text: heading }, note]
    })
}

function directed(event: StageEvent, at: number, text: string): Told[] {
  if (event.kind === 'table')
    return [{ at, kind: 'table', host: '', name: '', text: event.rows.join('\n') }]
  const kind = event.kind === 'heading' || event.kind === 'aside' ? event.kind : 'fault'
  return [{ at, kind, host: '', name: '', text }]
}

/** What the reader has done. */
export function tellDeed(action: Action): string {
  return `You: ${formatAction(action).split(' ').slice(1).join(' ')}`
}
