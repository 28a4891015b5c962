/** The appendix: how the nine files of the small ZooKeeper work together. */
import { Picture, type Tone } from '../../../tools/picture.ts'

const TITLE = 'The nine files of the small ZooKeeper, in a follower and its leader'
const WIDTH = 100
const HEIGHT = 36

/** The left edge of each column of boxes: two in the follower, and two in the leader. */
const COLUMNS = [84, 254, 464, 644] as const
/** The top of each row of boxes. */
const ROWS = [90, 190, 290] as const

type Column = 0 | 1 | 2 | 3
type Row = 0 | 1 | 2

const left = (column: Column) => COLUMNS[column]
const right = (column: Column) => COLUMNS[column] + WIDTH
const centre = (column: Column) => COLUMNS[column] + WIDTH / 2
const top = (row: Row) => ROWS[row]
const bottom = (row: Row) => ROWS[row] + HEIGHT

export function smallZooKeeper(): Picture {
  const picture = new Picture(760, 394, TITLE).text(380, 28, TITLE, { size: 'title' })

  drawFiles(picture)
  drawElection(picture)
  drawWrite(picture)
  return picture
}

function drawFiles(picture: Picture): void {
  const file = (name: string, column: Column, row: Row) =>
    picture.box(left(column), top(row), WIDTH, HEIGHT, name)
  const disk = (column: Column) =>
    picture.box(left(column), top(2), WIDTH, HEIGHT, 'the disk', 'faint')

  picture.text((left(0) + right(1)) / 2, 68, 'a follower', { size: 'title' })
  file('main.ts', 0, 0)
  file('election.ts', 1, 0)
  file('service.ts', 0, 1)
  file('follower.ts', 1, 1)
  file('tree.ts', 0, 2)
  picture.box(left(0), bottom(2) + 6, WIDTH, HEIGHT, 'watches.ts')
  disk(1)

  picture.text((left(2) + right(3)) / 2, 68, 'the leader', { size: 'title' })
  file('election.ts', 2, 0)
  file('main.ts', 3, 0)
  file('leader.ts', 2, 1)
  file('preparer.ts', 3, 1)
  file('tree.ts', 3, 2)
  disk(2)

  const between = (right(1) + left(2)) / 2
  picture.box(between - WIDTH / 2, bottom(2) + 16, WIDTH, HEIGHT, 'protocol.ts')
  picture.text(between + 58, bottom(2) + 38, 'defines the messages between the servers', {
    anchor: 'start',
    size: 'small',
  })
}

/** The elections exchange votes, and each `main.ts` starts the role that its server has got. */
function drawElection(picture: Picture): void {
  const y = top(0) + HEIGHT / 2

  across(picture, right(1), left(2), y - 5, 'VOTE', 'plain')
  across(picture, left(2), right(1), y + 5, '', 'plain')
  across(picture, left(1), right(0), y, 'result', 'plain')
  across(picture, right(2), left(3), y, 'result', 'plain')

  for (const [main, role] of [
    [0, 1],
    [3, 2],
  ] as const) {
    const between = (centre(main) + centre(role)) / 2
    picture.arrow([
      [centre(main), bottom(0)],
      [centre(role), top(1) - 2],
    ])
    picture.text(between + (main < role ? -40 : 40), top(1) - 24, 'starts', { size: 'small' })
  }
}

/** A client's write goes to the right, and its transaction comes back to the left. */
function drawWrite(picture: Picture): void {
  const outward = top(1) + 8
  const homeward = bottom(1) - 8

  across(picture, 16, left(0), outward, 'a write', 'one')
  across(picture, right(0), left(1), outward, 'submit', 'one')
  across(picture, right(1), left(2), outward, 'REQUEST', 'one')
  across(picture, right(2), left(3), outward, 'submit', 'one')
  down(picture, 3, 'prepare', 'one')

  across(picture, left(3), right(2), homeward, 'propose', 'two')
  down(picture, 2, 'append', 'two')
  across(picture, left(2), right(1), homeward, 'PROPOSAL,', 'two')
  picture.text((right(1) + left(2)) / 2, homeward + 33, 'later COMMIT', {
    tone: 'two',
    size: 'small',
  })
  down(picture, 1, 'append', 'two')
  across(picture, left(1), right(0), homeward, 'apply', 'two')
  down(picture, 0, 'apply, fire', 'two')
  across(picture, left(0), 16, homeward, 'the reply', 'two')
}

/** A horizontal arrow. The label of the way back stands below it, and any other above. */
function across(picture: Picture, from: number, to: number, y: number, label: string, tone: Tone) {
  picture.arrow(
    [
      [from, y],
      [to, y],
    ],
    tone,
  )
  if (label === '') return

  picture.text((from + to) / 2, tone === 'two' ? y + 18 : y - 8, label, { tone, size: 'small' })
}

/** An arrow from the middle row to the box below. */
function down(picture: Picture, column: Column, label: string, tone: Tone): void {
  picture.arrow(
    [
      [centre(column), bottom(1)],
      [centre(column), top(2)],
    ],
    tone,
  )
  picture.text(centre(column) + 6, top(2) - 20, label, { tone, anchor: 'start', size: 'small' })
}
