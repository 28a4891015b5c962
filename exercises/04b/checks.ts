import { ascending, formatId, makeZxid, utf8, type Zxid } from '../../src/kernel/index.ts'
import { CommittedLog } from '../../src/zab/committed-log.ts'
import { decideSync, type HistoryAtHand, type SyncDecision } from '../../src/zab/sync-decision.ts'
import { same, WrongAnswer } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

/** The full histories of a leader and a learner. `decideSync` sees only a summary of them. */
interface Situation {
  /** All that the leader has committed; the last `kept` of it are in committedLog. */
  readonly committed: readonly Zxid[]
  readonly kept: number
  /** What the leader has proposed since, in its epoch. */
  readonly outstanding: readonly Zxid[]
  readonly leaderEpoch: bigint
  /** The learner's log, and its position if that is the start of an epoch. */
  readonly learner: readonly Zxid[]
  readonly position: Zxid
  /** The leader's log files are complete from this zxid on. */
  readonly logFrom: Zxid | null
}

const z = (epoch: number, counter: number): Zxid => makeZxid(BigInt(epoch), BigInt(counter))

/** The history of two epochs. Epoch 1 ended after its third transaction. */
const COMMITTED = [z(1, 1), z(1, 2), z(1, 3), z(2, 1), z(2, 2), z(2, 3)]

