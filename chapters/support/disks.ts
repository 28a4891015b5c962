/** Records what is on the disks after each step of a demo, for the view `--step`. */

import type { TraceRecord } from '../../src/kernel/index.ts'
import type { Ensemble } from '../../src/simulator/index.ts'
import { SCRIPT_HOST } from './demo.ts'
import { Logs } from './logs.ts'
import type { TraceObserver } from './trace-hook.ts'

const TITLE = 'on the disks; (in brackets): written, but not safe yet'

type Disks = ReturnType<Logs['inWords']>

export class DiskHistory implements TraceObserver {
  /** The disks after each step that changed them, oldest first. */
  private readonly frames: { readonly seq: number; readonly disks: Disks }[] = []
  /** The first demo that records a step. Other demos are side experiments, and are ignored. */
  private demo: object | null = null
  private logs: Logs | null = null
  private changed = false

  opened(demo: object, ensemble: Ensemble): void {
    if (!this.isTold(demo)) return
    const logs = new Logs(ensemble.members.map(({ name }) => name))
    this.logs = logs
    this.changed = true
    ensemble.listeners.push((observed) => {
      logs.observe(observed)
      this.changed ||= ['appended', 'flushed', 'truncated', 'restored'].includes(observed.fact.kind)
    })
  }

  recorded(demo: object, { seq, machine }: TraceRecord): void {
    if (!this.isTold(demo) || machine === SCRIPT_HOST || machine === 'client') return
    // In a scene of single machines, such as acceptors, the disks of an earlier scene are
    // irrelevant.
    const hasDisks = machine === 'peer' && this.logs !== null
    if (!this.changed && hasDisks === (this.frames.at(-1)?.disks.length ?? 0) > 0) return
    this.changed = false
    this.frames.push({ seq, disks: hasDisks ? (this.logs?.inWords() ?? []) : [] })
  }

  private isTold(demo: object): boolean {
    this.demo ??= demo
    return demo === this.demo
  }

  /** A title and one line per server, as of this step. Empty if the scene has no disks. */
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

/** The last words that fit, with an ellipsis if some are left out. */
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
