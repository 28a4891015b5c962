import { makeZxid, type Prng, utf8, type Zxid } from '../../src/kernel/index.ts'
import type { LearnerEffect } from '../../src/zab/events.ts'
import { ackFlushed, onServingPacket } from '../../src/zab/learner-broadcast.ts'
import { createLearner, type LearnerState } from '../../src/zab/learner-state.ts'
import { quorumPacket } from '../../src/zab/packets.ts'
import { same } from '../support/check.ts'
import { type Deviation, noSequenceFails } from '../support/check-sequences.ts'
import type { Checks } from '../support/exercise.ts'

/** `durable` is the disk, the others are packets. */
type Op = readonly [kind: 'PROPOSAL' | 'COMMIT' | 'INFORM' | 'durable', zxid: Zxid]

const z = (counter: number, epoch = 1): Zxid => makeZxid(BigInt(epoch), BigInt(counter))
const PROPOSED: readonly Op[] = [
  ['PROPOSAL', z(1)],
  ['PROPOSAL', z(2)],
  ['PROPOSAL', z(3)],
]

export const checks: Checks = {
  'when a proposal arrives, the follower writes it to its log, but does not acknowledge it yet'() {
    does(
      PROPOSED.slice(0, 1),
      ['append 1.1'],
      'the proposal has been passed to the log, but it is not on disk yet',
    )
    does(
      PROPOSED,
      ['append 1.1', 'append 1.2', 'append 1.3'],
      'the proposals have been passed to the log, but they are not on disk yet',
    )
  },

  'once transactions are on disk, the follower acknowledges them one by one, in order'() {
    const appended = ['append 1.1', 'append 1.2', 'append 1.3']
    does(
      [...PROPOSED, ['durable', z(1)]],
      [...appended, 'ACK 1.1'],
      'only the first transaction is on disk',
    )
    does(
      [...PROPOSED, ['durable', z(3)]],
      [...appended, 'ACK 1.1', 'ACK 1.2', 'ACK 1.3'],
      'one flush has written all three transactions, ' +
        'but the leader needs an acknowledgement for each one',
    )
    does(
      [...PROPOSED, ['durable', z(2)], ['durable', z(3)]],
      [...appended, 'ACK 1.1', 'ACK 1.2', 'ACK 1.3'],
      'the first two transactions reach the disk together, and the third follows later',
    )
    does([...PROPOSED, ['durable', z(0)]], appended, 'none of the new transactions is on disk yet')
  },

  'each transaction is acknowledged only once'() {
    does(
      [...PROPOSED.slice(0, 1), ['durable', z(1)], ['durable', z(1)]],
      ['append 1.1', 'ACK 1.1'],
      'the disk reports the same transaction twice',
    )
  },

  'a follower commits a transaction without waiting for its own disk'() {
    does(
      [...PROPOSED.slice(0, 2), ['COMMIT', z(1)]],
      ['append 1.1', 'append 1.2', 'commit 1.1'],
      'a quorum has the transaction on disk, ' +
        'and this server does not have to be part of that quorum',
    )
    does(
      [...PROPOSED.slice(0, 2), ['durable', z(2)], ['COMMIT', z(1)], ['COMMIT', z(2)]],
      ['append 1.1', 'append 1.2', 'ACK 1.1', 'ACK 1.2', 'commit 1.1', 'commit 1.2'],
      'the COMMIT may also arrive long after the acknowledgement',
    )
  },

  'even if a transaction is already committed, the follower still acknowledges it'() {
    does(
      [...PROPOSED.slice(0, 1), ['COMMIT', z(1)], ['durable', z(1)]],
      ['append 1.1', 'commit 1.1', 'ACK 1.1'],
      'the leader drops a follower that does not acknowledge a proposal in time',
    )
  },

  'a follower abandons its leader if a COMMIT does not match the oldest uncommitted transaction'() {
    does(
      [...PROPOSED, ['COMMIT', z(2)]],
      ['append 1.1', 'append 1.2', 'append 1.3', 'abandon'],
      'the COMMIT for transaction 1.1 is missing, and transactions must be applied in order',
    )
    does([['COMMIT', z(1)]], ['abandon'], 'the PROPOSAL for transaction 1.1 is missing')
    does(
      [...PROPOSED.slice(0, 1), ['COMMIT', z(1)], ['COMMIT', z(1)]],
      ['append 1.1', 'commit 1.1', 'abandon'],
      'transaction 1.1 has already been committed',
    )
  },

  'a follower abandons its leader if a proposal does not directly follow the previous one'() {
    does(
      [['PROPOSAL', z(2)]],
      ['abandon'],
      'transaction 1.1 is missing, and a log must not have gaps',
    )
    does(
      [...PROPOSED.slice(0, 2), ['PROPOSAL', z(2)]],
      ['append 1.1', 'append 1.2', 'abandon'],
      'transaction 1.2 is already in the log',
    )
    does(
      [...PROPOSED.slice(0, 1), ['PROPOSAL', z(3)]],
      ['append 1.1', 'abandon'],
      'transaction 1.2 is missing',
    )
    does(
      [...PROPOSED.slice(0, 1), ['PROPOSAL', z(1, 2)]],
      ['append 1.1', 'append 2.1'],
      'every epoch starts with transaction 1',
    )
    does(
      [...PROPOSED.slice(0, 1), ['PROPOSAL', z(2, 2)]],
      ['append 1.1', 'abandon'],
      'every epoch starts with transaction 1',
    )
  },

  'a follower abandons its leader if a PROPOSAL contains no transaction'() {
    const state = follower()
    const out: LearnerEffect[] = []
    onServingPacket(state, out, quorumPacket('PROPOSAL', z(1)))
    same(out.flatMap(describe), ['abandon'], {
      given: 'the PROPOSAL for transaction 1.1 contains no data',
      because:
        'there is nothing to write to the log, but the leader is waiting for an acknowledgement',
    })
  },

  'when an observer receives an INFORM, it logs and applies the transaction, but does not acknowledge it'() {
    const given = [
      'the server is an observer',
      'the observer receives INFORMs for transactions 1.1, 1.2 and 1.4, in this order',
    ]

    const state = follower('observer')
    const out: LearnerEffect[] = []
    for (const counter of [1, 2, 4])
      onServingPacket(state, out, quorumPacket('INFORM', z(counter), utf8('txn')))
    ackFlushed(state, out, z(2))

    const expected = ['append 1.1', 'commit 1.1', 'append 1.2', 'commit 1.2', 'abandon']
    same(out.flatMap(describe), expected, {
      given,
      because: 'like a follower, an observer must not miss any transactions',
    })
  },

  'when a follower abandons its leader, it reports the uncommitted transactions in its log'() {
    const state = follower()
    const out: LearnerEffect[] = []
    for (const [kind, zxid] of [
      ...PROPOSED,
      ['COMMIT', z(1)],
      ['durable', z(3)],
      ['PROPOSAL', z(9)],
    ] as readonly Op[])
      feed(state, out, kind, zxid)
    const logged = out.flatMap((effect) =>
      effect.kind === 'abandon' ? effect.logged.map(({ zxid }) => formatZxid(zxid)) : [],
    )
    same(logged, ['1.2', '1.3'], {
      given: [
        'the follower receives PROPOSALs for transactions 1.1, 1.2 and 1.3',
        'transaction 1.1 is committed, and all three transactions reach the disk',
        'then a PROPOSAL for transaction 1.9 arrives',
        'the follower abandons its leader: which transactions does it report as uncommitted?',
      ],
      because:
        'the follower’s vote in the next election depends on everything that is on its ' +
        'disk (ZOOKEEPER-2845)',
    })
  },

  'every random sequence of packets and flushes is handled correctly'() {
    noSequenceFails({
      seeds: 80,
      length: 25,
      draw,
      play,
      format: ([kind, zxid]) =>
        kind === 'durable' ? `new transactions on disk: ${zxid}` : `${zxid} × ${kind}`,
    })
  },
}

