/**
 * A lock that `limit` may hold at once. Those who wait stand in line, and only the first looks whether there is room. (If all
 * stood in one line and the first `limit` held, the one behind them would have to watch each of them.) Source: Curator,
 * `InterProcessSemaphoreV2`, which at the same path is the same semaphore. kazoo keeps its leases elsewhere: `layout` says so.
 */
import {
  type CallOptions,
  expectArgument,
  oneOf,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import {
  type Lease,
  type LeaseOptions,
  ownPlace,
  takePlace,
  tryOnce,
  waitingOptions,
  whileFirst,
  whileHolding,
} from './lease.ts'
import { hasRoom } from './rules/room.ts'
import { exclusive } from './rules/turn.ts'
import {
  clientOf,
  ensureContainer,
  ensurePath,
  inContainer,
  newMark,
  untilFired,
} from './support.ts'

/** How a semaphore is used, beyond its path. */
export interface SemaphoreOptions {
  /** Whose semaphore it is the same as at this path: `curator`, the default, or `kazoo`. All who use the path must agree. */
  readonly layout?: 'curator' | 'kazoo' | undefined
}

/** The semaphore of one path; all who use it must agree on `limit`. */
export class Semaphore {
  private readonly zk: ZooKeeper
  private readonly limit: number
  private readonly path: string
  private readonly isKazoos: boolean
  /** The node below which there is one child for each lease that is taken. */
  private readonly leases: string
  /** The lock whose holder may take a lease, or waits for one. */
  private readonly line: string

  /** @param limit how many may hold it at once; the same for all who use the path */
  constructor(zk: ZooKeeper, path: string, limit: number, options: SemaphoreOptions = {}) {
    this.zk = clientOf(new.target, zk, path)
    expectArgument(
      typeof options === 'object' && options !== null,
      'options',
      "an object such as { layout: 'kazoo' }",
      options,
    )
    const { layout = 'curator' } = options
    this.path = path
    expectArgument(typeof limit === 'number' && limit >= 0, 'limit', 'a number', limit)
    this.limit = limit
    this.isKazoos = oneOf('layout', layout, ['curator', 'kazoo']) === 'kazoo'
    this.leases = this.isKazoos ? path : `${path}/leases`
    this.line = this.isKazoos ? `${path}-__lock__` : `${path}/locks`
  }

  /** Waits for one of the leases. */
  async acquire(options: LeaseOptions = {}): Promise<Lease> {
    const { signal } = waitingOptions(options)
    await this.begin({ signal })
    const task = async () => {
      for (;;) {
        const { children, watch } = await this.taken({ signal })
        if (hasRoom(children, this.limit)) return this.take(options)
        await untilFired([watch], { signal })
      }
    }
    return whileFirst(this.zk, this.line, 'lock', task, { signal })
  }

  /** Takes a lease if there is one; null when there is none, or when somebody else is just taking one. */
  async tryAcquire(options: LeaseOptions = {}): Promise<Lease | null> {
    const { signal } = waitingOptions(options)
    await this.begin({ signal })
    const first = await tryOnce(this.zk, this.line, 'lock', exclusive, { signal })
    if (first === null) return null
    const task = async () =>
      hasRoom((await this.taken({ signal })).children, this.limit) ? this.take(options) : null
    return whileHolding(first, task, { signal })
  }

  /** The path goes when both nodes below it have gone. */
  private async begin(options: CallOptions): Promise<void> {
    if (!this.isKazoos) await ensureContainer(this.zk, this.path, options)
  }

  private async taken(options: CallOptions) {
    const list = () =>
      retryOnConnectionLoss(
        this.zk,
        () => this.zk.getChildren(this.leases, { ...options, watch: true }),
        options,
      )
    if (!this.isKazoos) return inContainer(this.zk, this.leases, list, options)
    await ensurePath(this.zk, this.leases, options)
    return list()
  }

  private async take(options: LeaseOptions): Promise<Lease> {
    if (!this.isKazoos) return takePlace(this.zk, this.leases, 'lease', options)
    return ownPlace(this.zk, `${this.leases}/${await newMark(this.zk, options)}`, options)
  }
}
