/** The first load of a cache, for which callers can wait. */
import { type CallOptions, withResolvers } from '../client/index.ts'
import { waitingOptions } from './arguments.ts'
import { inBackground, untilDone } from './waiting.ts'

/** The first call of `finish` or `fail` decides. Later calls do nothing. */
export class Loading {
  private readonly outcome = withResolvers<void>()

  constructor() {
    // A failure is not an unhandled rejection if no caller waits.
    inBackground(this.outcome.promise)
  }

  finish(): void {
    this.outcome.resolve()
  }

  fail(error: unknown): void {
    this.outcome.reject(error)
  }

  async wait(options: CallOptions): Promise<void> {
    await untilDone(this.outcome.promise, waitingOptions(options))
  }
}
