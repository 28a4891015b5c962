/**
 * Measurements and their statistics: medians, ranges, ratios, and whether the machine was quiet
 * enough.
 */

/** Each kind of figure with its unit, and whether more of it is better. */
export const KINDS = {
  rate: { unit: '/s', isMoreBetter: true },
  time: { unit: ' ms', isMoreBetter: false },
  memory: { unit: ' MiB', isMoreBetter: false },
  p50: { unit: ' ms', isMoreBetter: false },
  p99: { unit: ' ms', isMoreBetter: false },
  processor: { unit: ' µs', isMoreBetter: false },
} as const
export type Kind = keyof typeof KINDS
export type Figures = Readonly<Partial<Record<Kind, number>>>

/** One line of the table. */
export interface Row {
  readonly name: string
  /** One for each time that this was measured. */
  readonly rounds: readonly Round[]
}

export interface Round {
  /** One entry per contestant, this project's first. They were measured back to back. */
  readonly figures: readonly Figures[]
  /** The most cores that the load, and unrelated processes, kept busy in this round. */
  readonly load: number
  readonly others: number
}

/** The median of several values, the lowest and the highest. */
export interface Spread {
  readonly middle: number
  readonly low: number
  readonly high: number
}

/** If other processes use more cores than this, a figure is unreliable. */
const NOISE = 0.25
/** If the load uses this many cores, the load is the bottleneck, and the servers may be faster. */
const FULL_LOAD = 0.9

/** The value below which this share of all values lies. NaN if there are none. */
export function quantile(values: readonly number[], share: number): number {
  const sorted = Float64Array.from(values).sort((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? Number.NaN
}

export function spreadOf(values: readonly number[]): Spread | undefined {
  if (values.length === 0) return undefined
  const sorted = values.toSorted((a, b) => a - b)
  const half = (sorted.length - 1) / 2
  const middle = (sorted[Math.floor(half)]! + sorted[Math.ceil(half)]!) / 2
  return { middle, low: sorted[0]!, high: sorted.at(-1)! }
}

/** One server's figures over all rounds. */
export function figuresOf({ rounds }: Row, kind: Kind, server = 0): Spread | undefined {
  return spreadOf(rounds.flatMap(({ figures }) => figures[server]?.[kind] ?? []))
}

/** The ratios of the two servers, round by round. Above 1, the first server is better. */
export function ratiosOf({ rounds }: Row, kind: Kind): Spread | undefined {
  return spreadOf(
    rounds.flatMap(({ figures: [first, second] }) => {
      const a = first?.[kind]
      const b = second?.[kind]
      if (a === undefined || b === undefined) return []
      return KINDS[kind].isMoreBetter ? a / b : b / a
    }),
  )
}

/** The geometric mean of the rows' ratios. */
export function meanRatio(rows: readonly Row[], kind: Kind): number | undefined {
  const ratios = rows.flatMap((row) => ratiosOf(row, kind)?.middle ?? [])
  return ratios.length === 0 ? undefined : geometricMean(ratios)
}

export function geometricMean(values: readonly number[]): number {
  return Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length)
}

/** Whether other processes were busy during most measurements. */
export function isTooNoisy(rows: readonly Row[]): boolean {
  return noisyOf(rows).length * 2 > rows.length
}

/** Warnings about unreliable rows. */
export function doubtsAbout(rows: readonly Row[]): string[] {
  const names = (some: readonly Row[]) => some.map(({ name }) => name).join(', ')
  const noisy = noisyOf(rows)
  const limited = mostly(rows, ({ load }) => load > FULL_LOAD)

  const doubts: string[] = []
  if (isTooNoisy(rows)) {
    doubts.push(
      'The machine was too noisy to tell: ' +
        'other processes were busy during most measurements. Measure again when it is quiet.',
    )
  } else if (noisy.length > 0) {
    doubts.push(
      'Other processes were busy during these measurements, so do not rely on them: ' +
        `${names(noisy)}.`,
    )
  }
  if (limited.length > 0) {
    doubts.push(
      'The program that makes the load could not go faster, ' +
        `so the servers may be faster than shown: ${names(limited)}.`,
    )
  }
  return doubts
}

function noisyOf(rows: readonly Row[]): Row[] {
  return mostly(rows, ({ others }) => others > NOISE)
}

/** The rows in which most rounds meet the condition. */
function mostly(rows: readonly Row[], isLikeThis: (round: Round) => boolean): Row[] {
  return rows.filter(({ rounds }) => rounds.filter(isLikeThis).length * 2 > rounds.length)
}
