/** The narration beside the stage, in order of time. */
import { SCRIPT_HOST, type ScriptEvent } from '../../chapters/support/demo.ts'
import type { RenderOptions } from '../../chapters/support/render.ts'
import { ascending, listOf, type TraceRecord } from '../../src/kernel/index.ts'
import { type Action, formatAction } from '../../src/simulator/index.ts'

/** One paragraph of the narration. */
export interface Paragraph {
  readonly at: number
  /** A `log` is what a student's own server has printed. */
  readonly kind: 'heading' | 'aside' | 'fault' | 'table' | 'note' | 'log'
  /** The speaker; empty for the script. */
  readonly host: string
  /** The name of a machine's note, for the link to its code. */
  readonly name: string
  readonly text: string
}

/** Which notes are narrated, and which of them start a new part. */
export type Notes = Pick<RenderOptions, 'notes' | 'headings'>

/** What this step adds to the narration. */
export function paragraphsOf(
  { host, machine, event, notes }: TraceRecord,
  at: number,
  renderOptions: Notes,
): Paragraph[] {
  if (host === SCRIPT_HOST) return directed(event as ScriptEvent, at, notes[0]?.text ?? '')
  return notes
    .filter(({ name }) => machine === SCRIPT_HOST || renderOptions.notes.has(name))
    .flatMap(({ name, text }): Paragraph[] => {
      const heading = renderOptions.headings?.get(name)
      const note: Paragraph = { at, kind: 'note', host, name, text }
      return heading === undefined
        ? [note]
        : [{ at, kind: 'heading', host: '', name, text: heading }, note]
    })
}

function directed(event: ScriptEvent, at: number, text: string): Paragraph[] {
  if (event.kind === 'table')
    return [{ at, kind: 'table', host: '', name: '', text: event.rows.join('\n') }]
  const kind = event.kind === 'failure' ? 'fault' : event.kind
  if (kind !== 'heading' && kind !== 'aside' && kind !== 'fault') return []
  return [{ at, kind, host: '', name: '', text }]
}

/** Joins the sentences of faults, such as three power cuts into "s1, s2 and s3 lose power." */
export function summaryOf(faults: readonly string[]): string {
  return faults
    .join(' ')
    .replace(/\w+ can no longer reach \w+\.(?: \w+ can no longer reach \w+\.)+/g, (all) => {
      const links = all.slice(0, -1).replaceAll(' can no longer reach ', ' → ').split('. ')
      return `The links ${listOf(links)} fail.`
    })
    .replace(/\bs\d (loses power|is \w+)\.(?: s\d \1\.)+/g, (all, verb: string) => {
      const plural = verb.replace('loses', 'lose').replace('is ', 'are ')
      return `${listOf(all.match(/s\d/g)!.sort(ascending))} ${plural}.`
    })
}

export function describeAction(action: Action): string {
  return `You: ${formatAction(action).split(' ').slice(1).join(' ')}`
}
