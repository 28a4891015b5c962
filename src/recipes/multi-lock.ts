/** Several locks at once: all of them, or none. */
import type { ZooKeeper } from '../client/index.ts'
import type { Lease, LeaseOptions } from './lease.ts'
import { Lock } from './lock.ts'
import { inBackground } from './support.ts'

/** Locks that are held together. */
export class MultiLease implements AsyncDisposable {
  /** The place in each line, in the order in which they were taken. */
  readonly places: readonly Lease[]
  /** Aborted when it is certain that the first of them is over. Give {@link whileHeld} to the work that you do meanwhile. */
  readonly lost: AbortSignal

  constructor(places: readonly Lease[]) {
    this.places = places
    this.lost = AbortSignal.any(places.map(({ lost }) => lost))
  }

  /** The signal for your work: aborted as soon as you may no longer act on all of them. See {@link Lease.whileHeld}. */
  get whileHeld(): AbortSignal {
    return AbortSignal.any(this.places.map(({ whileHeld }) => whileHeld))
  }

  /** Whether one may act on all of them now. */
  get isHeld(): boolean {
    return this.places.every(({ isHeld }) => isHeld)
  }

  /** Gives all of them up. */
  async release(): Promise<void> {
    await Promise.all(this.places.map((place) => place.leave()))
  }

  /** @deprecated The earlier name of {@link release}. */
  leave(): Promise<void> {
    return this.release()
  }

  /** The same as `release`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.leave()
  }
}

/**
 * The locks of several paths. They are taken one after the other in the order of their names, whatever the order in which they are
 * given: two who need the same locks would otherwise wait for each other for ever.
 */
export class MultiLock {
  private readonly zk: ZooKeeper
  private readonly paths: readonly string[]

  constructor(zk: ZooKeeper, paths: readonly string[]) {
    if (typeof zk !== 'object' || zk === null || !Array.isArray(paths))
      throw new TypeError(
        "MultiLock: a client and an array of paths are expected, as in new MultiLock(zk, ['/one', '/two'])",
      )
    this.zk = zk
    this.paths = [...new Set(paths)].sort((a, b) => (a < b ? -1 : 1))
  }

  /** Waits for all of the locks. Whoever gives up gives back those that it has. */
  async acquire(options?: LeaseOptions): Promise<MultiLease> {
    const held: Lease[] = []
    try {
      for (const path of this.paths) held.push(await new Lock(this.zk, path).acquire(options))
      return new MultiLease(held)
    } catch (error) {
      for (const place of held) inBackground(place.leave())
      throw error
    }
  }
}
