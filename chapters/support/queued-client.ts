/** The application, as a client of an ensemble. */
import type { Operation, Workload } from '../../src/simulator/index.ts'

/** Sends the queued requests in order, and never retries. */
export class QueuedClient implements Workload {
  /** The number of requests without a reply. */
  waiting = 0
  private readonly list: Operation['request'][] = []

  ask(request: Operation['request']): void {
    this.list.push(request)
    this.waiting++
  }

  next(): { request: Operation['request']; after: number } | null {
    const request = this.list.shift()
    return request === undefined ? null : { request, after: 0 }
  }

  ended(): void {
    this.waiting--
  }
}
