/** Runs one check, and says how it has ended. The website does the same, so this needs no Node. */
import { row } from './check.ts'
import { clearPrints, printsSoFar } from './prints.ts'
import type { Outcome } from './reports.ts'

export const MARKS: Readonly<Record<Outcome['kind'], string>> = {
  passed: '✔',
  wrong: '✗',
  unsolved: '·',
  skipped: '·',
  threw: '✗',
  endless: '✗',
}

/** @param lineOf finds the line of the learner's file at which an error has happened */
export async function outcomeOf(
  check: () => unknown,
  lineOf: (error: unknown) => number | null,
): Promise<Outcome> {
  clearPrints()
  try {
    await check()
    return { kind: 'passed', ...printsSoFar() }
  } catch (error) {
    return { ...failureOf(error, lineOf), ...printsSoFar() }
  }
}

function failureOf(error: unknown, lineOf: (error: unknown) => number | null): Outcome {
  if (error instanceof Error && error.name === 'WrongAnswer')
    return { kind: 'wrong', picture: error.message }
  if (error instanceof Error && error.message.startsWith('not solved yet'))
    return { kind: 'unsolved' }
  return { kind: 'threw', message: messageOf(error), line: lineOf(error) }
}

export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return `it threw ${String(error)}, which is not an Error`
  const [, name] = /does not provide an export named '(\w+)'/.exec(error.message) ?? []
  if (name !== undefined) return `it no longer exports ${name}`
  const [, syntax] = /ERROR: (.*)/.exec(error.message) ?? []
  return syntax ?? error.message.replace(/\n[\s\S]*/, '').replaceAll(/\?swap=\S*/g, '')
}

/** @param quote shows a line of the learner's file */
export function formatOutcome(
  outcome: Outcome,
  quote: (line: number | null) => string[],
): string[] {
  return [...formatFailure(outcome, quote), ...formatPrints(outcome)]
}

export function formatPrints({ printed = [] }: Outcome): string[] {
  return row('printed', printed).map((line) => `      ${line}`)
}

function formatFailure(outcome: Outcome, quote: (line: number | null) => string[]): string[] {
  switch (outcome.kind) {
    case 'wrong':
      return outcome.picture.split('\n').map((line) => `      ${line}`.trimEnd())
    case 'threw':
      return [`      your code threw an error: ${outcome.message}`, ...quote(outcome.line)]
    case 'endless': {
      const [, line] = /:(\d+)$/.exec(outcome.frames[0] ?? '') ?? []
      const place = quote(line === undefined ? null : Number(line))
      return [`      ${outcome.text}. Is there an endless loop?`, ...place]
    }
    default:
      return []
  }
}
