/**
 * What a story may say about its servers. A frozen or cut-off leader still believes that it leads,
 * and `sim.serving()` counts it. A reader may do this to any server, so stories ask here instead.
 */
import type { Simulator } from '../../src/simulator/index.ts'
import { listOf } from '../../src/simulator/script/controls.ts'

export type Server = Simulator['servers'][number]

/** The servers that are running and not frozen. */
export function awake(sim: Simulator): Server[] {
  return sim.servers.filter(
    ({ name, isRunning }) => isRunning && !sim.ensemble.world.isPaused(name),
  )
}

/** The servers that are awake and can reach a quorum. */
export function connected(sim: Simulator): Server[] {
  return awake(sim).filter((server) => isQuorum(sim, peersOf(sim, server)))
}

/** The leader that could commit a write now, if there is one. */
export function workingLeader(sim: Simulator): Server | undefined {
  const leader = sim.currentLeader
  if (leader === undefined || !awake(sim).includes(leader)) return undefined
  const epochOf = ({ member }: Server) => member.serving?.epoch
  const following = peersOf(sim, leader).filter((peer) => epochOf(peer) === epochOf(leader))
  return isQuorum(sim, following) ? leader : undefined
}

/** Waits for a working leader, and until every server that can reach it has caught up. */
export async function stableLeader(sim: Simulator): Promise<Server> {
  let leader: Server | undefined
  await sim.until(() => {
    leader = workingLeader(sim)
    return leader !== undefined && sim.areServing(peersOf(sim, leader))
  }, 'for a leader that a quorum follows')
  return leader!
}

/** Such as "s3 is now a follower". */
export function stateOf(sim: Simulator, server: Server): string {
  if (!server.isRunning) return `${server} is down`
  if (!awake(sim).includes(server)) return `${server} is frozen`
  if (!connected(sim).includes(server)) return `${server} cannot reach a quorum`
  if (server === workingLeader(sim)) return `${server} leads`
  return server.mode === 'follower' ? `${server} is now a follower` : `${server} does not follow`
}

/** Such as "s1 and s3", or "no server". */
export function names(servers: readonly unknown[]): string {
  return listOf(servers) || 'no server'
}

/** This server, and those that are awake and linked to it in both directions. */
export function peersOf(sim: Simulator, server: Server): Server[] {
  const isCut = ({ name }: Server) =>
    sim.cuts.some((link) => link.includes(server.name) && link.includes(name))
  return awake(sim).filter((other) => other === server || !isCut(other))
}

function isQuorum(sim: Simulator, servers: readonly Server[]): boolean {
  const voters = sim.ensemble.options.servers
  return servers.filter(({ id }) => id <= voters).length > voters / 2
}
