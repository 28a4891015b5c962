/**
 * The leader sends a long history in chunks, each when the previous one has drained. Only silence
 * makes a learner time out.
 */
import { describe, expect, test } from 'vitest'
import type { Zxid } from '../../src/kernel/index.ts'
import { MAX_SNAPSHOTS } from '../../src/zab/synchronization.ts'
import { ackEpoch, LeaderBench, packet, TICK, txn } from './machines.ts'

const E1 = 0x100000000n
const committed = (connection: number, ...zxids: Zxid[]) =>
  zxids.flatMap((zxid) => [
    `${connection}: PROPOSAL 0x${zxid.toString(16)}`,
    `${connection}: COMMIT 0x${zxid.toString(16)}`,
  ])
const sent = { kind: 'snapshotSent', connection: 3 } as const
const drained = { kind: 'drained', connection: 3 } as const

/** A leader with one follower, whose snapshots take as long as the test wants. */
function slowLeader(voters = 3, observers = 0): LeaderBench {
  const leader = new LeaderBench(voters, [], { accepted: 0n, current: 0n }, observers).serve()
  leader.isQuick = false
  return leader
}

/**
 * Lets time pass, half tick by half tick; the follower on connection 2 lives. Returns what happened
 * to others than that one.
 */
function pass(leader: LeaderBench, ticks: number, meanwhile = () => {}): string[] {
  const effects: string[] = []
  for (let i = 0; i < 2 * ticks; i++) {
    leader.elapsed += TICK / 2
    effects.push(...leader.on({ kind: 'timeout', timer: 'halfTick' }))
    leader.from(2, packet('PING', 0n, new Uint8Array()))
    meanwhile()
  }
  return effects.filter((effect) => !effect.startsWith('halfTick') && !effect.includes('PING'))
}

