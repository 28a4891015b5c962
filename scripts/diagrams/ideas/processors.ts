/** Chapter 10: the ways of a write and a read through the request processors. */
import { Picture } from '../../../tools/picture.ts'

const TITLE = 'The request processors of a follower and its leader'
const WIDTH = 100
const HEIGHT = 40
const FOLLOWER = 70
const LEADER = 190

const left = (column: number) => 150 + 140 * column
const centre = (column: number) => left(column) + WIDTH / 2

export function processors(): Picture {
  const picture = new Picture(760, 260, TITLE).text(380, 28, TITLE, { size: 'title' })
  const across = (from: number, to: number, top: number) =>
    picture.arrow([
      [from, top + HEIGHT / 2],
      [to, top + HEIGHT / 2],
    ])

  const chain = (role: string, top: number, columns: Readonly<Record<string, number>>) => {
    picture.text(16, top + 25, role, { anchor: 'start', size: 'title' })
    picture.text(120, top + 12, 'request', { size: 'small' })

    let end = 96
    for (const [name, column] of Object.entries(columns)) {
      across(end, left(column), top)
      picture.box(left(column), top, WIDTH, HEIGHT, name)
      end = left(column) + WIDTH
    }

    across(end, end + 60, top)
    picture.text(end + 28, top + 12, 'reply', { size: 'small' })
  }
  chain('follower', FOLLOWER, { Forward: 0, Commit: 2, Final: 3 })
  chain('leader', LEADER, { Prep: 0, Proposal: 1, Commit: 2, Final: 3 })

  return picture
    .arrow(
      [
        [centre(0), FOLLOWER + HEIGHT],
        [centre(0), LEADER],
      ],
      'one',
    )
    .text(centre(0) + 8, 155, 'a write', { tone: 'one', anchor: 'start' })
    .arrow(
      [
        [centre(1), LEADER],
        [centre(2), FOLLOWER + HEIGHT],
      ],
      'one',
    )
    .text(centre(2) - 50, 160, 'its transaction, once a quorum has it', {
      tone: 'one',
      anchor: 'start',
    })
}
