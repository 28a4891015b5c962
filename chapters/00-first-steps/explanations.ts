/** The sentences of chapter 00's first story that depend on how the run went. */
import type { Simulator } from '../../src/simulator/index.ts'
import { type Server, stateOf } from '../support/servers.ts'

export function secondSale(outcome: string, ms: number, old: Server, leader: Server) {
  const yes = ms < 100 ? 'Yes, at once' : 'Yes, after a pause'
  const majority =
    leader === old
      ? `A majority still follows ${old}.`
      : `The other servers are a majority, so they could elect a new leader, ${leader}.`

  const result = `The app hears "${outcome}" after ${(ms / 1000).toFixed(1)} seconds.`
  return { choice: outcome === 'ok' ? yes : 'No', reason: `${majority} ${result}` }
}

export function seatsOn(sim: Simulator, server: Server): string {
  const seats = ['/seat-1', '/seat-2'].filter((seat) => server.dataOf(seat) !== null)
  return `${stateOf(sim, server)}, and has ${seats.join(' and ') || 'no seat'}.`
}
