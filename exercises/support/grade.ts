/**
 * Grades folders of solutions for an instructor. The checks are those of this checkout, whatever
 * was handed in.
 */
import { readFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Scratch } from '../../tools/scratch.ts'
import { gradeStages, type StageOptions } from '../build/commands/grade.ts'
import { allExercises, type Entry } from './catalogue.ts'
import { courseVersion } from './doctor.ts'
import { objectionsTo } from './guard.ts'
import { type Grade, gradeOf } from './points.ts'
import { Runner } from './runner.ts'
import { typeErrors } from './types.ts'
import { isPassed } from './verdict.ts'
import { savedFileIn, upToDate } from './workspace.ts'

/** The report on some folders. */
export interface GradeReport {
  readonly course: string
  readonly firstSeed: number
  readonly folders: readonly {
    readonly folder: string
    /** The number of exercises that are passed. */
    readonly passed: number
    readonly exercises: readonly Grade[]
    readonly stages: readonly Grade[]
  }[]
}

/** Grades each folder, which is a copy of a learner's `my/`, and reports the progress. */
export async function grade(
  folders: readonly string[],
  onProgress: (progress: string) => void = () => undefined,
  options: StageOptions = {},
): Promise<GradeReport> {
  const entries = await allExercises()
  const runner = new Runner()
  const scratch = new Scratch()

  const report: GradeReport['folders'][number][] = []
  for (const folder of folders) {
    const exercises: Grade[] = []
    for (const entry of entries) {
      onProgress(`${folder}: ${entry.id}`)
      exercises.push(await gradeOne(entry, folder, runner, scratch))
    }

    onProgress(`${folder}: build`)
    const stages = await gradeStages(folder, runner, options)
    // Nothing that one student's code has changed may be there for the next student.
    await runner.close()

    report.push({
      folder,
      passed: exercises.filter(({ status }) => status === 'passed').length,
      exercises,
      stages,
    })
  }

  scratch.close()
  return { course: courseVersion(), firstSeed: options.firstSeed ?? 1, folders: report }
}

const NOTHING = {
  exercises: 'the folder has no solution of an exercise',
  stages: 'the folder has no build/main.ts',
}

/** The first fault, as one line. It can hold any text of the student's. */
function whyNoPoints(grades: readonly Grade[]): string | undefined {
  const grade = grades.find(({ status }) => status === 'failed')
  const check = grade?.checks.find(({ status }) => status === 'failed')
  const seen = check?.seen === undefined ? '' : `: ${check.seen}`
  const reason = check === undefined ? grade?.faults[0] : `every check fails${seen}`
  return reason?.replaceAll(/\p{Cc}+/gu, ' ')
}

/** A table of the exercises and one of the stages, each with a row for every folder. */
export function formatGrades({ folders }: GradeReport): string[] {
  const width = Math.max(...folders.map(({ folder }) => folder.length))
  const marks = { passed: '✔', failed: '✗', missing: '·' } as const

  const table = (part: 'exercises' | 'stages', cellOf: (grade: Grade) => string) => {
    const head = `${''.padEnd(width)}  ${folders[0]?.[part].map(({ id }) => id).join(' ') ?? ''}`
    const rows = folders.flatMap(({ folder, [part]: grades }) => {
      const cells = grades.map((grade) => cellOf(grade).padEnd(grade.id.length))
      const passed = grades.filter(({ status }) => status === 'passed').length
      const points = grades.reduce((sum, { kept }) => sum + kept, 0)
      const total = `${passed} of ${grades.length}, ${points} points`
      const row = `${folder.padEnd(width)}  ${cells.join(' ')}  ${total}`
      return points > 0 ? row : [row, `  no points: ${whyNoPoints(grades) ?? NOTHING[part]}`]
    })
    return [head, ...rows]
  }

  const isHandedIn = (part: 'exercises' | 'stages') =>
    folders.some((folder) => folder[part].some(({ status }) => status !== 'missing'))
  const exercises = table('exercises', ({ status }) => marks[status])
  if (isHandedIn('exercises') && !isHandedIn('stages')) return exercises
  const stages = table('stages', ({ status, kept, promises }) =>
    status === 'missing' ? marks.missing : `${marks[status]} ${kept}/${promises}`,
  )
  return isHandedIn('stages') && !isHandedIn('exercises') ? stages : [...exercises, '', ...stages]
}

async function gradeOne(
  entry: Entry,
  folder: string,
  runner: Runner,
  scratch: Scratch,
): Promise<Grade> {
  const own = resolve(folder, basename(dirname(entry.mine)))
  const name = savedFileIn(own, entry)
  if (name === undefined) return gradeOf(entry, null, [])

  const text = upToDate(readFileSync(join(own, name), 'utf8'), entry)
  const copy = scratch.write(basename(entry.mine), text)
  const verdict = await runner.run(entry, copy)

  const objections = objectionsTo(text, entry)
  const errors = isPassed(verdict) ? typeErrors(join(fileURLToPath(copy))) : []
  const faults = [...objections, ...errors].map(({ line, message }) => `line ${line}: ${message}`)
  if (verdict.broken !== null) faults.push(verdict.broken.message)

  const checks = verdict.results.map(
    ({ name, outcome }) =>
      ({ name, status: outcome.kind === 'passed' ? 'passed' : 'failed' }) as const,
  )
  return gradeOf(entry, checks, faults)
}
