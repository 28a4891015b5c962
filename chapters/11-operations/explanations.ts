/** The sentences of chapter 11's first story that depend on how the run went. */
import type { Millis } from '../../src/kernel/index.ts'
import type { SimulatedServer, Simulator } from '../../src/simulator/index.ts'
import { awake, connected, names } from '../support/servers.ts'

type Servers = readonly SimulatedServer[]

/** For a saved script that does not pass the time of its partition. */
const WAIT: Millis = 4000

export function whichServes(
  sim: Simulator,
  a: Servers,
  b: Servers,
  cutAt = sim.now - WAIT,
): string {
  const stopping = awaitingTimeout(sim, cutAt)
  const lasting = serving(sim).filter((server) => !stopping.includes(server))
  const serves = (site: Servers) => lasting.some((server) => site.includes(server))

  if (serves(a) && serves(b)) return 'Both'
  if (serves(a)) return 'A'
  if (serves(b)) return 'B'
  return 'Neither'
}

export function votes(sim: Simulator, a: Servers, b: Servers, cutAt = sim.now - WAIT): string {
  const voters = sim.ensemble.options.servers
  const quorum = `A leader needs ${Math.floor(voters / 2) + 1} of the ${voters} votes.`

  const votesIn = (site: Servers) => site.filter(({ id }) => id <= voters).length
  const split =
    sim.cuts.length > 0 ? `A has ${votesIn(a)}, and B has ${votesIn(b)}.` : 'No link is cut.'

  const running = awake(sim).length
  const result = `Of the ${running} running servers, ${serving(sim).length} serve clients.`
  const facts = `${quorum} ${split} ${result}`

  const stopping = awaitingTimeout(sim, cutAt)
  if (stopping.length === 0) return facts
  return `${facts} But ${names(stopping)} cannot reach a quorum, and must stop after a timeout.`
}

export function roleTable(sim: Simulator): unknown[][] {
  const roleOf = (server: SimulatedServer) =>
    serving(sim).includes(server) ? server.mode : 'nothing'
  return [['server', 'serves as'], ...sim.servers.map((server) => [server, roleOf(server)])]
}

function serving(sim: Simulator): Servers {
  return awake(sim).filter(({ mode }) => mode !== null)
}

/** The servers that serve without a quorum, as long as they need not have noticed that. */
function awaitingTimeout(sim: Simulator, cutAt: Millis): Servers {
  // The leader counts the silence in whole ticks, and its followers stop only after it has.
  const { syncLimit, tickTime } = sim.server(1).member.settings
  if (sim.now - cutAt > (syncLimit + 2) * tickTime) return []

  const withQuorum: Servers = connected(sim)
  return serving(sim).filter((server) => !withQuorum.includes(server))
}
