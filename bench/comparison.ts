/**
 * Measures several kinds of server side by side. Each kind is started several times with empty
 * folders. The servers of the last start are warmed up. The kinds take turns at each load and each
 * recovery, so that noise affects them alike. Every other round reverses the order.
 */
import { Ensemble, type Kind } from '../tools/servers.ts'
import type { Round, Row } from './figures.ts'
import { type Measurement, memoryOf, type Period, start, underLoad, untilIdle } from './measure.ts'
import { type Recovery, type RecoveryPlan, startFilled } from './recovery.ts'
import { describeWarmUp, type WarmUpPlan, warmUp } from './warm-up.ts'
import { fill, type Workload } from './workloads.ts'

export interface Candidate {
  readonly name: string
  readonly kind: Kind
  /** The folder of its source, if that is another checkout. */
  readonly checkout?: string
}

export interface Plan {
  /** How often the start and the memory are measured, and how often each load. */
  readonly starts: number
  readonly rounds: number
  readonly warmUp: WarmUpPlan
  readonly period: Period
  /** How many znodes there are when memory is measured, and during the loads. */
  readonly znodes: number
  readonly workloads: Readonly<Record<string, Workload>>
}

/** In MB. Apache's own script gives a server as much; Debian's sets no limit. */
const JAVA_HEAP = 1000

export class Comparison {
  /**
   * What went wrong: a wrong answer, or a server that did not start. Such a measurement is in no
   * row.
   */
  readonly failures: string[] = []
  /** A line for each warm-up that has not been reported yet. */
  readonly warmUps: string[] = []
  private readonly contestants: readonly Candidate[]
  private readonly plan: Plan
  private readonly report: (what: string) => void

  constructor(contestants: readonly Candidate[], plan: Plan, report: (what: string) => void) {
    this.contestants = contestants
    this.plan = plan
    this.report = report
  }

  /**
   * Starts each kind once: the first start of a checkout takes longer, because it puts the source
   * into one file.
   */
  async rehearse(): Promise<void> {
    this.report('the first start …')
    for (const contestant of this.contestants) {
      await using ensemble = await prepare(contestant, 1)
      for (const server of ensemble.servers) server.start()
      await ensemble.serving()
    }
  }

  /** Measures everything with this many servers of each kind. */
  async measure(size: number): Promise<Row[]> {
    const rows = new Map<string, Round[]>()
    const { starts } = this.plan
    for (let number = 1; number <= starts; number++) {
      const ensembles: Ensemble[] = []
      const measureEach: MeasureEach = async (round, what, measure) => {
        const progress = `ensemble of ${size}, round ${round}`
        const found = await this.inTurn(round, progress, what, (_, i) => measure(ensembles[i]!))
        if (found !== null) rows.set(what, [...(rows.get(what) ?? []), found])
        return found !== null
      }
      try {
        for (const contestant of this.contestants) ensembles.push(await prepare(contestant, size))
        const isUp = await this.measureStart(number, ensembles, measureEach)
        if (isUp && number === starts) await this.measureLoads(ensembles, measureEach)
      } finally {
        for (const ensemble of ensembles) await ensemble[Symbol.asyncDispose]()
      }
    }
    return [...rows].map(([name, rounds]) => ({ name, rounds }))
  }

  /** Measures one recovery, with a large tree in each kind of server. */
  async recover({ title, servers, warmsUp, measure }: Recovery, plan: RecoveryPlan): Promise<Row> {
    const ensembles: Ensemble[] = []
    const rounds: Round[] = []
    try {
      for (const contestant of this.contestants) {
        const ensemble = await prepare(contestant, servers)
        ensembles.push(ensemble)
        const isReady = await this.attempt(`${contestant.name}: ${title}`, async () => {
          await startFilled(ensemble, plan)
          if (warmsUp !== undefined) await this.warmUp(contestant, ensemble, [warmsUp])
        })
        if (!isReady) return { name: title, rounds }
      }

      for (let round = 1; round <= plan.rounds; round++) {
        const found = await this.inTurn(round, `round ${round}`, title, async (_, i) => {
          // The servers of the previous turn may still be writing a snapshot.
          await untilIdle(ensembles.flatMap((ensemble) => ensemble.servers))
          return measure(ensembles[i]!, plan)
        })
        if (found === null) break
        rounds.push(found)
      }
      return { name: title, rounds }
    } finally {
      for (const ensemble of ensembles) await ensemble[Symbol.asyncDispose]()
    }
  }

