/** The messages of Paxos, and the events and effects of its machines. */
import type { Millis, Note, Sid } from '../kernel/index.ts'
import type { Ballot } from './ballot.ts'

/** The thing to agree on. Paxos never looks inside it. */
export type Value = string

/**
 * The number of a decree, from 1. Single-decree Paxos has only slot 1. A log has one slot per
 * entry.
 */
export type Slot = number

/** A value with a ballot. Acceptors accept proposals, never bare values. */
export interface Proposal {
  readonly ballot: Ballot
  readonly value: Value
}

/**
 * | message | from, to | means |
 * |---|---|---|
 * | prepare | proposer to acceptors | phase 1a: accept no lower ballot, from this decree on |
 * | promise | acceptor to proposer | phase 1b: promised; this is what I have accepted so far |
 * | accept | proposer to acceptors | phase 2a: accept this value under this ballot |
 * | accepted | acceptor to learners | phase 2b: accepted |
 * | reject | acceptor to proposer | I have promised a higher ballot |
 */
export type PaxosMessage =
  | { readonly kind: 'prepare'; readonly ballot: Ballot; readonly from: Slot }
  | {
      readonly kind: 'promise'
      readonly ballot: Ballot
      readonly accepted: ReadonlyMap<Slot, Proposal>
    }
  | { readonly kind: 'accept'; readonly ballot: Ballot; readonly slot: Slot; readonly value: Value }
  | {
      readonly kind: 'accepted'
      readonly ballot: Ballot
      readonly slot: Slot
      readonly value: Value
    }
  | { readonly kind: 'reject'; readonly ballot: Ballot; readonly promised: Ballot }

/**
 * A record that must be durable before any message that depends on it is sent. Each role has its
 * own log.
 */
export type PaxosRecord =
  /** An acceptor's promise. */
  | { readonly kind: 'promised'; readonly ballot: Ballot }
  /** An acceptor's acceptance, which is a promise too. */
  | {
      readonly kind: 'accepted'
      readonly ballot: Ballot
      readonly slot: Slot
      readonly value: Value
    }
  /** A proposer's ballot: it may have been sent, so it may not be used again. */
  | { readonly kind: 'tried'; readonly ballot: Ballot }

/** The events of every role. */
export type PaxosEvent =
  | { readonly kind: 'message'; readonly from: Sid; readonly message: PaxosMessage }
  /** The first `count` records of this role's log are durable. */
  | { readonly kind: 'flushed'; readonly count: number }

/** The events of proposers and leaders. */
export type ProposerEvent =
  | PaxosEvent
  /** Try to get this value chosen. */
  | { readonly kind: 'propose'; readonly value: Value }
  /** This server's learner has learned a decree. */
  | { readonly kind: 'chosen'; readonly slot: Slot; readonly value: Value }
  /** The last attempt has timed out. */
  | { readonly kind: 'timeout'; readonly timer: 'retry' }

/** `lead` makes a server try to become the leader. */
export type LeaderEvent = ProposerEvent | { readonly kind: 'lead' }

/** The effects of every role. */
export type PaxosEffect =
  /** A server also sends messages to itself, through the host. */
  | { readonly kind: 'send'; readonly to: Sid; readonly message: PaxosMessage }
  /** Write this at the end of this role's log; answered by `flushed`. */
  | { readonly kind: 'append'; readonly record: PaxosRecord }
  /** A learner has learned a decree. */
  | { readonly kind: 'chosen'; readonly slot: Slot; readonly value: Value }
  /** This decree and all earlier ones are known, so the state machine may apply it. */
  | { readonly kind: 'deliver'; readonly slot: Slot; readonly value: Value }
  | { readonly kind: 'setTimer'; readonly timer: 'retry'; readonly delay: Millis }
  | { readonly kind: 'cancelTimer'; readonly timer: 'retry' }
  | Note
