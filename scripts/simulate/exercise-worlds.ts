/** Runs a learner's swapped files in the worlds that their exercises name. */
import { allExercises, urlOf } from '../../exercises/support/catalogue.ts'
import { violations } from '../../src/simulator/index.ts'
import { explain, runOnce } from './one-run.ts'
import { CALLED, commandOf, Options, worldOf } from './options.ts'
import { runScenario, scenarioHolds } from './scenario.ts'
import type { Watchdog } from './watchdog.ts'

/** Returns false at the first violation, after explaining it. Does nothing without swaps. */
export async function exerciseWorldsHold(given: Options, watchdog: Watchdog): Promise<boolean> {
  const swaps = process.env['ZK_SWAP']
  if (swaps === undefined) return true
  for (const { id, folder, source, worlds = [] } of await allExercises()) {
    if (worlds.length === 0 || !swaps.includes(`${urlOf(source)}>`)) continue
    for (const world of worlds) {
      const holds =
        typeof world === 'string'
          ? inScenario(`${folder}/${world}`, watchdog)
          : inSeeds({ ...Options.parse(world), out: given.out, picture: given.picture }, watchdog)
      if (!holds) return false
    }
    console.log(`All guarantees hold in the worlds where typical mistakes in ${id} show.`)
  }
  return true
}

/** A scenario that holds is not printed: some of them give away exercise 04e. */
function inScenario(file: string, watchdog: Watchdog): boolean {
  if (scenarioHolds(file, watchdog)) return true
  runScenario(file, false, watchdog)
  console.log(`\nAgain, with all messages: ${CALLED} --scenario ${file} --verbose`)
  return false
}

function inSeeds(options: Options, watchdog: Watchdog): boolean {
  for (let seed = 1n; seed <= (options.seeds ?? 1); seed++) {
    watchdog.begin(seed)
    const result = runOnce({ options: worldOf(options, seed), faults: null }, {})
    if (violations(result).length === 0) continue
    if (options.picture) explain(result, commandOf(options, seed), options.out, watchdog)
    else console.log(`✗ a guarantee is violated: ${commandOf(options, seed)}`)
    return false
  }
  return true
}