  /** Reports a step, and runs it. Returns false if it has failed. */
  private async attempt(what: string, step: () => Promise<void>): Promise<boolean> {
    this.report(`${what} …`)
    try {
      await step()
      return true
    } catch (error) {
      this.failures.push(`${what}: ${(error as Error).message}`)
      return false
    }
  }

  private async warmUp(
    { name }: Candidate,
    { servers }: Ensemble,
    workloads: readonly Workload[],
  ): Promise<void> {
    this.warmUps.push(describeWarmUp(name, await warmUp(servers, workloads, this.plan.warmUp)))
  }

  /** Measures each contestant once. Returns null if a measurement has failed. */
  private async inTurn(
    round: number,
    progress: string,
    what: string,
    measure: (contestant: Candidate, index: number) => Promise<Measurement>,
  ): Promise<Round | null> {
    const turns = [...this.contestants.entries()]
    if (round % 2 === 0) turns.reverse()

    const found: Measurement[] = []
    for (const [i, contestant] of turns) {
      const isMeasured = await this.attempt(
        `${progress}, ${contestant.name}: ${what}`,
        async () => {
          found[i] = await measure(contestant, i)
        },
      )
      if (!isMeasured) return null
    }
    return roundOf(found)
  }

  /** Starts and fills the ensembles. Returns false if that has failed. */
  private async measureStart(
    round: number,
    ensembles: readonly Ensemble[],
    measureEach: MeasureEach,
  ): Promise<boolean> {
    const all = ensembles.flatMap(({ servers }) => servers)
    const { znodes } = this.plan

    const idle = async (ensemble: Ensemble) => {
      await ensemble.serving()
      return memoryOf(ensemble.servers)
    }
    const filled = async ({ servers }: Ensemble) => {
      await fill(servers, znodes)
      return memoryOf(servers)
    }

    return (
      (await measureEach(round, 'start to first write', (ensemble) => start(ensemble, all))) &&
      (await measureEach(round, 'memory when idle', idle)) &&
      (await measureEach(round, `memory with ${znodes.toLocaleString('en')} znodes`, filled))
    )
  }

  private async measureLoads(
    ensembles: readonly Ensemble[],
    measureEach: MeasureEach,
  ): Promise<void> {
    const all = ensembles.flatMap(({ servers }) => servers)
    const { workloads, rounds, period } = this.plan
    for (const [i, contestant] of this.contestants.entries()) {
      const ensemble = ensembles[i]!
      const what = `ensemble of ${ensemble.servers.length}, ${contestant.name}: warming up`
      const isWarm = await this.attempt(what, async () => {
        // Digests cost time. Only another checkout may be too old to have them.
        if (contestant.checkout === undefined && !(await hasDigests(ensemble)))
          throw new Error('the servers compute no digests')
        await this.warmUp(contestant, ensemble, Object.values(workloads))
      })
      if (!isWarm) return
    }
    for (let round = 1; round <= rounds; round++) {
      for (const [name, workload] of Object.entries(workloads))
        await measureEach(round, name, ({ servers }) => underLoad(servers, all, workload, period))
    }
  }
}

/** Measures each ensemble once, and adds the result to a row. Returns false after a failure. */
type MeasureEach = (
  round: number,
  what: string,
  measure: (ensemble: Ensemble) => Promise<Measurement>,
) => Promise<boolean>

function roundOf(found: readonly Measurement[]): Round {
  return {
    figures: found.map(({ figures }) => figures),
    load: Math.max(...found.map(({ load }) => load)),
    others: Math.max(...found.map(({ others }) => others)),
  }
}

/** `hash` prints the digest of the tree after every 128th transaction. */
async function hasDigests(ensemble: Ensemble): Promise<boolean> {
  return /\d/.test(await ensemble.server(1).fourLetterWord('hash'))
}

function prepare({ kind, checkout }: Candidate, size: number): Promise<Ensemble> {
  return Ensemble.prepare(new Array<Kind>(size).fill(kind), {
    tickTime: 2000,
    heap: JAVA_HEAP,
    extra: { 'digest.enabled': true },
    ...(checkout !== undefined && { checkout }),
  })
}
