/** Three ways to look for a bug that you do not know yet. */
import { createPeer } from '../../src/peer/index.ts'
import {
  explore,
  parseScenario,
  playScenario,
  type RunResult,
  runEnsemble,
  SmallWorld,
  violations,
} from '../../src/simulator/index.ts'
import { plainStory } from '../support/story.ts'
import { createBuggyPeer, EXHIBIT, ORDINARY_TESTS } from './bug.ts'
import { divergenceIn, nameOfFault, search } from './search.ts'

export const ordinaryTests = plainStory('ORDINARY TESTS, with the bug', ({ table }) => {
  const rows = Object.entries(ORDINARY_TESTS).map(([title, script]) => {
    const { broken } = playScenario(parseScenario(script), createBuggyPeer)
    return [title, broken.length === 0 ? 'passes' : 'FAILS']
  })
  table([['test', 'with the bug'], ...rows])
})

export const randomRuns = plainStory('RANDOM RUNS', ({ seed, table, heading, remark }) => {
  const { runs, found, shrunk } = search(seed)
  const verdictOf = (run: RunResult) => violations(run)[0]?.checker ?? 'passes'
  const rows = runs.map((run) => {
    const correct = runEnsemble(run.options, createPeer)
    return [run.options.seed, run.requests, run.faults.length, verdictOf(run), verdictOf(correct)]
  })
  table([['seed', 'requests', 'faults', 'with the bug', 'without it'], ...rows])

  heading(`SHRINKING the run of seed ${found.options.seed}`)
  const sizeOf = (run: RunResult) => [run.options.clients, run.requests, run.faults.length]
  const titles = ['', 'clients', 'requests', 'faults']
  table([titles, ['before', ...sizeOf(found)], ['after', ...sizeOf(shrunk)]])
  if (shrunk.requests === 0) {
    const others = 'Opening or ending a session is a write, and so is the test after the healing.'
    remark(`No request is left, but the run still has writes. ${others}`)
  }
  const time = (ms: number) => `${(ms / 1000).toFixed(1)} s`
  const { faults } = shrunk
  table(faults.map((one) => [`at ${time(one.at)}`, `for ${time(one.lasts)}`, nameOfFault(one)]))
  remark(`The checker says: ${divergenceIn(shrunk)?.sentence}`)
})

export const everyOrder = plainStory('EVERY ORDER in a small world', ({ remark, table }) => {
  for (const bugs of [EXHIBIT.bugs, undefined]) {
    const world = new SmallWorld({ writes: 1, crashes: 0, cuts: 1, elections: 1 }, bugs)
    const { states, breach } = explore(world.establish(1), Number.POSITIVE_INFINITY)
    const result = breach?.sentence ?? 'there are no more, and every invariant holds in each.'
    remark(`${bugs ? 'With' : 'Without'} the bug, after ${states} states: ${result}`)
    if (breach !== null) table(breach.way.map((step, i) => [`${i + 1}.`, step]))
  }
})
