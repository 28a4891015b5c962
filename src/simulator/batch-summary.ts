/** The totals of many runs, as plain data, so that a batch can be interrupted and resumed. */
import { ascending } from '../kernel/index.ts'
import { EXTRA_FAULT_KINDS, FAULT_KINDS, type FaultKind, IDLE_FAULT_KINDS } from './faults/fault.ts'
import { type RunResult, violations } from './run.ts'

/** The results of a range of consecutive seeds. */
export interface BatchSummary {
  /** The range of seeds, `to` exclusive. They are strings because JSON has no bigint. */
  readonly from: string
  next: string
  runs: number
  /** The Git commits that the batch ran on, oldest first. */
  readonly commits: string[]
  /** Virtual time, in ms. */
  time: number
  /** The shortest duration and the fewest faults of any run; null before the first run. */
  least: { time: number; faults: number } | null
  steps: number
  requests: number
  acknowledged: number
  /** Seeds with a violation, and how many could not be judged. */
  readonly violated: string[]
  undecided: number
  /**
   * For each kind of fault: how often it was injected, and how many violating runs contained it.
   */
  readonly faults: Partial<Record<FaultKind, { count: number; violated: number }>>
  /** For each note, the number of runs that produced it. */
  readonly marks: Record<string, number>
}

/** Creates an empty batch that begins at this seed. */
export function newBatch(from: bigint): BatchSummary {
  const first = String(from)
  const next = String(from)
  const sums = {
    runs: 0,
    time: 0,
    least: null,
    steps: 0,
    requests: 0,
    acknowledged: 0,
    undecided: 0,
  }
  return { from: first, next, commits: [], ...sums, violated: [], faults: {}, marks: {} }
}

/** Adds the next seed's result. `commit` is the version of the source that ran it. */
export function addRun(batch: BatchSummary, result: RunResult, commit: string): void {
  if (!batch.commits.includes(commit)) batch.commits.push(commit)

  const { verdicts, faults, marks } = result
  const isViolated = violations(result).length > 0
  if (isViolated) batch.violated.push(batch.next)
  else if (verdicts.some(({ outcome }) => outcome === 'unknown')) batch.undecided++

  batch.next = String(BigInt(batch.next) + 1n)
  batch.runs++
  batch.time += result.duration
  const { time = result.duration, faults: fewest = faults.length } = batch.least ?? {}
  batch.least = { time: Math.min(time, result.duration), faults: Math.min(fewest, faults.length) }
  batch.steps += result.steps
  batch.requests += result.operations
  batch.acknowledged += result.acknowledged

  for (const { kind } of faults) {
    batch.faults[kind] ??= { count: 0, violated: 0 }
    batch.faults[kind].count++
  }
  for (const kind of new Set(faults.map(({ kind }) => kind))) {
    const sum = batch.faults[kind]
    if (isViolated && sum !== undefined) sum.violated++
  }

  for (const mark of marks.keys()) batch.marks[mark] = (batch.marks[mark] ?? 0) + 1
}

/** Formats the totals as lines of text. */
export function formatBatch(batch: BatchSummary): string[] {
  const {
    from,
    next,
    commits,
    runs,
    time,
    least,
    steps,
    requests,
    acknowledged,
    violated,
    undecided,
    faults,
    marks,
  } = batch
  const kinds = [...FAULT_KINDS, ...EXTRA_FAULT_KINDS, ...IDLE_FAULT_KINDS]
  const total = kinds.reduce((sum, kind) => sum + (faults[kind]?.count ?? 0), 0)

  return [
    `Seeds ${from} to ${BigInt(next) - 1n}: ${violated.length} with violations, ` +
      `${undecided} undecided.`,
    ...(violated.length > 0
      ? [
          'Seeds with violations: ' +
            `${violated.slice(0, 20).join(', ')}${violated.length > 20 ? ', …' : ''}`,
        ]
      : []),
    `Commit ${commits.join(', then ')}.`,
    `${runs} runs, ${(time / 3_600_000).toFixed(1)} virtual hours, ${steps} steps, ` +
      `${requests} requests, ${acknowledged} acknowledged writes.`,
    ...(least === null
      ? []
      : [
          `Each run had at least ${Math.floor(least.time / 1000)} virtual seconds and ` +
            `${least.faults} faults.`,
        ]),
    `${total} faults:`,
    ...kinds.flatMap((kind) => {
      const sum = faults[kind]
      return sum === undefined
        ? []
        : [
            `  ${kind.padEnd(40)} ` +
              `${sum.count}${sum.violated > 0 ? `, in ${sum.violated} runs with a violation` : ''}`,
          ]
    }),
    'Marks, and in how many runs each was reached:',
    ...Object.keys(marks)
      .sort(ascending)
      .map((mark) => `  ${mark.padEnd(40)} ${marks[mark]}`),
  ]
}
