/**
 * Runs loads until the servers' rate has stopped rising. Both kinds of server compile their code
 * while they run. Three JVMs on two cores need over a minute for that, and triple their rate in it.
 */
import type { Server } from '../tools/servers.ts'
import { geometricMean } from './figures.ts'
import { underLoad } from './measure.ts'
import type { Workload } from './workloads.ts'

export interface WarmUpPlan {
  /** How long one pass through all loads takes, in ms. */
  readonly pass: number
  /** After this many passes, the servers are measured even if they are still getting faster. */
  readonly passes: number
}

export interface WarmUp {
  /** In ms. */
  readonly took: number
  /** The mean rate of each pass. */
  readonly rates: readonly number[]
}

/** A rate that has grown by less than this factor has stopped rising. */
const LEVEL = 1.03

/**
 * Compares the last fifth of the passes with the fifth before it. So a longer warm-up is judged by
 * longer periods, in which a slow rise shows, and one slow pass matters less.
 */
export function hasStoppedRising(rates: readonly number[]): boolean {
  const count = Math.max(2, Math.floor(rates.length / 5))
  if (rates.length < 2 * count) return false
  return geometricMean(rates.slice(-count)) < LEVEL * geometricMean(rates.slice(-2 * count, -count))
}

export async function warmUp(
  servers: readonly Server[],
  workloads: readonly Workload[],
  { pass, passes }: WarmUpPlan,
): Promise<WarmUp> {
  const begun = performance.now()
  const period = { warming: 0, counted: pass / workloads.length }

  const rates: number[] = []
  while (rates.length < passes && !hasStoppedRising(rates)) {
    const ofPass: number[] = []
    for (const workload of workloads)
      ofPass.push((await underLoad(servers, servers, workload, period)).figures.rate!)
    rates.push(geometricMean(ofPass))
  }
  return { took: performance.now() - begun, rates }
}

/** One line for the report. */
export function describeWarmUp(name: string, { took, rates }: WarmUp): string {
  const rise = (rates.at(-1)! / rates[0]!).toFixed(1)
  const end = hasStoppedRising(rates) ? '' : ' It was still rising, so these servers are not warm.'
  return `Warm-up of ${name}: ${Math.round(took / 1000)} s, to ${rise} times the first rate.${end}`
}
