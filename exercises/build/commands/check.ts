/** `build check` and the watch mode: grade a folder, and print the verdict as it comes. */
import { mkdirSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../support/catalogue.ts'
import { recordProgress } from '../../support/progress.ts'
import { say } from '../../support/say.ts'
import type { Check } from '../grader/check.ts'
import { checksOf, type Failure, type GradeOptions, grade, subjectOf } from '../grader/grade.ts'
import { formatFailure, formatWholeRun } from '../grader/report.ts'
import { LoadError, loadProgram } from '../runtime/load.ts'
import { allStages, MY_FOLDER, type Stage } from './stages.ts'

const WHOLE_RUN = 'my/build-run.txt'
/** An editor saves a file in several writes. Grading starts this many ms after the last one. */
const SAVE_DELAY = 100

export interface CheckOptions extends Pick<GradeOptions, 'only' | 'seed' | 'seeds' | 'signal'> {
  readonly reference?: boolean
  readonly folder?: string
}

/** Returns whether all the checks that ran have passed. */
export async function checkStage(stage: Stage, options: CheckOptions = {}): Promise<boolean> {
  const { only = '', reference = false } = options
  const folder = options.folder ?? join(root, reference ? stage.reference : MY_FOLDER)
  const checks = checksOf(stage.number).filter(({ name }) => name.includes(only))
  if (checks.length === 0) {
    const names = checksOf(stage.number).map(({ name }) => `    ${name}`)
    say([`  No check of stage ${stage.number} has "${only}" in its name. These are the checks:`])
    say(names)
    return false
  }
  const program = await loadProgram(folder).catch((error: unknown) => {
    if (!(error instanceof LoadError)) throw error
    say(['  ✗ the program cannot be loaded', '', ...error.message.split('\n').map(indent)])
    return null
  })
  if (program === null) return false

  const earlier = checks.filter((check) => check.stage < stage.number && !check.isRandom)
  const onPassed = (check: Check) => {
    if (only !== '' || !earlier.includes(check)) say([`  ✔ ${check.name}`])
    else if (check === earlier.at(-1)) say([`  ✔ the ${earlier.length} scenes of earlier stages`])
  }
  const failure = await grade(subjectOf(program, stage.number), { ...options, onPassed })
  if (failure !== null) {
    report(stage, failure, options)
    return false
  }
  if (only === '' && options.seed === undefined) confirmPass(stage, options)
  return true
}

function report(stage: Stage, failure: Failure, { reference, folder }: CheckOptions): void {
  const { check, seed } = failure
  const origin = check.stage < stage.number ? `, from stage ${check.stage}` : ''
  say([`  ✗ ${check.name} (seed ${seed}${origin})`, ''])
  const explanation = failure.explain()
  console.log(formatFailure(explanation).join('\n'))
  if (explanation.recorder.lines.length > 0) {
    mkdirSync(join(root, 'my'), { recursive: true })
    writeFileSync(join(root, WHOLE_RUN), `${formatWholeRun(explanation.recorder).join('\n')}\n`)
    say([`    whole run ${WHOLE_RUN}`])
  }
  const whose = folder === undefined ? (reference ? ' --reference' : '') : ` --folder "${folder}"`
  const command = `npm run learn -- build check ${stage.number}${whose}`
  say([`    again     ${command} --only "${check.name}" --seed ${seed}`])
}

function confirmPass(stage: Stage, { reference, folder, seeds }: CheckOptions): void {
  say(['', `  Stage ${stage.number} is passed.`])
  if (reference || folder !== undefined || seeds !== undefined) return
  recordProgress(stage.id, { state: 'passed' })
  const isLast = stage.number === allStages().length
  say([
    `    see it run  npm run learn -- build start ${stage.number}`,
    `    compare     ${stage.reference}/main.ts`,
    ...(isLast ? [] : [`    go on       npm run learn -- build ${stage.number + 1}`]),
  ])
}

/** Grades now and after each save, until the student quits. A save interrupts the grading. */
export async function watchStage(stage: Stage, task: string[], hint: () => void): Promise<never> {
  const { clear, readKeys } = await import('../../support/watch.ts')
  let current = new AbortController()
  let timer: NodeJS.Timeout | undefined
  const gradeNow = async (heading: string[]) => {
    current.abort()
    current = new AbortController()
    const { signal } = current
    clear()
    say([...heading, ''])
    try {
      await checkStage(stage, { signal })
      say(['', '  h a hint · t the task · enter check again · q quit'])
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }
  const gradeSoon = () => {
    clearTimeout(timer)
    timer = setTimeout(() => gradeNow(task.slice(0, 1)), SAVE_DELAY)
  }
  watch(join(root, MY_FOLDER), { recursive: true }, (_event, name) => {
    if (name === null || /\.[tj]s$/.test(name)) gradeSoon()
  })
  const quit = readKeys((key) => {
    if (key === 'h') hint()
    if (key === 't') say(['', ...task])
    if (key === '\r' || key === '\n') gradeSoon()
  })
  void gradeNow(task)
  await quit
  process.exit()
}

function indent(line: string): string {
  return `    ${line}`
}
