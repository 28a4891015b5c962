/** Formats measurements as tables for a terminal. */
import {
  figuresOf,
  KINDS,
  type Kind,
  meanRatio,
  type Row,
  ratiosOf,
  type Spread,
} from './figures.ts'

/** Each row has one of these figures, and it comes first. */
const MAIN: readonly Kind[] = ['rate', 'time', 'memory']
const OTHERS: readonly Kind[] = ['p50', 'p99', 'processor']

export function mainKind(row: Row): Kind | undefined {
  return MAIN.find((kind) => figuresOf(row, kind) !== undefined)
}

/** One server's figures, each with the lowest and the highest that were measured. */
export function tableOfFigures(title: string, rows: readonly Row[]): string[] {
  const others = OTHERS.filter((kind) => rows.some((row) => figuresOf(row, kind)))
  const cell = (row: Row, kind: Kind | undefined) =>
    kind && withRange(figuresOf(row, kind), readable, KINDS[kind].unit)
  return aligned([
    [title, '', ...others],
    ...rows.map((row) => [
      row.name,
      cell(row, mainKind(row)),
      ...others.map((kind) => cell(row, kind)),
    ]),
  ])
}

/** Two servers side by side, with ratios. Above 1, the first server is better. */
export function tableOfRatios(
  title: string,
  names: readonly [string, string],
  rows: readonly Row[],
): string[] {
  const others = OTHERS.filter((kind) => meanRatio(rows, kind) !== undefined)
  const value = (row: Row, server: number) => {
    const kind = mainKind(row)
    const figures = kind && figuresOf(row, kind, server)
    return figures && `${readable(figures.middle)}${KINDS[kind].unit}`
  }
  const ratio = (row: Row, kind: Kind | undefined) =>
    kind && withRange(ratiosOf(row, kind), (number) => number.toFixed(2))
  const mean = (kind: Kind) => meanRatio(rows, kind)?.toFixed(2)

  return aligned([
    [title, ...names, 'ratio', ...others],
    ...rows.map((row) => [
      row.name,
      value(row, 0),
      value(row, 1),
      ratio(row, mainKind(row)),
      ...others.map((kind) => ratio(row, kind)),
    ]),
    ...(mean('rate') === undefined
      ? []
      : [['mean of the loads', '', '', mean('rate'), ...others.map(mean)]]),
  ])
}

/** Three significant digits. The measurements are not more precise than that. */
export function readable(value: number): string {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 })
}

function withRange(
  spread: Spread | undefined,
  text: (value: number) => string,
  unit = '',
): string | undefined {
  return spread && `${text(spread.middle)}${unit} (${text(spread.low)}–${text(spread.high)})`
}

function aligned(lines: readonly (readonly (string | undefined)[])[]): string[] {
  const widths = (lines[0] ?? []).map((_, column) =>
    Math.max(...lines.map((line) => (line[column] ?? '–').length)),
  )
  return lines.map((line) =>
    line
      .map((cell = '–', column) =>
        column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0),
      )
      .join('  '),
  )
}
