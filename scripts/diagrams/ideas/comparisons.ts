/** Pictures that put several outcomes or histories side by side. */
import { EXAMPLES } from '../../../chapters/14-guarantees/examples.ts'
import { Picture, type Tone } from '../../../tools/picture.ts'

/** What Multi-Paxos and Zab make of the same two logs. `story` is the output of chapter 02. */
export function balcony(story: string): Picture {
  const [, table = ''] = /^ +decree 1 .*decree 3\n((?:.+\n)+)\n.*carries out/m.exec(story) ?? []
  const logOf = (server: string): string[] =>
    new RegExp(`^ +${server} (.*)`, 'm').exec(table)?.[1]?.match(/\/\S+/g) ?? []
  const older = logOf('s3')
  const newer = logOf('s2')
  const [, outcome = ''] = /carries out.*\n\n((?:.+\n)+)/.exec(story) ?? []
  const paxos = [...outcome.matchAll(/decree \d +(\S+)/g)]
  const zab = /these znodes exist: (.+?)\./.exec(story)?.[1]?.split(', ') ?? []
  if ([older, newer, paxos, zab].some(({ length }) => length === 0))
    throw new Error('chapter 02 does not tell the story of the balcony')

  const picture = new Picture(760, 330, 'The same failures with Multi-Paxos and with Zab')
  const toneOf = (path: string): Tone => {
    if (!newer.includes(path)) return 'two'
    return older.includes(path) ? 'plain' : 'one'
  }
  const row = (x: number, y: number, paths: readonly string[]) => {
    for (const [i, path] of paths.entries())
      picture.box(x + 118 * i, y, 112, 34, path, toneOf(path), 'small')
  }
  picture.text(380, 28, 'Two leaders have left two logs', { size: 'title' })
  picture.text(194, 68, 's3, the first leader', { anchor: 'end', tone: 'two' })
  row(206, 46, older)
  picture.text(194, 112, 's2, the second leader', { anchor: 'end', tone: 'one' })
  row(206, 90, newer)
  const results = [
    [20, 'Multi-Paxos decides each position', paxos.map(([, path = '']) => path)],
    [450, 'Zab adopts one whole log', zab],
  ] as const
  for (const [x, title, paths] of results) {
    const middle = x + 59 * paths.length
    picture.arrow(
      [
        [(middle + 380) / 2, 138],
        [middle, 186],
      ],
      'faint',
    )
    picture.text(middle, 212, title, { size: 'title' })
    row(x, 228, paths)
    const isOrphan = paths.includes('/balcony/seat-1') && !paths.includes('/balcony')
    picture.text(middle, 294, isOrphan ? 'a seat, but no balcony' : 'no balcony, and no seat', {
      tone: isOrphan ? 'bad' : 'good',
    })
  }
  return picture
}

/** The histories that chapter 14 asks the reader to judge: a lane per client, a bar per call. */
export function histories(): Picture {
  const examples = Object.entries(EXAMPLES).map(([name, calls]) => ({
    name,
    calls,
    clients: [...new Set(calls.map(({ client }) => client))],
  }))

  const lane = 32
  const gap = 20
  const unit = 84
  const left = 112
  const height = examples.reduce((sum, { clients }) => sum + lane * clients.length + gap, 40)
  const picture = new Picture(780, height, 'Five histories, with each call as a bar')
  picture.text(left, 24, 'time', { anchor: 'end', tone: 'faint', size: 'small' }).arrow(
    [
      [left + 8, 20],
      [760, 20],
    ],
    'faint',
  )

  let top = 40
  for (const { name, calls, clients } of examples) {
    const laneOf = (client: string) => top + lane * clients.indexOf(client)
    const bottom = top + lane * clients.length
    picture.text(26, (top + bottom) / 2 + 2, name, { size: 'title' })
    for (const client of clients) picture.text(100, laneOf(client) + 18, client, { anchor: 'end' })

    for (const [i, { client, kind, seat, value, sent, replied }] of calls.entries()) {
      const label = `${i + 1}: ${kind} ${seat} ${kind === 'write' ? '=' : '→'} ${value}`
      const x = left + unit * sent
      const width = unit * (replied - sent + 0.8)
      picture.box(x, laneOf(client), width, 26, label, kind === 'write' ? 'two' : 'one', 'small')
    }

    top = bottom + gap
    if (top < height) {
      picture.line(
        [
          [16, bottom + 7],
          [764, bottom + 7],
        ],
        'faint',
        true,
      )
    }
  }
  return picture
}
