/** Runs seeds on several cores. The results and their order are the same as with one core. */
import { type ChildProcess, fork } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { createPeer } from '../../src/peer/index.ts'
import { type RunResult, runEnsemble } from '../../src/simulator/index.ts'
import { type Options, worldOf } from './options.ts'
import type { Watchdog } from './watchdog.ts'

/** With fewer seeds than this, starting more processes costs more than it saves. */
const FEW_SEEDS = 50
const USUAL_JOBS = Math.min(availableParallelism(), 8)
/** Seeds in flight for each job, so that one long run does not stall the other jobs. */
const AHEAD = 16
/**
 * V8 expects a spare core for garbage collection and compilation, but here each core has a job. So
 * a job scavenges without helper threads, does fewer full collections, and inlines less.
 */
const FLAGS_OF_A_JOB = [
  '--no-parallel-scavenge',
  '--no-concurrent-array-buffer-sweeping',
  '--heap-growing-percent=300',
  '--max-inlined-bytecode-size-cumulative=400',
]

/** A request to a job. */
export interface JobRequest {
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
    // The watchdog must not mistake the work between runs for one endless run.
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
  const inFlight: Promise<RunResult | Ended>[] = []
  try {
    for (const seed of seeds) {
      const leastBusy = jobs.reduce((best, job) => (job.pending < best.pending ? job : best))
      inFlight.push(leastBusy.run({ options, seed }))
      if (inFlight.length === AHEAD * count) yield await oldest(inFlight)
    }
    while (inFlight.length > 0) yield await oldest(inFlight)
  } finally {
    for (const job of jobs) job.end()
  }
}

/** A job has exited without a result. It has printed the reason itself. */
interface Ended {
  readonly exitCode: number
}

/**
 * If the job of the oldest seed has ended, this process ends too, as it would if it had run the
 * seed itself.
 */
async function oldest(inFlight: Promise<RunResult | Ended>[]): Promise<RunResult> {
  const answer = (await inFlight.shift()) as RunResult | Ended
  return 'exitCode' in answer ? process.exit(answer.exitCode) : answer
}

/** A process that runs one seed after the other. */
class Job {
  private readonly process: ChildProcess = fork(new URL('./job.ts', import.meta.url), {
    serialization: 'advanced',
    execArgv: [...FLAGS_OF_A_JOB, ...process.execArgv],
  })
  private readonly waiting: ((answer: RunResult | Ended) => void)[] = []
  private ended: Ended | null = null

  constructor() {
    this.process.on('message', (result: RunResult) => this.waiting.shift()?.(result))
    this.process.on('close', (code) => {
      this.ended = { exitCode: code || 1 }
      for (const answer of this.waiting.splice(0)) answer(this.ended)
    })
  }

  /** The number of requests in flight. */
  get pending(): number {
    return this.waiting.length
  }

  run(order: JobRequest): Promise<RunResult | Ended> {
    if (this.ended !== null) return Promise.resolve(this.ended)
    // A request can only be lost if the process has ended, and then `close` resolves it.
    this.process.send(order, () => undefined)
    return new Promise((resolve) => this.waiting.push(resolve))
  }

  end(): void {
    this.process.kill()
  }
}
