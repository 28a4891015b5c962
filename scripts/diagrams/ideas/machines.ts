/** Pictures of the state of machines. Each picture is drawn from a run of the real machine. */
import { voters } from '../../../chapters/03-election/counting.ts'
import { ElectionWorld } from '../../../chapters/support/election-world.ts'
import { fuzzySnapshot, loaded } from '../../../chapters/support/fuzzy.ts'
import { fromUtf8, type Sid } from '../../../src/kernel/index.ts'
import {
  type Ballot,
  createAcceptor,
  formatBallot,
  type PaxosMessage,
  stepAcceptor,
} from '../../../src/paxos/index.ts'
import { SessionTracker } from '../../../src/sessions/index.ts'
import { ZKDatabase } from '../../../src/tree/index.ts'
import { OPEN_ACL_UNSAFE, OpCode, type Txn } from '../../../src/wire/index.ts'
import { Picture, type Tone } from '../../../tools/picture.ts'

/** What three acceptors remember while two proposers want different names for seat 1. */
export function acceptors(): Picture {
  const picture = new Picture(
    780,
    336,
    'What three acceptors remember while two proposers compete for seat 1',
  )
  picture.text(
    390,
    28,
    'An acceptor remembers two things: what it has promised, and what it has accepted',
    { size: 'title' },
  )

  const memories = [1n, 2n, 3n].map((myid) => createAcceptor({ myid, learners: [] }))
  const send = (from: Sid, message: PaxosMessage, ...to: readonly number[]) => {
    for (const i of to) {
      stepAcceptor(memories[i]!, { kind: 'message', from, message }, { elapsed: 0, wall: 0 })
    }
  }

  const first: Ballot = ballot(1n)
  const second: Ballot = ballot(2n)
  const rows: readonly (readonly [says: string, happens: () => void])[] = [
    [
      's1 asks all three for a promise',
      () => send(1n, { kind: 'prepare', ballot: first, from: 1 }, 0, 1, 2),
    ],
    [
      's1 proposes Ada, but only s1 hears it',
      () => send(1n, { kind: 'accept', ballot: first, slot: 1, value: 'Ada' }, 0),
    ],
    [
      's2 asks s1 and s2 for a promise',
      () => send(2n, { kind: 'prepare', ballot: second, from: 1 }, 0, 1),
    ],
    [
      's1 reports Ada, so s2 proposes Ada',
      () => send(2n, { kind: 'accept', ballot: second, slot: 1, value: 'Ada' }, 0, 1),
    ],
  ]

  for (const [i, { options }] of memories.entries()) {
    picture.text(421 + 140 * i, 62, `s${options.myid}`, { size: 'title' })
    picture
      .text(376 + 140 * i, 80, 'promised', { tone: 'faint', size: 'small' })
      .text(443 + 140 * i, 80, 'accepted', { tone: 'faint', size: 'small' })
  }

  for (const [row, [says, happens]] of rows.entries()) {
    happens()
    const y = 92 + 50 * row
    picture.text(20, y + 24, `${row + 1}. ${says}`, { anchor: 'start' })
    for (const [i, { promised, accepted }] of memories.entries()) {
      const last = accepted.get(1)
      const value = last && `${last.value} (${formatBallot(last.ballot)})`
      picture.box(
        354 + 140 * i,
        y,
        44,
        38,
        promised ? formatBallot(promised) : '–',
        promised ? 'one' : 'plain',
      )
      picture.box(402 + 140 * i, y, 82, 38, value ?? '–', value ? 'good' : 'plain')
    }
  }

  return picture.text(
    390,
    318,
    's1 and s2 are a quorum, and both have accepted Ada in ballot 1.2: seat 1 is hers for ever.',
    { tone: 'good' },
  )
}

function ballot(proposer: Sid): Ballot {
  return { round: 1, proposer }
}

/** The votes of three servers, while the best server starts last. */
export function votes(): Picture {
  const picture = new Picture(
    700,
    300,
    'The votes of three servers, while the best server starts last',
  )
  picture.text(350, 28, 'Each server votes for the best server that it has heard of', {
    size: 'title',
  })

  const world = new ElectionWorld({ seed: 1n, configuration: voters(3), delay: [2, 5] })
  const history = new Map<Sid, bigint>([
    [1n, 0x1_0000_0003n],
    [2n, 0x1_0000_0002n],
    [3n, 0x1_0000_0002n],
  ])
  for (const [sid, zxid] of history) Object.assign(world.server(sid), { zxid, currentEpoch: 1n })

  const start = (...sids: readonly Sid[]) => {
    for (const sid of sids) world.start(sid)
  }
  const rows: readonly (readonly [says: string, happens: () => void])[] = [
    ['s2 and s3 start', () => start(2n, 3n)],
    ['they hear each other', () => world.sleep(100)],
    ['s1 starts, with one more sale', () => start(1n)],
    ['the others hear of it', () => void world.until(() => world.settled, 2000)],
  ]

  for (const [i, sid] of [...history.keys()].entries())
    picture.text(350 + 130 * i, 62, `s${sid}`, { size: 'title' })
  for (const [i, zxid] of [...history.values()].entries())
    picture.text(350 + 130 * i, 80, `${zxid & 0xffn} sales`, { tone: 'faint', size: 'small' })

  for (const [row, [says, happens]] of rows.entries()) {
    happens()
    const y = 92 + 50 * row
    picture.text(20, y + 24, says, { anchor: 'start' })
    for (const [i, sid] of [...history.keys()].entries()) {
      const { alive, election } = world.server(sid)
      const { leader } = election.proposal
      const tone = alive ? toneOfVote(leader) : 'faint'
      picture.box(296 + 130 * i, y, 108, 38, alive ? `votes for s${leader}` : 'is down', tone)
    }
  }
  return picture
}

