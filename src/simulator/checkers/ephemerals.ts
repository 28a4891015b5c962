/**
 * An ephemeral znode lives exactly as long as its session. Its owner always finds it, the
 * transaction that closes the session deletes it, and no ephemeral znode of that session is created
 * later.
 * Source: Programmer's Guide, "Ephemeral Nodes"; ZOOKEEPER-1367.
 */
import { formatId, type SessionId } from '../../kernel/index.ts'
import { CreateMode, KeeperErrorCode, type Transaction } from '../../wire/index.ts'
import { isContended, type Operation } from '../workload/history.ts'
import type { CommittedOrder } from './committed-order.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  unknown,
  type Verdict,
  violated,
} from './verdict.ts'

export class Ephemerals implements Checker {
  readonly name = 'ephemerals'
  private readonly order: CommittedOrder

  constructor(order: CommittedOrder) {
    this.order = order
  }

  judge({ history, audits, sessionsOver }: FinishedRun): Verdict {
    const fault = errorIn(this.order.transactions())
    if (fault !== null) return violated(this.name, fault.sentence, [], { names: fault.paths })

    const created = new Map<string, Operation>()
    for (const operation of history.operations) {
      const { request, outcome, answer, sessionId, error } = operation
      if (request.kind === 'create' && outcome === 'ok' && !isContended(request.path)) {
        if (
          request.mode === CreateMode.EPHEMERAL ||
          request.mode === CreateMode.EPHEMERAL_SEQUENTIAL
        ) {
          created.set(answer.path ?? '', operation)
        }
      } else if (request.kind === 'exists' && error === KeeperErrorCode.NONODE) {
        const create = created.get(request.path)
        if (create?.sessionId === sessionId) {
          return violated(
            this.name,
            'A client did not find an ephemeral znode of its living session.',
            [create, operation],
          )
        }
      }
    }

    if (!sessionsOver)
      return unknown(this.name, 'No leader lasted long enough for all sessions to expire.')
    const left = [...audits.values()].flat().filter((read) => ownerOf(read) !== 0n)
    if (left.length > 0) {
      return violated(
        this.name,
        `${left.length} ephemeral znodes are left although their sessions have ended.`,
        left.map((read) => `${read.server}: ${pathOf(read)} of session ${formatId(ownerOf(read))}`),
        { names: left.slice(0, 1).map(pathOf) },
      )
    }

    return holds(this.name, `All ${created.size} ephemeral znodes lived as long as their sessions.`)
  }
}

/** Returns the first mismatch between sessions and their ephemeral znodes, or null. */
function errorIn(
  transactions: readonly Transaction[],
): { sentence: string; paths: string[] } | null {
  const owned = new Map<SessionId, Set<string>>()
  const ended = new Set<SessionId>()
  for (const { header, txn } of transactions) {
    if ('path' in txn && isContended(txn.path)) continue
    const { clientId } = header

    if ((txn.kind === 'create' || txn.kind === 'create2') && txn.ephemeral) {
      if (ended.has(clientId)) {
        const session = formatId(clientId)
        const sentence = `${txn.path} was created for session ${session}, which had ended.`
        return { sentence, paths: [txn.path] }
      }
      owned.set(clientId, (owned.get(clientId) ?? new Set()).add(txn.path))
    } else if (txn.kind === 'delete') {
      for (const paths of owned.values()) paths.delete(txn.path)
    } else if (txn.kind === 'closeSession') {
      ended.add(clientId)
      const left = [...(owned.get(clientId) ?? [])].filter(
        (path) => txn.paths2Delete?.includes(path) === false,
      )
      if (left.length > 0) {
        const sentence = `The end of session ${formatId(clientId)} left ${left.join(', ')}.`
        return { sentence, paths: left }
      }
      owned.delete(clientId)
    }
  }
  return null
}

function ownerOf({ error, answer }: Operation): SessionId {
  return error === 0 ? (answer.stat?.ephemeralOwner ?? 0n) : 0n
}

function pathOf({ request }: Operation): string {
  return 'path' in request ? request.path : ''
}
