/** What the grader runs: checks, each of which is a simulated run that a seed determines. */
import type { CreateServer, SmallRun, Verdict } from '../../../src/simulator/index.ts'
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
  /** It runs with this many seeds, usually from 1 on. */
  readonly seeds: number
  /** Stage 8: the servers that run the program. If they are not given, the seed chooses them. */
  readonly own?: readonly number[]
  /** Returns null if the run has kept the guarantee. */
  run(subject: Subject, seed: number): Finding | null
  /** Plays one run with a recorder. With `small`, it plays only the part that has failed. */
  replay(subject: Subject, seed: number, recorder: Recorder, small?: Shrunk): Breach | null
}

/** What is being graded. */
export interface Subject {
  readonly stage: number
  /**
   * Makes the servers of a run. With a recorder, they report their messages to it. In stage 8, only
   * the servers `own` run the program, and the seed chooses them if they are not given.
   */
  servers(seed: number, recorder?: Recorder, own?: readonly number[]): CreateServer
  /** The latest run for which servers were made. */
  readonly run: {
    /** How many events the program's servers have begun to handle. */
    steps: number
    /** Set if the program had to be stopped, because it would never have come to rest. */
    runaway: Breach | null
  }
}

/** A run that broke a guarantee. Explaining it takes more runs, so that is a separate step. */
export interface Finding {
  /** What was seen, in one line. */
  readonly summary: string
  /** Set if it takes no more runs to know which part of the check has failed. */
  readonly small?: Shrunk
  explain(recorder?: Recorder): Explanation
}

export interface Breach {
  /** The rule that was broken, as a sentence. */
  readonly rule: string
  readonly seen: readonly string[]
  /** Set if a checker has found it. Some checkers judge long after the moment that they name. */
  readonly about?: Verdict['subject']
}

/** What is left of a random run or a sweep when all that its failure does not need is dropped. */
export interface Shrunk {
  /** For the report. */
  readonly lines: readonly string[]
  /** The load and the faults of a world, the indexes of the generated steps, or a sweep's round. */
  readonly world?: SmallRun
  readonly steps?: readonly number[]
  readonly round?: RoundName
}

export interface RoundName {
  /** An index into the sweep's scripts. */
  readonly script: number
  readonly moment: number
  /** How many events the program has handled in the rounds before this one. */
  readonly firstStep: number
}

export interface Explanation extends Breach {
  readonly small?: Shrunk
  readonly recorder: Recorder
}

export function defaultServerCount(stage: number): number {
  return stage < 5 ? 1 : 3
}
