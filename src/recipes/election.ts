/**
 * Leader election: a lock whose holder is known to all. The token is the leader's epoch: what leaders write elsewhere must
 * carry it, because two may believe for a while that they lead (the old one cut off, the new one elected). kazoo's `Election` and
 * Curator's `LeaderLatch` at the same path are the same election.
 */
import {
  bytesOf,
  type CallOptions,
  isKeeperError,
  onAbort,
  retryOnConnectionLoss,
  validatePath,
  type WatchedEvent,
  type ZooKeeper,
} from '../client/index.ts'
import { type Contender, contendersAt } from './contenders.ts'
import { type Lease, type LeaseOptions, standInLine, tryOnce, waitingOptions } from './lease.ts'
import { everybodyIn } from './rules/dialects.ts'
import { exclusive } from './rules/turn.ts'
import { clientOf, inBackground, inContainer, unless } from './support.ts'

/** Who leads, as it has introduced itself. */
export interface Leader {
  readonly path: string
  readonly data: Uint8Array | null
  /** Its fencing token. */
  readonly epoch: bigint
}

/**
 * The election at one path. The candidates stand in line, and the first one leads. Each has two nodes below the path, so that programs with Curator
 * or kazoo can take part: count the {@link candidates}, not the nodes.
 *
 *     const leadership = await new Election(zk, '/worker').lead({ data: 'anna' })
 *     while (!leadership.lost.aborted) {
 *       if (leadership.isHeld) await doOnePieceOfWork(leadership.whileHeld) // returns early if this signal is aborted
 *       await setTimeout(100) // from node:timers/promises: also while the connection is broken, the client needs its turn
 *     }
 *
 * A leader leads until it calls {@link Lease.leave}, closes its client, loses its session, or another program deletes its node. After a crash
 * the next candidate waits for the session's timeout, which is 30 s unless you set `timeout`. A worker that is to go on for ever stands
 * for election again, with a new client if the session has ended:
 *
 *     await inEverySession(() => createClient({ servers, timeout: 10_000 }), async (zk, options) => {
 *       for (;;) {
 *         const leadership = await new Election(zk, '/worker').lead({ data: 'anna', ...options })
 *         await work(leadership)
 *       }
 *     }, { signal })
 */
export class Election {
  private readonly zk: ZooKeeper
  private readonly path: string

  constructor(zk: ZooKeeper, path: string) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
  }

  /**
   * Stands for election and waits until this client leads. `data` tells the others who it is. An aborted signal withdraws the candidate, and
   * the call rejects with the signal's reason. It rejects with SESSIONEXPIRED when the session ends before, and with NONODE when another program deletes
   * its node; a {@link LeaderLatch} stands for election again in this case.
   */
  lead(options?: LeaseOptions): Promise<Lease> {
    return standInLine(this.zk, this.path, 'latch', exclusive, options)
  }

  /** Leads if there is no other candidate. Returns null at once if there is one. */
  tryLead(options?: LeaseOptions): Promise<Lease | null> {
    return tryOnce(this.zk, this.path, 'latch', exclusive, options)
  }

  /** All candidates: the leader first, then those that wait, in their order. */
  candidates(options?: CallOptions): Promise<readonly Contender[]> {
    return contendersAt(this.zk, this.path, options)
  }

  /** The present leader, or null. `changed` resolves when this leader has gone; if there was none, when there is a candidate. */
  async leader(
    options: CallOptions = {},
  ): Promise<{ readonly leader: Leader | null; readonly changed: Promise<WatchedEvent> }> {
    const list = () =>
      retryOnConnectionLoss(
        this.zk,
        () => this.zk.getChildren(this.path, { ...options, watch: true }),
        options,
      )
    for (;;) {
      const { children, watch } = await inContainer(this.zk, this.path, list, options)
      const [first] = everybodyIn(children)
      if (first === undefined) return { leader: null, changed: watch }
      const path = `${this.path}/${first.name}`
      const found = await retryOnConnectionLoss(
        this.zk,
        () => unless('NONODE', this.zk.getData(path, { ...options, watch: true })),
        options,
      )
      if (found !== undefined)
        return { leader: { path, data: found.data, epoch: found.stat.czxid }, changed: found.watch }
    }
  }
}