export const checks: Checks = {
  'a learner that already has everything gets no transactions'() {
    for (const kept of [0, 1, 3, 6])
      decides({ kept, learner: COMMITTED }, 'DIFF', { first: null, after: z(2, 3) })
    decides({ committed: [], kept: 0, learner: [], position: 0n, leaderEpoch: 1n }, 'DIFF', {
      first: null,
      after: 0n,
    })
    decides(
      {
        kept: 0,
        committed: COMMITTED.slice(0, 3),
        leaderEpoch: 2n,
        learner: COMMITTED.slice(0, 3),
        position: z(2, 0),
      },
      'DIFF',
      { first: null, after: z(2, 0) },
      z(2, 0),
    )
  },

  'a learner that is slightly behind gets exactly the transactions that it is missing'() {
    for (const kept of [2, 4, 6]) {
      for (let length = COMMITTED.length - kept + 1; length < COMMITTED.length; length++) {
        decides({ kept, learner: COMMITTED.slice(0, length) }, 'DIFF', {
          first: COMMITTED[length] as Zxid,
          after: z(2, 3),
        })
      }
    }
  },

  'the learner gets a snapshot if neither committedLog nor the log files can supply the missing transactions'() {
    for (const kept of [0, 1, 3]) {
      for (let length = 0; length < COMMITTED.length - Math.max(kept, 1); length++) {
        decides({ kept, learner: COMMITTED.slice(0, length) }, 'SNAP', {
          first: null,
          after: z(2, 3),
        })
      }
    }
  },

  'the learner must remove transactions that were never committed'() {
    for (const kept of [0, 1, 6]) {
      decides({ kept, learner: [...COMMITTED, z(2, 4)] }, 'TRUNC', { first: null, after: z(2, 3) })
      decides({ kept, learner: [...COMMITTED, z(2, 4), z(2, 5)], leaderEpoch: 3n }, 'TRUNC', {
        first: null,
        after: z(2, 3),
      })
    }
    decides(
      { committed: [z(1, 1)], kept: 1, leaderEpoch: 2n, learner: [z(1, 1), z(1, 2)] },
      'TRUNC',
      { first: null, after: z(1, 1) },
    )
    decides(
      {
        committed: COMMITTED.slice(0, 3),
        kept: 3,
        leaderEpoch: 3n,
        learner: [...COMMITTED.slice(0, 3), z(2, 1)],
      },
      'TRUNC',
      {
        first: null,
        after: z(1, 3),
      },
    )
  },

  'the learner keeps an uncommitted proposal from the current epoch'() {
    const outstanding = [z(2, 4), z(2, 5)]
    for (const kept of [1, 6]) {
      for (const count of [1, 2]) {
        const learner = [...COMMITTED, ...outstanding.slice(0, count)]
        decides({ kept, outstanding, learner }, 'DIFF', {
          first: null,
          after: learner.at(-1) as Zxid,
        })
      }
      decides({ kept, outstanding, learner: [...COMMITTED, ...outstanding, z(2, 6)] }, 'TRUNC', {
        first: null,
        after: z(2, 3),
      })
    }
    const early = {
      committed: COMMITTED.slice(0, 3),
      leaderEpoch: 2n,
      outstanding: [z(2, 1), z(2, 2)],
      kept: 3,
    }
    decides({ ...early, learner: [...COMMITTED.slice(0, 3), z(2, 1)] }, 'DIFF', {
      first: null,
      after: z(2, 1),
    })
  },

  'the learner gets a snapshot if its last transaction falls between two entries in committedLog'() {
    for (const foreign of [z(1, 4), z(1, 9)]) {
      decides({ kept: 6, learner: [...COMMITTED.slice(0, 3), foreign] }, 'SNAP', {
        first: null,
        after: z(2, 3),
      })
    }
  },

  'if a learner is at the start of an epoch, it gets all the transactions from that epoch onwards'() {
    for (const kept of [4, 6]) {
      decides({ kept, learner: COMMITTED.slice(0, 3), position: z(2, 0) }, 'DIFF', {
        first: z(2, 1),
        after: z(2, 3),
      })
    }
  },

  'if a learner is at the start of an epoch, the leader does not send TRUNC'() {
    const situation = {
      committed: COMMITTED.slice(0, 3),
      kept: 3,
      leaderEpoch: 4n,
      learner: COMMITTED.slice(0, 3),
    }
    decides({ ...situation, position: z(2, 0) }, 'SNAP', { first: null, after: z(1, 3) })
    decides({ ...situation, position: z(3, 0) }, 'SNAP', { first: null, after: z(1, 3) })
  },

  'the decision is also correct in a new epoch that has no transactions yet'() {
    const situation = { committed: COMMITTED.slice(0, 3), leaderEpoch: 2n }
    const position = z(2, 0)
    for (const kept of [1, 3]) {
      decides(
        { ...situation, kept, learner: COMMITTED.slice(0, 3) },
        'DIFF',
        { first: null, after: z(1, 3) },
        position,
      )
    }
    decides(
      { ...situation, kept: 3, learner: COMMITTED.slice(0, 2) },
      'DIFF',
      { first: z(1, 3), after: z(1, 3) },
      position,
    )
    decides(
      { ...situation, kept: 3, learner: [...COMMITTED.slice(0, 3), z(1, 4)] },
      'TRUNC',
      { first: null, after: z(1, 3) },
      position,
    )
  },

  'the leader uses its log files for transactions that are too old to be in committedLog'() {
    for (const kept of [1, 3]) {
      const min = COMMITTED[COMMITTED.length - kept] as Zxid
      for (let length = 1; length < COMMITTED.length - kept; length++) {
        const learner = COMMITTED.slice(0, length)
        const end = learner.at(-1) as Zxid
        for (const logFrom of [0n, z(1, 1), end]) readsLog({ kept, learner, logFrom }, min)
        decides({ kept, learner, logFrom: end + 1n }, 'SNAP', { first: null, after: z(2, 3) })
      }
    }
    readsLog({ kept: 0, learner: COMMITTED.slice(0, 2), logFrom: 0n }, z(2, 3))

    decides({ kept: 6, learner: COMMITTED.slice(0, 4), logFrom: 0n }, 'DIFF', {
      first: z(2, 2),
      after: z(2, 3),
    })
    decides({ kept: 6, learner: [...COMMITTED.slice(0, 3), z(1, 4)], logFrom: 0n }, 'SNAP', {
      first: null,
      after: z(2, 3),
    })

    const begun = {
      committed: COMMITTED.slice(0, 3),
      leaderEpoch: 2n,
      kept: 0,
      learner: COMMITTED.slice(0, 2),
      logFrom: 0n,
    }
    decides(begun, 'SNAP', { first: null, after: z(2, 0) }, z(2, 0))
  },

  'if committedLog is empty, the learner’s log is compared with the leader’s database'() {
    decides({ kept: 0, learner: COMMITTED.slice(0, 4) }, 'SNAP', { first: null, after: z(2, 3) })
    decides({ kept: 0, learner: [...COMMITTED, z(2, 9)], leaderEpoch: 3n }, 'TRUNC', {
      first: null,
      after: z(2, 3),
    })
  },

  'in every small test case, the learner ends up with the leader’s history'() {
    for (const situation of worlds()) {
      const decision = decide(situation)
      const result = historyAfter(situation, decision)
      const wanted = shorten([
        ...situation.committed,
        ...situation.outstanding.filter(
          (zxid) => decision.kind !== 'LOG' && zxid <= decision.continueAfter,
        ),
      ])
      same(
        result,
        wanted,
        {
          given: draw(situation),
          because: `the leader decided: ${formatDecision(decision, situation)}`,
        },
        (history) => history,
      )
    }
  },
}

