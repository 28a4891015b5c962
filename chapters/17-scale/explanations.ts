/** The sentences of chapter 17's first story that depend on how the run went. */
import type { SimulatedServer } from '../../src/simulator/index.ts'

export function waitForQuorum(farthest: string, wait: number): string {
  if (wait > 0) return `To get a quorum, the leader waits ${wait} ms for an ACK from ${farthest}.`
  return `The leader has a quorum within ${farthest}, and waits for no other region.`
}

export function outage(server: SimulatedServer): string {
  return `The app’s server ${server.isRunning ? 'does not serve' : 'is down'}.`
}
