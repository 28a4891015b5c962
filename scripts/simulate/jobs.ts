/** Seeds do not depend on each other, so each core can run some of them. The results are the same as with one core, and in the same order. */
import { type ChildProcess, fork } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { createPeer } from '../../src/peer/index.ts'
import { type RunResult, runEnsemble } from '../../src/simulator/index.ts'
import { type Options, worldOf } from './options.ts'
import type { Watchdog } from './watchdog.ts'

/** Fewer seeds than this are finished before more processes have paid for their start. */
const FEW_SEEDS = 50
const USUAL_JOBS = Math.min(availableParallelism(), 8)
/** For each job, this many seeds may be under way: the others go on while one of them has a long run. */
const AHEAD = 16
/**
 * V8 expects a spare core on which it can collect garbage and compile, but here each core has a job. So a job collects its young
 * objects without helper threads, makes full collections more rarely, and compiles smaller pieces of code. The results are the same.
 */
const FLAGS_OF_A_JOB = [
  '--no-parallel-scavenge',
  '--no-concurrent-array-buffer-sweeping',
  '--heap-growing-percent=300',
  '--max-inlined-bytecode-size-cumulative=400',
]

/** What a job is asked to do. */
export interface Order {
  readonly options: Options
  readonly seed: bigint
}

/** The result of each seed, in the order of the seeds. */
export async function* runSeeds(
  options: Options,
  seeds: Iterable<bigint>,
  watchdog: Watchdog,
): AsyncIterable<RunResult> {
  const count = options.jobs ?? ((options.seeds ?? FEW_SEEDS) < FEW_SEEDS ? 1 : USUAL_JOBS)
  const results = count === 1 ? here(options, seeds, watchdog) : inJobs(options, seeds, count)
  for await (const result of results) {
    // The watchdog must not take all the work between the runs for one endless run.
    watchdog.begin(result.options.seed)
    yield result
  }
}

function* here(options: Options, seeds: Iterable<bigint>, watchdog: Watchdog): Iterable<RunResult> {
  for (const seed of seeds) {
    watchdog.begin(seed)
    yield runEnsemble(worldOf(options, seed), createPeer)
  }
}

async function* inJobs(
  options: Options,
  seeds: Iterable<bigint>,
  count: number,
): AsyncIterable<RunResult> {
  const jobs = Array.from({ length: count }, () => new Job())
  const underWay: Promise<RunResult | Ended>[] = []
  try {
    for (const seed of seeds) {
      const leastBusy = jobs.reduce((best, job) => (job.orders < best.orders ? job : best))
      underWay.push(leastBusy.run({ options, seed }))
      if (underWay.length === AHEAD * count) yield await oldest(underWay)
    }
    while (underWay.length > 0) yield await oldest(underWay)
  } finally {
    for (const job of jobs) job.end()
  }
}

/** How a job has ended without an answer. It has printed the reason itself. */
interface Ended {
  readonly exitCode: number
}

/** If the job of the oldest seed has ended, this process ends too, as it would if it had run the seed itself. */
async function oldest(underWay: Promise<RunResult | Ended>[]): Promise<RunResult> {
  const answer = (await underWay.shift()) as RunResult | Ended
  return 'exitCode' in answer ? process.exit(answer.exitCode) : answer
}

/** A process that runs one seed after the other. */
class Job {
  readonly #process: ChildProcess = fork(new URL('./job.ts', import.meta.url), {
    serialization: 'advanced',
    execArgv: [...FLAGS_OF_A_JOB, ...process.execArgv],
  })
  readonly #waiting: ((answer: RunResult | Ended) => void)[] = []
  #ended: Ended | null = null

  constructor() {
    this.#process.on('message', (result: RunResult) => this.#waiting.shift()?.(result))
    this.#process.on('close', (code) => {
      this.#ended = { exitCode: code || 1 }
      for (const answer of this.#waiting.splice(0)) answer(this.#ended)
    })
  }

  /** How many orders have no answer yet. */
  get orders(): number {
    return this.#waiting.length
  }

  run(order: Order): Promise<RunResult | Ended> {
    if (this.#ended !== null) return Promise.resolve(this.#ended)
    // An order can only be lost if the process has ended, and then `close` answers it.
    this.#process.send(order, () => undefined)
    return new Promise((resolve) => this.#waiting.push(resolve))
  }

  end(): void {
    this.#process.kill()
  }
}
