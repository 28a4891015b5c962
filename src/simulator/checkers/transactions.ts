/**
 * Finds the request behind a transaction. The session and the cxid are not enough, because some
 * clients use the same xids again on each connection.
 */
import { equalBytes } from '../../kernel/index.ts'
import type { Txn } from '../../wire/index.ts'
import type { MultiPart, SpecifiedRequest } from '../specification/requests.ts'

/** True if the transaction records that its request has failed. */
export function isRefusal(txn: Txn): boolean {
  return txn.kind === 'error' || (txn.kind === 'multi' && txn.txns.some(isRefusal))
}

/** True if the request, had it succeeded, could have become this transaction. */
export function couldBecome(request: SpecifiedRequest | MultiPart, txn: Txn): boolean {
  switch (request.kind) {
    case 'create':
      return 'parentCVersion' in txn && txn.path.startsWith(request.path) && hasData(txn, request)
    case 'setData':
      return txn.kind === 'setData' && txn.path === request.path && hasData(txn, request)
    case 'setACL':
      if (txn.kind !== 'setACL' || txn.path !== request.path) return false
      return JSON.stringify(txn.acl) === JSON.stringify(request.acl)
    case 'delete':
    case 'check':
      return txn.kind === request.kind && txn.path === request.path
    case 'multi':
      if (txn.kind !== 'multi' || txn.txns.length !== request.parts.length) return false
      return request.parts.every((part, i) => couldBecome(part, txn.txns[i]!))
    default:
      return false
  }
}

function hasData(txn: { data: Uint8Array | null }, request: { data: Uint8Array }): boolean {
  return txn.data !== null && equalBytes(txn.data, request.data)
}