const WHY = {
  DIFF: 'the learner has nothing to undo, and committedLog contains all the missing transactions',
  TRUNC: 'the learner has transactions after this zxid, but they were never committed',
  SNAP: 'the leader cannot tell from committedLog how the learner’s history differs from its own',
} as const

/** Expects this decision. By default, the leader is in epoch 2 and has two epochs of history. */
function decides(
  given: Partial<Situation>,
  kind: HistoryAtHand['kind'],
  { first, after }: { first: Zxid | null; after: Zxid },
  processed?: Zxid,
): void {
  const learner = given.learner ?? COMMITTED
  const situation: Situation = {
    committed: COMMITTED,
    kept: 6,
    outstanding: [],
    leaderEpoch: 2n,
    learner,
    position: learner.at(-1) ?? 0n,
    logFrom: null,
    ...given,
  }
  const decision = decide(situation, processed)

  const { size } = logOf(situation)
  const index =
    first === null
      ? size
      : situation.committed.slice(situation.committed.length - size).indexOf(first)
  const expected = {
    kind,
    zxid: kind === 'DIFF' && decision.kind === 'DIFF' ? decision.zxid : after,
    from: index,
    continueAfter: after,
  }

  same<SyncDecision>(decision, expected, { given: draw(situation), because: WHY[kind] }, (answer) =>
    formatDecision(answer, situation),
  )
}

/** Expects the decision to read the log files up to this zxid. */
function readsLog(
  given: Partial<Situation> & { readonly learner: readonly Zxid[] },
  upTo: Zxid,
): void {
  const situation: Situation = {
    committed: COMMITTED,
    kept: 6,
    outstanding: [],
    leaderEpoch: 2n,
    position: given.learner.at(-1) ?? 0n,
    logFrom: null,
    ...given,
  }
  const because =
    'the log files contain all the missing transactions, so the learner does not need a snapshot'
  same<SyncDecision>(
    decide(situation),
    { kind: 'LOG', upTo },
    { given: draw(situation), because },
    (answer) => formatDecision(answer, situation),
  )
}

function decide(situation: Situation, processed = situation.committed.at(-1) ?? 0n): SyncDecision {
  const lastProposed =
    situation.outstanding.at(-1) ??
    situation.committed.filter((zxid) => zxid >> 32n === situation.leaderEpoch).at(-1) ??
    situation.leaderEpoch << 32n
  return decideSync({
    peerLastZxid: situation.position,
    lastProcessed: processed,
    lastProposed,
    committedLog: logOf(situation),
    logFrom: situation.logFrom,
  })
}

function logOf({ committed, kept }: Situation): CommittedLog {
  const log = new CommittedLog()
  for (const zxid of committed.slice(committed.length - kept))
    log.add({ zxid, bytes: utf8(formatId(zxid)) })
  return log
}

/** The learner's history after it has carried out the decision. */
function historyAfter(situation: Situation, decision: SyncDecision): string[] {
  const { committed, learner, position: before } = situation
  if (decision.kind === 'LOG') {
    const read = [...learner, ...committed.filter((one) => one > before && one <= decision.upTo)]
    const next = { ...situation, learner: read, position: decision.upTo, logFrom: null }
    return historyAfter(next, decide(next))
  }

  const { kind, zxid, from, continueAfter } = decision
  const log = logOf(situation)
  let start = learner
  if (kind === 'SNAP') start = committed.filter((one) => one <= zxid)
  if (kind === 'TRUNC') start = learner.filter((one) => one <= zxid)
  const sent = Array.from({ length: Math.max(log.size - from, 0) }, (_, i) => log.at(from + i).zxid)
  const end = [...start, ...sent]

  const position = end.at(-1) ?? 0n
  const isStart = (one: Zxid) => one % 0x100000000n === 0n
  if (position !== continueAfter && !isStart(continueAfter)) {
    throw new WrongAnswer(
      `the learner continues after ${formatId(position)}, which is now the last zxid in its log`,
      `it continues after ${formatId(continueAfter)}`,
      { given: draw(situation) },
    )
  }
  return shorten(end)
}

type Leader = Pick<Situation, 'committed' | 'kept' | 'outstanding' | 'leaderEpoch'>
type Learner = Omit<Situation, keyof Leader>

function* worlds(): IterableIterator<Situation> {
  for (const leader of leaders()) {
    for (const learner of learnersOf(leader)) yield { ...leader, ...learner }
  }
}

