/** A claim, and how the findings of a run lead to its verdict. */
import type { Run } from './run.ts'

/** `half`: true only in a more precise form. */
export type Verdict = 'true' | 'false' | 'half'

/** One consequence of a claim, and what the run showed. */
export interface Finding {
  /** True if the run agreed with the claim. */
  readonly holds: boolean
  /** What was seen, with its figures. */
  readonly seen: string
}

export interface Claim {
  readonly number: number
  /** The claim, in a few words. */
  readonly claim: string
  /** The book's verdict. The run must reach the same one. */
  readonly verdict: Verdict
  /** The correct statement, or the reason. */
  readonly truth: string
  /** Set if the claim needs real processes, and therefore some seconds. */
  readonly live?: true
  /** The client packets to show. The default is none. */
  readonly told?: readonly string[]
  /** Runs the experiment and reports its findings. */
  readonly evidence: (run: Run) => void | Promise<void>
}

/** The claims on one topic, in the chapter's order. */
export interface Topic {
  readonly name: string
  readonly claims: readonly Claim[]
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
