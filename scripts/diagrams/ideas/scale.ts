/** The plots of chapter 17, drawn from the runs of its demo. */
import { LAYOUTS, latencies } from '../../../chapters/17-scale/distance.ts'
import { REGIONS } from '../../../chapters/17-scale/regions.ts'
import { curvesOf, MIXES } from '../../../chapters/17-scale/throughput.ts'
import { Picture, type Tone } from '../../../tools/picture.ts'

const WIDTH = 700

/** The setups that the plot shows. More curves would hide the crossings. */
const CURVES: Readonly<Record<string, readonly [tone: Tone, dashed: boolean]>> = {
  '3 voters': ['plain', false],
  '5 voters': ['one', false],
  '9 voters': ['two', false],
  '3 voters, 6 observers': ['good', true],
  '9 voters, leader only': ['bad', true],
}

/** The rate of each setup against the share of reads. The axis of rates is logarithmic. */
export async function throughputPlot(): Promise<Picture> {
  const left = 70
  const right = WIDTH - 40
  const top = 50
  const bottom = 370
  const picture = new Picture(WIDTH, bottom + 58, 'Rates of requests against the share of reads')
  const xOf = (percent: number) => left + ((right - left) * percent) / 100
  const yOf = (ratio: number) =>
    Math.round((top + bottom) / 2 - ((bottom - top) / 4) * Math.log2(ratio))
  const axis = { tone: 'faint', size: 'small' } as const

  picture.text(20, 28, 'Simulated rate, relative to 3 voters', { anchor: 'start', size: 'title' })
  picture.line(
    [
      [left - 12, top],
      [left - 12, bottom],
      [right, bottom],
    ],
    'faint',
  )
  for (const ratio of [0.25, 0.5, 1, 2, 4])
    picture.text(left - 20, yOf(ratio) + 4, `× ${ratio}`, { ...axis, anchor: 'end' })
  for (const mix of MIXES) picture.text(xOf(mix), bottom + 20, `${mix} %`, axis)
  picture.text(xOf(50), bottom + 44, 'share of reads')

  const curves = (await curvesOf(1n)).filter(({ name }) => name in CURVES)
  const base = curves[0]!.paper!
  const legend = (row: number, text: string, tone: Tone) =>
    picture.text(left + 50, top + 14 + 20 * row, text, { tone, anchor: 'start' })
  for (const [row, { name, ratios, paper }] of curves.entries()) {
    const [tone, dashed] = CURVES[name]!
    picture.line(
      ratios.map((ratio, i) => [xOf(MIXES[i]!), yOf(ratio)]),
      tone,
      dashed,
    )
    const y = top + 9 + 20 * row
    picture.line(
      [
        [left + 10, y],
        [left + 42, y],
      ],
      tone,
      dashed,
    )
    legend(row, name, tone)
    if (paper === undefined) continue
    picture.circle(xOf(0), yOf(paper.writes / base.writes), 5, '', tone)
    picture.circle(xOf(100), yOf(paper.reads / base.reads), 5, '', tone)
  }
  picture.circle(left + 26, top + 9 + 20 * curves.length, 5)
  return legend(curves.length, 'measured in the paper', 'plain')
}

const TITLES = { spread: 'spread: a voter in each region', home: 'home: all voters in Europe' }
const TONES = { read: 'good', sync: 'one', write: 'two' } as const

/** One bar for each layout, region and kind of request. */
export async function latencyPlot(): Promise<Picture> {
  const top = 72
  const group = 76
  const bar = 20
  const pixelsPerMs = 0.7
  const picture = new Picture(WIDTH, top + group * REGIONS.length, 'Latencies in three regions')
  picture.text(20, 28, 'Simulated ms, with the leader in Europe', {
    anchor: 'start',
    size: 'title',
  })

  for (const [column, name] of (['spread', 'home'] as const).entries()) {
    const left = 150 + 290 * column
    picture.text(left, 58, TITLES[name], { anchor: 'start' })
    for (const [row, region] of REGIONS.entries()) {
      const times = await latencies(LAYOUTS[name], region, 1n)
      if (column === 0) picture.text(20, top + group * row + 33, region, { anchor: 'start' })
      for (const [i, kind] of (['read', 'sync', 'write'] as const).entries()) {
        const y = top + group * row + bar * i
        const width = Math.ceil(times[kind] * pixelsPerMs)
        const style = { tone: TONES[kind], size: 'small' } as const
        picture.text(left - 8, y + 12, kind, { ...style, anchor: 'end' })
        picture.box(left, y, width, 16, '', TONES[kind])
        picture.text(left + width + 6, y + 12, `${times[kind]}`, { ...style, anchor: 'start' })
      }
    }
  }
  return picture
}
