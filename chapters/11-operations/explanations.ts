/** The sentences of chapter 11's first story that depend on how the run went. */
import type { SimulatedServer, Simulator } from '../../src/simulator/index.ts'
import { awake } from '../support/servers.ts'

type Servers = readonly SimulatedServer[]

export function whichServes(sim: Simulator, a: Servers, b: Servers): string {
  const serves = (site: Servers) => serving(sim).some((server) => site.includes(server))

  if (serves(a) && serves(b)) return 'Both'
  if (serves(a)) return 'A'
  if (serves(b)) return 'B'
  return 'Neither'
}

export function votes(sim: Simulator, a: Servers, b: Servers): string {
  const voters = sim.ensemble.options.servers
  const quorum = `A leader needs ${Math.floor(voters / 2) + 1} of the ${voters} votes.`

  const votesIn = (site: Servers) => site.filter(({ id }) => id <= voters).length
  const split =
    sim.cuts.length > 0 ? `A has ${votesIn(a)}, and B has ${votesIn(b)}.` : 'No link is cut.'

  const running = awake(sim).length
  const result = `Of the ${running} running servers, ${serving(sim).length} serve clients.`
  return `${quorum} ${split} ${result}`
}

export function roleTable(sim: Simulator): unknown[][] {
  const roleOf = (server: SimulatedServer) =>
    serving(sim).includes(server) ? server.mode : 'nothing'
  return [['server', 'serves as'], ...sim.servers.map((server) => [server, roleOf(server)])]
}

function serving(sim: Simulator): Servers {
  return awake(sim).filter(({ mode }) => mode !== null)
}
