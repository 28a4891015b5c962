/**
 * Elections while the members change: some servers know of the change that was proposed, others do
 * not.
 */
import { expect, test } from 'vitest'
import type { ElectionEffect, ElectionEvent, ElectionState } from '../../src/election/index.ts'
import { createElection, stepElection } from '../../src/election/index.ts'
import { parseConfiguration } from '../../src/quorum/index.ts'

const lines = (sids: readonly bigint[], version: number) =>
  parseConfiguration(
    [
      ...sids.map((sid) => `server.${sid}=server${sid}:2888:3888:participant`),
      `version=${version}`,
    ].join('\n'),
  )

interface Fellow {
  readonly sid: bigint
  /** How far its log reaches. */
  readonly zxid: bigint
  /** Whether it knows of the change. */
  readonly knows: boolean
}

/** How long a server waits for a leader that does not lead, in ms. */
const PATIENCE = 2000

/**
 * Runs an election with a latency of 2 ms. Returns each server's leader, and the number of
 * messages.
 */
function elect(former: readonly bigint[], next: readonly bigint[], fellows: readonly Fellow[]) {
  const events: { at: number; sid: bigint; event: ElectionEvent }[] = []
  const timers = new Map<string, number>()
  const states = new Map<bigint, ElectionState>()
  const leaders = new Map<bigint, bigint>()
  let now = 0
  let messages = 0
  const step = (sid: bigint, event: ElectionEvent) => {
    const state = states.get(sid) as ElectionState
    for (const effect of stepElection(state, event, { elapsed: now, wall: now }))
      carryOut(sid, effect)
  }
  const carryOut = (sid: bigint, effect: ElectionEffect) => {
    if (effect.kind === 'sendNotification') {
      messages++
      events.push({
        at: now + 2,
        sid: effect.to,
        event: { kind: 'notification', from: sid, notification: effect.notification },
      })
    } else if (effect.kind === 'setTimer') timers.set(`${sid} ${effect.timer}`, now + effect.delay)
    else if (effect.kind === 'cancelTimer') timers.delete(`${sid} ${effect.timer}`)
    else if (effect.kind === 'elected') {
      leaders.set(sid, effect.vote.leader)
      timers.set(`${sid} patience`, now + PATIENCE)
    }
  }
  const look = ({ sid, zxid }: Fellow) => {
    leaders.delete(sid)
    step(sid, { kind: 'lookForLeader', leader: sid, zxid, peerEpoch: 5n })
  }
  const isServed = () =>
    leaders.size === fellows.length &&
    [...leaders.values()].every((leader) => leaders.get(leader) === leader)
  for (const { sid, knows } of fellows) {
    const proposed = knows ? lines(next, 2) : null
    states.set(
      sid,
      createElection({
        myid: sid,
        learnerType: 'participant',
        configuration: lines(former, 1),
        next: proposed,
        reconfigEnabled: true,
      }),
    )
  }
  fellows.forEach(look)
  while (now < 30_000 && !isServed()) {
    const due = events.filter(({ at }) => at <= now)
    events.splice(0, events.length, ...events.filter(({ at }) => at > now))
    for (const { sid, event } of due) if (states.has(sid)) step(sid, event)
    for (const [name, at] of [...timers]) {
      const [sid = '', timer] = name.split(' ')
      if (at > now || timers.get(name) !== at) continue
      timers.delete(name)
      if (timer !== 'patience')
        step(BigInt(sid), { kind: 'timeout', timer: timer as 'notification', delivered: true })
      else
        fellows
          .filter(
            (fellow) =>
              `${fellow.sid}` === sid &&
              leaders.get(leaders.get(fellow.sid) ?? 0n) !== leaders.get(fellow.sid),
          )
          .forEach(look)
    }
    now++
  }
  return { leaders, messages, now }
}

test('an old member that does not know the new server gets a leader that it knows', () => {
  const { leaders, messages } = elect(
    [1n, 2n],
    [1n, 2n, 3n],
    [
      { sid: 1n, zxid: 2n, knows: false },
      { sid: 2n, zxid: 4n, knows: true },
      { sid: 3n, zxid: 4n, knows: true },
    ],
  )
  expect(leaders.get(1n)).toBe(2n)
  expect(leaders.get(2n)).toBe(2n)
  expect(messages).toBeLessThan(300)
})

test('a newcomer that alone has the longest log may lead', () => {
  const { leaders } = elect(
    [1n],
    [1n, 2n],
    [
      { sid: 1n, zxid: 3n, knows: true },
      { sid: 2n, zxid: 4n, knows: true },
    ],
  )
  expect([...leaders.values()]).toEqual([2n, 2n])
})

test('servers whose configurations differ do not fill the network with answers', () => {
  const { messages } = elect(
    [1n, 2n],
    [1n, 2n, 3n],
    [
      { sid: 1n, zxid: 2n, knows: false },
      { sid: 3n, zxid: 4n, knows: true },
    ],
  )
  expect(messages).toBeLessThan(3000)
})