/**
 * Stands for election in the background, for programs that want to ask at any time whether they lead.
 *
 *     const latch = new LeaderLatch(zk, '/worker', { data: 'anna' })
 *     setInterval(() => {
 *       if (latch.hasLeadership) removeOldFiles()
 *     }, 60_000)
 *
 * If another program deletes the node of the latch, the latch has lost its leadership, or its place in the line. It notices this, and stands for
 * election again, behind all others. It stops for good when you {@link close} it or abort its `signal`, when you leave the {@link Lease} that
 * {@link leadership} gives you, and when the session ends: {@link inEverySession} makes a new latch in the next one.
 */
export class LeaderLatch implements AsyncDisposable {
  private readonly zk: ZooKeeper
  private readonly path: string
  private readonly election: Election
  private readonly options: LeaseOptions
  private readonly giveUp = new AbortController()
  private elected: Promise<Lease>
  private place: Lease | undefined

  constructor(zk: ZooKeeper, path: string, options: LeaseOptions = {}) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
    this.election = new Election(zk, path)
    const { data, signal } = waitingOptions(options)
    // It stands for election in the background, where nobody would hear of these mistakes.
    validatePath(path)
    if (data !== undefined) bytesOf(data)
    this.options = { data, signal: this.giveUp.signal }
    if (signal?.aborted) this.giveUp.abort(signal.reason)
    const forget = onAbort(signal, () => inBackground(this.end(signal?.reason)))
    this.giveUp.signal.addEventListener('abort', forget, { once: true })
    this.elected = this.stand()
  }

  private stand(): Promise<Lease> {
    const elected = this.untilElected()
    // Whoever waits is told of a failure; nobody has to wait.
    inBackground(elected.then((place) => this.begin(place)))
    return elected
  }

  private async untilElected(): Promise<Lease> {
    for (;;) {
      try {
        return await this.election.lead(this.options)
      } catch (error) {
        if (!isKeeperError(error, 'NONODE')) throw error
        // Its own node was deleted while it waited in line, or the whole path: it stands again. If the root of the connect string is
        // missing, that would fail for ever.
        const { signal } = this.options
        const { stat } = await retryOnConnectionLoss(
          this.zk,
          () => this.zk.exists('/', { signal }),
          {
            signal,
          },
        )
        if (stat === null) throw error
      }
    }
  }

  private begin(place: Lease): void {
    this.place = place
    const standAgain = () => {
      if (place.wasGivenUp) this.giveUp.abort(new Error('the latch has resigned'))
      this.elected = this.stand()
    }
    if (place.lost.aborted) standAgain()
    else place.lost.addEventListener('abort', standAgain, { once: true })
  }

  /** Whether it leads and may act on it: false while nobody knows (SUSPENDED), and for good when the session is over. */
  get hasLeadership(): boolean {
    return !this.giveUp.signal.aborted && (this.place?.isHeld ?? false)
  }

  /**
   * Waits until it leads and may act on it. Call it again when {@link Lease.isHeld} has become false: if only the connection was broken, you get the
   * same place again, and otherwise that of the next leadership. It rejects when the session has ended, and when the latch is closed.
   */
  async leadership(): Promise<Lease> {
    for (;;) {
      this.giveUp.signal.throwIfAborted()
      const place = await this.elected
      if (place.isHeld) return place
      // The answer of a server shows that the session lives, and comes after the news that the place is lost.
      const { signal } = this.giveUp
      await retryOnConnectionLoss(this.zk, () => this.zk.sync(this.path, { signal }), { signal })
    }
  }

  /** Resigns, or stops standing for election. */
  close(): Promise<void> {
    return this.end(new Error('the latch is closed'))
  }

  private async end(reason: unknown): Promise<void> {
    this.giveUp.abort(reason)
    // It may just have been elected.
    const place = await this.elected.catch(() => null)
    await place?.leave()
  }

  /** The same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
