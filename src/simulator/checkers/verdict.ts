/** The interface of a checker: what it observes, and the verdict that it returns. */
import { formatId, type Millis } from '../../kernel/index.ts'
import type { Observation } from '../../peer/index.ts'
import type { Fault } from '../faults/fault.ts'
import { formatOperation, type History, type Operation } from '../workload/history.ts'

const MAX_EVIDENCE = 8

/** An observation with its host and time. The world itself adds the last five kinds. */
export interface Observed {
  readonly at: Millis
  readonly host: string
  readonly fact:
    | Observation
    | { readonly kind: 'started' }
    | { readonly kind: 'ended' }
    | { readonly kind: 'toldToStop' }
    | { readonly kind: 'rebuilt'; readonly hasEpochFiles: boolean }
    | { readonly kind: 'threw'; readonly error: unknown }
}

/**
 * `unknown` means that the evidence is not enough, for example because the run ended early.
 * `skipped` means that the invariant does not apply to this run.
 */
export type Outcome = 'holds' | 'violated' | 'unknown' | 'skipped'

export interface Verdict {
  readonly checker: string
  readonly outcome: Outcome
  /** One sentence. */
  readonly sentence: string
  /** The events that show it, one line each. */
  readonly evidence: readonly string[]
  /** Set for a violation. */
  readonly subject?: Subject
}

/** What a violation is about, so that a report can show only the events that lead to it. */
export interface Subject {
  /** The time of the last event that shows it; null if only the end of the run does. */
  readonly at: Millis | null
  readonly clients: readonly string[]
  /** Paths, and zxids and session ids in the form of `formatId`. */
  readonly names: readonly string[]
}

/** Ends a run in which a checker has found a violation. */
export class ViolationError extends Error {
  override name = 'ViolationError'

  constructor({ checker, sentence, evidence }: Verdict) {
    super([`${sentence} (checker ${checker})`, ...evidence].join('\n  '))
  }
}

/** A run that is over. */
export interface FinishedRun {
  readonly history: History
  /** Every server's name. */
  readonly servers: readonly string[]
  /** The faults that were injected. */
  readonly faults: readonly Fault[]
  /**
   * When the faults ended, and when the ensemble next served and acknowledged a write (null if it
   * did not within the bound).
   */
  readonly healedAt: Millis
  readonly servedAgainAt: Millis | null
  /** In an idle world, the servers that did not serve before any client wrote again. */
  readonly stuck?: readonly string[]
  /**
   * Whether every client could then write and finish its work, and all but the first could close
   * their sessions.
   */
  readonly loadEnded: boolean
  /** When the ensemble served again after the final restart of all servers. */
  readonly servedAfterRestartAt: Millis | null
  /** Whether the run then waited until every abandoned session had to have expired. */
  readonly sessionsOver: boolean
  /**
   * Each server's replies after that restart: one read per path, in the same order. A server that
   * did not answer all reads is missing.
   */
  readonly audits: ReadonlyMap<string, readonly Operation[]>
}

/** Observes a run from outside and judges it at the end. A checker never throws. */
export interface Checker {
  readonly name: string
  /** Called for each observation while the run is in progress. */
  observe?(observed: Observed): void
  /** A violation found during the run, or null. Many checkers can only decide at the end. */
  readonly violation?: Verdict | null
  /** Called once, at the end. */
  judge(run: FinishedRun): Verdict
}

/** The guarantee held. */
export function holds(checker: string, sentence: string): Verdict {
  return { checker, outcome: 'holds', sentence, evidence: [] }
}

/** The checker cannot decide; `sentence` says why. */
export function unknown(checker: string, sentence: string): Verdict {
  return { checker, outcome: 'unknown', sentence, evidence: [] }
}

/**
 * The guarantee was violated. Only the first few lines of evidence are kept.
 * @param about overrides the subject, which by default comes from the operations in `evidence`
 */
export function violated(
  checker: string,
  sentence: string,
  evidence: readonly (string | Operation)[],
  about: Partial<Subject> = {},
): Verdict {
  const kept = evidence.slice(0, MAX_EVIDENCE)
  return {
    checker,
    outcome: 'violated',
    sentence,
    evidence: kept.map((one) => (typeof one === 'string' ? one : formatOperation(one))),
    subject: { ...subjectOf(kept.filter((one) => typeof one !== 'string')), ...about },
  }
}

/** The clients, znodes, zxids and times of the first few of these operations. */
export function subjectOf(operations: readonly Operation[]): Subject {
  const kept = operations.slice(0, MAX_EVIDENCE)
  const times = kept.map(({ invokedAt, endedAt }) =>
    Number.isFinite(endedAt) ? endedAt : invokedAt,
  )
  const names = kept.flatMap(({ request, answer, zxid }) => [
    ...('path' in request && request.path !== '/' ? [answer.path ?? request.path] : []),
    ...(zxid > 0n ? [formatId(zxid)] : []),
  ])
  const at = times.length === 0 ? null : Math.max(...times)
  return { at, clients: kept.map(({ client }) => client), names }
}

export function skipped(checker: string, sentence: string): Verdict {
  return { checker, outcome: 'skipped', sentence, evidence: [] }
}
