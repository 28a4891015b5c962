/** The sentences of chapter 03's first story that depend on how the run went. */
import type { SimulatedServer, Simulator } from '../../src/simulator/index.ts'
import { names, workingLeader } from '../support/servers.ts'
import { firstVoteOf, whyItWon } from './first-votes.ts'

export function sale(sim: Simulator, leader: SimulatedServer, seat: string, buyer: string): string {
  const holders = names(sim.servers.filter((server) => server.hasLogged(seat)))
  const term = `${leader} leads, and its term of office is called epoch ${leader.currentEpoch}.`
  return `${term} It has sold ${seat} to ${buyer}, and the sale is on ${holders}.`
}

/** Call it before the election, which changes the candidates' histories. */
export function election(sim: Simulator, candidates: readonly SimulatedServer[]) {
  const incumbent = workingLeader(sim)
  const voters = candidates.filter(({ id }) => id <= sim.ensemble.options.servers)
  const votes = voters.map(firstVoteOf)
  const facts = votes.map(({ text }) => text).join(' ')

  return {
    start: incumbent ? facts : `At first, each server votes for itself. ${facts}`,
    whyItLeads: (leader: SimulatedServer) =>
      leader === incumbent ? 'It has never stopped leading.' : whyItWon(leader, votes),
  }
}
