/** Grades a program for one stage: runs the checks in order, each with its seeds. */
import type { Check, Finding, Subject } from './check.ts'
import { LONG_LIVES } from './generated/long-life.ts'
import { GENERATED_REQUESTS } from './generated/model.ts'
import { Recorder } from './recorder.ts'
import { FOCUSED_SCENES } from './scenes/focused/index.ts'
import { SCENES } from './scenes/index.ts'
import { WORLDS } from './worlds.ts'

export { subjectOf } from './subject.ts'

/**
 * The checks of a stage. Its own scenes come first, and the slow random runs last. The scenes of
 * `focused/` rely on what the other scenes test, so they come after those of all stages.
 */
export function checksOf(stage: number): Check[] {
  const applies = (check: Check) => check.stage <= stage && !check.except?.includes(stage)
  // In stage 8, the program plays each earlier scene both as the leader and as a follower.
  const inBothRoles = (check: Check) =>
    stage === 8 && check.own === undefined ? { ...check, seeds: 2 } : check
  const scenes = SCENES.filter(applies).map(inBothRoles)
  const requests = GENERATED_REQUESTS.filter(applies)
    // A run on three servers takes longer, and the tree has been tested on one.
    .map((check) => (stage >= 5 ? { ...check, seeds: 2 } : check))
  return [
    ...scenes.filter((check) => check.stage === stage),
    ...scenes.filter((check) => check.stage < stage),
    ...FOCUSED_SCENES.filter(applies),
    ...requests,
    ...[...LONG_LIVES, ...WORLDS].filter(applies),
  ]
}

export interface GradeOptions {
  /** Only the checks whose names contain this text. */
  readonly only?: string | undefined
  /** Leaves out this many checks at the start. */
  readonly skip?: number | undefined
  /** Each check runs with consecutive seeds from this one on. The default is 1. */
  readonly firstSeed?: number | undefined
  /** This many seeds for each check, instead of its usual number. */
  readonly seeds?: number | undefined
}

export interface Failure extends Finding {
  readonly check: Check
  readonly seed: number
}

/** Returns the first failure, or null. It has no time limit: the runner's worker adds that. */
export function grade(subject: Subject, options: GradeOptions = {}): Failure | null {
  for (const check of selectChecks(subject.stage, options)) {
    for (const seed of seedsOf(check, options)) {
      const finding = runCheck(check, subject, seed)
      if (finding !== null) return { ...finding, check, seed }
    }
  }
  return null
}

export function selectChecks(stage: number, { only = '', skip }: GradeOptions): Check[] {
  return checksOf(stage)
    .filter(({ name }) => name.includes(only))
    .slice(skip)
}

export function seedsOf(check: Check, { firstSeed = 1, seeds }: GradeOptions): number[] {
  return Array.from({ length: seeds ?? check.seeds }, (_, i) => firstSeed + i)
}

/** A program that had to be stopped fails for that reason, whatever the check made of it. */
export function runCheck(check: Check, subject: Subject, seed: number): Finding | null {
  const finding = check.run(subject, seed)
  const { runaway } = subject.run
  if (runaway === null) return finding

  const small = finding?.small
  const explain = (recorder = new Recorder()) => {
    check.replay(subject, seed, recorder, small)
    return { ...runaway, ...(small && { small }), recorder }
  }
  return { summary: runaway.seen[0] ?? '', explain }
}
