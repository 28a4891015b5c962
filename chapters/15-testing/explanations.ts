/** The sentences of chapter 15's first story that depend on how the run went. */
import type { SimulatedServer, Simulator } from '../../src/simulator/index.ts'
import { names } from '../support/servers.ts'

export function withoutFault(sim: Simulator): string {
  return `Without a fault, it passes: seat 1 is in ${treesWith(sim, '/seat-1')} trees.`
}

export function writeInFlight(sim: Simulator): string {
  const status = treesWith(sim, '/seat-2') > 0 ? 'committed' : 'not committed'
  return `Ada’s sale of seat 2 is in the log of ${logsWithSale(sim)}, and is ${status}.`
}

export function beforeRestart(
  sim: Simulator,
  old: SimulatedServer,
  leader: SimulatedServer,
): string {
  const state = hasKeptSale(old, leader)
    ? `In the run with the bug, ${old} has hidden the end of its log from its new leader, ` +
      `${leader}, and so has kept Ada’s sale there.`
    : `${leader} leads, and Ada’s sale is in the log of ${logsWithSale(sim)}.`
  return `${state} The sale is in ${treesWith(sim, '/seat-2')} trees.`
}

export function afterRestart(
  sim: Simulator,
  old: SimulatedServer,
  leader: SimulatedServer,
): string {
  const owners = sim.servers.map((server) => server.dataOf('/seat-2') ?? 'free')
  const views = owners.map((owner, i) => `"${owner}" on ${sim.servers[i]}`)
  const seen = `Seat 2 is ${views.join(', ')}.`

  const kept = `${seen} With the bug, the log of ${old} has kept a sale that the leader lacks`
  if (new Set(owners).size > 1) return `${kept}, and a restart rebuilds the tree from the log.`
  if (hasKeptSale(old, leader)) return `${kept}, but only a restart would replay it.`
  return `${seen} The log of ${old} agrees with the leader’s.`
}

function hasKeptSale(old: SimulatedServer, leader: SimulatedServer): boolean {
  return old.mode === 'follower' && old.hasLogged('/seat-2') && !leader.hasLogged('/seat-2')
}

function treesWith(sim: Simulator, seat: string): number {
  return sim.servers.filter((server) => server.dataOf(seat) !== null).length
}

function logsWithSale(sim: Simulator): string {
  return names(sim.servers.filter((server) => server.hasLogged('/seat-2')))
}
