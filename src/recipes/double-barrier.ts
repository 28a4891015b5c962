/**
 * A double barrier: all begin together and end together. One node, `ready`, says that all have been there: the barrier of
 * ZooKeeper's tutorial counts the members instead, and who counts after the first has left waits for ever. Members have names,
 * so that one who comes back with a new session is not counted twice while its old one has not expired. Good for one use: the
 * next round takes another path.
 */
import {
  type CallOptions,
  expectArgument,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { type Lease, leaveOrGiveUp, ownPlace } from './lease.ts'
import { leaving, opens } from './rules/gate.ts'
import { childName, clientOf, ensurePath, inBackground, unless, untilFired } from './support.ts'

/** The double barrier of one path, for one use. */
export class DoubleBarrier {
  private readonly zk: ZooKeeper
  private readonly members: string
  private readonly ready: string
  private readonly size: number
  private readonly name: string
  private place: Lease | null = null

  /**
   * @param size how many have to be there; the same for all who use the path
   * @param name one's own, which no other member has
   */
  constructor(zk: ZooKeeper, path: string, size: number, name: string) {
    this.zk = clientOf(new.target, zk, path)
    this.members = `${path}/members`
    this.ready = `${path}/ready`
    expectArgument(typeof size === 'number' && size > 0, 'size', 'a number from 1 up', size)
    this.size = size
    this.name = childName('name', name)
  }

  /** Waits until all have entered. Whoever gives up is not counted any more. */
  async enter(options: CallOptions = {}): Promise<void> {
    const { zk, ready } = this
    await ensurePath(zk, this.members, options)
    this.place ??= await ownPlace(zk, `${this.members}/${this.name}`, options)
    try {
      for (;;) {
        const { stat, watch } = await retryOnConnectionLoss(
          zk,
          () => zk.exists(ready, { ...options, watch: true }),
          options,
        )
        if (stat !== null) return
        if (opens(await this.inside(options), this.size))
          await retryOnConnectionLoss(
            zk,
            () => unless('NODEEXISTS', zk.create(ready, options)),
            options,
          )
        else await untilFired([watch], options)
      }
    } catch (error) {
      inBackground(this.place.leave())
      this.place = null
      throw error
    }
  }

  /** Waits until all have left. */
  async leave(options: CallOptions = {}): Promise<void> {
    const { zk, place } = this
    if (place === null) throw new Error('leave() without enter()')
    for (;;) {
      const next = leaving(await this.inside(options), this.name)
      if (next.kind === 'done') return
      if (next.kind === 'deleteMine' || next.deleteMine) await leaveOrGiveUp(place, options)
      if (next.kind === 'deleteMine') return
      const other = `${this.members}/${next.other}`
      const { stat, watch } = await retryOnConnectionLoss(
        zk,
        () => zk.exists(other, { ...options, watch: true }),
        options,
      )
      if (stat !== null) await untilFired([watch], options)
    }
  }

  private async inside(options: CallOptions): Promise<string[]> {
    const { children } = await retryOnConnectionLoss(
      this.zk,
      () => this.zk.getChildren(this.members, options),
      options,
    )
    return [...children].sort((a, b) => (a < b ? -1 : 1))
  }
}
