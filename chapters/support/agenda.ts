/** The event queue and clock of a small simulation. Time jumps from one event to the next. */
import type { Millis } from '../../src/kernel/index.ts'

export class Agenda {
  now: Millis = 0
  private readonly entries: { readonly at: Millis; readonly run: () => void }[] = []

  /** Events with the same time run in the order in which they were added. */
  add(at: Millis, run: () => void): void {
    let index = this.entries.length
    while (index > 0 && (this.entries[index - 1] as { at: Millis }).at > at) index--
    this.entries.splice(index, 0, { at, run })
  }

  /** Runs events until `done` holds or the time is `limit`. Returns whether `done` holds. */
  run(limit: Millis, done: () => boolean = () => false): boolean {
    while (!done()) {
      const [next] = this.entries
      if (next === undefined || next.at > limit) {
        this.now = limit
        return done()
      }
      this.entries.shift()
      this.now = next.at
      next.run()
    }
    return true
  }
}