/** A leader for every prefix of the history, in the epoch of its last commit or in a later one. */
function* leaders(): IterableIterator<Leader> {
  for (let length = 1; length <= COMMITTED.length; length++) {
    const committed = COMMITTED.slice(0, length)
    const last = committed.at(-1) as Zxid
    const lastEpoch = last >> 32n

    for (let kept = 0; kept <= length; kept++) {
      for (const leaderEpoch of [lastEpoch, lastEpoch + 2n]) {
        const base = leaderEpoch === lastEpoch ? last : makeZxid(leaderEpoch, 0n)
        for (const outstanding of [[], [base + 1n], [base + 1n, base + 2n]]) {
          yield { committed, kept, outstanding, leaderEpoch }
        }
      }
    }
  }
}

/** Learners with every prefix of the leader's history. Some also have an uncommitted proposal. */
function* learnersOf(leader: Leader): IterableIterator<Learner> {
  const { committed, outstanding } = leader
  for (let length = 0; length <= committed.length; length++) {
    const prefix = committed.slice(0, length)
    for (const logFrom of [null, 0n, z(1, 2)]) yield learnerWith(prefix, logFrom)
    for (const zxid of lostProposalsAfter(prefix, leader)) yield learnerWith([...prefix, zxid])
  }

  const [proposal] = outstanding
  if (proposal !== undefined) yield learnerWith([...committed, proposal])
}

function learnerWith(log: readonly Zxid[], logFrom: Zxid | null = null): Learner {
  return { learner: log, position: log.at(-1) ?? 0n, logFrom }
}

/** The proposals of earlier leaders that could follow `prefix`, and that this leader lacks. */
function lostProposalsAfter(prefix: readonly Zxid[], leader: Leader): Zxid[] {
  const { committed, outstanding, leaderEpoch } = leader
  const end = prefix.at(-1) ?? 0n
  const candidates = [end + 1n]
  // A learner with a transaction of a later epoch was synchronized in that epoch, so it has all
  // earlier ones.
  if (prefix.length === committed.length) candidates.push(makeZxid((end >> 32n) + 1n, 1n))

  const isOfEarlierLeader = (zxid: Zxid) => zxid > 1n && zxid >> 32n < leaderEpoch
  const known = [...committed, ...outstanding]
  return candidates.filter((zxid) => isOfEarlierLeader(zxid) && !known.includes(zxid))
}

function shorten(history: readonly Zxid[]): string[] {
  return [history.map(formatId).join(' ') || 'nothing']
}

function draw(situation: Situation): string[] {
  const { committed, kept, outstanding, learner, position } = situation
  const columns = [...new Set([...committed, ...outstanding, ...learner])].sort(ascending)
  const cells = (mark: (zxid: Zxid) => string) =>
    columns.map((zxid) => mark(zxid).padEnd(12)).join('')
  const window = new Set(committed.slice(committed.length - kept))
  const ofLeader = (zxid: Zxid) => {
    if (window.has(zxid)) return '■'
    if (committed.includes(zxid)) return '□'
    return outstanding.includes(zxid) ? 'proposed' : '·'
  }

  return [
    `the leader is in epoch ${situation.leaderEpoch}`,
    situation.logFrom === null
      ? 'the leader’s log files cannot be used'
      : `the leader’s log files go back to ${formatId(situation.logFrom)}`,
    'in the leader’s row, ■ is a transaction in committedLog, and □ is an older transaction',
    `          ${columns.map((zxid) => formatId(zxid).padEnd(12)).join('')}`.trimEnd(),
    `leader    ${cells(ofLeader)}`.trimEnd(),
    `learner   ${cells((zxid) => (learner.includes(zxid) ? '■' : '·'))} ends at ` +
      `${formatId(position)}`,
  ]
}

function formatDecision(decision: SyncDecision, situation: Situation): string {
  if (decision.kind === 'LOG') return `LOG: read the log files up to ${formatId(decision.upTo)}`
  const { kind, zxid, from, continueAfter } = decision
  const log = logOf(situation)
  let first = ''
  if (from < log.size && from >= 0) {
    first = `, then the transactions from ${formatId(log.at(from).zxid)} onwards`
  } else if (from !== log.size) {
    first = `, then the transactions from index ${from} onwards, but committedLog has no such index`
  }

  return (
    `${kind}${kind === 'DIFF' ? '' : `(${formatId(zxid)})`}${first}; ` +
    `the learner continues after ${formatId(continueAfter)}`
  )
}
