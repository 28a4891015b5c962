/**
 * Decides which connections are flushed at the end of a turn. Usually that is all of them.
 *
 * The exception is a large number of clients while the log is busy. A finished disk write is
 * reported only once per turn, and writing to hundreds of sockets makes a turn long. So only some
 * clients get their replies, and the others come first in the next turn.
 */

/** If more connections than this are waiting, a turn may flush only some of them. */
const MANY_CLIENTS = 100
/**
 * The minimum number of clients flushed per turn, about a millisecond of work. Fewer would make the
 * log's batches too small.
 */
const FEWEST_CLIENTS = 64
/**
 * The fraction of the waiting clients flushed per turn. Even the last of 10,000 clients is reached
 * within 15 turns.
 */
const SHARE = 1 / 3

/** What the outbox needs of a connection. */
export interface Flushable {
  readonly isClient: boolean
  flush(): void
}

export class Outbox {
  /** In the order in which they began to wait. */
  private waiting: Flushable[] = []

  get isEmpty(): boolean {
    return this.waiting.length === 0
  }

  add(connection: Flushable): void {
    this.waiting.push(connection)
  }

  /**
   * Other servers never wait, because a commit may depend on them. What is added during this call
   * is left for the next one.
   */
  flush(isLogBusy: boolean): void {
    const due = this.waiting
    const left: Flushable[] = []
    let clients =
      isLogBusy && due.length > MANY_CLIENTS
        ? Math.max(FEWEST_CLIENTS, Math.ceil(due.length * SHARE))
        : due.length
    this.waiting = []
    for (const connection of due) {
      if (connection.isClient && clients-- <= 0) left.push(connection)
      else connection.flush()
    }
    if (left.length > 0) this.waiting = left.concat(this.waiting)
  }
}
