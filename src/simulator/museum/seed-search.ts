/** Searches for a seed that exposes an exhibit, shrinks the run, and replays it. */
import type { CreateServer } from '../ensemble.ts'
import { type RunResult, runEnsemble, violations } from '../run.ts'
import { eventsOf, runSmall, type SmallRun, shrinkRun } from '../shrink.ts'
import { type Exhibit, searchOptions, withBug } from './exhibit.ts'

/** A seed that exposes an exhibit, and its shrunk run. Plain data, for JSON. */
export interface Finding {
  readonly seed: string
  /** The checker that caught it. */
  readonly checker: string
  readonly small: SmallRun
}

/** The checker that caught the exhibit in a run, if any, and the size of the run. */
export interface Catch {
  readonly checker: string | null
  readonly events: number
}

/** The maximum number of runs that shrinking may take. */
const SHRINKING = 48

/** Tries at most `seeds` seeds from `from` on. Returns the first that exposes the bug, or null. */
export function findSeed(exhibit: Exhibit, from: bigint, seeds: bigint): Finding | null {
  const createServer = withBug(exhibit)
  for (let seed = from; seed < from + seeds; seed++) {
    const options = searchOptions(exhibit, seed)
    const result = runEnsemble(options, createServer)
    const { checker } = caught(exhibit, result)
    if (checker === null) continue
    const isSame = (candidate: RunResult) => caught(exhibit, candidate).checker === checker
    return {
      seed: String(seed),
      checker,
      small: shrinkRun(options, result, createServer, isSame, SHRINKING),
    }
  }
  return null
}

/** Returns the first of `seeds` whose run exposes the bug, without shrinking that run. */
export function firstExposing(exhibit: Exhibit, seeds: readonly bigint[]): bigint | undefined {
  const createServer = withBug(exhibit)
  return seeds.find((seed) => {
    const result = runEnsemble(searchOptions(exhibit, seed), createServer)
    return caught(exhibit, result).checker !== null
  })
}

/** Replays a finding: the seed's whole run, or the shrunk one. */
export function replay(
  exhibit: Exhibit,
  { seed, small }: Finding,
  which: 'seed' | 'small',
  createServer: CreateServer = withBug(exhibit),
): Catch {
  const options = searchOptions(exhibit, BigInt(seed))
  return caught(
    exhibit,
    which === 'seed' ? runEnsemble(options, createServer) : runSmall(options, small, createServer),
  )
}

function caught({ checkers }: Exhibit, result: RunResult): Catch {
  const checker =
    violations(result).find((verdict) => checkers.includes(verdict.checker))?.checker ?? null
  return { checker, events: eventsOf(result) }
}
