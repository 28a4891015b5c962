/** `npm run simulate -- --scenario FILE`: plays a scenario that the user has written. */
import { readFileSync } from 'node:fs'
import { createPeer } from '../../src/peer/index.ts'
import {
  type CreateServer,
  isNotable,
  MUSEUM,
  Narrator,
  parseScenario,
  playScenario,
  type Scenario,
  ScenarioError,
  withBug,
} from '../../src/simulator/index.ts'
import { guaranteeOf } from '../../tools/guarantees.ts'
import type { Watchdog } from './watchdog.ts'

/** Returns the exit code: 0 if all guarantees hold, 1 if one is violated, 2 for an invalid file. */
export function runScenario(file: string, verbose: boolean, watchdog: Watchdog): number {
  try {
    const text = readText(file)
    const scenario = parseScenario(text)
    if (scenario.lines.length === 0)
      throw new ScenarioError('the scenario has no events; begin with ‘start all’')
    const { variant } = scenario
    const exhibit = MUSEUM.find(({ name }) => name === variant?.name)
    if (variant !== null && exhibit === undefined) {
      const names = MUSEUM.map(({ name }) => name).join(', ')
      throw new ScenarioError(`the museum has no exhibit ‘${variant.name}’; it has ${names}`)
    }

    // The opening comment tells the reader what to look for.
    const [comment] = /^(#.*\r?\n)+/.exec(text.trimStart()) ?? []
    if (comment !== undefined) console.log(comment)

    watchdog.begin(scenario.seed)
    const holds = play(scenario, createPeer, verbose)
    if (exhibit !== undefined) {
      console.log(`\nAgain, with the bug ${exhibit.name}. ${exhibit.description}\n`)
      watchdog.begin(scenario.seed)
      play(scenario, withBug(exhibit), verbose)
    }
    return holds ? 0 : 1
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error
    console.error(`error: ${file}: ${error.message}`)
    return 2
  }
}

/** Plays a valid scenario without printing anything. */
export function scenarioHolds(file: string, watchdog: Watchdog): boolean {
  const scenario = parseScenario(readText(file))
  watchdog.begin(scenario.seed)
  try {
    return playScenario(scenario, createPeer).broken.length === 0
  } catch (error) {
    // With faulty servers, a line such as `name A = leader` may find no server.
    if (error instanceof ScenarioError) return false
    throw error
  }
}

/** Windows PowerShell saves files as UTF-16, with a byte order mark. */
function readText(file: string): string {
  try {
    const bytes = readFileSync(file)
    return bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf16le' : 'utf8')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    throw new ScenarioError(`cannot read the file (${code}); docs/scenarios.md has a template`)
  }
}

/** Prints the transcript. Returns true if all guarantees hold. */
function play(scenario: Scenario, createServer: CreateServer, verbose: boolean): boolean {
  const clients = scenario.lines.flatMap(({ words: [verb, name = ''] }) =>
    verb === 'client' ? [name] : [],
  )
  const narrator = new Narrator({
    hosts: [...clients, ...Array.from({ length: scenario.servers }, (_, i) => `s${i + 1}`)],
    width: process.stdout.columns ?? 80,
    colours: process.stdout.isTTY === true,
    shows: isNotable,
  })

  if (verbose) console.log(narrator.head())
  const { transcript, broken } = playScenario(scenario, createServer, {
    onLine: (entry) => console.log(entry),
    onStep(step) {
      if (verbose) for (const line of narrator.format(step)) console.log(line)
    },
  })

  console.log(`\n${transcript.slice(scenario.lines.length).join('\n')}`)
  for (const checker of broken) console.log(`✗ the guarantee was: ${guaranteeOf(checker)}`)
  return broken.length === 0
}
