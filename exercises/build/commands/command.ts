/** `npm run learn -- build`. The grader and the servers are imported only where they are needed. */
import { url as inspectorUrl } from 'node:inspector'
import { join } from 'node:path'
import { type Command, InvalidArgumentError } from 'commander'
import { root } from '../../support/catalogue.ts'
import { loadProgress, recordProgress } from '../../support/progress.ts'
import { say } from '../../support/say.ts'
import type { RunName } from '../grader/run-stage.ts'
import type { Checked, CheckOptions } from './check.ts'
import { allStages, GRADER, MY_FOLDER, type Stage } from './stages.ts'
import { hasBegun, install } from './workspace.ts'

interface StartOptions {
  readonly reference?: boolean
  readonly fresh: boolean
  readonly port: number
  readonly data: string
  readonly mine?: number
  readonly java?: boolean
}

/** Serves the lab with the runs of the program in this folder, and opens with this run. */
export type OpenLab = (folder: string, stage: number, run: RunName) => Promise<void>

export const parseSeed = wholeNumber(1, 1_000_000_000)

export function addBuildCommand(learn: Command, openLab: OpenLab): void {
  const build = learn
    .command('build')
    .description('build a whole ZooKeeper of your own, stage by stage, in my/build/')
    .usage('[stage | command]')
    .argument('[stage]', 'begin this stage, and grade it at every save', parseStage)
    .action((stage?: Stage) => (stage === undefined ? list() : work(stage)))

  const demandProgram = ({ reference, folder }: CheckOptions) => {
    if (reference || folder !== undefined || hasBegun()) return
    build.error(`error: ${MY_FOLDER}/main.ts does not exist. Begin with: npm run learn -- build 1`)
  }
  const grading = (name: string, description: string) =>
    build
      .command(name)
      .description(description)
      .argument('<stage>', 'its number', parseStage)
      .option('--only <text>', 'only the checks whose names contain this')
      .option('--seed <n>', 'only this seed', parseSeed)
      .option('--seeds <n>', 'this many seeds for each check', wholeNumber(1, 1_000_000))
      .option('--first-seed <n>', 'the seeds begin with this one (default: 1)', parseSeed)
      .option('--reference', 'grade the reference solution of the stage')
      .option('--folder <folder>', 'grade the program in this folder, such as one handed in')
      .hook('preAction', (command) => demandProgram(command.opts()))

  grading('check', 'grade once; the exit code is 0 if the stage is passed').action(
    async (stage: Stage, options: CheckOptions) => {
      // In a debug terminal, the student expects breakpoints to work with this command too.
      await (inspectorUrl() === undefined ? check : debug)(stage, options)
    },
  )
  grading('lab', 'grade, and then show the run that failed, or any other, in a browser').action(
    async (stage: Stage, options: CheckOptions) => {
      const { run, folder } = await check(stage, options)
      if (run !== null) await openLab(folder, stage.number, run)
    },
  )
  grading('debug', 'grade, and then play the run that failed, or the first, in a debugger').action(
    debug,
  )

  build
    .command('start')
    .description('run your program as real processes: one until stage 4, and then three')
    .argument('[stage]', 'the last stage that you have passed, unless given', parseStage)
    .option('--reference', 'run the reference solution of the stage')
    .option(
      '--mine <n>',
      'stage 8: the server that runs your program (default: 3)',
      wholeNumber(1, 3),
    )
    .option('--java', 'stage 8: the other two servers are Apache ZooKeeper')
    .option('--fresh', 'forget the data of earlier runs', false)
    .option('--data <folder>', 'where the data is kept between runs', 'data')
    .option('--port <n>', 'the first client port to try', wholeNumber(1024, 50_000), 2181)
    .action(async (stage: Stage | undefined, options: StartOptions) => {
      demandProgram(options)
      const usual = options.reference ? parseStage('7') : lastPassed()
      await start(stage ?? usual, options, (message) => build.error(`error: ${message}`))
    })

  build
    .command('hint')
    .description('a question; asked again, a pointer; then a sketch')
    .argument('<stage>', 'its number', parseStage)
    .action((stage: Stage) => say(hint(stage)))

  build
    .command('take')
    .description('continue from the reference solution of a stage; your files are kept beside it')
    .argument('<stage>', 'its number', parseStage)
    .action((stage: Stage) => take(stage, (message) => build.error(`error: ${message}`)))
}

function list(): void {
  const { standings } = loadProgress()
  const marks = { passed: '✔', started: '▸', 'gave-up': '○' } as const
  const rows = allStages().map(({ id, number, title, hours, page }) => {
    const state = standings.get(id)?.state
    const mark = state === undefined ? ' ' : marks[state]
    return `  ${mark} ${number}  ${title.padEnd(26)} ${hours} h   ${page}`
  })
  say([
    '  Build your own ZooKeeper. Read exercises/build/README.md first.',
    '',
    ...rows,
    '',
    '  begin: npm run learn -- build 1   more: npm run learn -- build --help',
  ])
}

