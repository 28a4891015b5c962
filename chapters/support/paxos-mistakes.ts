/**
 * Classic mistakes in implementations of Paxos. The machines stay unchanged: a mistake rewrites a
 * role's events, its effects, its disk, or the quorum rule.
 */
import { note } from '../../src/kernel/index.ts'
import {
  type Ballot,
  compareBallots,
  type LeaderEvent,
  type PaxosEffect,
  type PaxosMessage,
  type Value,
} from '../../src/paxos/index.ts'
import { naiveQuorum } from './naive-quorums.ts'
import type { Mistake, PaxosServer } from './paxos-world.ts'

/** Each under the name by which chapters and tests call it. */
export const MISTAKES = {
  'most-frequent': {
    belief: 'The proposer takes the value that most acceptors reported.',
    after: (server, _role, effects) =>
      effects.map((effect) => withValue(effect, mostFrequent(server))),
  },
  'strictly-greater': {
    belief: 'An acceptor accepts only a ballot that is greater than any that it has promised.',
    before: ({ acceptor }, _role, event) =>
      isFor(event, 'accept') && compareBallots(event.message.ballot, acceptor.promised) === 0
        ? null
        : event,
  },
  'own-value': {
    belief: 'A proposer that has the promises of a quorum may propose any value.',
    before: (_server, _role, event) =>
      isFor(event, 'promise')
        ? { ...event, message: { ...event.message, accepted: new Map() } }
        : event,
  },
  'promise-ignored': {
    belief:
      'A promise only rules out other promises. An acceptor may always accept what is proposed.',
    before: (server, _role, event) => {
      if (isFor(event, 'accept')) server.acceptor.promised = null
      return event
    },
  },
  'promise-forgotten': {
    belief: 'Only what was accepted needs to be on the disk.',
    forgets: ({ kind }) => kind === 'promised',
  },
  'acceptance-forgotten': {
    belief: 'The others have the value too, so one disk does not matter.',
    forgets: ({ kind }) => kind === 'accepted',
  },
  'ballot-forgotten': {
    belief: 'A proposer has nothing to remember: after a crash it starts again with round 1.',
    forgets: ({ kind }) => kind === 'tried',
  },
  'values-counted': {
    belief: 'A value is chosen when a quorum has accepted it, no matter under which ballots.',
    before: (_server, _role, event) =>
      isFor(event, 'accepted') ? { ...event, message: byValue(event.message) } : event,
  },
  half: {
    belief: 'Half of the servers are enough.',
    verifier: (sids) => naiveQuorum('half', sids),
  },
} satisfies Readonly<Record<string, Mistake>>

export type MistakeName = keyof typeof MISTAKES

type MessageEvent<Kind> = LeaderEvent & {
  readonly kind: 'message'
  readonly message: PaxosMessage & { readonly kind: Kind }
}

/** Whether this is a message of a kind. */
function isFor<Kind extends PaxosMessage['kind']>(
  event: LeaderEvent,
  kind: Kind,
): event is MessageEvent<Kind> {
  return event.kind === 'message' && event.message.kind === kind
}

function withValue(effect: PaxosEffect, value: Value | null): PaxosEffect {
  if (effect.kind === 'note' && effect.name === 'value-proposed' && value !== null) {
    return note(
      effect.name,
      `It proposes ${value}, the value that most of the promises report.`,
      'a mistake',
    )
  }
  if (effect.kind !== 'send' || effect.message.kind !== 'accept' || value === null) return effect
  return { ...effect, message: { ...effect.message, value } }
}

/**
 * The value that most promises report (the first one in a tie), or null if none reports a value.
 */
export function mostFrequent({ proposer }: Pick<PaxosServer, 'proposer'>): Value | null {
  const counts = new Map<Value, number>()
  for (const accepted of proposer.promises.values())
    for (const { value } of accepted.values()) counts.set(value, (counts.get(value) ?? 0) + 1)
  return (
    [...counts].reduce<[Value, number] | null>(
      (most, one) => (most === null || one[1] > most[1] ? one : most),
      null,
    )?.[0] ?? null
  )
}

/** Gives each value one ballot number, so that acceptances of different ballots add up. */
function byValue<Message extends PaxosMessage & { readonly value: Value }>(
  message: Message,
): Message {
  const ballot: Ballot = {
    round: [...message.value].reduce((sum, letter) => sum * 31 + letter.charCodeAt(0), 0),
    proposer: 0n,
  }
  return { ...message, ballot }
}
