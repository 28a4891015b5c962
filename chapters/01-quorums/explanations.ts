/** The sentences of chapter 01's first story that depend on how the run went. */
import { names, type Server } from '../support/servers.ts'

/** What the servers that both quorums share mean for Ben's request, which has just ended. */
export function overlap(outcome: string, shared: readonly Server[], leader: Server): string {
  const facts =
    `Ben hears "${outcome}". ` +
    `The servers with the sale and the running servers have ${names(shared)} in common`

  if (outcome === 'NODEEXISTS') return `${facts}, so the leader knows that the seat is sold.`
  if (outcome !== 'ok') return `${facts}.`

  // Ben's sale is the last transaction that the leader has applied.
  const earlier = leader.log.filter(({ zxid }) => zxid < leader.member.lastZxid)
  const [sold] = earlier.flatMap(({ paths }) => paths)
  if (sold !== undefined)
    return `${facts}. The leader has the earlier sale of ${sold}, but Ben’s seat was free.`

  if (shared.length > 0)
    return `${facts}, but the leader, ${leader}, has taken over without the sale.`
  return `${facts}. Ada’s sale had not reached a quorum, so the next quorum could miss it.`
}
