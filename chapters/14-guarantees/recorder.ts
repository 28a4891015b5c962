/** Records the history of real clients that read and write one seat, which is free at first. */
import type { SimulatedServer, Simulation } from '../../src/simulator/index.ts'
import type { Narration } from '../support/narration.ts'
import { type Call, FREE, MODELS, timeline, verdicts } from './history.ts'

export function recorder(sim: Simulation, { quietly, show, table }: Narration) {
  const calls: Call[] = []

  async function connect(client: string, server: SimulatedServer) {
    const zk = await sim.client(client, { servers: [server], timeout: 40_000 })
    if (server.dataOf('/seat-1') === null) await zk.create('/seat-1', { data: FREE })
    await sim.sleep(50)

    const record = async (kind: Call['kind'], reply: Promise<unknown>) => {
      const sent = sim.now
      const value = `${await reply}`
      calls.push({ client, kind, seat: 'seat-1', value, sent, replied: sim.now })
      return value
    }

    const get = async () => (await zk.getData('/seat-1')).data
    const set = (value: string) => zk.setData('/seat-1', value).then(() => value)
    const write = (value: string) => record('write', set(value))
    return {
      zk,
      server,
      write,
      read: () => record('read', get()),
      /** How often `sync` has been called. */
      syncs: 0,
      sync() {
        this.syncs++
        return zk.sync('/seat-1')
      },
    }
  }

  return {
    connect: (client: string, server: SimulatedServer) => quietly(() => connect(client, server)),
    /** Prints the history, and what each model says about it. */
    judge() {
      show(timeline(calls))
      table([Object.keys(MODELS), verdicts(calls)])
    },
  }
}
