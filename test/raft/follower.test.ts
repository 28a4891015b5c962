/** A follower in the Raft of chapter 16. `driver.ts` explains the calls and their results. */
import { describe, expect, test } from 'vitest'
import { ELECTION_TIMEOUT } from '../../chapters/16-raft/server/protocol.ts'
import { RaftServer } from './driver.ts'

describe('a follower', () => {
  test('refuses an old leader, even if it has not voted for the new one', () => {
    const s1 = new RaftServer({ servers: 5 })

    // s2 has won term 2 with s4 and s5. It may commit its entry with this acknowledgement.
    s1.appendEntries(2, { term: 2, after: '0.0', entry: '2.1' })
    expect(s1.flush()).toEqual(['s2: Appended term 2, index 1'])

    // The term in the refusal deposes s3.
    const late = { term: 1, after: '0.0', entry: '1.1' } as const
    expect(s1.appendEntries(3, late)).toEqual(['s3: Rejected term 2, index 0'])
    expect(s1.log).toEqual(['2.1'])
  })

  test('still refuses an old leader after a restart', () => {
    const s1 = new RaftServer({ servers: 5 })
    s1.appendEntries(2, { term: 2, after: '0.0', entry: '2.1' })
    s1.flush()

    s1.restart()

    const late = { term: 1, after: '0.0', entry: '1.1' } as const
    expect(s1.appendEntries(3, late)).toEqual(['s3: Rejected term 2, index 0'])
  })

  test('does not stand for election while it hears its leader', () => {
    const s1 = new RaftServer()
    s1.wait(0.9 * ELECTION_TIMEOUT)
    s1.appendEntries(2, { term: 1, after: '0.0' })

    s1.wait(0.9 * ELECTION_TIMEOUT)

    expect(s1.flush()).toEqual([])
  })

  test('does not restart its timer for an old leader', () => {
    const s1 = new RaftServer({ log: ['2.1'] })
    s1.wait(0.9 * ELECTION_TIMEOUT)

    s1.appendEntries(2, { term: 1, after: '0.0' })
    s1.wait(0.2 * ELECTION_TIMEOUT)

    expect(s1.flush()).toContain('s2: RequestVote term 3, last 2.1')
  })

  test('gives no vote in the term of its leader', () => {
    const s1 = new RaftServer()
    s1.appendEntries(2, { term: 1, after: '0.0' })

    // s2 has won term 1, so s3 cannot.
    s1.requestVote(3, { term: 1, last: '0.0' })

    expect(s1.flush()).toEqual([])
  })

  test('tells its leader at each tick that it is alive', () => {
    const s1 = new RaftServer()
    s1.appendEntries(2, { term: 1, after: '0.0' })

    expect(s1.wait(100)).toEqual(['s2: Alive'])
  })

  test('rejects an entry unless it has the one before it', () => {
    const s1 = new RaftServer({ log: ['1.1', '1.2'] })

    // Its log is too short, so the leader can step back to the end of that log.
    const afterGap = { term: 3, after: '3.5', entry: '3.6' } as const
    expect(s1.appendEntries(2, afterGap)).toEqual(['s2: Rejected term 3, index 2'])

    // It has an entry at index 2, but from another term.
    const afterConflict = { term: 3, after: '2.2', entry: '3.3' } as const
    expect(s1.appendEntries(2, afterConflict)).toEqual(['s2: Rejected term 3, index 1'])

    expect(s1.log).toEqual(['1.1', '1.2'])
  })

  test('acknowledges an entry only when it is on disk', () => {
    const s1 = new RaftServer()

    // The leader takes the reply as proof that the entry survives a power cut.
    expect(s1.appendEntries(2, { term: 1, after: '0.0', entry: '1.1' })).toEqual([])

    expect(s1.flush()).toEqual(['s2: Appended term 1, index 1'])
  })

  test('does not acknowledge an entry that arrives during a sync', () => {
    const s1 = new RaftServer()
    s1.appendEntries(2, { term: 1, after: '0.0', entry: '1.1' })
    s1.beginSync()

    s1.appendEntries(2, { term: 1, after: '1.1', entry: '1.2' })

    expect(s1.endSync()).toEqual(['s2: Appended term 1, index 1'])
    expect(s1.flush()).toEqual(['s2: Appended term 1, index 2'])
  })

  test('drops a waiting acknowledgement when a later term begins', () => {
    const s1 = new RaftServer()
    s1.appendEntries(2, { term: 1, after: '0.0', entry: '1.1' })
    s1.beginSync()

    s1.appendEntries(3, { term: 2, after: '0.0', entry: '2.1' })

    // Entry 1.1 is gone, and entry 2.1 is not on disk yet.
    expect(s1.endSync()).toEqual([])
    expect(s1.flush()).toEqual(['s3: Appended term 2, index 1'])
  })

  test('replaces a conflicting entry, and drops all after it', () => {
    const s1 = new RaftServer({ log: ['1.1', '1.2', '1.3'] })

    s1.appendEntries(2, { term: 2, after: '1.1', entry: '2.2' })

    expect(s1.log).toEqual(['1.1', '2.2'])
  })

  test('keeps its log if it already has the entry', () => {
    const s1 = new RaftServer({ log: ['1.1', '1.2'] })

    // Entry 1.2 may be committed.
    s1.appendEntries(2, { term: 2, after: '0.0', entry: '1.1' })
    expect(s1.log).toEqual(['1.1', '1.2'])

    // But s1 cannot tell whether the leader has it, so the reply covers only index 1.
    expect(s1.flush()).toEqual(['s2: Appended term 2, index 1'])
  })

  test('applies only what the leader has committed', () => {
    const s1 = new RaftServer()
    s1.appendEntries(2, { term: 1, after: '0.0', entry: '1.1' })

    s1.appendEntries(2, { term: 1, after: '1.1', entry: '1.2', commit: 1 })
    expect(s1.read()).toEqual(['client: reply at 1.1'])

    s1.appendEntries(2, { term: 1, after: '1.2', commit: 2 })
    expect(s1.read()).toContain('client: reply at 1.2')
  })

  test('applies nothing beyond the entries that it has matched', () => {
    const s1 = new RaftServer({ log: ['1.1', '1.2'] })

    // The leader has committed index 2. But its entry there is 2.2, and s1 must not apply 1.2.
    s1.appendEntries(2, { term: 2, after: '1.1', commit: 2 })
    s1.appendEntries(2, { term: 2, after: '1.1', entry: '2.2', commit: 2 })

    expect(s1.read()).toEqual(['client: reply at 2.2'])
  })

  test('serves only once it has applied an entry of the current term', () => {
    const s1 = new RaftServer({ log: ['1.1', '1.2'] })

    // The leader of term 1 may have confirmed 1.2, which the tree of s1 still lacks.
    s1.appendEntries(2, { term: 2, after: '1.1', commit: 1 })
    expect(s1.read()).toEqual(['client: closed'])

    s1.appendEntries(2, { term: 2, after: '1.2', entry: '2.3', commit: 3 })
    expect(s1.read()).toEqual(['client: reply at 2.3'])
  })

  test('stops serving when its link to the leader breaks', () => {
    const s1 = new RaftServer()
    s1.appendEntries(2, { term: 1, after: '0.0', entry: '1.1', commit: 1 })
    expect(s1.role).toBe('follower')

    s1.disconnect(2)

    expect(s1.read()).toEqual(['client: closed'])
  })
})
