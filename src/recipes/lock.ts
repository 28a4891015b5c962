/**
 * A lock: first come, first served, and a release wakes only the next client. A holder that is
 * paused or cut off learns too late that the ensemble has ended its session. So the protected
 * resource must check the token (`fencing.ts`), or be written by a transaction with `guard()`.
 */
import { type CallOptions, onAbort, type ZooKeeper } from '../client/index.ts'
import { clientOf, waitingOptions } from './arguments.ts'
import { type Contender, contendersAt } from './contenders.ts'
import type { Lease, LeaseOptions } from './lease.ts'
import { type Line, tryLine, waitInLine } from './line.ts'
import { inTurn } from './local-queue.ts'
import { containerRootOf, type PathOptions } from './paths.ts'
import { exclusive } from './rules/turn.ts'

/**
 * The lock at one path. It is not reentrant: a second `acquire` waits, even on the same client.
 *
 * @example
 * ```ts
 * const lease = await new Lock(zk, '/printer').acquire()
 * try {
 *   // A broken connection interrupts the work. To resume it, see `Lease.whileHeld`.
 *   await print(ticket, { signal: lease.whileHeld })
 * } finally {
 *   await lease.release()
 * }
 * ```
 */
export class Lock {
  private readonly line: Line

  /** @param path the parent of the contenders' znodes. It is created if it is missing. */
  constructor(zk: ZooKeeper, path: string, options: PathOptions = {}) {
    clientOf(new.target, zk, path)
    this.line = { zk, path, containerRoot: containerRootOf(path, options) }
  }

  /**
   * Waits for the lock. `{ signal: AbortSignal.timeout(5000) }` waits for at most five seconds, and
   * then rejects with the signal's reason. The call rejects with SESSIONEXPIRED if the session ends
   * first. If the holder has crashed, the lock is free after the holder's session timeout.
   */
  acquire(options?: LeaseOptions): Promise<Lease> {
    return waitInLine(this.line, 'lock', exclusive, options)
  }

  /** Takes the lock if it is free. Returns null at once if another client holds it or waits. */
  tryAcquire(options?: LeaseOptions): Promise<Lease | null> {
    return tryLine(this.line, 'lock', exclusive, options)
  }

  /**
   * Waits for the lock, runs the task, and releases the lock, even if the task fails. The task gets
   * the {@link Lease}, whose signal `whileHeld` stops work that must not go on without the lock:
   *
   *     await new Lock(zk, '/printer').do(({ whileHeld }) => print(ticket, { signal: whileHeld }))
   *
   * An aborted signal does not interrupt the task. But the call then settles as soon as the task
   * has, with the task's result, and the lock is released in the background.
   *
   * Concurrent calls on one client wait in this process, and join the lock's line one at a time.
   */
  async do<T>(task: (lease: Lease) => Promise<T> | T, options: LeaseOptions = {}): Promise<T> {
    const { signal } = waitingOptions(options)
    const run = async (endTurn: () => void) => {
      const lease = await this.acquire(options)
      // A task that hangs after its lease is lost must not block the other calls.
      onAbort(lease.lost, endTurn)

      const outcome = (async () => task(lease))()
      await Promise.allSettled([outcome])

      try {
        await lease.release({ signal })
      } catch (error) {
        // The task's own error comes first, and an abort does not take its result away.
        await outcome
        if (!signal?.aborted) throw error
      }
      return outcome
    }
    return inTurn(this.line.zk, `lock ${this.line.path}`, run, { signal })
  }

  /** The holder of the lock and the waiting clients, in order. */
  contenders(options?: CallOptions): Promise<readonly Contender[]> {
    return contendersAt(this.line.zk, this.line.path, options)
  }
}
