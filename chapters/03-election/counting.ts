/** Statistics of elections over many seeds, ensemble sizes and waits. */
import { createElection, stepElection } from '../../src/election/index.ts'
import { type Millis, makeZxid, Prng } from '../../src/kernel/index.ts'
import { type EnsembleConfiguration, parseConfiguration } from '../../src/quorum/index.ts'
import { ElectionWorld } from '../support/election-world.ts'

/** The servers start within this many ms of each other. */
export const SPREAD = 400

/** A configuration with `count` voters. */
export function voters(count: number): EnsembleConfiguration {
  return parseConfiguration(
    Array.from({ length: count }, (_, i) => `server.${i + 1}=s${i + 1}:2888:3888:participant`).join(
      '\n',
    ),
  )
}

/**
 * Measures the effect of `finalizeWait`. Five servers start within {@link SPREAD}: how often does
 * the best log win, and how long does the election take?
 */
export function withFinalizeWait(
  finalizeWait: Millis,
  elections: number,
): { best: number; time: Millis } {
  let [best, time] = [0, 0]
  for (let seed = 1n; seed <= elections; seed++) {
    const world = new ElectionWorld({
      seed,
      configuration: voters(5),
      delay: [1, 30],
      waits: { finalizeWait },
    })
    const random = new Prng(seed)
    const winner = BigInt(1 + random.below(5))
    const starts = [...world.servers.values()].map((server) => {
      Object.assign(server, {
        currentEpoch: 1n,
        zxid: makeZxid(1n, server.sid === winner ? 9n : BigInt(random.below(9))),
      })
      return { at: random.below(SPREAD), sid: server.sid }
    })
    for (const { at, sid } of starts.sort((one, other) => one.at - other.at)) {
      world.run(at)
      world.start(sid)
    }
    const begun = world.now
    world.run(60_000, () => world.settled)
    if (world.role(winner) === 'LEADING') best++
    time += world.now - begun
  }
  return { best, time: Math.round(time / elections) }
}

/** Counts the notifications that all servers send until each of them knows its leader. */
export function untilDecided(count: number): number {
  const world = new ElectionWorld({ seed: 1n, configuration: voters(count), delay: [1, 20] })
  for (const sid of world.servers.keys()) world.start(sid)
  world.run(60_000, () => [...world.servers.keys()].every((sid) => world.role(sid) !== 'LOOKING'))
  return world.sent.length
}

/**
 * Counts the notifications that a connected minority sends in one minute, without electing a
 * leader.
 */
export function ofAMinority(count: number, maxNotificationInterval: Millis): number {
  const world = new ElectionWorld({
    seed: 1n,
    configuration: voters(count),
    delay: [1, 20],
    waits: { maxNotificationInterval },
  })
  for (const sid of [...world.servers.keys()].slice(0, Math.ceil(count / 2) - 1)) world.start(sid)
  world.run(60_000)
  return world.sent.length
}

/** The times at which a server resends its vote if it receives nothing, in ms since its start. */
export function askingTimes(maxNotificationInterval: Millis, until: Millis): Millis[] {
  const state = createElection({
    myid: 1n,
    learnerType: 'participant',
    configuration: voters(3),
    maxNotificationInterval,
  })
  const now = { elapsed: 0, wall: 0 }
  const times: Millis[] = []
  let effects = stepElection(
    state,
    { kind: 'lookForLeader', leader: 1n, zxid: 0n, peerEpoch: 0n },
    now,
  )
  for (;;) {
    const timer = effects.find((effect) => effect.kind === 'setTimer')
    now.elapsed += timer?.delay ?? 0
    if (now.elapsed > until) return times
    times.push(now.elapsed)
    effects = stepElection(state, { kind: 'timeout', timer: 'notification', delivered: true }, now)
  }
}
