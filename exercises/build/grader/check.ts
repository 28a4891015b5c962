/** What the grader runs: checks, each of which is a simulated run that a seed determines. */
import type { CreateServer } from '../../../src/simulator/index.ts'
import type { Recorder } from './recorder.ts'

export interface Check {
  /** The guarantee in a few words. `--only` selects by it. */
  readonly name: string
  /** The stage that introduces it. It stays in force afterwards. */
  readonly stage: number
  /** Stages in which it cannot hold yet, although an earlier stage has passed it. */
  readonly except?: readonly number[]
  /** True for a random run, false or absent for a scripted scene. */
  readonly isRandom?: boolean
  /** It runs with the seeds from 1 to this number. */
  readonly seeds: number
  /** Returns null if the run has kept the guarantee. */
  run(subject: Subject, seed: number): Finding | null
}

/** What is being graded. */
export interface Subject {
  readonly stage: number
  /**
   * Makes the servers of a run. With a recorder, they report their messages to it. In stage 8, only
   * the servers `own` run the program, and the seed chooses them if they are not given.
   */
  servers(seed: number, recorder?: Recorder, own?: readonly number[]): CreateServer
}

/** A run that broke a guarantee. Explaining it takes more runs, so that is a separate step. */
export interface Finding {
  /** The first line of what was seen. */
  readonly summary: string
  explain(): Explanation
}

export interface Explanation {
  /** The rule that was broken, as a sentence. */
  readonly rule: string
  readonly seen: readonly string[]
  /** The smallest load and faults that show it. Empty for a scene, whose diagram has them. */
  readonly needs: readonly string[]
  readonly recorder: Recorder
}

export function defaultServerCount(stage: number): number {
  return stage < 5 ? 1 : 3
}
