import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const PROMISE = 'return compareBallots(ballot, promised) > 0'
const ACCEPT = 'return compareBallots(ballot, promised) >= 0'
const PROMISED = 'state.promised = record.ballot'
const STORE =
  "if (record.kind === 'accepted') state.accepted.set(record.slot, { ballot: record.ballot, " +
  'value: record.value })'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'promises-by-round',
    tempts:
      'The round looks like the whole ballot number. But two proposers can use the same round.',
    caughtBy:
      'an acceptor promises a ballot only if that ballot is higher than any it has promised before',
    edits: [[PROMISE, 'return promised === null || ballot.round > promised.round']],
  },
  {
    name: 'promises-the-same-again',
    tempts: '"Not lower" sounds like the right rule for both promising and accepting.',
    caughtBy:
      'an acceptor promises a ballot only if that ballot is higher than any it has promised before',
    edits: [[PROMISE, ACCEPT]],
  },
  {
    name: 'accepts-only-what-it-promised',
    tempts:
      'The acceptor has promised only ballot 1. But a quorum of others may have promised ' +
      'ballot 2, and the proposer may need this acceptor.',
    caughtBy:
      'an acceptor accepts any proposal whose ballot is at least as high as the promised ballot',
    edits: [[ACCEPT, 'return promised === null || compareBallots(ballot, promised) === 0']],
  },
  {
    name: 'accepts-above-only',
    tempts:
      'It is tempting to reuse the rule for promises. ' +
      'But then the acceptor refuses the ballot that it has promised.',
    caughtBy:
      'an acceptor accepts any proposal whose ballot is at least as high as the promised ballot',
    edits: [[ACCEPT, PROMISE]],
  },
  {
    name: 'free-until-it-has-accepted',
    tempts:
      'An acceptor that has accepted nothing seems free to accept the first proposal. ' +
      'But it may have promised a higher ballot.',
    caughtBy: 'an acceptor refuses a proposal if it has promised a higher ballot',
    edits: [
      [
        'export function mayAccept({ promised }: AcceptorMemory, ballot: Ballot)',
        'export function mayAccept({ promised, accepted }: AcceptorMemory, ballot: Ballot)',
      ],
      [ACCEPT, 'return accepted.size === 0 || compareBallots(ballot, promised) >= 0'],
    ],
  },
  {
    name: 'accepting-is-no-promise',
    tempts:
      'It seems that only a prepare message asks for a promise. ' +
      'But accepting a ballot also rules out all lower ones.',
    caughtBy: 'accepting a proposal also counts as promising its ballot',
    edits: [[PROMISED, "if (record.kind === 'promised') state.promised = record.ballot"]],
  },
  {
    name: 'the-first-acceptance-stays',
    tempts:
      '"Accepted" sounds final. But an accepted value may not have been chosen, ' +
      'and a higher ballot always carries any chosen value.',
    caughtBy:
      'when an acceptor makes a promise, it reports its last accepted proposal for each decree',
    edits: [
      [STORE, STORE.replace("'accepted')", "'accepted' && !state.accepted.has(record.slot))")],
    ],
  },
  {
    name: 'one-decree-at-a-time',
    tempts: 'The last acceptance is all that single-decree Paxos asks for. A log has many decrees.',
    caughtBy:
      'when an acceptor makes a promise, it reports its last accepted proposal for each decree',
    edits: [[STORE, `if (record.kind === 'accepted') state.accepted.clear()\n  ${STORE}`]],
  },
  {
    name: 'a-promise-wipes-the-slate',
    tempts:
      'A new ballot looks like a fresh start. ' +
      'But the next proposer must learn what was accepted before.',
    caughtBy:
      'when an acceptor makes a promise, it reports its last accepted proposal for each decree',
    edits: [[STORE, `if (record.kind === 'promised') state.accepted.clear()\n  ${STORE}`]],
  },
  {
    name: 'one-flush-frees-all',
    tempts:
      'A report from the disk seems to cover all the records. ' +
      'That is true only if one record is written at a time.',
    caughtBy: 'an acceptor holds back each answer until the necessary records are on disk',
    edits: [
      [
        'const ready = unsaid.splice(0, unsaid.filter(({ after }) => after <= count).length)',
        'const ready = count > 0 ? unsaid.splice(0) : []',
      ],
    ],
  },
  {
    name: 'says-it-again',
    tempts:
      'It is easy to find the ready answers but forget to remove them. ' +
      'They are then sent again after each flush.',
    caughtBy: 'an acceptor holds back each answer until the necessary records are on disk',
    edits: [
      [
        'const ready = unsaid.splice(0, unsaid.filter(({ after }) => after <= count).length)',
        'const ready = unsaid.filter(({ after }) => after <= count)',
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'the-contrary',
    how: 'Both rules are written as reasons to refuse, and the messages are sent one by one.',
    bodies: {
      mayPromise: 'return !(compareBallots(promised, ballot) >= 0)',
      mayAccept: 'return !(compareBallots(promised, ballot) > 0)',
      onFlushed: `
        const out: PaxosEffect[] = []
        while ((state.unsaid[0]?.after ?? Infinity) <= count) {
          const said = state.unsaid.shift()
          for (const to of said?.to ?? [])
            out.push({ kind: 'send', to, message: said?.message as PaxosMessage })
        }
        return out`,
    },
  },
  {
    name: 'round-by-round',
    how:
      'It compares round and proposer separately. ' +
      'The promised ballot never becomes lower, even if the records come in a different order.',
    bodies: {
      mayPromise: `
        if (promised === null) return true
        return ballot.round === promised.round
          ? ballot.proposer > promised.proposer
          : ballot.round > promised.round`,
      mayAccept: `
        if (promised === null) return true
        return ballot.round === promised.round
          ? ballot.proposer >= promised.proposer
          : ballot.round > promised.round`,
      remember: `
        const { ballot } = record
        if (compareBallots(ballot, state.promised) >= 0) state.promised = ballot
        if (record.kind !== 'accepted') return
        const { slot, value } = record
        state.accepted.set(slot, { ballot, value })`,
    },
  },
]

export const equivalent = {
  "record.kind === 'accepted' → true":
    'A promise has no decree, and an entry without a decree is never reported.',
}
