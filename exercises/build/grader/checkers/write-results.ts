/**
 * Searches for a linearization of the writes to one znode. Answered writes take effect in zxid
 * order. An unanswered write takes effect at some point after it was sent, or never. The search
 * tries the next answered write first, so it does not backtrack on a correct history.
 */

import type { Operation, SpecifiedRequest } from '../../../../src/simulator/index.ts'
import { KeeperErrorCode } from '../../../../src/wire/index.ts'

/** `unknown` means that the search ran out of its budget. */
export type Explanation = 'explained' | 'unexplained' | 'unknown'

/** The model of a znode: its version, or null if it does not exist. */
type Znode = number | null

/** The maximum number of states that the search visits. */
const BUDGET = 20_000

const MODELLED: ReadonlySet<number> = new Set([
  KeeperErrorCode.NONODE,
  KeeperErrorCode.NODEEXISTS,
  KeeperErrorCode.BADVERSION,
])

/** Whether the reply to this write depends only on the state of the znode. */
export function isDecided({ request, outcome, error }: Operation): boolean {
  if (request.kind === 'create')
    return outcome === 'ok' || (outcome === 'failed' && error === KeeperErrorCode.NODEEXISTS)
  return outcome === 'ok' || (outcome === 'failed' && MODELLED.has(error))
}

/**
 * Decides whether a single znode could have given these replies.
 * @param answered the answered writes, in zxid order
 * @param unanswered the writes whose outcome is unknown
 */
export function explain(
  answered: readonly Operation[],
  unanswered: readonly Operation[],
): Explanation {
  let lastAsked = Number.NEGATIVE_INFINITY
  for (const { invokedAt, endedAt } of answered) {
    if (endedAt < lastAsked) return 'unexplained'
    lastAsked = Math.max(lastAsked, invokedAt)
  }

  const groups = groupsOf(answered, unanswered)
  const seen = new Set<string>()
  const open: { readonly next: number; readonly znode: Znode; readonly used: readonly number[] }[] =
    []
  const visit = (next: number, znode: Znode, used: readonly number[]) => {
    const key = `${next} ${znode} ${used}`
    if (seen.has(key)) return
    seen.add(key)
    open.push({ next, znode, used })
  }

  visit(
    0,
    null,
    groups.map(() => 0),
  )
  for (let here = open.pop(); here !== undefined; here = open.pop()) {
    const { next, znode, used } = here
    const operation = answered[next]
    if (operation === undefined) return 'explained'
    if (seen.size > BUDGET) return 'unknown'

    for (const [i, group] of groups.entries()) {
      const candidate = group[used[i]!]
      if (candidate === undefined || candidate.notBefore > next) continue
      const after = write(candidate.request, znode)
      if (after.error === 0) visit(next, after.znode, used.with(i, used[i]! + 1))
    }

    const after = write(operation.request, znode)
    if (isAnswer(operation, after)) visit(next + 1, after.znode, used)
  }
  return 'unexplained'
}

interface Unanswered {
  readonly request: SpecifiedRequest
  /** How many of the answered writes had ended before this one was asked for. */
  readonly notBefore: number
}

/**
 * Groups writes that have the same effect. They are interchangeable, so the search only tries the
 * earliest of each group.
 */
function groupsOf(
  answered: readonly Operation[],
  unanswered: readonly Operation[],
): Unanswered[][] {
  const groups = new Map<string, Unanswered[]>()
  for (const { request, invokedAt } of unanswered) {
    const notBefore = answered.findLastIndex(({ endedAt }) => endedAt < invokedAt) + 1
    const key = `${request.kind} ${'version' in request ? request.version : ''}`
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [{ request, notBefore }])
    else group.push({ request, notBefore })
  }
  return [...groups.values()].map((group) => group.sort((a, b) => a.notBefore - b.notBefore))
}

/** Applies a write to the model. Source: `PrepRequestProcessor.pRequest2Txn`. */
export function write(
  request: SpecifiedRequest,
  znode: Znode,
): { readonly znode: Znode; readonly error: number } {
  if (request.kind === 'create')
    return znode === null ? { znode: 0, error: 0 } : { znode, error: KeeperErrorCode.NODEEXISTS }
  if (znode === null) return { znode, error: KeeperErrorCode.NONODE }
  if ('version' in request && request.version !== -1 && request.version !== znode)
    return { znode, error: KeeperErrorCode.BADVERSION }
  return { znode: request.kind === 'delete' ? null : znode + 1, error: 0 }
}

/** Whether the reply matches the effect that the write had on the model. */
export function isAnswer(
  { outcome, error, answer }: Operation,
  after: { readonly znode: Znode; readonly error: number },
): boolean {
  if (outcome === 'failed') return after.error === error
  return after.error === 0 && (answer.stat === undefined || answer.stat.version === after.znode)
}
