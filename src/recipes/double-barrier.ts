/**
 * A double barrier: all members start together and finish together. The znode `ready` records that
 * all have arrived. The barrier of ZooKeeper's tutorial counts the members instead, so a member
 * that counts after the first one has left waits forever. Members have names, so a member that
 * returns with a new session is not counted twice.
 */
import {
  type CallOptions,
  expectArgument,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { ascending } from '../kernel/index.ts'
import { childName, clientOf, waitingOptions } from './arguments.ts'
import { type Lease, ownLease } from './lease.ts'
import { createPath, unless, withPath } from './paths.ts'
import { leaving, opens } from './rules/gate.ts'
import { inBackground, untilFired, watchIfMissing, watchIfPresent } from './waiting.ts'

/**
 * Lets members start together and finish together. It works once: use a new path for each round.
 *
 * @example
 * ```ts
 * const round = new DoubleBarrier(zk, '/round-1', 3, 'ada')
 * await round.enter() // waits until all three have entered
 * try {
 *   await compute()
 * } finally {
 *   await round.leave() // waits until all three have left, whether they succeeded or not
 * }
 * ```
 */
export class DoubleBarrier {
  private readonly zk: ZooKeeper
  private readonly members: string
  private readonly ready: string
  private readonly size: number
  private readonly name: string
  private lease: Lease | null = null

  /**
   * @param size the number of members. All members must pass the same size.
   * @param name this member's name, which no other member has
   */
  constructor(zk: ZooKeeper, path: string, size: number, name: string) {
    this.zk = clientOf(new.target, zk, path)
    this.members = `${path}/members`
    this.ready = `${path}/ready`
    expectArgument(typeof size === 'number' && size > 0, 'size', 'a number from 1 up', size)
    this.size = size
    this.name = childName('name', name)
  }

  /** Waits until all members have entered. A member that aborts the call is no longer counted. */
  async enter(options: CallOptions = {}): Promise<void> {
    const { zk } = this
    const { signal } = waitingOptions(options)
    const join = () => ownLease(zk, `${this.members}/${this.name}`, { signal })
    const earlier = this.lease

    try {
      for (;;) {
        if (this.lease === null || this.lease.lost.aborted)
          this.lease = await withPath(zk, this.members, join, { signal })

        const missing = await watchIfMissing(zk, this.ready, { signal })
        if (missing === undefined) return
        try {
          const isComplete = opens(await this.list({ signal }), this.size)
          if (isComplete) return await createPath(zk, this.ready, { signal })
          await untilFired([missing, this.lease.ended()], { signal })
        } finally {
          missing.unwatch?.()
        }
      }
    } catch (error) {
      // A member that has entered before stays in.
      if (this.lease !== null && this.lease !== earlier) inBackground(this.lease.release())
      this.lease = earlier
      throw error
    }
  }

  /** Waits until all members have left. A member that aborts the call has left too. */
  async leave(options: CallOptions = {}): Promise<void> {
    const { lease } = this
    if (lease === null) throw new Error('leave() without enter()')
    waitingOptions(options)
    try {
      for (;;) {
        const next = leaving(await this.list(options), this.name)
        if (next.kind === 'done') return
        if (next.kind === 'deleteMine' || next.deleteMine) await lease.release(options)
        if (next.kind === 'deleteMine') return
        const other = await watchIfPresent(this.zk, `${this.members}/${next.other}`, options)
        if (other !== undefined) await untilFired([other], options)
      }
    } catch (error) {
      // The other members may be waiting for this znode (CURATOR-80).
      inBackground(lease.release())
      throw error
    }
  }

  /** The names of the members, in the same order for all of them. */
  private async list(options: CallOptions): Promise<string[]> {
    const list = () => unless('NONODE', this.zk.getChildren(this.members, options))
    const found = await retryOnConnectionLoss(this.zk, list, options)
    return (found?.children ?? []).toSorted(ascending)
  }
}
