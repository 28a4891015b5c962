/** What the stories of chapter 06 share. */
import type { ZooKeeper } from '../../src/client/index.ts'
import type { Millis, Zxid } from '../../src/kernel/index.ts'
import { hostAt, type Simulator } from '../../src/simulator/index.ts'

export const HOLD = '/hold-7'

/** Connects the app to a follower, and holds seat 7. */
export async function holdSeat(sim: Simulator): Promise<ZooKeeper> {
  const app = await sim.client('app', { servers: sim.followers, timeout: 4000 })
  await app.create(HOLD, { mode: 'EPHEMERAL', data: 'app' })
  await sim.serving()
  return app
}

export interface Deletion {
  readonly server: string
  readonly at: Millis
  readonly zxid: Zxid
}

/** Waits until every server has deleted the znode, but no longer than `limit`. */
export async function deletionsOfHold(
  sim: Simulator,
  limit: Millis,
  path = HOLD,
): Promise<Deletion[]> {
  const deletions: Deletion[] = []
  const waits = sim.servers.map(async (server) => {
    await sim.until(() => server.isRunning && server.dataOf(path) === null)
    deletions.push({ server: server.name, at: sim.now, zxid: server.member.lastZxid })
  })

  await Promise.race([Promise.all(waits), sim.sleep(limit)])
  return deletions
}

export function whoHolds({ currentLeader }: Simulator, path = HOLD): string {
  if (currentLeader === undefined) return 'there is no leader'
  const holder = currentLeader.dataOf(path)
  return holder === null ? 'seat 7 is free' : `seat 7 is held for ${holder}`
}

export const serverOf = (zk: ZooKeeper) => hostAt(zk.state().server?.host ?? 'no server')
export const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`
