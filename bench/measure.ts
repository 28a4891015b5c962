/**
 * Measures servers from outside: throughput, latency, CPU time and memory, and how busy other
 * processes were.
 */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Ensemble, type Server, until } from '../tools/servers.ts'
import { createRequest } from './family.ts'
import { type Figures, quantile } from './figures.ts'
import { once, Session } from './session.ts'
import type { Workload } from './workloads.ts'

/** How long servers may take to start, in ms. */
const START_TIMEOUT = 60_000
/** How often a client tries to write while they start, in ms. */
const RETRY_INTERVAL = 20
/** Servers are idle if they use less than this share of a core for `IDLE_TIME` ms. */
const IDLE_SHARE = 0.1
const IDLE_TIME = 500

/** The durations of the warm-up and of the measurement, in ms. */
export interface Period {
  readonly warming: number
  readonly counted: number
}

/**
 * What was measured, and how many cores the load itself and all other processes kept busy
 * meanwhile.
 */
export interface Measurement {
  readonly figures: Figures
  readonly load: number
  readonly others: number
}

/**
 * Measures servers under a load.
 * @param all every running server, so that the idle ones do not count as other processes
 */
export async function underLoad(
  servers: readonly Server[],
  all: readonly Server[],
  workload: Workload,
  period: Period,
): Promise<Measurement> {
  const times: number[] = []
  let phase: 'warming' | 'counted' | 'over' = 'warming'
  let hasBegun = () => {}
  const begun = new Promise<void>((resolve) => {
    hasBegun = resolve
  })
  const working = workload(servers, (took) => {
    hasBegun()
    if (phase === 'counted') times.push(took)
    return phase !== 'over'
  })

  // A wrong answer ends the measurement at once.
  const goesOn = (time: number) => Promise.race([sleep(time), working])
  try {
    await Promise.race([begun, working])
    await goesOn(period.warming)

    phase = 'counted'
    const usage = usageOf(all)
    const before = processorTimeOf(servers)
    await goesOn(period.counted)
    const { elapsed, load, others } = usage()
    const processor = processorTimeOf(servers) - before

    phase = 'over'
    await working
    if (times.length === 0) throw new Error(`no request was answered in ${Math.round(elapsed)} ms`)

    const rate = (times.length / elapsed) * 1000
    const p50 = quantile(times, 0.5)
    const p99 = quantile(times, 0.99)
    return {
      figures: { rate, p50, p99, processor: (processor / times.length) * 1000 },
      load,
      others,
    }
  } finally {
    phase = 'over'
  }
}

/** Starts the servers, and measures how long it takes until a client has written something. */
export async function start({ servers }: Ensemble, all: readonly Server[]): Promise<Measurement> {
  const usage = usageOf(all)
  const time = await startToFirstWrite(servers)
  const { load, others } = usage()
  return { figures: { time }, load, others }
}

/** Waits until the servers have finished their background work. */
export async function untilIdle(servers: readonly Server[]): Promise<void> {
  await until('the servers are idle', async () => {
    const before = processorTimeOf(servers)
    await sleep(IDLE_TIME)
    return processorTimeOf(servers) - before < IDLE_SHARE * IDLE_TIME
  })
}

/** The average memory of the servers. */
export function memoryOf(servers: readonly Server[]): Measurement {
  return {
    figures: { memory: servers.reduce((sum, { memory }) => sum + memory, 0) / servers.length },
    load: 0,
    others: 0,
  }
}

/** Numbers the znodes, because a restarted server still has those of its earlier starts. */
let firstWrites = 0

function startToFirstWrite(servers: readonly Server[]): Promise<number> {
  const begun = performance.now()
  for (const server of servers) server.start()
  return new Promise((resolve, reject) => {
    let tries = 0
    // A server that is about to serve may leave a client without an answer. So the next client does
    // not wait for the one before.
    const trying = setInterval(() => {
      const server = servers[tries++ % servers.length]!
      const took = performance.now() - begun
      if (!server.running || took > START_TIMEOUT) {
        clearInterval(trying)
        return reject(new Error(`a server does not start:\n${server.log()}`))
      }
      write(server, `/first-${++firstWrites}`, () => {
        clearInterval(trying)
        resolve(performance.now() - begun)
      }).catch(() => {})
    }, RETRY_INTERVAL)
  })
}

async function write(server: Server, path: string, written: () => void): Promise<void> {
  const session = await Session.open(server.clientPort)
  await session.run(1, once(createRequest(path)), written)
  await session.close()
}

/**
 * Starts measuring CPU usage. The returned function gives the elapsed ms, and the cores used by the
 * load and by other processes.
 */
export function usageOf(
  servers: readonly Server[],
): () => { readonly elapsed: number; readonly load: number; readonly others: number } {
  const now = () => {
    const { user, system } = process.cpuUsage()
    return {
      clock: performance.now(),
      machine: machineTime(),
      servers: processorTimeOf(servers),
      load: (user + system) / 1000,
    }
  }
  const before = now()
  return () => {
    const after = now()
    const spent = (who: keyof typeof before) => after[who] - before[who]
    const elapsed = spent('clock')
    const others = Math.max(0, spent('machine') - spent('servers') - spent('load'))
    return { elapsed, load: spent('load') / elapsed, others: others / elapsed }
  }
}

function processorTimeOf(servers: readonly Server[]): number {
  return servers.reduce((sum, { processorTime }) => sum + processorTime, 0)
}

/**
 * The CPU time of all processes so far, including steal time, in ms. Interrupts are left out,
 * because most are the load's own traffic. Linux counts in ticks of 10 ms.
 */
function machineTime(): number {
  const counters = /^cpu +(.*)$/m.exec(readFileSync('/proc/stat', 'utf8'))?.[1] ?? ''
  const [user = 0, nice = 0, system = 0, , , , , stolen = 0] = counters.split(' ').map(Number)
  return 10 * (user + nice + system + stolen)
}
