/**
 * The order of a session also holds for writes without a reply, and across a move to another
 * server. The checker finds these writes among the committed transactions:
 * - a session's writes take effect in the order in which it sent them, and each at most once;
 * - a refused write does not take effect;
 * - after the reply to a `sync`, no earlier write of the session takes effect any more, unless the
 *   `sync` was answered in an earlier epoch, under a leader that had been replaced;
 * - a session sees everything that was committed before it was opened. Local sessions do not
 *   promise this, and the simulated worlds have none.
 *
 * Source: Hunt et al. (2010), "FIFO client order"; `ProposalRequestProcessor`;
 * Programmer's Guide, "SessionMovedException".
 */
import { epochOf, formatId, type SessionId, type Zxid } from '../../kernel/index.ts'
import type { Transaction } from '../../wire/index.ts'
import type { Operation } from '../workload/history.ts'
import type { CommittedOrder } from './committed-order.ts'
import { couldBecome, isRefusal } from './transactions.ts'
import { type Checker, type FinishedRun, holds, type Verdict, violated } from './verdict.ts'

export class SessionOrder implements Checker {
  readonly name = 'session-order'
  private readonly order: CommittedOrder

  constructor(order: CommittedOrder) {
    this.order = order
  }

  judge({ history }: FinishedRun): Verdict {
    const sessions = new Map<SessionId, Operation[]>()
    for (const sessionId of history.sessions.keys()) sessions.set(sessionId, [])
    for (const one of history.operations) sessions.get(one.sessionId)?.push(one)

    const lastWrites = new Map<SessionId, Operation>()
    let unanswered = 0
    for (const transaction of this.order.transactions()) {
      const { header, txn } = transaction
      const operations = sessions.get(header.clientId)
      // A refusal changes nothing. Any server may close a session, wherever the session is.
      if (operations === undefined || isRefusal(txn) || txn.kind === 'closeSession') continue
      const fail = (sentence: string, ...evidence: Operation[]) =>
        violated(this.name, sentence, [`committed as ${formatId(header.zxid)}`, ...evidence])

      if (txn.kind === 'createSession') {
        const early = operations.find(({ outcome, zxid }) => outcome === 'ok' && zxid < header.zxid)
        if (early) return fail('A session saw a state from before it was opened.', early)
        continue
      }

      const sources = sourcesOf(transaction, operations)
      const newest = sources.at(-1)
      // The checker `specification` reports a write that no client has sent.
      if (newest === undefined) continue

      const last = lastWrites.get(header.clientId)
      if (last !== undefined && newest.id <= last.id)
        return fail('A write took effect twice, or after a later one.', newest, last)
      const sync = operations.findLast((one) => isSyncBefore(one, header.zxid))
      if (sync !== undefined && newest.id < sync.id)
        return fail('A sync overtook an earlier write of its own session.', newest, sync)

      // Of several equal requests, the earliest that fits leaves the most room for later writes.
      const write = sources.find(({ id }) => id > (last?.id ?? -1) && id > (sync?.id ?? -1))!
      if (write.outcome === 'failed') return fail('A refused write took effect.', write)
      if (write.outcome === 'unknown') unanswered++
      lastWrites.set(header.clientId, write)
    }
    return holds(this.name, `${unanswered} writes without a reply took effect, each in its place.`)
  }
}

/** The requests from which a transaction may have come. There are several if xids are reused. */
function sourcesOf({ header, txn }: Transaction, operations: readonly Operation[]): Operation[] {
  const alike = operations.filter((one) => one.xid === header.cxid && couldBecome(one.request, txn))
  const answered = alike.find(({ zxid }) => zxid === header.zxid)
  if (answered !== undefined) return [answered]

  const unanswered = alike.filter(({ zxid }) => zxid < 0n)
  return unanswered.length > 0 ? unanswered : alike
}

function isSyncBefore({ request, outcome, zxid }: Operation, write: Zxid): boolean {
  if (request.kind !== 'sync' || outcome !== 'ok') return false
  return zxid < write && epochOf(zxid) === epochOf(write)
}
