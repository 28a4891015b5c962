/** What a lab tells the website's code pane about a scene that has run on the reader's edits. */

/** A sentence of the scene, a fault, or a row of a table or of the console. */
export interface SceneLine {
  readonly at: number
  readonly kind: 'sentence' | 'fault' | 'row'
  readonly text: string
  /** True if the scene does not have this line on the book's own code. */
  readonly isNew: boolean
}

export interface TrialResult {
  /** The edited files that the scene has run. */
  readonly applied: readonly string[]
  readonly lines: readonly SceneLine[]
  /** How the story compares with the book's own. Null if the worker has returned no run. */
  readonly story: 'same' | 'new' | 'shorter' | 'rearranged' | null
  /** Each violated guarantee, with what violates it. */
  readonly violations: readonly string[]
  /** False for a scene without full servers, which has no checkers. */
  readonly isChecked: boolean
  /** Why the scene has not reached its end; empty if it has. */
  readonly failure: string
}

/** The event on the lab's frame whose detail is a {@link TrialResult}. */
export const RESULT_EVENT = 'lab-result'
