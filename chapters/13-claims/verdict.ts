/** How the findings of a run lead to the verdict on a claim. */

/** `half`: true only in a more precise form. */
export type Verdict = 'true' | 'false' | 'half'

/** One consequence of a claim, and what the run showed. */
export interface Finding {
  /** True if the run agreed with the claim. */
  readonly holds: boolean
  /** What was seen, with its figures. */
  readonly seen: string
}

/**
 * `true` if all findings agree with the claim, `false` if none does. Throws if there are no
 * findings.
 */
export function verdictOf(findings: readonly Finding[]): Verdict {
  if (findings.length === 0) throw new Error('nothing was found, so nothing can be said')
  const held = findings.filter(({ holds }) => holds).length
  if (held === 0) return 'false'
  return held === findings.length ? 'true' : 'half'
}

/** The verdicts as the demo prints them. */
export const WORDS: Readonly<Record<Verdict, string>> = {
  true: 'true',
  false: 'false',
  half: 'half true',
}
