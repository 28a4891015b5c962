/** The kit's transactions as ZooKeeper's bytes. */
import {
  decodeTransaction,
  encodeTransaction,
  KeeperErrorCode,
  keeperErrorName,
  OPEN_ACL_UNSAFE,
  OpCode,
  type Txn as WireTxn,
} from '../../../src/wire/index.ts'
import type { Change, ErrorName, Txn } from '../kit.ts'

/** A transaction from another server keeps its bytes, including the ACL that the kit hides. */
const encoded = new WeakMap<Txn, Uint8Array>()

export function encodeTxn(txn: Txn): Uint8Array {
  const known = encoded.get(txn)
  if (known !== undefined) return known
  const { zxid, time, session, xid } = txn
  for (const [field, value] of Object.entries({ zxid, time, session })) {
    if (typeof value !== 'bigint') {
      throw new TypeError(`the ${field} of a transaction must be a bigint, but it is ${value}`)
    }
  }
  const body = toWire(txn)
  const header = { clientId: session, cxid: xid, zxid, time, type: OpCode[body.kind] }
  const bytes = encodeTransaction({ header, txn: body, digest: null })
  encoded.set(txn, bytes)
  return bytes
}

/** The result keeps `bytes`. */
export function decodeTxn(bytes: Uint8Array): Txn {
  const { header, txn: body } = decodeTransaction(bytes)
  const { zxid, time, clientId: session, cxid: xid } = header
  const txn = { ...fromWire(body), zxid, time, session, xid }
  encoded.set(txn, bytes)
  return txn
}

function toWire(change: Change): WireTxn {
  switch (change.kind) {
    case 'create': {
      const { path, data, ephemeral, parentCreations: parentCVersion } = change
      // Apache's servers can answer both create and create2 from a create2 transaction.
      return { kind: 'create2', path, data, acl: OPEN_ACL_UNSAFE, ephemeral, parentCVersion }
    }
    case 'setData':
    case 'delete':
      return change
    case 'error':
      return { kind: 'error', err: KeeperErrorCode[change.error] }
    case 'noop':
      return { kind: 'error', err: KeeperErrorCode.OK }
    case 'createSession':
      return { kind: 'createSession', timeOut: change.timeout }
    case 'closeSession':
      return { kind: 'closeSession', paths2Delete: change.ephemerals }
    default:
      throw new TypeError(`a transaction cannot have the kind ${(change as Change).kind}`)
  }
}

function fromWire(txn: WireTxn): Change {
  switch (txn.kind) {
    case 'create':
    case 'create2':
    case 'createContainer':
      return {
        kind: 'create',
        path: txn.path,
        data: txn.data ?? new Uint8Array(),
        ephemeral: 'ephemeral' in txn && txn.ephemeral,
        parentCreations: txn.parentCVersion,
      }
    case 'setData':
      return { ...txn, data: txn.data ?? new Uint8Array() }
    case 'delete':
    case 'deleteContainer':
      return { kind: 'delete', path: txn.path }
    case 'error':
      if (txn.err === KeeperErrorCode.OK) return { kind: 'noop' }
      return { kind: 'error', error: keeperErrorName(txn.err) as ErrorName }
    case 'createSession':
      return { kind: 'createSession', timeout: txn.timeOut }
    case 'closeSession':
      return { kind: 'closeSession', ephemerals: txn.paths2Delete ?? [] }
    default:
      throw new Error(
        `the leader has sent a ${txn.kind} transaction, which the kit does not support. ` +
          'Start the ensemble again with --fresh, and use only the operations of kit.ts',
      )
  }
}
