/**
 * Simulates the ensemble for many seeds and reports violations: `npm run simulate -- --seeds 1000
 * --servers 3 --minutes 1`. `--seed N` runs one seed, and `--verbose` narrates it.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { Command } from 'commander'
import {
  addRun,
  type BatchSummary,
  EXTRA_FAULT_KINDS,
  FAULT_KINDS,
  formatBatch,
  newBatch,
  type RunResult,
  violations,
  WORSE_FAULT_KINDS,
} from '../src/simulator/index.ts'
import { checkedOptions, exitOnClosedOutput, withFiles } from '../tools/command-line.ts'
import { exerciseWorldsHold } from './simulate/exercise-worlds.ts'
import { runSeeds } from './simulate/jobs.ts'
import { explain, type Run, readRun, reportRun, runOnce } from './simulate/one-run.ts'
import { allowanceOf, commandOf, hasSwaps, Options, worldOf } from './simulate/options.ts'
import { runScenario } from './simulate/scenario.ts'
import { Watchdog } from './simulate/watchdog.ts'

const PROGRESS_INTERVAL = 5000
const ROOT = new URL('..', import.meta.url)
/** Shown to a learner whose code has violated no invariant. */
const ALL_KEPT = `The servers have kept all their promises in these runs. That does not prove your
code right: npm run learn -- check looks at each case.`

exitOnClosedOutput()
await withFiles(main)

async function main(): Promise<void> {
  const command = new Command('simulate')
    .description("simulates ensembles with injected faults, and checks ZooKeeper's guarantees")
    .option('--seeds <n>', 'how many seeds (1000)')
    .option('--for <minutes>', 'run seeds for this long, in real time')
    .option(
      '--jobs <n>',
      'parallel processes (one for each core, at most 8; 1 for fewer than 50 seeds)',
    )
    .option('--from <n>', 'the first seed (1; with --for a fresh one)')
    .option('--state <file>', 'save the progress in this file, and resume from it')
    .option('--seed <n>', 'run only this seed')
    .option('--replay <file>', 'repeat the run that a violation has saved in this file')
    .option('--scenario <file>', 'play the events in this file (docs/scenarios.md)')
    .option('--servers <n>', 'voting members (3)')
    .option('--observers <n>', 'members without a vote (0)')
    .option('--clients <n>', 'clients that write and read (3)')
    .option('--minutes <n>', 'virtual time with faults, per seed (1)')
    .option(
      '--faults <kinds>',
      `all, none, or some of ${FAULT_KINDS.join(',')} (all); ` +
        `on request also ${EXTRA_FAULT_KINDS.join(',')}, as in: all,reconfig`,
    )
    .option(
      '--worse',
      `harsher worlds: adds ${WORSE_FAULT_KINDS.join(' and ')}, holes, large trees and CPU costs`,
    )
    .option('--interval <ms>', 'time between two faults, on average (4000)')
    .option('--lie <ms>', 'disks confirm a sync this much too early: a planted fault (0)')
    .option(
      '--out <folder>',
      'where to save the shrunk run, trace and diagram of a violation (data/simulate)',
    )
    .option('--keep-going', 'go on after a violation')
    .option('--no-picture', 'do not shrink and explain a violation')
    .option('--verbose', 'with one run: narrate it')
    .option('--trace <file>', 'with one run: write its trace (JSON lines)')
    .option('--diagram <file>', 'with one run: write a Mermaid sequence diagram')
    .parse()

  const options = checkedOptions(command, Options)
  const watchdog = new Watchdog(allowanceOf(options))
  if (options.seeds !== undefined && options.for !== undefined)
    return command.error('error: say --seeds or --for, not both')

  if (options.scenario !== undefined) {
    const other = Object.keys(command.opts()).find(
      (name) => command.getOptionValueSource(name) === 'cli' && !/^(scenario|verbose)$/.test(name),
    )
    if (other !== undefined)
      return command.error('error: --scenario goes only with --verbose; the file sets the rest')
    process.exitCode = runScenario(options.scenario, options.verbose, watchdog)
  } else if (options.replay !== undefined) {
    process.exitCode = one(runOf(options.replay), options, watchdog)
  } else if (options.seed !== undefined) {
    process.exitCode = one(
      { options: worldOf(options, options.seed), faults: null },
      options,
      watchdog,
    )
  } else if (await exerciseWorldsHold(options, watchdog)) {
    process.exitCode = await many(options, watchdog)
  } else {
    process.exitCode = 1
  }
}

