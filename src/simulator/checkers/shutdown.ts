/** A server that receives SIGTERM exits, whenever the signal comes, and does not serve again. */
import type { Millis } from '../../kernel/index.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  type Observed,
  type Verdict,
  violated,
} from './verdict.ts'

/** Long enough for the log to be flushed after a disk has hung. */
const SHUTDOWN_TIMEOUT: Millis = 40_000

export class CleanShutdown implements Checker {
  readonly name = 'shutdown'
  private readonly signalledAt = new Map<string, Millis>()
  private stopped = 0
  private failure: { readonly host: string; readonly at: Millis; readonly text: string } | null =
    null

  observe({ at, host, fact }: Observed): void {
    const signalledAt = this.signalledAt.get(host)
    if (fact.kind === 'toldToStop') this.signalledAt.set(host, signalledAt ?? at)
    if (signalledAt === undefined) return

    const hasDone = (what: string) =>
      (this.failure ??= {
        host,
        at,
        text:
          `${host} received SIGTERM at ${signalledAt.toFixed(1)} ms ` +
          `and ${what} ${at.toFixed(1)} ms`,
      })

    if (fact.kind === 'serving') hasDone('began to serve at')
    // A process that was paused first handles the events from before the signal. It may begin to
    // serve then, provided that it stops again in the same turn.
    if (fact.kind === 'stoppedServing' && this.failure?.host === host && this.failure.at === at)
      this.failure = null

    if (fact.kind !== 'ended') return
    this.signalledAt.delete(host)
    this.stopped++
    if (at - signalledAt > SHUTDOWN_TIMEOUT) hasDone('ran until')
  }

  judge(_run: FinishedRun): Verdict {
    if (this.failure !== null) {
      return violated(this.name, 'A server did not stop after SIGTERM.', [this.failure.text], {
        at: this.failure.at,
      })
    }
    return holds(this.name, `${this.stopped} servers stopped after SIGTERM.`)
  }
}
