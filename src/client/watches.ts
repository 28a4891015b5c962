/** A one-shot watch is a promise, and a persistent watch is an async iterator. */
import type { WatchedEvent } from './boundary.ts'
import { isEnding, type WatchListener } from './driver.ts'
import { EventQueue, withResolvers } from './event-queue.ts'
import type { Watched } from './results.ts'

/**
 * A watch for one event. It resolves with the event, with its removal, or with the end of the
 * session. Reads of the same kind at the same path share the first one's watch.
 */
export class OneShotWatch implements WatchListener {
  readonly persistent = false
  private readonly event = withResolvers<WatchedEvent>()
  private shared: OneShotWatch = this
  /** How many reads share this watch and have not given it up. */
  // biome-ignore lint/style/useReadonlyClassProperties: changed through other instances
  private users = 1

  deliver(event: WatchedEvent): void {
    this.event.resolve(event)
  }

  shareWith(earlier: OneShotWatch): void {
    this.shared = earlier
    earlier.users++
  }

  /** What the read returns. `remove` is called when the last user has given up the watch. */
  result(remove: (watch: OneShotWatch) => void): Required<Watched> {
    const { shared } = this
    let isGivenUp = false
    const unwatch = () => {
      if (!isGivenUp && --shared.users === 0) remove(shared)
      isGivenUp = true
    }
    return { watch: shared.event.promise, unwatch }
  }
}

/**
 * A persistent watch: `for await` over it. Leaving the loop, `close` and `await using` all remove
 * it.
 */
export class PersistentWatch extends EventQueue<WatchedEvent> implements WatchListener {
  /** Always true: the watch stays after an event. */
  readonly persistent = true
  /** The path that was passed to `addWatch`. */
  readonly path: string
  /** @internal */
  onGap: (() => void) | undefined

  constructor(path: string, bound: number, unwatch: (watch: PersistentWatch) => void) {
    super(bound, () => unwatch(this))
    this.path = path
  }

  /** Passes an event to the reader. The watch's last event also ends the loop. */
  deliver(event: WatchedEvent): void {
    this.push(event)
    if (isEnding(event) || event.type === 'PersistentWatchRemoved') this.finish()
  }
}
