/** A reader's changes to the source, made in the book's code pane. */

export interface Edit {
  /** The file as the book had it when the reader changed it. */
  readonly base: string
  readonly text: string
  /** For the solution of an exercise: its path in `my/`, from which its imports start. */
  readonly solution?: string
}

/** By the path of the file, such as `src/zab/broadcast.ts`. */
export type Edits = Readonly<Record<string, Edit>>

/** The paths of the edited files that a run has loaded. */
export interface EditedFiles {
  readonly applied: readonly string[]
  /** Not applied, because the book's file is no longer the edit's base. */
  readonly outdated: readonly string[]
}

/** What the editing worker adds to the data of a run. */
export interface EditedRun {
  /** The lines of `console.log`, and then the requests that failed without an `await`. */
  readonly printed?: readonly string[]
}

/** The worker that compiles edits, relative to the lab's page. Only the website has it. */
export const EDITING_WORKER = 'editing-worker.js'
