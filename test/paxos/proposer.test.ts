/** The rules of a proposer for one decree (chapter 02). PMS is Lamport's Paxos Made Simple. */
import { describe, expect, test } from 'vitest'
import type { PaxosRecord, ProposerEvent } from '../../src/paxos/index.ts'
import { createProposer, stepProposer, valueToPropose } from '../../src/paxos/index.ts'
import { S1, S2, S3 } from '../support/sids.ts'
import { ballot, NOW, promise, reject, S1_OF_THREE, sent } from './roles.ts'

const TIMEOUT = { kind: 'timeout', timer: 'retry' } as const

function proposer({ log }: { log?: PaxosRecord[] } = {}) {
  const state = createProposer(S1_OF_THREE, log)
  return { step: (event: ProposerEvent) => stepProposer(state, event, NOW) }
}

/** s1 proposes Ada, and has asked the acceptors to promise ballot 1.1. */
function waitingForPromises() {
  const s1 = proposer()
  s1.step({ kind: 'propose', value: 'Ada' })
  s1.step({ kind: 'flushed', count: 1 })
  return s1
}

// A ballot that is used twice could carry two different values.
describe('no ballot is used twice (PMS 2.5)', () => {
  test('a proposer sends a ballot only once the ballot is on disk', () => {
    const s1 = proposer()

    expect(s1.step({ kind: 'propose', value: 'Ada' })).toEqual([
      { kind: 'append', record: { kind: 'tried', ballot: ballot('1.1') } },
      { kind: 'setTimer', timer: 'retry', delay: 100 },
    ])

    expect(s1.step({ kind: 'flushed', count: 1 })).toMatchObject([
      { kind: 'note' },
      { kind: 'send', to: S1, message: { kind: 'prepare', ballot: ballot('1.1') } },
      { kind: 'send', to: S2, message: { kind: 'prepare', ballot: ballot('1.1') } },
      { kind: 'send', to: S3, message: { kind: 'prepare', ballot: ballot('1.1') } },
    ])
  })

  test('a proposer does not take the flush of an earlier ballot for that of the present one', () => {
    const s1 = proposer()

    // The disk is so slow that the first attempt times out: 1.1 and 2.1 are both in the log.
    s1.step({ kind: 'propose', value: 'Ada' })
    s1.step(TIMEOUT)

    // Only 1.1 is on disk, and s1 has abandoned it.
    expect(s1.step({ kind: 'flushed', count: 1 })).toEqual([])

    const [prepare] = sent(s1.step({ kind: 'flushed', count: 2 }))
    expect(prepare).toMatchObject({ kind: 'prepare', ballot: ballot('2.1') })
  })

  test('a late refusal does not take a proposer back to a lower ballot', () => {
    const s1 = waitingForPromises()
    s1.step(TIMEOUT) // ballot 2.1

    // s1 has outbid 1.3 already. If it started from there, it would arrive at 2.1 again.
    expect(s1.step(reject(S2, '1.1', { promised: '1.3' }))).toEqual([])

    const [append] = s1.step(TIMEOUT)
    expect(append).toEqual({ kind: 'append', record: { kind: 'tried', ballot: ballot('3.1') } })
  })

  test('after a restart, a proposer goes on above the last ballot in its log', () => {
    const s1 = proposer({ log: [{ kind: 'tried', ballot: ballot('4.1') }] })

    const [append] = s1.step({ kind: 'propose', value: 'Ada' })

    expect(append).toEqual({ kind: 'append', record: { kind: 'tried', ballot: ballot('5.1') } })
  })
})