describe('a snapshot that takes long', () => {
  test('is followed by the commits made meanwhile, and then by the broadcast', () => {
    const leader = slowLeader()
    leader.write(txn(E1 + 1n))
    expect(leader.join(3, 3n, 0n)).toEqual(['3: SNAP 0x100000001', 'sendSnapshot'])
    leader.write(txn(E1 + 2n))
    expect(leader.propose(E1 + 3n)).toEqual(['2: PROPOSAL 0x100000003', 'append 0x100000003'])
    expect(leader.on(sent)).toEqual([
      ...committed(3, E1 + 2n),
      '3: PROPOSAL 0x100000003',
      '3: NEWLEADER 0x100000000',
    ])
    expect(leader.propose(E1 + 4n)).toEqual(['2+3: PROPOSAL 0x100000004', 'append 0x100000004'])
  })

  test('needs no log files, however far committedLog moves on meanwhile', () => {
    const leader = slowLeader()
    leader.join(3, 3n, 0n)
    const zxids = Array.from({ length: 600 }, (_, i) => E1 + BigInt(i + 1))
    for (const zxid of zxids) leader.write(txn(zxid))
    expect(leader.on(sent)).toEqual([...committed(3, ...zxids), '3: NEWLEADER 0x100000000'])
  })

  test('is followed by the log files if the backlog overflows, whatever the settings', () => {
    const leader = slowLeader()
    leader.limitBacklogs(700)
    leader.join(3, 3n, 0n)
    for (let i = 1n; i <= 5n; i++) leader.write(txn(E1 + i))
    expect(leader.state.logFrom).toBeNull()
    expect(leader.on(sent)).toEqual(['readLog'])
    expect(
      leader.on({ kind: 'logRead', connection: 3, txns: [1n, 2n, 3n, 4n].map((i) => txn(E1 + i)) }),
    ).toEqual([...committed(3, E1 + 1n, E1 + 2n, E1 + 3n, E1 + 4n), 'askDrained'])
    expect(leader.on({ kind: 'logEnd', connection: 3 })).toEqual([
      ...committed(3, E1 + 5n),
      '3: NEWLEADER 0x100000000',
    ])
  })

  test('may begin before the epoch does, on a leader that has nothing in memory', () => {
    const leader = new LeaderBench(3, [E1 + 7n], { accepted: 1n, current: 1n })
    leader.isQuick = false
    leader.committedLog.clear()
    leader.limitBacklogs(0)
    leader.on(leader.lead)
    for (const [connection, sid] of [[2, 2n] as const, [3, 3n] as const])
      leader.connect(connection, sid, 1n)
    leader.written('acceptedEpoch')
    leader.from(2, ackEpoch(E1 + 7n, 1))
    expect(leader.from(3, ackEpoch(0n, 0))).toEqual(['3: SNAP 0x100000007', 'sendSnapshot'])
    leader.written('currentEpoch')
    leader.from(2, packet('ACK', 0x200000000n))
    leader.write(txn(0x200000001n))
    expect(leader.on(sent)).toEqual(['readLog'])
    expect(leader.on({ kind: 'logRead', connection: 3, txns: [txn(0x200000001n)] })).toEqual([
      ...committed(3, 0x200000001n),
      'askDrained',
    ])
    expect(leader.on({ kind: 'logEnd', connection: 3 })).toEqual(['3: NEWLEADER 0x200000000'])
  })

  test('does not time out while the learner keeps reading', () => {
    const leader = slowLeader()
    leader.join(3, 3n, 0n)
    expect(pass(leader, 100, () => leader.on(drained))).toEqual([])
    expect(pass(leader, 11)).toEqual(['close 3: silent for 1050 ms while PROMISED'])
    expect(leader.on(sent)).toEqual([])
  })

  test('gives the learner the same time again to persist it', () => {
    const leader = slowLeader()
    leader.join(3, 3n, 0n)
    pass(leader, 100, () => leader.on(drained))
    leader.on(sent)
    expect(pass(leader, 110)).toEqual([])
    expect(pass(leader, 1)).toEqual(['close 3: silent for 11050 ms while SYNCHRONIZING'])
  })

  test('does not keep a leader without a quorum once it is sent, or if it goes to a non-voter', () => {
    const initLimit = { kind: 'timeout', timer: 'initLimit' } as const
    // Of five servers, three are needed.
    const leader = new LeaderBench(5, [E1 + 7n], { accepted: 1n, current: 1n })
    leader.on(leader.lead)
    for (const sid of [2, 3]) leader.connect(sid, BigInt(sid), 1n)
    leader.written('acceptedEpoch')
    leader.from(2, ackEpoch(E1 + 7n, 1))
    leader.elapsed += 1
    leader.isQuick = false
    leader.from(3, ackEpoch(0n, 0))
    leader.written('currentEpoch')
    leader.elapsed += 500
    leader.on(sent)
    expect(leader.on(initLimit)).toEqual(['initLimit in 1000'])
    leader.on({ kind: 'learnerClosed', connection: 2 })
    leader.from(3, packet('ACK', 0x200000000n))
    expect(leader.on(initLimit).at(-1)).toBe(
      'abdicate []: no quorum of acknowledgements of NEWLEADER within initLimit',
    )

    const two = new LeaderBench(2, [E1 + 7n], { accepted: 1n, current: 1n })
    two.isQuick = false
    two.on(two.lead)
    two.connect(2, 2n, 1n)
    two.connect(3, 77n, 1n)
    two.written('acceptedEpoch')
    two.from(2, ackEpoch(E1 + 7n, 1))
    two.written('currentEpoch')
    expect(two.from(3, ackEpoch(0n, 0))).toContain('sendSnapshot')
    two.on({ kind: 'learnerClosed', connection: 2 })
    expect(two.on(initLimit).at(-1)).toBe(
      'abdicate []: no quorum of acknowledgements of NEWLEADER within initLimit',
    )
  })

  test.each([
    ['does not keep a leader that has no quorum even with this learner', false],
    ['keeps a leader whose other follower has acked NEWLEADER before it left', true],
  ])('%s', (_, hasAcked) => {
    const leader = new LeaderBench(5, [E1 + 7n], { accepted: 1n, current: 1n })
    leader.isQuick = false
    leader.on(leader.lead)
    for (const sid of [2, 3]) leader.connect(sid, BigInt(sid), 1n)
    leader.written('acceptedEpoch')
    leader.from(2, ackEpoch(E1 + 7n, 1))
    expect(leader.from(3, ackEpoch(0n, 0))).toContain('sendSnapshot')
    leader.written('currentEpoch')
    if (hasAcked) leader.from(2, packet('ACK', 0x200000000n))
    leader.on({ kind: 'learnerClosed', connection: 2 })
    expect(leader.on({ kind: 'timeout', timer: 'initLimit' }).at(-1)).toMatch(
      hasAcked ? /^initLimit in/ : /^abdicate/,
    )
  })

  test('keeps a leader that needs the learner for its quorum', () => {
    const leader = new LeaderBench(3, [E1 + 7n], { accepted: 1n, current: 1n })
    leader.isQuick = false
    leader.on(leader.lead)
    leader.connect(3, 3n, 1n)
    leader.written('acceptedEpoch')
    leader.from(3, ackEpoch(0n, 0))
    leader.written('currentEpoch')
    const initLimit = { kind: 'timeout', timer: 'initLimit' } as const
    pass(leader, 100, () => leader.on(drained))
    expect(leader.on(initLimit)).toEqual(['initLimit in 1000'])
    leader.on(sent)
    expect(leader.on(initLimit)).toEqual(['initLimit in 1000'])
    leader.on({ kind: 'learnerClosed', connection: 3 })
    expect(leader.on(initLimit).at(-1)).toMatch(/^abdicate/)
  })

  test('waits for an observer while ten others get theirs, but never for a follower', () => {
    const leader = slowLeader(3, MAX_SNAPSHOTS + 2)
    const observe = (id: number) => leader.join(id, BigInt(id), 0n, 'OBSERVERINFO')
    for (let id = 4; id < 4 + MAX_SNAPSHOTS; id++) expect(observe(id)).toContain('sendSnapshot')
    expect([...observe(14), ...observe(15)]).toEqual([])
    expect(leader.join(3, 3n, 0n)).toContain('sendSnapshot')
    leader.on(sent)
    expect(leader.on({ kind: 'snapshotSent', connection: 4 })).toContain('14: SNAP 0x100000000')
    leader.on({ kind: 'learnerClosed', connection: 5 })
    expect(pass(leader, 1)).toContain('15: SNAP 0x100000000')
  })
})

