/** Pictures of the two safety proofs. The real rules decide which server wins. */
import { supersedes } from '../../../src/election/index.ts'
import { makeZxid } from '../../../src/kernel/index.ts'
import { majority } from '../../../src/quorum/index.ts'
import { Picture, type Tone } from '../../../tools/picture.ts'

/** What a server has on its disk. */
interface Disk {
  readonly epoch: bigint
  readonly sales: readonly string[]
}

const VERIFIER = majority([1n, 2n, 3n, 4n, 5n])
/** Not Ben, whose sale is the unconfirmed one in chapter 04. */
const CONFIRMED = 'Eve'

const SHORT: Disk = { epoch: 1n, sales: ['Ada'] }
const WITH_SALE: Disk = { epoch: 1n, sales: ['Ada', CONFIRMED] }
const AT_FIRST: readonly Disk[] = [
  { epoch: 1n, sales: ['Ada', CONFIRMED, 'Cleo'] },
  WITH_SALE,
  WITH_SALE,
  SHORT,
  SHORT,
]

/** The number of the server that these voters elect. Throws unless it has the confirmed sale. */
function winnerOf(disks: readonly Disk[], voters: readonly number[]): number {
  if (!VERIFIER.containsQuorum(new Set(voters.map(BigInt)))) throw new Error('not a quorum')
  const votes = voters.map((sid) => {
    const { epoch, sales } = disks[sid - 1]!
    return { leader: BigInt(sid), peerEpoch: epoch, zxid: makeZxid(1n, BigInt(sales.length)) }
  })
  const best = votes.reduce((best, vote) => (supersedes(vote, best, VERIFIER) ? vote : best))
  const winner = Number(best.leader)
  if (!disks[winner - 1]?.sales.includes(CONFIRMED)) throw new Error('the sale is lost')
  return winner
}

/** Chapter 03: the quorum that votes overlaps the quorum that stored a sale. */
export function overlap(): Picture {
  const picture = new Picture(720, 350, 'The best server of any quorum has every confirmed sale')
  const winner = winnerOf(AT_FIRST, [3, 4, 5])
  const x = (sid: number) => 104 + 128 * (sid - 1)

  picture
    .text(360, 28, 'The best server of any quorum has every confirmed sale', { size: 'title' })
    .box(x(1) - 56, 72, x(3) - x(1) + 112, 160, '', 'one')
    .box(x(3) - 56, 88, x(5) - x(3) + 112, 160, '', 'two')
    .text(x(2), 62, "this quorum has stored Eve's sale", { tone: 'one' })
    .text(x(5) + 56, 78, 'this quorum votes later', { tone: 'two', anchor: 'end' })

  for (const [i, { epoch, sales }] of AT_FIRST.entries()) {
    picture.text(x(i + 1), 112, `s${i + 1}${i < 2 ? ' (down)' : ''}`, { size: 'title' })
    picture.text(x(i + 1), 130, `in epoch ${epoch}`, { size: 'small' })
    for (const [row, sale] of sales.entries()) {
      picture.box(
        x(i + 1) - 36,
        139 + 30 * row,
        72,
        26,
        sale,
        sale === CONFIRMED ? 'good' : 'plain',
      )
    }
  }

  return picture
    .arrow(
      [
        [x(winner), 278],
        [x(winner), 200],
      ],
      'good',
    )
    .text(360, 298, `s${winner} is in both quorums, so it has the sale and it votes.`, {
      tone: 'good',
    })
    .text(
      360,
      322,
      `The epoch decides first. Here it is equal, so the last zxid decides for s${winner}.`,
    )
}

/** Chapter 04: a committed sale passes through two changes of leader. */
export function survival(): Picture {
  const picture = new Picture(780, 410, 'A confirmed sale survives every change of leader')
  const second = winnerOf(AT_FIRST, [3, 4, 5])
  const synchronized = AT_FIRST.map((disk, i) =>
    i < 2 ? disk : { ...AT_FIRST[second - 1]!, epoch: 2n },
  )
  const third = winnerOf(synchronized, [1, 2, 5])

  const steps = [
    {
      title: 'Epoch 1: commit',
      disks: AT_FIRST,
      quorum: [1, 2, 3],
      leader: 1,
      caption: ["A quorum has Eve's", 'sale on disk.'],
    },
    {
      title: 'Epoch 2: discovery',
      disks: AT_FIRST,
      quorum: [3, 4, 5],
      leader: second,
      caption: ['s3 is in both quorums.', 'Within one epoch, the', 'highest zxid leads.'],
    },
    {
      title: 'Epoch 2: synchronization',
      disks: synchronized,
      quorum: [3, 4, 5],
      leader: second,
      caption: ['A server enters epoch 2', 'only after it has stored', "the leader's history."],
    },
    {
      title: 'Epoch 3: discovery',
      disks: synchronized,
      quorum: [1, 2, 5],
      leader: third,
      caption: ['The later epoch beats the', 'longer log. Cleo is dropped,', 'but Eve is kept.'],
    },
  ]

  const y = (sid: number) => 82 + 44 * (sid - 1)
  picture.text(390, 28, 'A confirmed sale (Eve) survives every change of leader', { size: 'title' })
  for (let sid = 1; sid <= 5; sid++) picture.text(24, y(sid) + 22, `s${sid}`)
  for (const [column, { title, disks, quorum, leader, caption }] of steps.entries()) {
    const x = 46 + 182 * column
    picture.text(x + 86, 68, title, { size: 'small' })
    for (const [i, { epoch, sales }] of disks.entries()) {
      const member: Tone = sales.includes(CONFIRMED) ? 'good' : 'two'
      const text = `${i + 1 === leader ? '★ ' : ''}epoch ${epoch}: ${sales.join(' ')}`
      picture.box(x, y(i + 1), 172, 34, text, quorum.includes(i + 1) ? member : 'faint', 'small')
    }
    for (const [row, line] of caption.entries())
      picture.text(x + 86, 316 + 17 * row, line, { size: 'small' })
  }

  const legend = '★ the leader · green: in the quorum, has Eve · orange: in the quorum, lacks Eve'
  return picture.text(390, 390, `${legend} · grey: not in the quorum`, {
    tone: 'faint',
    size: 'small',
  })
}