function follower(learnerType: 'participant' | 'observer' = 'participant'): LearnerState {
  const settings = {
    myid: 2n,
    learnerType,
    configVersion: 0n,
    tickTime: 100,
    initLimit: 10,
    syncLimit: 5,
  }
  return Object.assign(createLearner(settings), {
    stage: 'SERVING' as const,
    epoch: 1n,
    received: z(0),
  })
}

function does(ops: readonly Op[], expected: readonly string[], because: string): void {
  const state = follower()
  const out: LearnerEffect[] = []
  for (const [kind, zxid] of ops) feed(state, out, kind, zxid)
  const given = ops.map(([kind, zxid], i) =>
    kind === 'durable'
      ? `${i + 1}. everything up to ${formatZxid(zxid)} is on disk`
      : `${i + 1}. ${kind} for ${formatZxid(zxid)}`,
  )
  same(out.flatMap(describe), expected, { given, because })
}

function feed(state: LearnerState, out: LearnerEffect[], kind: Op[0], zxid: Zxid): void {
  if (kind === 'durable') ackFlushed(state, out, zxid)
  else {
    onServingPacket(
      state,
      out,
      quorumPacket(kind, zxid, kind === 'COMMIT' ? null : utf8(`txn ${formatZxid(zxid)}`)),
    )
  }
}

function describe(effect: LearnerEffect): string[] {
  if (effect.kind === 'append' || effect.kind === 'commit')
    return [`${effect.kind} ${formatZxid(effect.txn.zxid)}`]
  if (effect.kind === 'send') return [`${effect.packet.kind} ${formatZxid(effect.packet.zxid)}`]
  return effect.kind === 'abandon' ? ['abandon'] : []
}

function formatZxid(zxid: Zxid): string {
  return `${zxid >> 32n}.${zxid & 0xffffffffn}`
}

/** Draws a step: some more proposals arrive, are committed, or become durable. */
function draw(random: Prng): Op {
  return [random.pick(['PROPOSAL', 'COMMIT', 'durable'] as const), BigInt(1 + random.below(3))]
}

/** Compares with a simple model of three counters. */
function play(ops: readonly Op[]): Deviation | null {
  const state = follower()
  let proposed = 0
  let committed = 0
  let durable = 0
  for (const [kind, count] of ops) {
    const out: LearnerEffect[] = []
    const expected: string[] = []
    const last = kind === 'PROPOSAL' ? proposed + Number(count) : proposed
    let begin = durable
    if (kind === 'PROPOSAL') begin = proposed
    if (kind === 'COMMIT') begin = committed
    const end = Math.min(begin + Number(count), last)

    let effect = 'ACK'
    if (kind === 'PROPOSAL') effect = 'append'
    if (kind === 'COMMIT') effect = 'commit'
    for (let number = begin + 1; number <= end; number++) {
      expected.push(`${effect} 1.${number}`)
      if (kind !== 'durable') feed(state, out, kind, z(number))
    }
    if (kind === 'durable') feed(state, out, kind, z(end))

    if (kind === 'PROPOSAL') proposed = end
    else if (kind === 'COMMIT') committed = end
    else durable = end

    const seen = out.flatMap(describe)
    if (seen.join() !== expected.join())
      return { expected: expected.join(', ') || 'nothing', seen: seen.join(', ') || 'nothing' }
  }
  return null
}
