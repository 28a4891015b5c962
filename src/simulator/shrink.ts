/**
 * Shrinks a run for as long as it still violates the guarantee, so that only what the bug needs is
 * left. First the load is reduced and the run ends earlier. Then faults are left out: half of them,
 * a quarter, and finally one at a time (Zeller's delta debugging). The remaining faults are
 * shortened.
 */
import type { Millis } from '../kernel/index.ts'
import type { Checker } from './checkers/index.ts'
import type { CreateServer, EnsembleOptions } from './ensemble.ts'
import type { Fault } from './faults/fault.ts'
import { type RunResult, runEnsemble } from './run.ts'
import type { Pace } from './workload/workload.ts'

/** The smallest schedule found, and how many runs it took. */
export interface Shrunk {
  readonly faults: readonly Fault[]
  readonly runs: number
}

/** The options in which a shrunk run differs from its seed's run. Plain data, for JSON. */
export interface SmallRun {
  readonly clients: number
  readonly pace: Pace
  /** How long load and faults last. */
  readonly duration: Millis
  readonly faults: readonly Fault[]
  /** The size of the run: the number of clients, requests and faults. */
  readonly events: number
}

/** The loads to be tried, the quietest first. */
const QUIETER: readonly (Pick<SmallRun, 'clients'> & { readonly pace: Pace })[] = [
  10_000, 3000, 800,
].flatMap((restMax) =>
  [1, 3].flatMap((clients) =>
    [1, 3, 8].map((burstMax) => ({ clients, pace: { thinkMax: 5, restMax, burstMax } })),
  ),
)

/** In a shorter run, the clients would not even get a session. */
const SHORTEST: Millis = 1000

/**
 * Shrinks a run as far as the budget allows.
 *
 * @param result the result of the original run
 * @param stillFails whether a run violates the same guarantee
 * @param budget the maximum number of runs
 * @param newCheckers creates the checkers of each run, in place of the usual ones
 */
export function shrinkRun(
  options: EnsembleOptions,
  result: RunResult,
  createServer: CreateServer,
  stillFails: (result: RunResult) => boolean,
  budget = 80,
  newCheckers?: () => readonly Checker[],
): SmallRun {
  const { clients, pace, duration } = options
  const { faults } = result
  let small: SmallRun = { clients, pace, duration, faults, events: eventsOf(result) }
  let runs = 0

  const attempt = (change: Partial<SmallRun>): boolean => {
    if (runs++ >= budget) return false
    const changed = { ...small, ...change }
    const candidate = {
      ...changed,
      faults: changed.faults.filter(({ at }) => at < changed.duration),
    }

    const again = runSmall(options, candidate, createServer, newCheckers?.())
    const events = eventsOf(again)
    if (events > small.events || !stillFails(again)) return false
    small = { ...candidate, events }
    return true
  }

  const endEarlier = () => {
    while (small.duration > SHORTEST && attempt({ duration: Math.floor(small.duration * 0.7) }));
  }

  endEarlier()
  for (const quieter of QUIETER) if (attempt(quieter)) break
  shrinkFaults(small.faults, (fewer) => attempt({ faults: fewer }), budget)
  endEarlier()
  return small
}

/** Replays the result of {@link shrinkRun} under the original options. */
export function runSmall(
  options: EnsembleOptions,
  small: Omit<SmallRun, 'events'>,
  createServer: CreateServer,
  checkers?: readonly Checker[],
): RunResult {
  const { clients, pace, duration, faults } = small
  return runEnsemble({ ...options, clients, pace, duration }, createServer, {
    faults,
    ...(checkers && { checkers }),
  })
}

/** The size of a run: the number of clients, requests and faults. */
export function eventsOf({ options, requests, faults }: RunResult): number {
  return options.clients + requests + faults.length
}

/**
 * Shrinks a schedule of faults.
 *
 * @param stillFails runs this schedule, and returns whether the same guarantee is violated
 * @param budget the maximum number of runs
 */
export function shrinkFaults(
  faults: readonly Fault[],
  stillFails: (faults: readonly Fault[]) => boolean,
  budget = 200,
): Shrunk {
  let runs = 0
  const fails = (candidate: readonly Fault[]) =>
    runs < budget && ++runs > 0 && stillFails(candidate)

  let smallest = faults
  for (
    let size = Math.ceil(smallest.length / 2);
    size > 0 && runs < budget;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let at = 0; at < smallest.length; ) {
      const without = [...smallest.slice(0, at), ...smallest.slice(at + size)]
      if (fails(without)) smallest = without
      else at += size
    }
  }

  for (let at = 0; at < smallest.length; at++) {
    for (let fault = smallest[at]!; fault.lasts > 1; ) {
      fault = { ...fault, lasts: Math.floor(fault.lasts / 2) }
      const shorter = smallest.with(at, fault)
      if (!fails(shorter)) break
      smallest = shorter
    }
  }

  return { faults: smallest, runs }
}
