import type { Sid } from '../../src/kernel/index.ts'
import { type AcceptorState, createAcceptor, stepAcceptor } from '../../src/paxos/acceptor.ts'
import { type Ballot, compareBallots, formatBallot } from '../../src/paxos/ballot.ts'
import type { PaxosEffect, PaxosEvent, PaxosMessage, PaxosRecord } from '../../src/paxos/events.ts'
import { combinations, same } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

const PROPOSER: Sid = 7n
const NOW = { elapsed: 0, wall: 0 }
const BALLOTS: readonly Ballot[] = Array.from(
  combinations([1, 2], [1n, 2n]),
  ([round, proposer]) => ({ round, proposer }),
)

/** A message to the acceptor, in short notation. */
type Received =
  | readonly ['prepare', ballot: Ballot]
  | readonly ['accept', ballot: Ballot, slot: number, value: string]

export const checks: Checks = {
  'an acceptor promises a ballot only if that ballot is higher than any it has promised before'() {
    for (const [first, second] of combinations(BALLOTS, BALLOTS)) {
      const expected =
        compareBallots(second, first) > 0
          ? `has promised ${formatBallot(second)}; has accepted nothing`
          : `refuses, because it has promised ${formatBallot(first)}`
      const because = 'after an acceptor has promised a ballot, it may promise only higher ballots'
      answers([['prepare', first]], ['prepare', second], expected, because)
    }
    answers(
      [],
      ['prepare', ballot(1, 1n)],
      'has promised 1.1; has accepted nothing',
      'this acceptor has not promised anything yet',
    )
  },

  'an acceptor accepts any proposal whose ballot is at least as high as the promised ballot'() {
    for (const [promised, proposed] of combinations(BALLOTS, BALLOTS)) {
      if (compareBallots(proposed, promised) < 0) continue
      const because =
        compareBallots(proposed, promised) === 0
          ? 'this is the usual case: the acceptors promise a ballot, ' +
            'and then the proposer uses that ballot for its proposal'
          : 'a quorum of other acceptors has promised this ballot, ' +
            'even though this acceptor missed the prepare message'
      answers(
        [['prepare', promised]],
        ['accept', proposed, 1, 'Ada'],
        `accepts Ada as decree 1 under ${formatBallot(proposed)}`,
        because,
      )
    }
    answers(
      [],
      ['accept', ballot(1, 1n), 1, 'Ada'],
      'accepts Ada as decree 1 under 1.1',
      'this acceptor has not promised anything yet',
    )
  },

  'an acceptor refuses a proposal if it has promised a higher ballot'() {
    for (const [promised, proposed] of combinations(BALLOTS, BALLOTS)) {
      if (compareBallots(proposed, promised) >= 0) continue
      const because =
        'this acceptor told another proposer that it had accepted nothing, ' +
        'and that proposer relies on this answer'
      answers(
        [['prepare', promised]],
        ['accept', proposed, 1, 'Ada'],
        `refuses, because it has promised ${formatBallot(promised)}`,
        because,
      )
    }
  },

  'accepting a proposal also counts as promising its ballot'() {
    const before: Received[] = [['accept', ballot(2, 1n), 1, 'Ada']]
    answers(
      before,
      ['prepare', ballot(1, 2n)],
      'refuses, because it has promised 2.1',
      'this acceptor has already accepted a value under ballot 2.1, which is higher than 1.2',
    )
    answers(
      before,
      ['accept', ballot(1, 2n), 1, 'Ben'],
      'refuses, because it has promised 2.1',
      'Ada may already have been chosen under 2.1',
    )
    answers(
      before,
      ['accept', ballot(1, 2n), 2, 'Ben'],
      'refuses, because it has promised 2.1',
      'a promise holds for all decrees',
    )
  },

  'when an acceptor makes a promise, it reports its last accepted proposal for each decree'() {
    const ada: Received = ['accept', ballot(1, 1n), 1, 'Ada']
    const ben: Received = ['accept', ballot(2, 1n), 1, 'Ben']
    const cleo: Received = ['accept', ballot(1, 2n), 2, 'Cleo']
    const next: Received = ['prepare', ballot(3, 1n)]

    answers(
      [ada],
      next,
      'has promised 3.1; has accepted Ada as decree 1 under 1.1',
      'this acceptor has accepted Ada',
    )
    answers(
      [ada, ben],
      next,
      'has promised 3.1; has accepted Ben as decree 1 under 2.1',
      'Ben was proposed under ballot 2.1, which proves that Ada was not chosen under ballot 1.1',
    )
    answers(
      [ada, cleo],
      next,
      'has promised 3.1; has accepted Ada as decree 1 under 1.1 and Cleo as decree 2 under 1.2',
      'each decree is decided separately',
    )
    answers(
      [ada, ['prepare', ballot(2, 1n)]],
      next,
      'has promised 3.1; has accepted Ada as decree 1 under 1.1',
      'a later promise does not undo what was accepted',
    )
  },

  'an acceptor holds back each answer until the necessary records are on disk'() {
    const state = acceptor()
    const given =
      'an acceptor writes two records: one to promise ballot 1.1, ' +
      'and one to accept Ada under that ballot'
    const sent = [
      ...deliver(state, ['prepare', ballot(1, 1n)]),
      ...deliver(state, ['accept', ballot(1, 1n), 1, 'Ada']),
    ]

    same(sends(sent), [], {
      given: `${given}; nothing is on the disk yet`,
      because: 'if the power failed now, the acceptor would forget what it had promised',
    })
    same(flushed(state, 0), [], {
      given: `${given}; the disk reports that no record has been written yet`,
    })

    same(flushed(state, 1), ['to server 7: has promised 1.1; has accepted nothing'], {
      given: `${given}; the disk reports that the first record has been written`,
    })
    same(
      flushed(state, 2),
      [
        'to server 8: accepts Ada as decree 1 under 1.1',
        'to server 9: accepts Ada as decree 1 under 1.1',
      ],
      {
        given: `${given}; the first record was already on the disk, and now the second is too`,
        because: 'the acceptor must tell both learners (servers 8 and 9) what it has accepted',
      },
    )
    same(flushed(state, 2), [], {
      given: `${given}; the disk reports again that both records have been written`,
      because: 'these answers have already been sent',
    })

    const other = acceptor()
    for (const received of [
      ['prepare', ballot(1, 1n)],
      ['accept', ballot(1, 1n), 1, 'Ada'],
    ] as const)
      deliver(other, received)
    same(flushed(other, 2).length, 3, {
      given:
        `${given}; both records reach the disk at the same time; ` +
        'how many messages does the acceptor send?',
    })
  },

  'after a restart, an acceptor remembers everything'() {
    for (const [a, b, last] of combinations(BALLOTS, BALLOTS, BALLOTS)) {
      const state = acceptor()
      const steps: Received[] = [
        ['prepare', a],
        ['accept', b, 1, 'Ada'],
      ]
      const log = steps.flatMap((received) => records(deliver(state, received)))
      flushed(state, log.length)
      const back = createAcceptor(state.options, log)
      const question: Received = ['prepare', last]
      const expected = answerOf(state, question)
      const given = [
        'an acceptor gets these messages:',
        ...steps.map(draw),
        `then it loses power, restarts from its log, and gets one more message: ${draw(question)}`,
      ]
      same(answerOf(back, question), expected, {
        given,
        because: 'an acceptor must keep its promises even after a restart',
      })
    }
  },
}

