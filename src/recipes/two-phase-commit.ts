/**
 * Two-phase commit: all participants commit, or none does. The classic protocol blocks forever if
 * the coordinator dies between the votes and the decision. Here the votes and the decision are
 * znodes that are created once. So any client finds the same votes, and the first decision counts.
 */
import {
  type CallOptions,
  expectList,
  oneOf,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { fromUtf8 } from '../kernel/index.ts'
import { childName, clientOf, waitingOptions } from './arguments.ts'
import { unless, withPath } from './paths.ts'
import { type Decision, type Vote, verdict } from './rules/verdict.ts'
import { untilFired, watchIfMissing } from './waiting.ts'

/**
 * One distributed transaction, at a path of its own.
 *
 * @example
 * ```ts
 * const sale = new TwoPhaseCommit(zk, '/sale-1', ['seat', 'payment'])
 * await sale.vote('seat', 'yes')
 * if ((await sale.decision()) === 'commit') bookTheSeat() // the coordinator calls decide()
 * ```
 */
export class TwoPhaseCommit {
  private readonly zk: ZooKeeper
  private readonly votes: string
  private readonly outcome: string
  private readonly participants: readonly string[]

  constructor(zk: ZooKeeper, path: string, participants: readonly string[]) {
    this.zk = clientOf(new.target, zk, path)
    this.votes = `${path}/votes`
    this.outcome = `${path}/decision`
    expectList('participants', participants)
    this.participants = participants
  }

  /**
   * The first phase: records a participant's vote. A vote cannot be changed. Returns the vote that
   * counts, which may be from before a restart of the participant.
   */
  async vote(participant: string, vote: Vote, options: CallOptions = {}): Promise<Vote> {
    const path = `${this.votes}/${childName('participant', participant)}`
    oneOf('vote', vote, ['yes', 'no'])
    return withPath(this.zk, this.votes, () => this.createOrRead(path, vote, options), options)
  }

  /**
   * The second phase: makes the decision, or returns the one that was made. The coordinator calls
   * this. If the coordinator has died, any client may call it.
   * @param impatient if true, a missing vote counts as no. If false, the call waits for all votes.
   */
  async decide(impatient: boolean, options: CallOptions = {}): Promise<Decision> {
    const { zk, votes } = this
    const { signal } = waitingOptions(options)
    const read = async (name: string) =>
      [name, await this.read<Vote>(`${votes}/${name}`, { signal })] as const

    const untilDecided = async () => {
      for (;;) {
        const { children } = await zk.getChildren(votes, { signal })
        const cast = new Map(await Promise.all(children.map(read)))
        const decision = verdict(this.participants, cast, impatient)
        if (decision !== undefined) return this.createOrRead(this.outcome, decision, { signal })

        const again = await zk.getChildren(votes, { signal, watch: true })
        if (again.children.every((name) => cast.has(name))) await untilFired([again], { signal })
        else again.unwatch?.()
      }
    }
    return withPath(zk, votes, untilDecided, { signal })
  }

  /** Waits for the decision. */
  async decision(options: CallOptions = {}): Promise<Decision> {
    const { zk, outcome } = this
    const read = () => unless('NONODE', this.read<Decision>(outcome, options))
    for (;;) {
      const decision = await retryOnConnectionLoss(zk, read, options)
      if (decision !== undefined) return decision
      const missing = await watchIfMissing(zk, outcome, options)
      if (missing !== undefined) await untilFired([missing], options)
    }
  }

  /** The first value that is written counts, so this is safe to repeat. */
  private async createOrRead<T extends string>(
    path: string,
    data: T,
    options: CallOptions,
  ): Promise<T> {
    waitingOptions(options)
    const created = await unless(
      'NODEEXISTS',
      this.zk.create(path, { signal: options.signal, data }),
    )
    return created === undefined ? this.read(path, options) : data
  }

  private async read<T extends string>(path: string, options: CallOptions): Promise<T> {
    const { data } = await this.zk.getData(path, options)
    return fromUtf8(data ?? new Uint8Array(0)) as T
  }
}
