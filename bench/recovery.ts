/**
 * How long a server with a large tree needs to serve again, while clients write or after they have.
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Ensemble, until } from '../tools/servers.ts'
import { type Measurement, start, underLoad, usageOf } from './measure.ts'
import { fill } from './strain/fill.ts'
import { steadyWrites, WORKLOADS, type Workload } from './workloads.ts'

export interface RecoveryPlan {
  readonly rounds: number
  readonly znodes: number
  /** How long the load runs before a server is killed, in ms. */
  readonly loadTime: number
}

export interface Recovery {
  readonly title: string
  readonly servers: number
  /** The load with which the servers that keep running are warmed up. */
  readonly warmsUp?: Workload
  /** Gets an ensemble that serves, and leaves it serving. */
  measure(ensemble: Ensemble, plan: RecoveryPlan): Promise<Measurement>
}

const FULL_LOAD = WORKLOADS['set']!

export const RECOVERIES: Readonly<Record<string, Recovery>> = {
  join: {
    title: 'wiped follower joins, 5,000 writes/s',
    servers: 3,
    warmsUp: FULL_LOAD,
    measure: (ensemble, plan) => joinUnder(steadyWrites(5000), ensemble, plan),
  },
  'join-busy': {
    title: 'wiped follower joins, full load',
    servers: 3,
    warmsUp: FULL_LOAD,
    measure: (ensemble, plan) => joinUnder(FULL_LOAD, ensemble, plan),
  },
  restart: { title: 'restart after kill -9 under load', servers: 1, measure: restart },
  // The price of a short restart: the server writes one snapshot after another.
  'set-large': {
    title: 'set, beside snapshots',
    servers: 1,
    warmsUp: FULL_LOAD,
    // A turn starts with an idle server, so the count begins only when snapshots are under way.
    measure: ({ servers }, { loadTime }) =>
      underLoad(servers, servers, FULL_LOAD, { warming: loadTime / 4, counted: loadTime / 4 }),
  },
}

/** From the start of a follower with an empty folder until it serves. */
async function joinUnder(
  workload: Workload,
  ensemble: Ensemble,
  plan: RecoveryPlan,
): Promise<Measurement> {
  const leader = await ensemble.leader()
  const follower = ensemble.servers.find((server) => server !== leader)!
  await follower.kill()
  rmSync(join(follower.dataDir, 'version-2'), { recursive: true })

  const others = ensemble.servers.filter((server) => server !== follower)
  let isOn = true
  const load = workload(others, () => isOn)
  try {
    await Promise.race([sleep(plan.loadTime / 10), load])

    const usage = usageOf(ensemble.servers)
    follower.start()
    const serves = async () => !isOn || (await follower.mode()) === 'follower'
    await Promise.race([until('the follower serves', serves, () => follower.log()), load])
    const { elapsed, ...cores } = usage()
    return { figures: { time: elapsed }, ...cores }
  } finally {
    isOn = false
    await load
  }
}

/** From the start of a server that was killed under full load until a client has written. */
async function restart(ensemble: Ensemble, plan: RecoveryPlan): Promise<Measurement> {
  const load = FULL_LOAD(ensemble.servers, () => true)
  await Promise.race([sleep(plan.loadTime), load])
  // The load fails when its server dies.
  await Promise.allSettled([load, ensemble.server(1).kill()])
  return start(ensemble, ensemble.servers)
}

/** Starts the servers with a large tree. */
export async function startFilled(ensemble: Ensemble, { znodes }: RecoveryPlan): Promise<void> {
  fill(ensemble.servers, { znodes, size: 100, sessions: 0, ephemerals: 0 })
  for (const server of ensemble.servers) server.start()
  await ensemble.serving()
}
