/**
 * A lock that up to `limit` clients hold at once. The waiting clients stand in a line of their own,
 * and only the first one checks whether there is room. If holders and waiters shared one line, the
 * first waiter would have to watch every holder. Source: Curator's `InterProcessSemaphoreV2`.
 */
import {
  type CallOptions,
  expectArgument,
  isKeeperError,
  oneOf,
  type ZooKeeper,
} from '../client/index.ts'
import { clientOf, waitingOptions } from './arguments.ts'
import type { Lease, LeaseOptions } from './lease.ts'
import { type Line, takeLease, tryLine, whileFirst } from './line.ts'
import { inTurn } from './local-queue.ts'
import { containerRootOf, type PathOptions, withPath } from './paths.ts'
import { hasRoom } from './rules/room.ts'
import { exclusive } from './rules/turn.ts'
import { inBackground, untilFired } from './waiting.ts'

/** The options of a {@link Semaphore}. */
export interface SemaphoreOptions extends PathOptions {
  /**
   * The layout of the znodes: that of `curator` (the default) or of `kazoo`. All users of the path
   * must use the same layout.
   */
  readonly layout?: 'curator' | 'kazoo' | undefined
}

/**
 * A lock that a limited number of clients hold at once.
 *
 * @example
 * ```ts
 * await using lease = await new Semaphore(zk, '/downloads', 3).acquire()
 * // A broken connection interrupts the work. To resume it, see `Lease.whileHeld`.
 * await download(url, { signal: lease.whileHeld })
 * ```
 */
export class Semaphore {
  private readonly zk: ZooKeeper
  private readonly limit: number
  /** This znode has one child for each lease. */
  private readonly leases: string
  /** The first client in this line may take a lease. */
  private readonly line: Line

  /** @param limit the number of leases. All users of the path must pass the same limit. */
  constructor(zk: ZooKeeper, path: string, limit: number, options: SemaphoreOptions = {}) {
    this.zk = clientOf(new.target, zk, path)
    const isObject = typeof options === 'object' && options !== null
    expectArgument(isObject, 'options', "an object such as { layout: 'kazoo' }", options)
    expectArgument(typeof limit === 'number' && limit >= 0, 'limit', 'a number', limit)
    const isKazoo = oneOf('layout', options.layout ?? 'curator', ['curator', 'kazoo']) === 'kazoo'
    this.limit = limit
    this.leases = isKazoo ? path : `${path}/leases`
    const linePath = isKazoo ? `${path}-__lock__` : `${path}/locks`
    this.line = { zk, path: linePath, containerRoot: containerRootOf(path, options) }
  }

  /** Waits for one of the leases. */
  async acquire(options: LeaseOptions = {}): Promise<Lease> {
    const { signal } = waitingOptions(options)
    const takeWhenFree = async (first: Lease) => {
      for (;;) {
        const list = () => this.zk.getChildren(this.leases, { signal, watch: true })
        const listed = await this.withLeases(list, { signal })
        if (hasRoom(listed.children, this.limit))
          return this.take(first, options).finally(listed.unwatch)
        await untilFired([listed], { signal })
      }
    }
    return whileFirst(this.line, 'lock', takeWhenFree, { signal })
  }

  /**
   * Takes a lease if one is free. Returns null if none is, or if another client is in the line at
   * that moment. Concurrent tries on one client take turns, so they do not defeat each other.
   */
  async tryAcquire(options: LeaseOptions = {}): Promise<Lease | null> {
    const { signal } = waitingOptions(options)
    const list = () => this.zk.getChildren(this.leases, { signal })
    const attempt = async () => {
      for (;;) {
        const first = await tryLine(this.line, 'lock', exclusive, { signal })
        if (first === null) return null
        try {
          const { children } = await this.withLeases(list, { signal })
          return hasRoom(children, this.limit) ? await this.take(first, options) : null
        } catch (error) {
          if (!isKeeperError(error, 'NONODE')) throw error
        } finally {
          await first.release({ signal }).catch(() => undefined)
        }
      }
    }
    return inTurn(this.zk, `try ${this.leases}`, attempt, { signal })
  }

  private withLeases<T>(request: () => Promise<T>, { signal }: CallOptions): Promise<T> {
    const { containerRoot } = this.line
    return withPath(this.zk, this.leases, request, { signal, containerRoot })
  }

  /**
   * Rejects with NONODE if this client is no longer first in line. Another client may then have
   * counted the same free lease.
   */
  private async take(first: Lease, { data, signal }: LeaseOptions): Promise<Lease> {
    const guards = first.nodes.map((path) => ({ op: 'check', path, version: -1 }) as const)
    const lease = await takeLease(this.zk, this.leases, 'lease', { data, signal, guards })
    try {
      await lease.held({ signal })
      return lease
    } catch (error) {
      inBackground(lease.release())
      throw error
    }
  }
}
