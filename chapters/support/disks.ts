/** What is on the disks at each step of a story, for a reader who goes through it event by event. */

import type { TraceRecord } from '../../src/kernel/index.ts'
import type { Ensemble } from '../../src/simulator/index.ts'
import { STAGE } from './demo.ts'
import { Logs } from './logs.ts'
import type { StageCamera } from './trace-hook.ts'

const TITLE = 'on the disks; (in brackets): written, but not safe yet'

type Disks = ReturnType<Logs['inWords']>

export class DisksFilm implements StageCamera {
  /** The disks after each step that changed them, oldest first. */
  private readonly frames: { readonly seq: number; readonly disks: Disks }[] = []
  /** The stage of the story: the first one on which something happens. Runs on other stages are only quoted or counted in it. */
  private stage: object | null = null
  private logs: Logs | null = null
  private changed = false

  opened(stage: object, ensemble: Ensemble): void {
    if (!this.isTold(stage)) return
    const logs = new Logs(ensemble.members.map(({ name }) => name))
    this.logs = logs
    this.changed = true
    ensemble.onlookers.push((observed) => {
      logs.observe(observed)
      this.changed ||= ['appended', 'flushed', 'truncated', 'restored'].includes(observed.fact.kind)
    })
  }

  recorded(stage: object, { seq, machine }: TraceRecord): void {
    if (!this.isTold(stage) || machine === STAGE || machine === 'client') return
    // Where single machines play, such as elections or acceptors, the disks of an earlier scene mean nothing.
    const hasDisks = machine === 'peer' && this.logs !== null
    if (!this.changed && hasDisks === (this.frames.at(-1)?.disks.length ?? 0) > 0) return
    this.changed = false
    this.frames.push({ seq, disks: hasDisks ? (this.logs?.inWords() ?? []) : [] })
  }

  private isTold(stage: object): boolean {
    this.stage ??= stage
    return stage === this.stage
  }

  /** A title and a line for each server, after this step. Nothing in a story without servers that write. */
  at(seq: number, width: number): string[] {
    const disks = this.frames.findLast((frame) => frame.seq <= seq)?.disks ?? []
    if (disks.length === 0) return []
    const title = `── ${TITLE} `.slice(0, width)
    return [
      title.padEnd(width, '─'),
      ...disks.map(({ host, words }) => `  ${host.padEnd(4)}${latest(words, width - 6)}`),
    ]
  }
}

/** The last words that fit, with a mark if others came before. */
function latest(words: readonly string[], width: number): string {
  if (words.length === 0) return '·'
  const whole = words.join('  ')
  if (whole.length <= width) return whole
  let text = ''
  for (const word of [...words].reverse()) {
    if (text.length + word.length + 4 > width) break
    text = `  ${word}${text}`
  }
  return `…${text}`
}
