/** `build check` and the watch mode: grade a folder, and print the verdict as it comes. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../support/catalogue.ts'
import { recordProgress } from '../../support/progress.ts'
import type { Runner } from '../../support/runner.ts'
import { say } from '../../support/say.ts'
import { typeErrors } from '../../support/types.ts'
import { formatTypeErrors } from '../../support/verdict.ts'
import { watchSaves } from '../../support/watch.ts'
import { checksOf, type GradeOptions, selectChecks } from '../grader/grade.ts'
import type { Replayed, RunName } from '../grader/run-stage.ts'
import { LoadError } from '../runtime/bundle.ts'
import { runOf, Submission, summaryOf } from './judge.ts'
import { allStages, GRADER, MY_FOLDER, type Stage } from './stages.ts'

const WHOLE_RUN = 'my/build-run.txt'

export interface CheckOptions extends GradeOptions {
  /** Only this seed. */
  readonly seed?: number
  readonly reference?: boolean
  readonly folder?: string
}

export interface Checked {
  /** Whether all the checks that ran have passed. */
  readonly isPassed: boolean
  /** The run that failed, or else the first one. Null if nothing could run. */
  readonly run: RunName | null
  readonly replayed: Replayed | null
}

const NOT_RUN: Checked = { isPassed: false, run: null, replayed: null }

export function folderOf(stage: Stage, { folder, reference }: CheckOptions): string {
  return folder ?? join(root, reference ? stage.reference : MY_FOLDER)
}

export async function checkStage(
  stage: Stage,
  runner: Runner,
  options: CheckOptions = {},
): Promise<Checked> {
  const { only = '', seed } = options
  const checks = selectChecks(stage.number, options)
  if (checks.length === 0) {
    say([`  No check of stage ${stage.number} has "${only}" in its name. These are the checks:`])
    say(checksOf(stage.number).map(({ name }) => `    ${name}`))
    return NOT_RUN
  }
  const submission = await Submission.load(folderOf(stage, options), stage.number, runner).catch(
    (error: unknown) => {
      if (!(error instanceof LoadError)) throw error
      return reportBroken(error.message)
    },
  )
  if (submission === null) return NOT_RUN

  const earlier = checks
    .filter((check) => check.stage < stage.number && !check.isRandom)
    .map(({ name }) => name)
  const onPassed = (name: string) => {
    if (only !== '' || !earlier.includes(name)) say([`  ✔ ${name}`])
    else if (name === earlier.at(-1)) say([`  ✔ the ${earlier.length} scenes of earlier stages`])
  }
  const seeds = seed === undefined ? options : { firstSeed: seed, seeds: 1 }
  const { results, broken } = await submission.check({
    ...seeds,
    only,
    untilFailure: true,
    onPassed,
  })
  const failure = results.find(({ outcome }) => outcome.kind !== 'passed')
  const result = failure ?? results[0]
  if (broken !== null || result === undefined) return reportBroken(broken?.message ?? '') ?? NOT_RUN
  const run = runOf(result, seeds.firstSeed)

  if (failure === undefined) {
    if (only === '' && seed === undefined) confirmPass(stage, options)
    // With one check, the student may be looking for the program's own output.
    const replayed = checks.length === 1 ? await submission.replay(run) : null
    if (checks.length === 1) sayWhatNext(stage, options, run, replayed)
    return { isPassed: true, run, replayed }
  }
  // Only in `my/build/` does the compiler find the kit, and have the settings of the editor.
  const isMine = options.folder === undefined && !options.reference
  const errors = isMine ? formatTypeErrors(typeErrors(...submission.files)) : []
  const from = checks.find(({ name }) => name === run.check)?.stage ?? stage.number
  const origin = from < stage.number ? `, from stage ${from}` : ''
  say([...errors, `  ✗ ${run.check} (seed ${run.seed}${origin})`, ''])
  const canReplay = failure.outcome.kind === 'wrong' || run.stuck !== undefined
  const replayed = canReplay ? await submission.replay(run) : null
  console.log(replayed?.report.join('\n') || `    seen      ${summaryOf(failure)}\n`)
  sayWhatNext(stage, options, run, replayed)
  return { isPassed: false, run, replayed }
}

function reportBroken(message: string): null {
  const lines = message.split('\n').map((line) => `    ${line}`)
  say(['  ✗ the program cannot be loaded', '', ...lines])
  return null
}

function sayWhatNext(
  stage: Stage,
  { reference, folder }: CheckOptions,
  { check, seed }: RunName,
  replayed: Replayed | null,
): void {
  if (replayed !== null && replayed.wholeRun.length > 0) {
    mkdirSync(join(root, 'my'), { recursive: true })
    writeFileSync(join(root, WHOLE_RUN), `${replayed.wholeRun.join('\n')}\n`)
    say([`    whole run ${WHOLE_RUN}`])
  }
  let whose = ''
  if (folder !== undefined) whose = ` --folder "${folder}"`
  else if (reference) whose = ' --reference'
  const run = `${stage.number}${whose} --only "${check}" --seed ${seed}`
  say([
    `    again     npm run learn -- build check ${run}`,
    `    watch     npm run learn -- build lab ${run}`,
    `    debug     npm run learn -- build debug ${run}`,
  ])
}

function confirmPass(stage: Stage, { reference, folder, seeds }: CheckOptions): void {
  say(['', `  Stage ${stage.number} is passed.`])
  if (reference || folder !== undefined || seeds !== undefined) return
  recordProgress(stage.id, { state: 'passed' })
  const isLast = stage.number === allStages().length
  say([
    `    watch it    npm run learn -- build lab ${stage.number}`,
    `    see it run  npm run learn -- build start ${stage.number}`,
    `    compare     ${stage.reference}/main.ts`,
    ...(isLast ? [] : [`    go on       npm run learn -- build ${stage.number + 1}`]),
  ])
}

/** Grades now and after each save, until the student quits. */
export function watchStage(stage: Stage, task: string[], hint: () => string[]): Promise<never> {
  return watchSaves({
    folder: join(root, MY_FOLDER),
    task,
    hint,
    warm: (runner) => runner.runJob({ module: GRADER }),
    judge(runner, isFirst) {
      if (!isFirst) say([...task.slice(0, 1), ''])
      return checkStage(stage, runner)
    },
  })
}
