/** Compares two layouts: what a request costs in each region, and which losses they survive. */
import { Simulator } from '../../src/simulator/script/simulator.ts'
import { runtime } from '../support/runtime.ts'
import { plainStory } from '../support/story.ts'
import { type Layout, place, REGIONS, type Region, sizeOf, timeOf } from './regions.ts'

export const LAYOUTS = {
  spread: { voters: ['Asia', 'America', 'Europe'], observers: [] },
  home: { voters: ['Europe', 'Europe', 'Europe'], observers: ['America', 'Asia'] },
} satisfies Record<string, Layout>

const MANY = 100

export const distances = plainStory(
  'DISTANCE: simulated ms, with the leader in Europe',
  async ({ seed, table, heading }) => {
    const single: unknown[][] = [['layout', 'client in', 'read', 'sync', 'write']]
    const many: unknown[][] = [['layout', 'one after another', 'all in flight']]
    const losses: unknown[][] = [['layout', ...REGIONS.map((region) => `without ${region}`)]]

    for (const [name, layout] of Object.entries(LAYOUTS)) {
      for (const region of REGIONS) {
        const { read, sync, write } = await latencies(layout, region, seed)
        single.push([name, region, read, sync, write])
      }

      const { inTurn, inFlight } = await manyWrites(layout, 'Asia', seed)
      many.push([name, `${inTurn} ms`, `${inFlight} ms`])

      const row = [name]
      for (const region of REGIONS)
        row.push((await survives(layout, region, seed)) ? 'serves' : 'STOPS')
      losses.push(row)
    }

    table(single)
    heading('THE LOSS OF A REGION')
    table(losses)
    heading(`${MANY} WRITES FROM ASIA: simulated ms`)
    table(many)
  },
)

/** The time of one request of each kind, for a client in this region. */
export function latencies(layout: Layout, region: Region, seed: bigint) {
  return simulatorOf(layout, seed).play(async (sim) => {
    const zk = await clientIn(sim, layout, region)
    return {
      read: await timeOf(sim, () => zk.getData('/seat')),
      sync: await timeOf(sim, () => zk.sync('/seat')),
      write: await timeOf(sim, () => zk.setData('/seat', 'Ada')),
    }
  })
}

/** The time of many writes, if the client waits for each reply, and if it does not. */
export function manyWrites(layout: Layout, region: Region, seed: bigint) {
  return simulatorOf(layout, seed).play(async (sim) => {
    const zk = await clientIn(sim, layout, region)
    const write = () => zk.setData('/seat', 'Ada')
    const inTurn = await timeOf(sim, async () => {
      for (let i = 0; i < MANY; i++) await write()
    })
    const inFlight = await timeOf(sim, () => Promise.all(Array.from({ length: MANY }, write)))
    return { inTurn, inFlight }
  })
}

/** True if all other servers serve some seconds after this region has lost power. */
export function survives(layout: Layout, lost: Region, seed: bigint): Promise<boolean> {
  return simulatorOf(layout, seed).play(async (sim) => {
    for (const server of place(sim, layout).regions[lost] ?? []) server.powerOff()
    await sim.sleep(8000)
    return sim.servers.every(({ isRunning, mode }) => !isRunning || mode !== null)
  })
}

function simulatorOf(layout: Layout, seed: bigint): Simulator {
  return new Simulator(runtime, { ...sizeOf(layout), seed })
}

async function clientIn(sim: Simulator, layout: Layout, region: Region) {
  const zk = await sim.client('app', { servers: place(sim, layout).regions[region] })
  await zk.create('/seat')
  return zk
}
