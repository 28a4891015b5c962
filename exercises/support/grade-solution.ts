/** Grades one solution of an exercise, with every check, for `learn grade`. */
import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Scratch } from '../../tools/scratch.ts'
import { type Entry, urlOf } from './catalogue.ts'
import type { Checks } from './exercise.ts'
import { objectionsTo, usesForbiddenRecipe } from './guard.ts'
import { bestFirst, type CheckGrade, type Grade, gradeOf } from './points.ts'
import type { Result, Runner } from './runner.ts'
import { typeErrors } from './types.ts'
import { upToDate } from './workspace.ts'

/** The names of an exercise's checks, in their order. */
export async function checkNamesOf({ folder }: Entry): Promise<string[]> {
  const { checks } = (await import(urlOf(`${folder}/checks.ts`))) as { checks: Checks }
  return Object.keys(checks)
}

/**
 * A file from another version of the course may need today's code around its functions. But that
 * drops the student's changes outside these functions, so the file also counts as it is.
 */
export async function gradeSolution(
  entry: Entry,
  saved: string,
  runner: Runner,
  scratch: Scratch,
): Promise<Grade> {
  const updated = upToDate(saved, entry)
  const ofUpdated = await gradeText(entry, updated, runner, scratch)
  if (ofUpdated.status === 'passed' || updated === saved) return ofUpdated

  const ofSaved = await gradeText(entry, saved, runner, scratch)
  return bestFirst([ofSaved], [ofUpdated]) < 0 ? ofSaved : ofUpdated
}

async function gradeText(
  entry: Entry,
  text: string,
  runner: Runner,
  scratch: Scratch,
): Promise<Grade> {
  const file = scratch.write(basename(entry.mine), text)
  const names = await checkNamesOf(entry)

  // A check that has to be stopped ends its worker. A new worker goes on with the next check.
  const results: Result[] = []
  const loadErrors: string[] = []
  let hasWorkLeft = !usesForbiddenRecipe(text, entry)
  while (hasWorkLeft) {
    const verdict = await runner.run(entry, file, { skip: results.length })
    results.push(...verdict.results)
    if (verdict.broken !== null) loadErrors.push(`it cannot be loaded: ${verdict.broken.message}`)
    hasWorkLeft = verdict.results.length > 0 && results.length < names.length
  }

  const checks = names.map((name, i) => checkGradeOf(name, results[i]))
  const errors = results.length > 0 ? typeErrors(fileURLToPath(file)) : []
  const objections = [...objectionsTo(text, entry), ...errors]
  const faults = objections.map(({ line, message }) => `line ${line}: ${message}`)
  return gradeOf(entry, checks, [...faults, ...loadErrors])
}

function checkGradeOf(name: string, result: Result | undefined): CheckGrade {
  if (result === undefined) return { name, status: 'not run' }

  const { outcome } = result
  if (outcome.kind === 'endless') return { name, status: 'failed', seen: outcome.text }
  return { name, status: outcome.kind === 'passed' ? 'passed' : 'failed' }
}