describe('in phase 1, a proposer', () => {
  test('waits for the promises of a quorum, and then sends its proposal once (PMS 2.2)', () => {
    const s1 = waitingForPromises()

    // One of three is not a quorum.
    expect(s1.step(promise(S2, '1.1'))).toEqual([])

    expect(s1.step(promise(S1, '1.1'))).toMatchObject([
      { kind: 'note' },
      { kind: 'send', to: S1, message: { kind: 'accept', value: 'Ada' } },
      { kind: 'send', to: S2, message: { kind: 'accept', value: 'Ada' } },
      { kind: 'send', to: S3, message: { kind: 'accept', value: 'Ada' } },
    ])

    // The value of ballot 1.1 is fixed now, so a late promise changes nothing.
    expect(s1.step(promise(S3, '1.1'))).toEqual([])
  })

  test('sends its ballot only once', () => {
    const s1 = waitingForPromises()

    // If phase 1 could begin again, it could end with a second value for the same ballot.
    expect(s1.step({ kind: 'flushed', count: 1 })).toEqual([])
  })

  test('counts a duplicated promise once', () => {
    const s1 = waitingForPromises()
    s1.step(promise(S2, '1.1'))

    // s2 is still only one of three.
    expect(s1.step(promise(S2, '1.1'))).toEqual([])
  })

  test('does not count the promise of an earlier ballot', () => {
    const s1 = waitingForPromises()

    // s2 and s3 would be a quorum, but s3 has not promised 1.1.
    expect(s1.step(promise(S3, '0.1'))).toEqual([])
    expect(s1.step(promise(S2, '1.1'))).toEqual([])
  })

  test('does not carry its promises into the next attempt', () => {
    const s1 = waitingForPromises()
    s1.step(promise(S2, '1.1'))
    s1.step(TIMEOUT)
    s1.step({ kind: 'flushed', count: 2 })

    // s2 has not promised 2.1, and may have accepted a value since its report.
    expect(s1.step(promise(S3, '2.1'))).toEqual([])
  })

  test('takes its value from the reports of its quorum', () => {
    const s1 = waitingForPromises()
    s1.step(promise(S2, '1.1', { slot: 1, value: 'Ben', under: '0.2' }))

    const [accept] = sent(s1.step(promise(S1, '1.1')))

    expect(accept).toMatchObject({ kind: 'accept', value: 'Ben' })
  })
})

describe('in phase 2, a proposer proposes (PMS 2.2, P2c)', () => {
  const ada = { ballot: ballot('1.1'), value: 'Ada' }
  const ben = { ballot: ballot('2.1'), value: 'Ben' }
  const ownValue = 'Cleo'

  test('its own value if no acceptor reports one', () => {
    expect(valueToPropose([null, null], ownValue)).toBe('Cleo')
  })

  test('a reported value instead of its own, even if only one acceptor reports it', () => {
    expect(valueToPropose([null, ada], ownValue)).toBe('Ada')
  })

  test('the value with the highest ballot, and not the most frequent one', () => {
    expect(valueToPropose([ada, ada, ben], ownValue)).toBe('Ben')
  })
})

describe('a proposer that is refused', () => {
  test('abandons its ballot', () => {
    const s1 = waitingForPromises()

    // If s1 retried at once, two proposers could outbid each other for ever.
    expect(s1.step(reject(S2, '1.1', { promised: '7.3' }))).toMatchObject([{ kind: 'note' }])

    // Even a quorum of promises does not revive the ballot.
    expect(s1.step(promise(S1, '1.1'))).toEqual([])
    expect(s1.step(promise(S3, '1.1'))).toEqual([])
  })

  test('keeps its ballot if the acceptor has promised that very ballot', () => {
    const s1 = waitingForPromises()
    s1.step(promise(S2, '1.1'))

    // The network has duplicated the prepare message, and s2 refuses the second copy.
    expect(s1.step(reject(S2, '1.1', { promised: '1.1' }))).toEqual([])

    const [accept] = sent(s1.step(promise(S1, '1.1')))
    expect(accept).toMatchObject({ kind: 'accept', ballot: ballot('1.1') })
  })

  test.each([
    { promised: '2.3', next: '3.1' },
    { promised: '7.3', next: '8.1' },
  ] as const)('outbids $promised with $next after its timeout', ({ promised, next }) => {
    const s1 = waitingForPromises()
    s1.step(reject(S2, '1.1', { promised }))

    const [append] = s1.step(TIMEOUT)

    expect(append).toEqual({ kind: 'append', record: { kind: 'tried', ballot: ballot(next) } })
  })
})

test('a proposer stops once a value is chosen, even if the value is not its own', () => {
  const s1 = waitingForPromises()

  expect(s1.step({ kind: 'chosen', slot: 1, value: 'Ben' })).toEqual([
    { kind: 'cancelTimer', timer: 'retry' },
  ])

  // Another attempt could only choose Ben again.
  expect(s1.step(TIMEOUT)).toEqual([])
  expect(s1.step({ kind: 'propose', value: 'Cleo' })).toEqual([])
})