describe('transactions that are many or large', () => {
  const large = (zxid: Zxid) => ({ zxid, bytes: new Uint8Array(600_000) })

  test('from memory: the next chunk follows when the last one has drained', () => {
    const leader = new LeaderBench(3, [E1 + 1n], { accepted: 1n, current: 1n })
    for (let i = 2n; i <= 5n; i++) leader.committedLog.add(large(E1 + i))
    Object.assign(leader.lead, { lastZxid: E1 + 5n })
    leader.serve()
    expect(leader.join(3, 3n, E1 + 1n)).toEqual([
      '3: DIFF 0x100000005',
      ...committed(3, E1 + 2n, E1 + 3n),
      'askDrained',
    ])
    expect(leader.on(drained)).toEqual([
      ...committed(3, E1 + 4n, E1 + 5n),
      '3: NEWLEADER 0x200000000',
    ])
  })

  test('from memory: the backlog shrinks even if more than a chunk is committed per chunk', () => {
    const leader = slowLeader()
    leader.join(3, 3n, 0n)
    let zxid = E1
    const writeFive = () => {
      for (let i = 0; i < 5; i++) leader.write(large(++zxid))
    }
    writeFive()
    const chunks = [leader.on(sent)]
    for (let i = 0; i < 2; i++) {
      writeFive()
      chunks.push(leader.on(drained))
    }
    expect(chunks.map((chunk) => chunk.slice(-2))).toEqual([
      ['3: COMMIT 0x100000002', 'askDrained'],
      ['3: COMMIT 0x100000009', 'askDrained'],
      ['3: COMMIT 0x10000000f', '3: NEWLEADER 0x100000000'],
    ])
  })

  test('from the log files: the next chunk is read when the last one has drained', () => {
    const leader = new LeaderBench(3, [E1 + 9n], { accepted: 1n, current: 1n }, 0, E1 + 1n).serve()
    expect(leader.join(3, 3n, E1 + 1n)).toEqual(['readLog'])
    const txns = [txn(E1 + 1n), large(E1 + 2n), large(E1 + 3n)]
    expect(leader.on({ kind: 'logRead', connection: 3, txns })).toEqual([
      '3: DIFF 0x100000002',
      ...committed(3, E1 + 2n, E1 + 3n),
      'askDrained',
    ])
    expect(leader.on(drained)).toEqual(['resumeLogRead'])
  })
})
