/** What clients do while a server is measured. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Server } from '../tools/servers.ts'
import { Family } from './family.ts'
import { type Request, Session } from './session.ts'

/** The number of sessions, spread over all servers, and the requests that each keeps in flight. */
const SESSIONS = 6
const DEPTH = 16

/** Where a server listens. */
type Address = Pick<Server, 'clientPort'>

/** Receives each request's latency in ms. Once it returns false, the load ends. */
export type Meter = (took: number) => boolean
export type Workload = (servers: readonly Address[], meter: Meter) => Promise<void>

/**
 * Each name with what it does. `mix-80-20` reads in 80 % of its requests; `watches` leaves a watch,
 * and fires it with the next request.
 */
export const WORKLOADS: Readonly<Record<string, Workload>> = {
  create: requestLoad((family) => family.create()),
  set: requestLoad((family) => family.set()),
  get: requestLoad((family) => family.get()),
  'mix-80-20': requestLoad((family, i) => (i % 5 === 0 ? family.set() : family.get())),
  children: requestLoad((family) => family.list()),
  watches: requestLoad((family, i) => (i % 2 === 0 ? family.watch() : family.fire())),
  sessions: sessionLoad,
}

/** Creates this many znodes. */
export function fill(servers: readonly Address[], znodes: number): Promise<void> {
  let left = znodes
  return requestLoad((family) => family.create(), true)(servers, () => --left > 0)
}

/** The parents that exist already, so that each load gets others. */
let parents = 0

/**
 * @param keepsZnodes false: the load deletes its znodes at the end. Otherwise the faster server
 * would have the larger tree in every later load.
 */
function requestLoad(next: (family: Family, i: number) => Request, keepsZnodes = false): Workload {
  return async (servers, meter) => {
    const sessions = await Promise.all(
      Array.from({ length: SESSIONS }, (_, i) => Session.open(portAt(servers, i))),
    )
    try {
      const families = sessions.map(() => new Family(`/family-${++parents}`))
      await Promise.all(sessions.map((session, i) => inTurn(session, families[i]!.setUp())))
      let isOn = true
      const load = (session: Session, i: number) => {
        let asked = 0
        const more = () => (isOn ? next(families[i]!, asked++) : undefined)
        return session.run(DEPTH, more, (took) => {
          isOn = meter(took)
        })
      }
      await Promise.all(sessions.map(load))
      if (!keepsZnodes)
        await Promise.all(sessions.map((session, i) => inTurn(session, families[i]!.tearDown())))
      await Promise.all(sessions.map((session) => session.close()))
    } finally {
      for (const session of sessions) session.abandon()
    }
  }
}

/** One session that writes this many times a second, as long as the servers keep up. */
export function steadyWrites(rate: number): Workload {
  return async (servers, meter) => {
    const session = await Session.open(portAt(servers, 0))
    try {
      const family = new Family(`/family-${++parents}`)
      await inTurn(session, family.setUp())
      const begun = performance.now()
      let sent = 0
      let isOn = true
      const isDue = () => isOn && sent < ((performance.now() - begun) / 1000) * rate
      const next = () => {
        if (!isDue()) return undefined
        sent++
        return family.set()
      }
      while (isOn) {
        await session.run(500, next, (took) => {
          isOn = meter(took)
        })
        await sleep(2)
      }
      await session.close()
    } finally {
      session.abandon()
    }
  }
}

function inTurn(session: Session, requests: Generator<Request, undefined>): Promise<void> {
  return session.run(DEPTH, () => requests.next().value)
}

/**
 * Clients that begin a session and end it. What is measured is how long it takes until the session
 * has begun.
 */
async function sessionLoad(servers: readonly Address[], meter: Meter): Promise<void> {
  let isOn = true
  const client = async (_: unknown, i: number) => {
    while (isOn) {
      const since = performance.now()
      const session = await Session.open(portAt(servers, i))
      isOn = meter(performance.now() - since)
      await session.close()
    }
  }
  await Promise.all(Array.from({ length: DEPTH }, client))
}

function portAt(servers: readonly Address[], i: number): number {
  return servers[i % servers.length]!.clientPort
}
