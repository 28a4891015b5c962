/** The grade of one exercise or stage, as `learn grade` reports it. Each check is one point. */

export interface CheckGrade {
  readonly name: string
  /** A check is waived, and earns its point, if the program's later stage does not have it. */
  readonly status: 'passed' | 'failed' | 'waived' | 'not run'
  /** For a stage's check that has failed. */
  readonly seed?: number
  /** What a stage's failed check has seen, or why an exercise's check was stopped. */
  readonly seen?: string
}

export interface Grade {
  readonly id: string
  readonly title: string
  readonly status: 'passed' | 'failed' | 'missing'
  /** The number of checks that earned their points, and the number of all checks. */
  readonly kept: number
  readonly promises: number
  /** What is wrong: names of failed checks, or messages. */
  readonly faults: readonly string[]
  readonly checks: readonly CheckGrade[]
  /** For a stage: the stage at which the program ran for these results. */
  readonly ranAtStage?: number
}

/** `objections` are the faults outside the checks. */
export function gradeOf(
  { id, title }: Pick<Grade, 'id' | 'title'>,
  checks: readonly CheckGrade[],
  objections: readonly string[],
): Grade {
  const failed = checks.filter(({ status }) => status === 'failed').map(({ name }) => name)
  const kept = checks.filter(({ status }) => status === 'passed' || status === 'waived').length
  const status = kept === checks.length && objections.length === 0 ? 'passed' : 'failed'
  const faults = [...failed, ...objections]
  return { id, title, status, kept, promises: checks.length, faults, checks }
}

/** The grade of work that was not handed in. */
export function missingGrade({ id, title }: Pick<Grade, 'id' | 'title'>, promises: number): Grade {
  return { id, title, status: 'missing', kept: 0, promises, faults: [], checks: [] }
}

/** The faults outside the checks. */
export function objectionsOf({ faults, checks }: Grade): string[] {
  return faults.filter((fault) => !checks.some(({ name }) => name === fault))
}

export function passedOf(grades: readonly Grade[]): number {
  return grades.filter(({ status }) => status === 'passed').length
}

export function pointsOf(grades: readonly Grade[]): number {
  return grades.reduce((sum, { kept }) => sum + kept, 0)
}

/** Compares two versions of the same work. */
export function bestFirst(a: readonly Grade[], b: readonly Grade[]): number {
  return pointsOf(b) - pointsOf(a) || passedOf(b) - passedOf(a)
}
