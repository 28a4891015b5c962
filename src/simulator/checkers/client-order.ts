/**
 * A client never goes back in time. Within a session, the zxids of the replies never decrease, even
 * after a move to another server, and a read sees the session's earlier writes.
 * Source: `ZooKeeperServer.processConnectRequest`; the guarantees "single system image" and "FIFO
 * client order".
 */
import type { SessionId, Zxid } from '../../kernel/index.ts'
import type { Operation } from '../workload/history.ts'
import { type Checker, type FinishedRun, holds, type Verdict, violated } from './verdict.ts'

export class ClientOrder implements Checker {
  readonly name = 'client-order'

  judge({ history }: FinishedRun): Verdict {
    const [error] = history.protocolErrors
    if (error !== undefined) {
      return violated(
        this.name,
        'A client got an answer that breaks the protocol.',
        history.protocolErrors.map(
          ({ at, client, what }) => `${client} at ${at.toFixed(1)} ms: ${what}`,
        ),
        { at: error.at, clients: [error.client] },
      )
    }

    const last = new Map<SessionId, Operation>()
    const seen = new Map<string, Zxid>()
    for (const operation of history.operations) {
      const { sessionId, outcome, zxid, request, answer } = operation
      if (outcome !== 'ok' && outcome !== 'failed') continue

      const before = last.get(sessionId)
      if (before !== undefined && zxid < before.zxid) return this.backwards(before, operation)
      last.set(sessionId, operation)

      if (outcome === 'failed' || answer.stat === undefined || !('path' in request)) continue
      const key = `${sessionId} ${answer.path ?? request.path}`
      if (answer.stat.mzxid < (seen.get(key) ?? 0n))
        return this.backwards(before ?? operation, operation)
      seen.set(key, answer.stat.mzxid)
    }

    return holds(this.name, `${history.sessions.size} sessions saw time go forward.`)
  }

  private backwards(before: Operation, after: Operation): Verdict {
    return violated(this.name, `${after.client} went back in time.`, [before, after])
  }
}
