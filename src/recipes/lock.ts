/**
 * A lock: first come, first served, and only one is woken when it becomes free. Who holds it holds it until `leave`, or until
 * the *ensemble* ends its session, of which a paused or cut-off holder learns too late: what the lock protects must look at
 * the token (`fencing.ts`), or be a transaction with `guard()`. kazoo's `Lock` and Curator's `InterProcessMutex` at the same path are
 * the same lock.
 */
import type { CallOptions, ZooKeeper } from '../client/index.ts'
import { type Contender, contendersAt } from './contenders.ts'
import { type Lease, type LeaseOptions, standInLine, tryOnce } from './lease.ts'
import { exclusive } from './rules/turn.ts'
import { clientOf } from './support.ts'

/**
 * The lock of one path.
 *
 *     const held = await new Lock(zk, '/printer').acquire()
 *     try {
 *       await print(ticket, { signal: held.whileHeld })
 *     } finally {
 *       await held.leave()
 *     }
 */
export class Lock {
  private readonly zk: ZooKeeper
  private readonly path: string

  /** @param path the node below which those who want the lock stand in line; made when it is missing */
  constructor(zk: ZooKeeper, path: string) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
  }

  /**
   * Waits for the lock. `{ signal: AbortSignal.timeout(5000) }` waits for at most five seconds: an aborted signal leaves the line, and the call
   * rejects with the signal's reason. It rejects with SESSIONEXPIRED when the session ends before, and with NONODE when
   * another program deletes its node. If the holder has crashed, its lock is free after the timeout of its session, which is 30 s unless its client
   * was given a `timeout`.
   */
  acquire(options?: LeaseOptions): Promise<Lease> {
    return standInLine(this.zk, this.path, 'lock', exclusive, options)
  }

  /** Takes the lock if it is free. Returns null at once if another client holds it or waits for it. */
  tryAcquire(options?: LeaseOptions): Promise<Lease | null> {
    return tryOnce(this.zk, this.path, 'lock', exclusive, options)
  }

  /**
   * Waits for the lock, does the task, and gives the lock back, also when the task fails. The task gets the {@link Lease}.
   * Its signal `whileHeld` stops work that must not go on without the lock:
   *
   *     await new Lock(zk, '/printer').do(({ whileHeld }) => print(ticket, { signal: whileHeld }))
   */
  async do<T>(task: (held: Lease) => Promise<T> | T, options?: LeaseOptions): Promise<T> {
    await using held = await this.acquire(options)
    return await task(held)
  }

  /** Who holds the lock and who waits for it, in their order. */
  contenders(options?: CallOptions): Promise<readonly Contender[]> {
    return contendersAt(this.zk, this.path, options)
  }
}
