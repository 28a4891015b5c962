/** A rule of a stage's page, and how the grader notices a server that breaks it. */
export type Rule = TestedRule | HarmlessRule | UncheckedRule

export interface TestedRule {
  readonly rule: string
  /** A part of the name of the check that must fail. */
  readonly caughtBy: string
  /** The mistake: these edits take the rule out of the stage's reference solution. */
  readonly edits: readonly Edit[]
}

/** A rule that no scene tests, because a server without it still keeps every guarantee. */
export interface HarmlessRule {
  readonly rule: string
  readonly harmlessBecause: string
}

/** A rule that matters, but that no short scene can test without failing a right program. */
export interface UncheckedRule {
  readonly rule: string
  /** The words with which the stage's page says so. */
  readonly pageSays: string
}

/** A text that occurs once in a file, and its replacement. */
export type Edit = readonly [file: string, text: string, replacement: string]

export function rule(text: string, caughtBy: string, ...edits: Edit[]): TestedRule {
  return { rule: text, caughtBy, edits }
}

export function harmless(text: string, harmlessBecause: string): HarmlessRule {
  return { rule: text, harmlessBecause }
}

export function unchecked(text: string, pageSays: string): UncheckedRule {
  return { rule: text, pageSays }
}
