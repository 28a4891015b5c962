/**
 * Servers of different kinds, measured side by side. In each round all kinds start in empty folders, and then take turns at each load, so that
 * whatever else the machine does meets all of them alike. Every other round begins with the last kind.
 */
import { Ensemble, type Kind } from '../test/support/servers.ts'
import type { Round, Row } from './figures.ts'
import { type Measurement, memoryOf, type Period, start, underLoad } from './measure.ts'
import { fill, type Workload } from './workloads.ts'

export interface Contestant {
  readonly name: string
  readonly kind: Kind
  /** The folder of its source, if that is another checkout. */
  readonly checkout?: string
}

export interface Plan {
  readonly rounds: number
  readonly period: Period
  /** How many znodes there are when memory is measured. To create them also warms the servers up. */
  readonly znodes: number
  readonly workloads: Readonly<Record<string, Workload>>
}

/** In MB. Apache's own script gives a server as much; Debian's sets no limit. */
const JAVA_HEAP = 1000

export class Comparison {
  /** What went wrong: a wrong answer, or a server that did not start. Such a measurement is in no row. */
  readonly failures: string[] = []
  private readonly contestants: readonly Contestant[]
  private readonly plan: Plan
  private readonly tell: (what: string) => void

  constructor(contestants: readonly Contestant[], plan: Plan, tell: (what: string) => void) {
    this.contestants = contestants
    this.plan = plan
    this.tell = tell
  }

  /** Starts each kind once: the first start of a checkout takes longer, because it puts the source into one file. */
  async rehearse(): Promise<void> {
    this.tell('the first start …')
    for (const contestant of this.contestants) {
      await using ensemble = await prepare(contestant, 1)
      for (const server of ensemble.servers) server.start()
      await ensemble.serving()
    }
  }

  /** Measures everything with this many servers of each kind. */
  async measure(size: number): Promise<Row[]> {
    const rows = new Map<string, Round[]>()
    for (let round = 1; round <= this.plan.rounds; round++) {
      const ensembles: Ensemble[] = []
      try {
        for (const contestant of this.contestants) ensembles.push(await prepare(contestant, size))
        await this.round(round, ensembles, (name, result) =>
          rows.set(name, [...(rows.get(name) ?? []), result]),
        )
      } finally {
        for (const ensemble of ensembles) await ensemble[Symbol.asyncDispose]()
      }
    }
    return [...rows].map(([name, rounds]) => ({ name, rounds }))
  }

  private async round(
    number: number,
    ensembles: readonly Ensemble[],
    add: (name: string, round: Round) => void,
  ): Promise<void> {
    const all = ensembles.flatMap(({ servers }) => servers)
    const turns = [...ensembles.entries()]
    if (number % 2 === 0) turns.reverse()
    const inTurn = async (
      what: string,
      measure: (ensemble: Ensemble) => Promise<Measurement>,
    ): Promise<boolean> => {
      const found: Measurement[] = []
      for (const [i, ensemble] of turns) {
        const { name } = this.contestants[i] as Contestant
        const where = `${all.length / ensembles.length} × ${name}: ${what}`
        this.tell(`round ${number} of ${this.plan.rounds}, ${where} …`)
        try {
          found[i] = await measure(ensemble)
        } catch (error) {
          this.failures.push(`${where}: ${(error as Error).message}`)
          return false
        }
      }
      const most = (of: (one: Measurement) => number) => Math.max(...found.map(of))
      add(what, {
        figures: found.map(({ figures }) => figures),
        load: most(({ load }) => load),
        others: most(({ others }) => others),
      })
      return true
    }
    if (!(await inTurn('start to first write', (ensemble) => start(ensemble, all)))) return
    await inTurn('memory when idle', async (ensemble) => {
      await ensemble.serving()
      return memoryOf(ensemble.servers)
    })
    await inTurn(
      `memory with ${this.plan.znodes.toLocaleString('en')} znodes`,
      async ({ servers }) => {
        await fill(servers, this.plan.znodes)
        return memoryOf(servers)
      },
    )
    for (const [name, workload] of Object.entries(this.plan.workloads))
      await inTurn(name, ({ servers }) => underLoad(servers, all, workload, this.plan.period))
  }
}

function prepare({ kind, checkout }: Contestant, size: number): Promise<Ensemble> {
  return Ensemble.prepare(new Array<Kind>(size).fill(kind), {
    tickTime: 2000,
    heap: JAVA_HEAP,
    ...(checkout !== undefined && { checkout }),
  })
}
