/** A load in which the clients get in each other's way. */
import type { Millis, Prng } from '../../kernel/index.ts'
import { CreateMode } from '../../wire/index.ts'
import type { SpecifiedRequest } from '../specification/requests.ts'
import { ContendedRequests, type LoadFeature, PASSWORD } from './contended-requests.ts'
import { CONTENDED, type Operation } from './history.ts'
import { MixedWorkload, type Pace } from './workload.ts'

export interface Contention {
  readonly features: readonly LoadFeature[]
  /** Whether clients write only at the start of each minute, so that some epochs have no write. */
  readonly mostlyReads: boolean
}

const MINUTE: Millis = 60_000
const WRITING_TIME: Millis = 8000

/** Mixes contended requests into the basic load. All clients begin their bursts together. */
export class ContendingWorkload extends MixedWorkload {
  readonly credentials: string
  private readonly requests: ContendedRequests
  private readonly trueTime: () => Millis
  private readonly planned: SpecifiedRequest[]
  private mostlyReads: boolean
  private isClosing = false

  constructor(
    name: string,
    random: Prng,
    { pace, dataMax }: { readonly pace: Pace; readonly dataMax: number },
    { features, mostlyReads }: Contention,
    trueTime: () => Millis,
  ) {
    super(name, random, pace, dataMax)
    this.credentials = `${name}:${PASSWORD}`
    this.requests = new ContendedRequests(name, features, random, () => this.nextData())
    this.trueTime = trueTime
    this.mostlyReads = mostlyReads
    this.planned = [
      super.draw(),
      { kind: 'create', path: CONTENDED, data: this.nextData(), mode: CreateMode.PERSISTENT },
    ]
  }

  /** A close in the middle of the load is followed by a new session. */
  get reopens(): boolean {
    return this.isClosing
  }

  override calm(): void {
    super.calm()
    this.mostlyReads = false
  }

  override next(): ReturnType<MixedWorkload['next']> {
    return this.isClosing ? null : super.next()
  }

  override ended(operation: Operation): void {
    if (this.isClosing && operation.request.kind === 'closeSession') this.isClosing = false
    else super.ended(operation)
  }

  protected override draw(): SpecifiedRequest {
    if (this.mostlyReads && this.trueTime() % MINUTE > WRITING_TIME) return this.requests.read()
    if (this.planned.length === 0) {
      if (this.random.below(3) === 0) return super.draw()
      this.planned.push(...this.requests.draw())
    }

    const request = this.planned.shift()!
    this.isClosing = request.kind === 'closeSession'
    return request
  }

  protected override rest(): Millis {
    const period = 1 + this.pace.restMax / 2
    return period - (this.trueTime() % period)
  }
}
