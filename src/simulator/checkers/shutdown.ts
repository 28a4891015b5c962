/** A server that is told to stop (SIGTERM) ends, at whatever moment it is told so, and does not begin to serve once more. */
import type { Millis } from '../../kernel/index.ts'
import type { Observed } from '../ensemble.ts'
import { type Checker, type FinishedRun, holds, type Verdict, violated } from './verdict.ts'

/** Disks may hang for a while, and the log is given the time it needs. */
const PATIENCE: Millis = 40_000

export class CleanShutdown implements Checker {
  readonly name = 'obedience'
  private readonly told = new Map<string, Millis>()
  private stopped = 0
  private deaf: { readonly host: string; readonly at: Millis; readonly text: string } | null = null

  observe({ at, host, fact }: Observed): void {
    const told = this.told.get(host)
    if (fact.kind === 'toldToStop') this.told.set(host, told ?? at)
    if (told === undefined) return
    const hasDone = (what: string) =>
      (this.deaf ??= {
        host,
        at,
        text: `${host} was told to stop at ${told.toFixed(1)} ms and ${what} ${at.toFixed(1)} ms`,
      })
    if (fact.kind === 'serving') hasDone('began to serve at')
    // A process that was held first does what came before the signal. It may begin to serve then, if it also ends that in the same turn.
    if (fact.kind === 'stoppedServing' && this.deaf?.host === host && this.deaf.at === at)
      this.deaf = null
    if (fact.kind !== 'ended') return
    this.told.delete(host)
    this.stopped++
    if (at - told > PATIENCE) hasDone('ran until')
  }

  judge(_run: FinishedRun): Verdict {
    if (this.deaf !== null)
      return violated(this.name, 'A server did not stop when it was told to.', [this.deaf.text])
    return holds(this.name, `${this.stopped} servers were told to stop, and did.`)
  }
}
