/**
 * A read returns a state that really existed: the state after the transactions up to the zxid in
 * the reply. A server may be behind, but it never returns a mixture of states, or uncommitted data.
 * Source: Programmer's Guide, "Consistency Guarantees".
 */
import { equalBytes, formatId } from '../../../../src/kernel/index.ts'
import {
  type Checker,
  type CommittedOrder,
  type FinishedRun,
  holds,
  type Operation,
  TreeHistory,
  type Verdict,
  violated,
} from '../../../../src/simulator/index.ts'
import { KeeperErrorCode } from '../../../../src/wire/index.ts'

export class Reads implements Checker {
  readonly name = 'reads'
  private readonly order: CommittedOrder

  constructor(order: CommittedOrder) {
    this.order = order
  }

  judge({ history }: FinishedRun): Verdict {
    const tree = new TreeHistory(this.order.transactions())
    let count = 0
    for (const operation of history.operations) {
      if (!('path' in operation.request) || operation.request.path.startsWith('/zookeeper'))
        continue
      const fault = errorOf(operation, tree)
      if (fault === undefined) continue
      if (fault !== null) {
        return violated(this.name, `A read shows what was not there: ${fault}.`, [operation])
      }
      count++
    }
    return holds(
      this.name,
      `${count} reads showed the state after exactly the transactions up to their zxid.`,
    )
  }
}

/**
 * Returns why a read is wrong, null if it is right, or undefined if the operation is not an
 * answered read.
 */
function errorOf(
  { request, outcome, error, zxid, answer }: Operation,
  tree: TreeHistory,
): string | null | undefined {
  if (request.kind !== 'getData' && request.kind !== 'exists' && request.kind !== 'getChildren2')
    return undefined
  const isMissing = outcome === 'failed' && error === KeeperErrorCode.NONODE
  if (outcome !== 'ok' && !isMissing) return undefined

  if (request.kind === 'getChildren2') {
    return isMissing
      ? undefined
      : childrenError(request.path, answer.children ?? [], tree.childrenAt(request.path, zxid))
  }

  const state = tree.stateAt(request.path, zxid)
  if (isMissing) {
    return state === null
      ? null
      : `no ${request.path}, which has been there since ${formatId(state.czxid)}`
  }
  if (request.path === '/') return undefined
  if (state === null) return `${request.path}, which was not there at ${formatId(zxid)}`

  const { czxid = 0n, mzxid = 0n, version = 0 } = answer.stat ?? {}
  if (czxid !== state.czxid || mzxid !== state.mzxid || version !== state.version) {
    return (
      `${request.path} as version ${version} of ${formatId(mzxid)}, ` +
      `where version ${state.version} of ${formatId(state.mzxid)} is due`
    )
  }

  const { data } = answer
  const isSame =
    data === undefined ||
    (data ?? NO_DATA) === (state.data ?? NO_DATA) ||
    equalBytes(data ?? NO_DATA, state.data ?? NO_DATA)
  return isSame ? null : `${request.path} with other data than ${formatId(mzxid)} wrote`
}

const NO_DATA = new Uint8Array(0)

/** `/zookeeper` exists from the start, without a transaction that creates it. */
function childrenError(
  path: string,
  answer: readonly string[],
  due: ReadonlySet<string>,
): string | null {
  const shown = new Set(answer.filter((name) => name !== 'zookeeper'))
  const missing = [...due].filter((name) => !shown.has(name))
  const added = [...shown].filter((name) => !due.has(name))
  if (missing.length === 0 && added.length === 0) return null
  return `the children of ${path} without [${missing.slice(0, 3)}] and with [${added.slice(0, 3)}]`
}
