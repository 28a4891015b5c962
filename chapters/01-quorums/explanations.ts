/** The sentences of chapter 01's first story that depend on how the run went. */
import type { SimulatedServer } from '../../src/simulator/index.ts'
import { names } from '../support/servers.ts'

/** What the servers that both quorums share mean for Ben's request. */
export function overlap(
  outcome: string,
  shared: readonly SimulatedServer[],
  leader: SimulatedServer,
): string {
  const facts =
    `Ben hears "${outcome}". ` +
    `The servers with the sale and the running servers have ${names(shared)} in common`

  if (leader.dataOf('/seat-1') === 'Ada')
    return `${facts}, so the leader knows that the seat is sold.`
  if (shared.length > 0)
    return `${facts}, but the leader, ${leader}, has taken over without the sale.`
  return `${facts}. Ada’s sale had not reached a quorum, so the next quorum could miss it.`
}
