/**
 * How soon idle clients resume their sessions, in each kind of outage. The rows pull in opposite
 * directions: a silent server calls for a short wait, and a slow link for a long one. So a change
 * of `src/client/reconnect.ts` that helps one row must keep the bounds of all the others.
 */
import { describe, expect, test } from 'vitest'
import type { ZooKeeper } from '../../src/index.ts'
import { type Simulation, simulate } from '../../src/testing.ts'

/** Resolves when the clients can resume: the ensemble has a leader, or the link has become slow. */
type Situation = (sim: Simulation) => Promise<void>

/** In seconds. */
const SESSION_TIMEOUTS = [10, 20, 30, 40]
const SEEDS = [1, 2, 3]
const CLIENTS = ['ada', 'ben', 'cleo', 'dan', 'eve', 'finn']

/** The bound of a session that may be lost, because the outage or the handshake is too long. */
const LOST = Infinity

/** For each session timeout, the seconds within which every client resumes. */
const TABLE: [name: string, situation: Situation, bounds: number[]][] = [
  ['the leader is killed', leaderFails('kill'), [1, 1, 1, 1]],
  ['the leader loses power', leaderFails('powerOff'), [4, 2, 2, 2]],
  ['the leader freezes', leaderFails('pause'), [4, 2, 2, 2]],
  ['the leader loses power, and the election is slow', leaderFails('powerOff', 150), [4, 2, 2, 2]],
  ['the leader freezes, and the election is slow', leaderFails('pause', 150), [4, 2, 2, 2]],
  ['a host is off, and the leader is down for 1 s', outage(1000), [4, 2, 2, 2]],
  // Late in its session, a client waits a full share for the silent host, as Java's always does.
  ['a host is off, and the leader is down for 8 s', outage(8000), [4, 5, 3, 3]],
  ['a host is off, and the leader is down for 16 s', outage(16_000), [LOST, 8, 8, 3]],
  ['the link slows to 300 ms', slowLink(300), [2, 3, 3, 3]],
  ['the link slows to 500 ms', slowLink(500), [2, 3, 3, 3]],
  ['the link slows to 1 s', slowLink(1000), [LOST, 5, 5, 5]],
  ['a server is down, and the link slows to 300 ms', slowLinkToTwo(300), [2, 3, 3, 3]],
  ['a server is down, and the link slows to 500 ms', slowLinkToTwo(500), [3, 4, 6, 6]],
  ['a server is down, and the link slows to 1 s', slowLinkToTwo(1000), [LOST, 7, 9, 9]],
]

describe('every client resumes its session in time', () => {
  test.each(TABLE)('if %s', async (_, situation, bounds) => {
    for (const [column, timeout] of SESSION_TIMEOUTS.entries()) {
      for (const seed of SEEDS) {
        const seconds = await timeToResume(situation, timeout * 1000, seed)
        const cell = `timeout ${timeout} s, seed ${seed}`
        expect.soft(seconds, cell).toBeLessThanOrEqual(bounds[column]!)
      }
    }
  })
})

/** @param latency between the two servers that are left, in ms */
function leaderFails(fault: 'kill' | 'powerOff' | 'pause', latency = 0): Situation {
  return async (sim) => {
    const old = await sim.leader()
    sim.setLatency(sim.followers[0]!, sim.followers[1]!, latency)

    old[fault]()
    await sim.until(() => sim.servers.some((server) => server !== old && server.mode === 'leader'))
  }
}

/** One host stays silent, one refuses connections, and one accepts and closes them. */
function outage(duration: number): Situation {
  return async (sim) => {
    sim.followers[0]!.powerOff()
    await untilAllHaveMoved(sim)

    const leader = await sim.leader()
    leader.kill()
    await sim.sleep(duration)

    leader.start()
    await sim.leader()
  }
}

/** The connections break, and from then on each message takes `latency` ms longer. */
function slowLink(latency: number): Situation {
  return async (sim) => {
    await untilAllHaveMoved(sim)

    for (const name of CLIENTS) {
      const client = sim.process(name)
      for (const server of sim.servers) sim.setLatency(client, server, latency)
      client.disconnect()
    }

    // By then, each client has noticed.
    await sim.sleep(latency + 50)
  }
}

function slowLinkToTwo(latency: number): Situation {
  return (sim) => {
    sim.followers[0]!.kill()
    return slowLink(latency)(sim)
  }
}

/** Outlasts every session, so that an earlier fault leaves no trace in the clients' waits. */
function untilAllHaveMoved(sim: Simulation) {
  return sim.sleep(60_000)
}

/** The seconds until the last client has resumed, or `LOST` if any client has lost its session. */
function timeToResume(situation: Situation, timeout: number, seed: number) {
  const script = async (sim: Simulation) => {
    const clients = await connectClients(sim, timeout)
    await situation(sim)

    const start = sim.now
    await sim.until(() => clients.every((zk) => zk.state().session !== 'SUSPENDED'))

    const isAnyLost = clients.some((zk) => zk.state().session === 'LOST')
    return isAnyLost ? LOST : (sim.now - start) / 1000
  }

  // The tick is that of `conf/zoo_sample.cfg`.
  return simulate(script, { seed, tickTime: 2000, timeLimit: 600_000 })
}

/** Two clients begin at each server. They begin at different times, so their pings differ too. */
async function connectClients(sim: Simulation, timeout: number) {
  const clients: ZooKeeper[] = []
  for (const [i, name] of CLIENTS.entries()) {
    const home = sim.servers[i % 3]!
    const servers = [home, ...sim.servers.filter((server) => server !== home)]
    clients.push(await sim.client(name, { timeout, servers }))
    await sim.sleep(300)
  }
  return clients
}
