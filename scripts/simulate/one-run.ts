/** Runs, reports, shrinks, saves and loads a single simulation. */
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import type { TraceRecord } from '../../src/kernel/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import {
  type EnsembleOptions,
  eventsOf,
  type Fault,
  formatFault,
  isNotable,
  Narrator,
  type RunResult,
  runEnsemble,
  sequenceDiagram,
  shrinkRun,
  violations,
} from '../../src/simulator/index.ts'
import { Progress } from '../../tools/progress.ts'
import { CALLED } from './options.ts'
import { pictureOf } from './picture.ts'
import type { Watchdog } from './watchdog.ts'

/** The most machine steps to spend on shrinking a run: a minute or two. */
const MAX_SHRINK_STEPS = 2_000_000

/** Everything that determines a run, besides the source. Null `faults` are drawn from the seed. */
export interface Run {
  readonly options: EnsembleOptions
  readonly faults: readonly Fault[] | null
}

/** What to record of a run: files for its trace and its diagram, and a narration on stdout. */
export interface Records {
  readonly trace?: string | undefined
  readonly diagram?: string | undefined
  readonly verbose?: boolean
}

export function runOnce(
  { options, faults }: Run,
  { trace, diagram, verbose = false }: Records,
): RunResult {
  const hosts = Array.from({ length: options.servers + options.observers }, (_, i) => `s${i + 1}`)
  const narrator = new Narrator({
    hosts,
    width: process.stdout.columns ?? 80,
    colours: process.stdout.isTTY === true,
    shows: isNotable,
  })
  const file = trace === undefined ? null : openSync(trace, 'w')
  const steps: TraceRecord[] = []

  if (verbose) console.log(narrator.head())
  const result = runEnsemble(options, createPeer, {
    ...(faults !== null && { faults }),
    ...(file !== null && { trace: (line: string) => writeSync(file, `${line}\n`) }),
    ...((verbose || diagram !== undefined) && {
      onStep(step: TraceRecord) {
        if (verbose) for (const line of narrator.format(step)) console.log(line)
        if (diagram !== undefined) steps.push(structuredClone(step))
      },
    }),
  })

  if (file !== null) closeSync(file)
  if (diagram !== undefined)
    writeFileSync(diagram, sequenceDiagram(steps, { hosts, shows: isNotable, notes: null }))
  return result
}

/** Prints the verdicts of a run, with a picture of the first violation. Returns the exit code. */
export function reportRun(run: Run, result: RunResult): number {
  const { options, faults } = result
  const minutes = (result.duration / 60_000).toFixed(1)
  console.log(
    `\nSeed ${options.seed}: ${minutes} virtual minutes, ` +
      `${result.steps} steps, ${result.acknowledged} acknowledged writes.`,
  )

  console.log(
    faults.length === 0 ? 'Nothing went wrong on purpose.' : 'What went wrong, on purpose:',
  )
  for (const fault of faults) console.log(`  ${formatFault(fault)}`)

  printVerdicts(result)
  const [verdict] = violations(result)
  if (verdict === undefined) return 0
  console.log(`\n${pictureOf({ ...run, faults }, verdict).lines.join('\n')}`)
  return 1
}

/** Shrinks a failing run, saves it and explains it. `again` is the command that reruns its seed. */
export function explain(result: RunResult, again: string, out: string, watchdog: Watchdog): void {
  const { options } = result
  const broken = new Set(violations(result).map(({ checker }) => checker))
  const budget = Math.min(80, Math.ceil(MAX_SHRINK_STEPS / result.steps))
  const brokenIn = (candidate: RunResult) => {
    watchdog.begin(options.seed)
    return violations(candidate).find(({ checker }) => broken.has(checker))
  }

  watchdog.begin(options.seed)
  const progress = new Progress()
  let tries = 0
  const isSmaller = (candidate: RunResult) => {
    progress.show(
      `Seed ${options.seed} breaks a promise. ` +
        `Shrinking its run: try ${++tries} of at most ${budget} …`,
    )
    return brokenIn(candidate) !== undefined
  }
  const { events, faults, ...quieter } = shrinkRun(options, result, createPeer, isSmaller, budget)
  progress.clear()

  const small = { options: { ...options, ...quieter }, faults }
  const folder = join(out, `seed-${options.seed}`)
  mkdirSync(folder, { recursive: true })
  const file = join(folder, 'run.json')
  const trace = join(folder, 'trace.jsonl')
  const diagram = join(folder, 'diagram.mmd')
  const saved = { ...small, options: { ...small.options, seed: String(options.seed) } }
  writeFileSync(file, `${JSON.stringify(saved, null, 2)}\n`)

  const verdict = brokenIn(runOnce(small, { trace }))!
  const { lines, mermaid } = pictureOf(small, verdict)
  writeFileSync(diagram, mermaid)

  console.log(`\n${lines.join('\n')}\n`)
  console.log(
    `    smaller   ${events} of ${eventsOf(result)} events (clients, requests, faults) are left; ` +
      `all of them: ${again}`,
  )
  console.log(`    again     ${CALLED} --replay ${file}, and the whole story with --verbose`)
  console.log(`    Mermaid   ${diagram}; trace ${trace}`)
}

/** Loads a saved run. Throws if the file is not one. */
export function readRun(file: string): Run {
  const { options, faults } = JSON.parse(readFileSync(file, 'utf8'))
  if (typeof options?.seed !== 'string' || !Array.isArray(faults))
    throw new Error('it has no options with a seed, or no list of faults')
  return { options: { ...options, seed: BigInt(options.seed) }, faults }
}

function printVerdicts({ verdicts }: RunResult): void {
  for (const { checker, outcome, sentence, evidence } of verdicts) {
    console.log(`${outcome.padEnd(9)} ${checker}: ${sentence}`)
    for (const line of evidence) console.log(`            ${line}`)
  }
}
