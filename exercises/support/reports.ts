/** What the runner and its worker say to each other. Exercises and stages share this. */

/** The worker imports `module`, and passes `task` to its `run`. Without a task, it only imports. */
export interface Job {
  readonly module: string
  readonly task?: unknown
}

/** What a job's module can use. */
export interface Reporter {
  post(report: Report): void
  /** Called from within a check that has been silent for long, with the stack at that moment. */
  locate: (stack: Error) => Place
}

/** Where a check is busy. */
export interface Place extends Printed {
  /** The learner's files and lines on the stack, innermost first, such as `my/build/main.ts:7`. */
  readonly frames: readonly string[]
  /** For a stage: the run's seed, and the number of the program's step within that run. */
  readonly seed?: number
  readonly step?: number
}

interface Printed {
  /** The last lines that the learner's code has printed during an exercise's check. */
  readonly printed?: readonly string[]
}

export type Outcome = Ending & Printed

/** How a check ended. */
type Ending =
  | { readonly kind: 'passed' }
  /** The answer is wrong; the picture shows the case. A stage's check also names the seed. */
  | { readonly kind: 'wrong'; readonly picture: string; readonly seed?: number }
  | { readonly kind: 'unsolved' }
  /** It did not run, because an earlier check has failed. */
  | { readonly kind: 'skipped' }
  /** The solution threw. `line` is in the learner's file, if the stack reaches it. */
  | { readonly kind: 'threw'; readonly message: string; readonly line: number | null }
  | ({ readonly kind: 'endless'; readonly text: string } & Place)

/** A message from the worker. */
export type Report =
  | { readonly kind: 'ready' }
  | { readonly kind: 'begun'; readonly name: string }
  /** A long check is making progress, so its time limit starts again. */
  | { readonly kind: 'progress' }
  | { readonly kind: 'located'; readonly place: Place }
  | { readonly kind: 'ended'; readonly name: string; readonly outcome: Outcome }
  /** There is nothing to run: the file cannot be loaded, or lacks what it must have. */
  | { readonly kind: 'broken'; readonly message: string; readonly line: number | null }
  /** `value` is what the module's `run` has returned. */
  | { readonly kind: 'done'; readonly value: unknown }
