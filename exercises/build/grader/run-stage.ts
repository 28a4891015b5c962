/** Inside the worker: runs the checks of a stage, or plays one run again to explain it. */
import type { Outcome, Reporter } from '../../support/reports.ts'
import type { Bundle } from '../runtime/bundle.ts'
import { compile, frameFinder } from '../runtime/load.ts'
import type { Breach, Check, Shrunk, Subject } from './check.ts'
import { type GradeOptions, runCheck, seedsOf, selectChecks } from './grade.ts'
import type { Recording } from './own-run.ts'
import { Recorder } from './recorder.ts'
import { TimelineRecorder } from './recording.ts'
import { formatFailure, formatWholeRun } from './report.ts'
import { type SubjectOptions, subjectOf } from './subject.ts'

/** How often a check that makes progress says so, in ms. */
const PROGRESS_INTERVAL = 100

export type StageTask = { readonly stage: number; readonly bundle: Bundle } & (
  | ({ readonly kind: 'checks'; readonly untilFailure: boolean } & GradeOptions)
  | ({ readonly kind: 'replay'; readonly isForLab: boolean } & RunName)
)

/** Names one run. */
export interface RunName extends Pick<SubjectOptions, 'stuck'> {
  readonly check: string
  readonly seed: number
}

export interface Replayed {
  /** Null if the run has passed. */
  readonly breach: Breach | null
  /** What is left of a random run or a sweep that has failed. */
  readonly small: Shrunk | undefined
  /** The report on the failure, and the diagram of the whole run. */
  readonly report: readonly string[]
  readonly wholeRun: readonly string[]
  readonly recording: Recording | null
}

/** @public The worker loads this file by its path. */
export function run(task: StageTask, reporter: Reporter): Replayed | null {
  let reportedAt = performance.now()
  const onStep = () => {
    if (performance.now() - reportedAt < PROGRESS_INTERVAL) return
    reportedAt = performance.now()
    reporter.post({ kind: 'progress' })
  }
  const stuck = task.kind === 'replay' ? task.stuck : undefined
  const subject = subjectOf(compile(task.bundle), task.stage, { stuck, onStep })
  const framesOf = frameFinder(task.bundle)
  let seed = 0
  reporter.locate = (stack) => ({ frames: framesOf(stack), seed, step: subject.run.steps })

  if (task.kind === 'replay') {
    reporter.post({ kind: 'begun', name: task.check })
    const [check] = selectChecks(task.stage, { only: task.check })
    return check === undefined ? null : replay(check, subject, task.seed, task.isForLab)
  }
  for (const check of selectChecks(task.stage, task)) {
    reporter.post({ kind: 'begun', name: check.name })
    let outcome: Outcome = { kind: 'passed' }
    for (seed of seedsOf(check, task)) {
      const finding = runCheck(check, subject, seed)
      if (finding === null) continue
      outcome = { kind: 'wrong', picture: finding.summary, seed }
      break
    }
    reporter.post({ kind: 'ended', name: check.name, outcome })
    if (task.untilFailure && outcome.kind !== 'passed') break
  }
  return null
}

function replay(check: Check, subject: Subject, seed: number, isForLab: boolean): Replayed {
  const recorder = isForLab ? new TimelineRecorder(subject.stage) : new Recorder()
  const explanation = runCheck(check, subject, seed)?.explain(recorder)
  if (explanation === undefined) check.replay(subject, seed, recorder)
  const breach =
    explanation === undefined
      ? null
      : { rule: explanation.rule, seen: explanation.seen, about: explanation.about }
  return {
    breach,
    small: explanation?.small,
    report: explanation === undefined ? [] : formatFailure(explanation),
    wholeRun: formatWholeRun(recorder),
    recording: recorder instanceof TimelineRecorder ? recorder.recording(breach) : null,
  }
}
