/** The pictures of chapters 15 and 16, drawn from the runs of their demos. */
import { nameOfFault, type Run, search } from '../../../chapters/15-testing/search.ts'
import { figure8 } from '../../../chapters/16-raft/scenes.ts'
import { Picture } from '../../../tools/picture.ts'

const WIDTH = 780

/** A failing run on a time line, before and after shrinking. */
export function shrinking(): Picture {
  const { found, shrunk } = search(1n)
  const left = 210
  const row = 24
  const heightOf = ({ faults }: Run) => 70 + row * faults.length
  const bottom = 14 + heightOf(found) + heightOf(shrunk)
  const picture = new Picture(WIDTH, bottom + 36, 'A failing run before and after shrinking')

  const { duration } = found.options
  const xOf = (time: number) =>
    Math.round(left + ((WIDTH - left - 30) * Math.min(time, duration)) / duration)
  const draw = (run: Run, top: number, title: string) => {
    picture.text(20, top + 18, title, { anchor: 'start', size: 'title' })

    const requests = run.requests === 1 ? '1 request' : `${run.requests} requests`
    picture.text(left - 12, top + 45, requests, { anchor: 'end', tone: 'one', size: 'small' })
    for (const x of new Set(run.requestTimes.map(xOf))) {
      picture.line(
        [
          [x, top + 32],
          [x, top + 50],
        ],
        'one',
      )
    }

    for (const [i, fault] of run.faults.entries()) {
      const x = xOf(fault.at)
      const y = top + 58 + row * i
      const end = fault.kind === 'break' ? x : xOf(fault.at + fault.lasts)
      picture.text(left - 12, y + 12, nameOfFault(fault), { anchor: 'end', size: 'small' })
      picture.box(x, y, Math.max(6, end - x), 16, '', 'bad')
    }
  }

  draw(found, 14, `The run of seed ${found.options.seed}`)
  draw(shrunk, 14 + heightOf(found), 'What shrinking leaves')

  picture.line(
    [
      [left, bottom],
      [xOf(duration), bottom],
    ],
    'faint',
  )
  for (let time = 0; time <= duration; time += 2000) {
    picture.text(xOf(time), bottom + 20, `${time / 1000} s`, { tone: 'faint', size: 'small' })
  }
  return picture
}

const STEPS = [
  "1. The power fails before s1 has the new leader's number",
  "2. Then s2 wins, and Dan's sale is dropped",
  '3. Another run: the power fails after s1 has that number',
  "4. Then s1 wins, and Dan's sale is kept",
]

/** The logs of the small ZooKeeper on Zab and on Raft, after the same failures. */
export async function zabBesideRaft(): Promise<Picture> {
  const top = 44
  const row = 30
  const step = 132
  const bottom = top + step * STEPS.length
  const picture = new Picture(
    WIDTH,
    bottom + 46,
    'The logs of Zab and Raft after the same failures',
  )

  const drawEntry = (x: number, y: number, text: string, isCommitted: boolean) =>
    picture.box(x, y, 98, 25, text, isCommitted ? 'good' : 'two', 'small')
  for (const [column, protocol] of (['Zab', 'Raft'] as const).entries()) {
    const left = 30 + 380 * column
    const runs = [await figure8(protocol, 1n, 'before'), await figure8(protocol, 1n, 'after')]
    picture.text(left + 185, 28, protocol, { size: 'title' })
    for (const [i, outcome] of runs.flatMap((run) => [run.onMajority, run.end]).entries()) {
      for (const [server, log] of outcome.logs.entries()) {
        const y = top + step * i + 32 + row * server
        picture.text(left, y + 17, `s${server + 1}`, { anchor: 'start' })
        const epoch = protocol === 'Zab' ? outcome.currentEpochs[server] : null
        if (epoch !== null)
          picture.box(left + 30, y, 124, 25, `currentEpoch ${epoch}`, 'one', 'small')
        const first = left + (epoch === null ? 30 : 170)
        for (const [k, entry] of log.entries()) {
          drawEntry(first + 104 * k, y, `${entry.position} ${entry.name}`, entry.isCommitted)
        }
      }
    }
  }

  for (const [i, title] of STEPS.entries()) {
    const y = top + step * i
    picture.line(
      [
        [20, y],
        [WIDTH - 20, y],
      ],
      'faint',
      true,
    )
    picture.text(WIDTH / 2, y + 21, title, { size: 'title' })
  }

  drawEntry(286, bottom + 6, 'committed', true)
  return drawEntry(396, bottom + 6, 'not committed', false)
}
