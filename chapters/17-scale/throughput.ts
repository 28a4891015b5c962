/** Saturates ensembles of several sizes, and compares their rates with the ZooKeeper paper's. */
import type { ZooKeeper } from '../../src/client/index.ts'
import { Simulator } from '../../src/simulator/script/simulator.ts'
import { Progress } from '../../tools/progress.ts'
import { runtime } from '../support/runtime.ts'
import { plainStory } from '../support/story.ts'
import { timeOf } from './regions.ts'

/** Simulated ms of processor time. They are so high that a few requests saturate a server. */
const PRICES = { perReply: 10, perKilobyte: 1, perEffect: 0.7 }

interface Setup {
  readonly name: string
  readonly servers: number
  readonly observers?: number
  /** All clients connect to the leader, instead of spreading over the servers. */
  readonly leaderOnly?: boolean
  /** Thousands of requests a second, from table 1 of Hunt et al., USENIX ATC 2010. */
  readonly paper?: { readonly reads: number; readonly writes: number }
}

/** The others are compared with the first. */
const SETUPS: readonly Setup[] = [
  { name: '3 voters', servers: 3, paper: { reads: 87, writes: 21 } },
  { name: '5 voters', servers: 5, paper: { reads: 165, writes: 18 } },
  { name: '7 voters', servers: 7, paper: { reads: 257, writes: 14 } },
  { name: '9 voters', servers: 9, paper: { reads: 296, writes: 12 } },
  { name: '3 voters, 6 observers', servers: 3, observers: 6 },
  { name: '9 voters, leader only', servers: 9, leaderOnly: true },
]

/** The percentages of reads among the requests. */
export const MIXES = [0, 20, 40, 60, 80, 100]

const REQUESTS = 600
const CLIENTS_PER_SERVER = 2
const IN_FLIGHT = 8
const DATA = new Uint8Array(1024)
/** A saturated server answers late, which must not look like a failure. */
const TIMEOUTS = { tickTime: 10_000, timeLimit: 10_000_000 }

export const moreServers = plainStory(
  `MORE SERVERS: rates relative to ${SETUPS[0]!.name}`,
  async ({ seed, table, heading }) => {
    // A browser has no stderr.
    const progress = globalThis.process?.stderr && new Progress()
    const curves = await curvesOf(seed, (text) => progress?.show(text))
    progress?.clear()

    const base = SETUPS[0]!.paper
    const rows = curves.flatMap(({ name, paper, ratios }) => {
      if (paper === undefined) return []
      const reads = [paperCell(paper.reads, base?.reads), ratios.at(-1)!.toFixed(2)]
      const writes = [paperCell(paper.writes, base?.writes), ratios[0]!.toFixed(2)]
      return [[name, ...reads, ...writes]]
    })
    table([['', 'reads: paper', 'ours', 'writes: paper', 'ours'], ...rows])

    heading(`MIXED LOADS: rates relative to ${SETUPS[0]!.name}`)
    table([
      ['share of reads', ...MIXES.map((mix) => `${mix} %`), 'faster from'],
      ...curves.slice(1).map(({ name, ratios }) => {
        const from = crossingOf(ratios)
        return [name, ...ratios.map((one) => one.toFixed(2)), from === null ? 'never' : `${from} %`]
      }),
    ])
  },
)

/** A rate from the paper. It has a ratio only if the paper has measured the first setup too. */
function paperCell(rate: number, base: number | undefined): string {
  return base === undefined ? `${rate},000` : `${rate},000 (${(rate / base).toFixed(2)})`
}

/** For each setup, its rate in each mix, divided by the rate of the first setup in that mix. */
export async function curvesOf(seed: bigint, report = (_progress: string) => {}) {
  const all: number[][] = []
  for (const [i, setup] of SETUPS.entries()) {
    report(`Saturating ensemble ${i + 1} of ${SETUPS.length}: ${setup.name} …`)
    all.push(await ratesOf(setup, seed))
  }
  return SETUPS.map((setup, i) => ({
    ...setup,
    ratios: all[i]!.map((rate, mix) => rate / all[0]![mix]!),
  }))
}

/** The percentage of reads at which a curve rises above 1, by linear interpolation, or null. */
export function crossingOf(ratios: readonly number[]): number | null {
  const i = ratios.findIndex((ratio) => ratio > 1)
  if (i <= 0) return i === 0 ? MIXES[0]! : null
  const part = (1 - ratios[i - 1]!) / (ratios[i]! - ratios[i - 1]!)
  return Math.round(MIXES[i - 1]! + part * (MIXES[i]! - MIXES[i - 1]!))
}

/** Requests per simulated ms, in each mix. */
function ratesOf({ servers, observers = 0, leaderOnly }: Setup, seed: bigint): Promise<number[]> {
  // By default, a simulated server takes a snapshot after every few requests.
  const settings = { snapCount: 100_000 }
  const options = { servers, observers, seed, settings, world: { effort: PRICES }, ...TIMEOUTS }
  return new Simulator(runtime, options).play(async (sim) => {
    const leader = await sim.leader()
    const clients: ZooKeeper[] = []
    for (let i = 0; i < CLIENTS_PER_SERVER * sim.servers.length; i++) {
      const home = leaderOnly ? leader : sim.servers[i % sim.servers.length]!
      clients.push(await sim.client(`c${i}`, { servers: [home], timeout: 100_000 }))
    }
    await clients[0]!.create('/seats', { data: DATA })

    const rates: number[] = []
    for (const mix of MIXES) {
      await sim.serving()
      rates.push(REQUESTS / (await timeOf(sim, () => saturate(clients, mix))))
    }
    return rates
  })
}

/** Each client sends a new request for every reply, until all requests have been sent. */
async function saturate(clients: readonly ZooKeeper[], percentReads: number): Promise<void> {
  let sent = 0
  const keepSending = async (zk: ZooKeeper) => {
    while (sent < REQUESTS) {
      // This spreads the reads evenly. A random choice would need much longer runs.
      const isRead = (sent++ * percentReads) % 100 < percentReads
      await (isRead ? zk.getData('/seats') : zk.setData('/seats', DATA))
    }
  }
  await Promise.all(
    clients.flatMap((zk) => Array.from({ length: IN_FLIGHT }, () => keepSending(zk))),
  )
}
