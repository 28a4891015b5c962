/**
 * Searches for faults that break the recipes. Each seed tries a sample of the faults, and
 * `--seeds 1 --runs 3000` tries each at each request. Exits with code 1 if a guarantee is violated.
 */
import { Command, InvalidArgumentError, Option } from 'commander'
import { exitOnClosedOutput } from '../tools/command-line.ts'
import { Progress } from '../tools/progress.ts'
import { IMPATIENT } from './recipes/aborting.ts'
import { search, type Trial } from './recipes/trial.ts'
import { TRIALS } from './recipes/trials.ts'

exitOnClosedOutput()

interface Options {
  readonly seeds: number
  readonly runs: number
  readonly first: bigint
  readonly only?: string
  readonly impatient?: true
}

const command = new Command('npm run recipes --')
  .description('Tries the recipes under lost connections, crashes, expiries and pauses.')
  .option('--seeds <n>', 'how many seeds for each recipe', (text) => Number(wholeNumber(text)), 100)
  .option('--runs <n>', 'the most runs for each seed', (text) => Number(wholeNumber(text)), 10)
  .addOption(new Option('--first <n>', 'the first seed').argParser(wholeNumber).default(1n, '1'))
  .option(
    '--only <names>',
    `some of: ${TRIALS.map(({ name }) => name).join(', ')}; each also as: impatient lock, …`,
  )
  .option('--impatient', 'only the trials in which every call is aborted at a random moment')
  .parse()
const options = command.opts<Options>()
const wanted = options.only?.split(/, */)
const all = options.impatient ? IMPATIENT : [...TRIALS, ...IMPATIENT]
const unknown = wanted?.filter((name) => !all.some((trial) => trial.name === name)) ?? []
if (unknown.length > 0) {
  command.error(
    `--only: there is no recipe ${unknown.join(', ')}; ` +
      `there are ${all.map(({ name }) => name).join(', ')}`,
  )
}
const progress = new Progress()
let broken = 0
for (const trial of all) if (wanted?.includes(trial.name) ?? true) broken += await tryOut(trial)
process.exitCode = broken > 0 ? 1 : 0

/** Returns the number of seeds that violated the guarantee. */
async function tryOut(trial: Trial): Promise<number> {
  let failed = 0
  let runs = 0
  for (let seed = options.first; seed < options.first + BigInt(options.seeds); seed++) {
    progress.show(`  ${trial.name}: ${seed - options.first} of ${options.seeds} seeds`)
    try {
      runs += (await search(trial, seed, options.runs)).runs
    } catch (error) {
      failed++
      progress.clear()
      // This command has no option `repeat`.
      const [report] = (error as Error).message.split('\nTo repeat')
      console.log(`${trial.name}, seed ${seed}: ${report}`)
      const same = `--first ${seed} --seeds 1 --runs ${options.runs}`
      console.log(`  again: npm run recipes -- --only '${trial.name}' ${same}`)
    }
  }

  progress.clear()
  console.log(
    `${failed === 0 ? '✔' : '✘'} ${trial.name}: ` +
      `${options.seeds - failed} of ${options.seeds} seeds. ${trial.guarantee} (${runs} runs)`,
  )
  return failed
}

function wholeNumber(text: string): bigint {
  if (!/^\d+$/.test(text) || BigInt(text) === 0n)
    throw new InvalidArgumentError('expected a whole number from 1 up.')
  return BigInt(text)
}
