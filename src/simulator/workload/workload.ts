/** The requests that simulated clients send. */
import { type Millis, type Prng, utf8 } from '../../kernel/index.ts'
import { CreateMode } from '../../wire/index.ts'
import type { SpecifiedRequest } from '../specification/requests.ts'
import { isContended, type Operation, WRITES } from './history.ts'
import type { Workload } from './scripted-client.ts'

/** The znode that all clients write. */
export const SHARED = '/shared'
/** The prefix of the sequential znodes of all clients. */
export const SEQUENTIAL = '/queue-'

/** The default for the longest burst, in requests. */
const BURST_MAX = 20

/** How a client spends its time: bursts of requests with rests between them. Times in ms. */
export interface Pace {
  /** The longest pause between two requests of a burst. */
  readonly thinkMax: Millis
  /** The longest rest after a burst. */
  readonly restMax: Millis
  /** The longest burst, in requests. */
  readonly burstMax?: number
}

/**
 * Creates and deletes persistent, ephemeral and sequential znodes. Reads, writes and watches one
 * znode that all clients share, and also watches the root and other clients' znodes. The requests
 * come in bursts, which fill the queues. The rests between bursts cost no computing time, so a seed
 * is spent on states and faults, not on repetition. After {@link finish}, the workload sends no
 * more requests.
 */
export class MixedWorkload implements Workload {
  /** How many writes were acknowledged. */
  writes = 0
  private readonly name: string
  protected readonly random: Prng
  protected pace: Pace
  private readonly dataMax: number
  private readonly own: string[] = []
  private readonly ephemerals: string[] = []
  private count = 0
  /** How many requests of the present burst are still to come. */
  private burst = 0
  private ending: 'no' | 'idle' | 'close' | 'closing' = 'no'

  /** @param dataMax some data is padded with spaces up to this many bytes; 0 turns that off */
  constructor(name: string, random: Prng, pace: Pace, dataMax = 0) {
    this.name = name
    this.random = random
    this.pace = pace
    this.dataMax = dataMax
  }

  /** Switches to long rests, because load shows nothing new while the run waits for recovery. */
  calm(): void {
    this.pace = { ...this.pace, restMax: 10_000 }
  }

  /** Stops the load. With `close`, also closes the session. */
  finish(close: boolean): void {
    this.ending = close ? 'close' : 'idle'
  }

  next(): { request: SpecifiedRequest; after: Millis } | null {
    if (this.ending === 'close') {
      this.ending = 'closing'
      return { request: { kind: 'closeSession' }, after: 0 }
    }
    if (this.ending !== 'no') return null
    return { request: this.draw(), after: this.pause() }
  }

  ended({ request, outcome }: Operation): void {
    if (outcome === 'ok' && WRITES.has(request.kind)) this.writes++
    if (request.kind === 'closeSession' && outcome === 'unknown') this.ending = 'close'

    if (request.kind !== 'create' || outcome !== 'ok') return
    if (request.path === SHARED || isContended(request.path)) return
    if (request.mode === CreateMode.PERSISTENT) this.own.push(request.path)
    if (request.mode === CreateMode.EPHEMERAL) this.ephemerals.push(request.path)
  }

  private pause(): Millis {
    if (this.burst-- > 0) return this.random.below(this.pace.thinkMax + 1)
    this.burst = this.random.below(this.pace.burstMax ?? BURST_MAX)
    return this.rest()
  }

  /** The time until the next burst. */
  protected rest(): Millis {
    return this.random.below(this.pace.restMax + 1)
  }

  /** No two writes have the same data. */
  protected nextData(): Uint8Array {
    return utf8(`${this.name} ${++this.count}`.padEnd(this.length()))
  }

  protected draw(): SpecifiedRequest {
    const data = this.nextData()
    const dice = this.random.below(100)

    if (this.count === 1) return { kind: 'create', path: SHARED, data, mode: CreateMode.PERSISTENT }
    if (dice < 22) {
      return {
        kind: 'create',
        path: `/${this.name}-${this.count}`,
        data,
        mode: CreateMode.PERSISTENT,
      }
    }
    if (dice < 30) {
      return {
        kind: 'create',
        path: `/${this.name}-${this.count}-e`,
        data,
        mode: CreateMode.EPHEMERAL,
      }
    }
    if (dice < 36)
      return { kind: 'create', path: SEQUENTIAL, data, mode: CreateMode.PERSISTENT_SEQUENTIAL }

    if (dice < 54) return { kind: 'setData', path: SHARED, data, version: -1 }
    if (dice < 60 && this.own.length > 0)
      return { kind: 'setData', path: this.random.pick(this.own), data, version: -1 }
    if (dice < 67 && this.own.length > 3)
      return { kind: 'delete', path: this.takeOwn(), version: -1 }

    if (dice < 72 && this.own.length > 0)
      return { kind: 'exists', path: this.random.pick(this.own) }
    if (dice < 76 && this.ephemerals.length > 0)
      return { kind: 'exists', path: this.random.pick(this.ephemerals) }
    if (dice < 80) return { kind: 'exists', path: this.foreign(), watch: true }
    if (dice < 83) return { kind: 'getChildren2', path: '/', watch: true }
    if (dice < 87) return { kind: 'sync', path: SHARED }
    return { kind: 'getData', path: SHARED, watch: dice < 92 }
  }

  /** The minimum length of the next data. One in four is long. */
  private length(): number {
    return this.dataMax > 0 && this.random.below(4) === 0 ? this.random.below(this.dataMax) : 0
  }

  /** A znode that another client has created, or will, or not. */
  private foreign(): string {
    const number = 1 + this.random.below(this.count + BURST_MAX)
    return `/c${1 + this.random.below(4)}-${number}${this.random.below(3) === 0 ? '-e' : ''}`
  }

  private takeOwn(): string {
    return this.own.splice(this.random.below(this.own.length), 1)[0]!
  }
}

/** Sends a fixed list of requests, one after the other. */
export class ListedWorkload implements Workload {
  /** Whether every request has been answered. */
  finished = false
  private readonly requests: SpecifiedRequest[]
  private readonly asked: SpecifiedRequest[] = []

  constructor(requests: readonly SpecifiedRequest[]) {
    this.requests = [...requests].reverse()
    this.finished = requests.length === 0
  }

  next(): { request: SpecifiedRequest; after: Millis } | null {
    const request = this.requests.pop()
    if (request === undefined) return null
    this.asked.push(request)
    return { request, after: 0 }
  }

  /** Retries a request whose reply was lost. */
  ended({ request, outcome }: Operation): void {
    this.asked.splice(this.asked.indexOf(request), 1)
    if (outcome === 'unknown') this.requests.push(request)
    this.finished = this.asked.length === 0 && this.requests.length === 0
  }
}