function one(run: Run, options: Options, watchdog: Watchdog): number {
  watchdog.begin(run.options.seed)
  return reportRun(run, runOnce(run, options))
}

function runOf(file: string): Run {
  try {
    return readRun(file)
  } catch (error) {
    console.error(
      `${file} is not a saved run (${(error as Error).message}): name the run.json of a violation`,
    )
    process.exit(2)
  }
}

/** Runs a batch of seeds. Prints progress, a summary, and an explanation of a violation. */
async function many(options: Options, watchdog: Watchdog): Promise<number> {
  const block = openBlock(options)
  const commit = commitOfSource()
  const begun = performance.now()
  let lastLine = begun
  let runs = 0
  let found: { readonly seed: bigint; readonly result: RunResult } | null = null

  if (options.for !== undefined)
    console.log(`Seeds from ${block.next} on, for ${options.for} minutes.`)
  for await (const result of runSeeds(options, seedsOf(options, block, begun), watchdog)) {
    const { seed } = result.options
    addRun(block, result, commit)
    runs++

    if (violations(result).length > 0) {
      found = { seed, result }
      if (!options.keepGoing) break
      if (options.picture) explain(result, commandOf(options, seed), options.out, watchdog)
    }

    if (performance.now() - lastLine > PROGRESS_INTERVAL) {
      lastLine = performance.now()
      const rate = ((runs * 1000) / (lastLine - begun)).toFixed(1)
      const line = progress(block, rate)
      process.stderr.write(process.stderr.isTTY ? `\r${line}` : `${line}\n`)
      saveBlock(options, block)
    }
  }
  saveBlock(options, block)

  const explained = options.keepGoing || !options.picture ? null : found
  const summary = formatBatch(block)
  // Statistics would distract from an explained violation, or from a learner's verdict.
  console.log(`\n${(explained === null && !hasSwaps ? summary : summary.slice(0, 1)).join('\n')}`)
  if (hasSwaps && block.violated.length + block.undecided === 0) console.log(ALL_KEPT)
  if (runs > 0)
    console.log(`${((runs * 1000) / (performance.now() - begun)).toFixed(1)} seeds per second.`)

  if (explained !== null)
    explain(explained.result, commandOf(options, explained.seed), options.out, watchdog)
  return block.violated.length > 0 ? 1 : 0
}

/** The remaining seeds, until the batch is complete or its time is up. */
function* seedsOf(
  { seeds = 1000, for: minutes }: Options,
  { from, next }: BatchSummary,
  begun: number,
): Iterable<bigint> {
  const end = BigInt(from) + BigInt(seeds)
  for (
    let seed = BigInt(next);
    minutes === undefined ? seed < end : performance.now() - begun <= minutes * 60_000;
    seed++
  )
    yield seed
}

function progress({ runs, next, violated }: BatchSummary, rate: string): string {
  return `${runs} seeds, next ${next}, ${rate} seeds/s, ${violated.length} with violations`
}

/** The current commit, and whether `src/` has uncommitted changes. */
function commitOfSource(): string {
  const git = (...args: string[]) =>
    execFileSync('git', args, {
      cwd: ROOT,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim()
  try {
    return (
      git('rev-parse', '--short', 'HEAD') +
      (git('status', '--porcelain', '--', 'src') === '' ? '' : ' with changes')
    )
  } catch {
    return 'unknown'
  }
}

/** Loads the batch from the state file, or starts a new one. Exits if the file is invalid. */
function openBlock({ state, from: first, for: minutes }: Options): BatchSummary {
  const from = first ?? (minutes === undefined ? 1n : BigInt(Date.now()) * 1000n)
  if (state === undefined || !existsSync(state)) return newBatch(from)
  try {
    const block = { ...newBatch(from), ...JSON.parse(readFileSync(state, 'utf8')) } as BatchSummary
    if (first === undefined || BigInt(block.from) === first) return block
    console.error(
      `${state} holds the block from seed ${block.from}: ` +
        `say --from ${block.from}, or choose another file`,
    )
  } catch (error) {
    console.error(
      `${state} is not a state file (${(error as Error).message}): ` +
        'delete it, or choose another file',
    )
  }
  process.exit(2)
}

function saveBlock({ state }: Options, block: BatchSummary): void {
  if (state === undefined) return
  writeFileSync(`${state}.tmp`, JSON.stringify(block))
  renameSync(`${state}.tmp`, state)
}