async function check(stage: Stage, options: CheckOptions): Promise<Checked & { folder: string }> {
  const { Runner } = await import('../../support/runner.ts')
  const runner = new Runner()
  const [{ checkStage, folderOf }] = await Promise.all([
    import('./check.ts'),
    runner.runJob({ module: GRADER }),
  ])
  const checked = await checkStage(stage, runner, options)
  await runner.close()
  if (!checked.isPassed) process.exitCode = 1
  return { ...checked, folder: folderOf(stage, options) }
}

async function debug(stage: Stage, options: CheckOptions): Promise<void> {
  const { run, folder, replayed } = await check(stage, options)
  const { debugRun } = await import('./debug.ts')
  if (run !== null) await debugRun(folder, stage.number, run, replayed?.small)
}

/** In a terminal it grades at every save. Without one it grades once. */
async function work(stage: Stage): Promise<void> {
  const isNew = !hasBegun()
  if (isNew) await install('exercises/build/starter')
  else (await import('../../support/workspace.ts')).createFolder(MY_FOLDER)
  recordProgress(stage.id, { state: 'started' })

  const skip = `  to start here    npm run learn -- build take ${stage.number - 1}`
  const task = [
    `Stage ${stage.number} · ${stage.title} (about ${stage.hours} h)`,
    '',
    stage.task,
    '',
    `  the whole task   ${stage.page}`,
    `  you write in     ${MY_FOLDER}/`,
    ...(isNew && stage.number > 1 ? [skip] : []),
  ]

  const { watchStage } = await import('./check.ts')
  if (process.stdin.isTTY) return watchStage(stage, task, () => hint(stage))
  say([...task, ''])
  await check(stage, {})
}

function hint({ id, number, hints }: Stage): string[] {
  const count = Math.min(hints.length, (loadProgress().standings.get(id)?.hints ?? 0) + 1)
  recordProgress(id, { hints: count })
  const lines = (hints[count - 1] ?? '').split('\n').map((line) => `  ${line}`)
  return ['', `  hint ${count} of ${hints.length} for stage ${number}`, '', ...lines]
}

async function take(stage: Stage, fail: (message: string) => never): Promise<void> {
  // Windows cannot rename a folder while a program has it open.
  const kept = await install(stage.reference).catch(({ message }: Error) =>
    fail(`${message}. Close the programs that use ${MY_FOLDER}/, and try again.`),
  )
  recordProgress(stage.id, { state: 'gave-up' })
  say([
    `${MY_FOLDER}/ now holds the reference solution of stage ${stage.number}.`,
    ...(kept === null ? [] : [`What you had written is in ${kept}/.`]),
  ])
}

async function start(
  stage: Stage,
  { reference = false, data, fresh, port, mine, java }: StartOptions,
  fail: (message: string) => never,
): Promise<void> {
  if (stage.number < 8 && (mine !== undefined || java)) {
    fail("--mine and --java need stage 8, in which your server speaks ZooKeeper's own protocol")
  }

  const { missingForJava } = await import('../../../src/cli/java-server.ts')
  const missing = java ? missingForJava().join(' and ') : ''
  if (missing !== '') {
    fail(`--java: ${missing} cannot be found. On Debian or Ubuntu: sudo apt install zookeeper`)
  }

  const { prepareCluster } = await import('./start.ts')
  const { bundleProgram, LoadError } = await import('../runtime/bundle.ts')
  const { runInteractively } = await import('../../../src/cli/interactive.ts')
  const { FolderInUse } = await import('../../../src/node/index.ts')

  const source = reference ? stage.reference : MY_FOLDER
  const program = join(root, source)
  try {
    await bundleProgram(program)

    const own = stage.number < 8 ? undefined : [mine ?? 3]
    // Each kind of ensemble has its own data, because the servers' files differ.
    const kind = [stage.number, ...(own ?? []), java && 'java', reference && 'reference']
    const folder = join(data, `build-${kind.filter(Boolean).join('-')}`)
    const options = { stage: stage.number, program, own, java, folder, fresh, port }
    const cluster = await prepareCluster(options)

    const notes = [`${own === undefined ? 'every server' : `server ${own}`} runs ${source}`]
    await runInteractively(cluster, { notes, hasPage: false })
  } catch (error) {
    if (error instanceof LoadError || error instanceof FolderInUse) fail(error.message)
    throw error
  }
}

function lastPassed(): Stage {
  const { standings } = loadProgress()
  const isDone = ({ id }: Stage) => ['passed', 'gave-up'].includes(standings.get(id)?.state ?? '')
  return allStages().findLast(isDone) ?? parseStage('1')
}

export function parseStage(text: string): Stage {
  const stages = allStages()
  const stage = stages.find(({ number }) => String(number) === text)
  if (stage !== undefined) return stage
  throw new InvalidArgumentError(`Choose a stage from 1 to ${stages.length}.`)
}

function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text)
    throw new InvalidArgumentError(`Choose a number from ${least} to ${most}.`)
  }
}