function ballot(round: number, proposer: Sid): Ballot {
  return { round, proposer }
}

function acceptor(): AcceptorState {
  return createAcceptor({ myid: 1n, learners: [8n, 9n] })
}

/** Expects this reply from an acceptor that has already processed and persisted `before`. */
function answers(
  before: readonly Received[],
  question: Received,
  expected: string,
  because: string,
): void {
  const state = acceptor()
  for (const received of before) answerOf(state, received)
  const given = [
    ...before.map((received, i) => `${i + 1}. ${draw(received)}`),
    `${before.length + 1}. ${draw(question)}: how does the acceptor answer?`,
  ]
  same(answerOf(state, question), expected, { given, because })
}

/** The acceptor's replies once its writes are durable, including old replies that it repeats. */
function answerOf(state: AcceptorState, received: Received): string {
  const effects = [
    ...deliver(state, received),
    ...stepAcceptor(state, { kind: 'flushed', count: state.written }, NOW),
  ]
  const said = new Set(
    effects.flatMap((effect) => (effect.kind === 'send' ? [describe(effect.message)] : [])),
  )
  return [...said].join('; then ') || 'nothing'
}

function deliver(state: AcceptorState, received: Received): readonly PaxosEffect[] {
  const [kind, one, slot = 1, value = ''] = received
  const message: PaxosMessage =
    kind === 'prepare' ? { kind, ballot: one, from: 1 } : { kind, ballot: one, slot, value }
  const event: PaxosEvent = { kind: 'message', from: PROPOSER, message }
  return stepAcceptor(state, event, NOW)
}

function flushed(state: AcceptorState, count: number): string[] {
  return sends(stepAcceptor(state, { kind: 'flushed', count }, NOW))
}

function sends(effects: readonly PaxosEffect[]): string[] {
  return effects.flatMap((effect) =>
    effect.kind === 'send' ? [`to server ${effect.to}: ${describe(effect.message)}`] : [],
  )
}

function records(effects: readonly PaxosEffect[]): PaxosRecord[] {
  return effects.flatMap((effect) => (effect.kind === 'append' ? [effect.record] : []))
}

function describe(message: PaxosMessage): string {
  if (message.kind === 'reject')
    return `refuses, because it has promised ${formatBallot(message.promised)}`
  if (message.kind === 'accepted') {
    return (
      `accepts ${message.value} as decree ${message.slot} ` +
      `under ${formatBallot(message.ballot)}`
    )
  }
  if (message.kind !== 'promise') return message.kind
  const accepted = [...message.accepted].map(
    ([slot, proposal]) =>
      `${proposal.value} as decree ${slot} under ${formatBallot(proposal.ballot)}`,
  )
  return (
    `has promised ${formatBallot(message.ballot)}; ` +
    `${accepted.length === 0 ? 'has accepted nothing' : `has accepted ${accepted.join(' and ')}`}`
  )
}

function draw([kind, one, slot = 1, value = '']: Received): string {
  return kind === 'prepare'
    ? `prepare ${formatBallot(one)}`
    : `accept ${value} as decree ${slot} under ${formatBallot(one)}`
}
