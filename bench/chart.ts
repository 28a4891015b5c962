/**
 * The ratios as a picture: a point for each row, and a line from the lowest to the highest round.
 */
import { Picture, type Tone } from '../tools/picture.ts'
import { isTooNoisy, type Row, ratiosOf, type Spread } from './figures.ts'
import { mainKind } from './table.ts'

/** The rows that were measured with this many servers. */
export interface Part {
  readonly title: string
  readonly rows: readonly Row[]
}

const WIDTH = 780
/** Where the scale begins and ends. */
const LEFT = 320
const RIGHT = 690
const LINE = 26
const HEAD = 84

/** @param other what the first server is compared with */
export function chartOf(parts: readonly Part[], other: string): string {
  const lines = parts.flatMap(({ title, rows }) => [
    { title },
    ...rows.map((row) => ({ name: row.name, ratio: ratioOf(row) })),
  ])
  const ratios = lines.flatMap((line) => ('ratio' in line ? (line.ratio ?? []) : []))
  const most = Math.max(2, ...ratios.flatMap(({ low, high }) => [high, 1 / low]))
  const at = (ratio: number) => LEFT + ((Math.log(ratio) / Math.log(most) + 1) / 2) * (RIGHT - LEFT)

  const height = HEAD + lines.length * LINE + 20
  const picture = new Picture(
    WIDTH,
    height,
    `How many times as good as ${other} this project's server is`,
  )

  picture.text(WIDTH / 2, 28, `How many times as good as ${other}?`, { size: 'title' })
  picture.text(at(1) - 12, 58, `← ${other} is better`, {
    anchor: 'end',
    tone: 'faint',
    size: 'small',
  })
  picture.text(at(1) + 12, 58, 'this server is better →', {
    anchor: 'start',
    tone: 'faint',
    size: 'small',
  })
  picture.line(
    [
      [at(1), 46],
      [at(1), height - 32],
    ],
    'faint',
    true,
  )

  for (const [i, line] of lines.entries()) {
    const y = HEAD + i * LINE
    if ('title' in line) {
      picture.text(20, y + 5, line.title, { anchor: 'start', size: 'title' })
      continue
    }

    picture.text(36, y + 5, line.name, { anchor: 'start' })
    if (line.ratio === undefined) continue

    const { middle, low, high } = line.ratio
    const tone = toneOf(low, high)
    picture.line(
      [
        [at(low), y],
        [at(high), y],
      ],
      tone,
    )
    picture
      .circle(at(middle), y, 5, '', tone)
      .text(WIDTH - 20, y + 5, middle.toFixed(2), { anchor: 'end', tone })
  }

  if (parts.some(({ rows }) => isTooNoisy(rows))) {
    picture.text(WIDTH / 2, height - 14, 'The machine was too noisy to tell: measure again.', {
      tone: 'bad',
      size: 'small',
    })
  }
  return picture.svg('npm run bench')
}

function ratioOf(row: Row): Spread | undefined {
  const kind = mainKind(row)
  return kind && ratiosOf(row, kind)
}

/** If the range includes 1, the difference may be chance. */
function toneOf(low: number, high: number): Tone {
  if (low > 1) return 'good'
  return high < 1 ? 'bad' : 'plain'
}