function toneOfVote(leader: Sid): Tone {
  if (leader === 1n) return 'good'
  return leader === 2n ? 'two' : 'one'
}

/** A session from its first ping to its expiry, as the leader's tracker sees it. */
export function sessionLine(): Picture {
  const timeout = 4000
  const tick = 500
  const session = 1n
  const picture = new Picture(
    780,
    300,
    'The timeline of a session: pings, a change of server, silence, the end',
  )
  picture.text(390, 28, 'Only the leader ends a session, and the client hears of it last', {
    size: 'title',
  })

  const tracker = new SessionTracker(tick, new Map([[session, timeout]]), 0)
  const at = (time: number) => 130 + (time / 11_000) * 620
  const broken = 1900
  const back = 2300
  // The client is silent from 4.2 s on.
  const silent = 4200
  const returns = 10_200
  const signs = [0, 1300, back, 3600]
  const silenceStarts = signs.at(-1)!

  let end = 0
  for (let now = 0; end === 0; now += 10) {
    if (signs.includes(now)) tracker.touchSession(session, timeout, now)
    if (tracker.expired(now).length > 0) end = now
  }

  const rows = ['the client', 'knows', 'signs of life', 'the leader']
  for (const [i, name] of rows.entries()) {
    picture.text(20, [86, 104, 158, 222][i]!, name, {
      anchor: 'start',
      tone: i === 1 || i === 2 ? 'faint' : 'plain',
    })
  }

  const span = (from: number, to: number, y: number, text: string, tone: Tone) =>
    picture.box(at(from), y, at(to) - at(from) - 3, 34, text, tone)
  span(0, broken, 72, 'connected', 'good')
  span(broken, back, 72, '?', 'two')
  span(back, silent, 72, 'connected', 'good')
  span(silent, returns, 72, 'not connected: is the session still alive?', 'two')
  span(returns, 11_000, 72, 'lost', 'bad')

  for (const sign of signs) {
    picture
      .arrow(
        [
          [at(sign) + 3, 108],
          [at(sign) + 3, 203],
        ],
        'one',
      )
      .text(at(sign) + 9, 158, sign < broken ? 'via s1' : 'via s2', {
        anchor: 'start',
        tone: 'one',
      })
  }

  span(0, end, 206, 'the session is alive', 'good')
  span(end, 11_000, 206, 'ended', 'bad')

  picture.line([
    [at(silenceStarts) + 3, 246],
    [at(silenceStarts) + 3, 262],
    [at(end), 262],
    [at(end), 246],
  ])
  const seconds = (ms: number) => (ms / 1000).toFixed(1)
  return picture.text(
    (at(silenceStarts) + at(end)) / 2,
    282,
    `${seconds(end - silenceStarts)} s of silence: the timeout of ${seconds(timeout)} s, ` +
      'rounded up to a tick',
    { size: 'small' },
  )
}

/** A fuzzy snapshot, and the log that completes it. */
export function snapshotAndLog(): Picture {
  const picture = new Picture(
    760,
    220,
    'A snapshot and the newer part of the log together restore the tree',
  )
  picture.text(380, 28, 'After a crash: snapshot + log = tree', { size: 'title' })
  const changes: readonly (readonly [seat: string, owner: string])[] = [
    ['/seat-1', 'Ada'],
    ['/seat-2', 'Ben'],
    ['/seat-2', 'Cleo'],
    ['/seat-1', 'Dan'],
  ]

  const begun = 2
  const written = 3
  const before = new ZKDatabase()
  const carryOut = (database: ZKDatabase, from: number, to: number) => {
    for (let i = from; i < to; i++)
      apply(database, BigInt(i + 1), changes[i] as readonly [string, string])
  }
  carryOut(before, 0, begun)
  const restored = loaded(
    fuzzySnapshot(before, () => carryOut(before, begun, written)),
    BigInt(begun),
  )
  const seats = () =>
    ['/seat-1', '/seat-2'].map(
      (seat) => `${seat} = ${fromUtf8(restored.tree.getNode(seat)?.data ?? new Uint8Array(0))}`,
    )
  const column = (x: number, title: string, rows: readonly string[], tone: Tone) => {
    picture.text(x + 90, 68, title)
    for (const [i, row] of rows.entries()) picture.box(x, 84 + 42 * i, 180, 34, row, tone)
  }
  column(30, `snapshot, begun after ${begun}`, seats(), 'two')
  picture.text(250, 128, '+', { size: 'title' }).text(510, 128, '=', { size: 'title' })
  const rest = changes
    .slice(begun)
    .map(([seat, owner], i) => `${begun + 1 + i}: ${seat} = ${owner}`)
  carryOut(restored, begun, changes.length)
  column(290, `log, from ${begun + 1} on`, rest, 'one')
  column(550, 'the tree', seats(), 'good')
  return picture.text(
    380,
    196,
    `Change ${written} came while the snapshot was being written, so it is in both. ` +
      'Applying it twice does no harm.',
    {
      tone: 'faint',
      size: 'small',
    },
  )
}

function apply(database: ZKDatabase, zxid: bigint, [path, owner]: readonly [string, string]): void {
  const data = new TextEncoder().encode(owner)
  const isNew = database.tree.getNode(path) === undefined
  const txn: Txn = isNew
    ? { kind: 'create', path, data, acl: OPEN_ACL_UNSAFE, ephemeral: false, parentCVersion: -1 }
    : { kind: 'setData', path, data, version: 1 }
  database.apply({
    header: { clientId: 1n, cxid: 1, zxid, time: 0n, type: OpCode[txn.kind] },
    txn,
    digest: null,
  })
}
