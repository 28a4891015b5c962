/**
 * Collects what the learner's code prints during a check. A check tries hundreds of cases and stops
 * at the first wrong answer, so the verdict shows only the last lines.
 */
const MOST_LINES = 20
/** The lines to show from before the last right answer, which may have set up the failing case. */
const CONTEXT_LINES = 3

interface Prints {
  /** The last lines. */
  lines: string[]
  total: number
  sinceRightAnswer: number
}

// Each run of the checks loads its own copy of this module, so the state must be global.
const shared = globalThis as { learnersPrints?: Prints }

export function recordPrint(text: string): void {
  shared.learnersPrints ??= { lines: [], total: 0, sinceRightAnswer: 0 }
  const prints = shared.learnersPrints
  const lines = text.split('\n')

  prints.lines = [...prints.lines, ...lines].slice(-MOST_LINES)
  prints.total += lines.length
  prints.sinceRightAnswer += lines.length
}

export function markRightAnswer(): void {
  if (shared.learnersPrints) shared.learnersPrints.sinceRightAnswer = 0
}

/** Call this before a case that starts from a fresh state. */
export function clearPrints(): void {
  delete shared.learnersPrints
}

/** The field `printed` of an outcome, if the code has printed anything. */
export function printsSoFar(): { printed?: readonly string[] } {
  if (!shared.learnersPrints) return {}
  const { lines, total, sinceRightAnswer } = shared.learnersPrints

  const hasMark = sinceRightAnswer > 0 && sinceRightAnswer < lines.length
  const printed = lines.slice(hasMark ? -(sinceRightAnswer + CONTEXT_LINES) : 0)
  const hidden = total - printed.length

  if (hasMark) printed.splice(-sinceRightAnswer, 0, '── the answers were right up to here ──')
  if (hidden > 0) printed.unshift(`── earlier lines: ${hidden} ──`)
  return { printed }
}
