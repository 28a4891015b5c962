/** Several locks at once: all of them, or none. */
import type { CleanUpOptions, ZooKeeper } from '../client/index.ts'
import { ascending } from '../kernel/index.ts'
import type { Lease, LeaseOptions } from './lease.ts'
import { Lock } from './lock.ts'
import type { PathOptions } from './paths.ts'
import { inBackground } from './waiting.ts'

/** Locks that are held together. */
export class MultiLease implements AsyncDisposable {
  /** The lease of each lock, in the order in which they were taken. */
  readonly leases: readonly Lease[]
  /** @deprecated The earlier name of {@link leases}. */
  readonly places: readonly Lease[]
  /** Aborted when it is certain that one of the leases is over. See {@link Lease.lost}. */
  readonly lost: AbortSignal

  constructor(leases: readonly Lease[]) {
    this.leases = leases
    this.places = leases
    this.lost = AbortSignal.any(leases.map(({ lost }) => lost))
  }

  /** Aborted as soon as you may not act on one of the leases. See {@link Lease.whileHeld}. */
  get whileHeld(): AbortSignal {
    return AbortSignal.any(this.leases.map(({ whileHeld }) => whileHeld))
  }

  /** True if you may act on all of the leases now. */
  get isHeld(): boolean {
    return this.leases.every(({ isHeld }) => isHeld)
  }

  /** Releases all of the leases. See {@link Lease.release}. */
  async release(options?: CleanUpOptions): Promise<void> {
    await Promise.all(this.leases.map((lease) => lease.release(options)))
  }

  /** @deprecated The earlier name of {@link release}. */
  leave(): Promise<void> {
    return this.release()
  }

  /** The same as `release`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release()
  }
}

/**
 * Takes the locks at several paths, all or none. It takes them in the order of their paths, because
 * two clients that took the same locks in different orders could deadlock.
 *
 * @example
 * ```ts
 * await using both = await new MultiLock(zk, ['/accounts/ada', '/accounts/ben']).acquire()
 * // A broken connection interrupts the work. To resume it, await each lease's `held()`.
 * await transfer(5, { signal: both.whileHeld })
 * ```
 */
export class MultiLock {
  private readonly locks: readonly Lock[]

  constructor(zk: ZooKeeper, paths: readonly string[], options: PathOptions = {}) {
    if (typeof zk !== 'object' || zk === null || !Array.isArray(paths)) {
      throw new TypeError(
        'MultiLock: a client and an array of paths are expected, ' +
          "as in new MultiLock(zk, ['/one', '/two'])",
      )
    }
    const sorted = [...new Set(paths)].sort(ascending)
    this.locks = sorted.map((path) => new Lock(zk, path, options))
  }

  /** Waits for all of the locks. If the call fails or is aborted, it releases those that it has. */
  async acquire(options?: LeaseOptions): Promise<MultiLease> {
    for (;;) {
      const leases: Lease[] = []
      let isComplete = false
      try {
        for (const lock of this.locks) leases.push(await lock.acquire(options))
        // An earlier lock may have been deleted while the call waited for a later one.
        isComplete = leases.every(({ lost }) => !lost.aborted)
        if (isComplete) return new MultiLease(leases)
      } finally {
        if (!isComplete) for (const lease of leases) inBackground(lease.release())
      }
    }
  }
}
