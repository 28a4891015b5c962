/** Transactions: several operations that are applied together or not at all. */
import { type ACL, CreateMode, KeeperErrorCode, OpCode } from '../wire/index.ts'
import {
  aclOf,
  bytesOf,
  type Data,
  expectArgument,
  modeOf,
  oneOf,
  refuseMistakes,
  versionOf,
} from './arguments.ts'
import { MultiError } from './errors.ts'
import type { MultiOp, MultiResult } from './multi.ts'
import type { CallOptions, CreateFields } from './options.ts'
import { prependChroot, stripChroot, validatePath } from './paths.ts'
import type { Stat } from './stat.ts'

/** The operation of a transaction that creates a node. */
export interface CreateOp extends CreateFields {
  /** Creates a node. */
  readonly op: 'create'
  /** The node to create. A sequential mode appends a number. */
  readonly path: string
}

/** One operation of a transaction. */
export type TransactionOp =
  | CreateOp
  | {
      /** Deletes a node that has no children. */
      readonly op: 'delete'
      /** The node to delete. */
      readonly path: string
      /** The version that the node must have. The default, -1, matches any version. */
      readonly version?: number | undefined
    }
  | {
      /** Replaces the data of a node. */
      readonly op: 'setData'
      /** The node to change. */
      readonly path: string
      /** The new data. */
      readonly data: Data
      /** The version that the node must have. The default, -1, matches any version. */
      readonly version?: number | undefined
    }
  | {
      /** Changes nothing, but fails the transaction if a node is missing or has another version. */
      readonly op: 'check'
      /** The node to check. */
      readonly path: string
      /** The version that the node must have. -1 matches any version. */
      readonly version: number
      /**
       * Fails with NONODE unless this zxid has created the node. The servers cannot check that, so
       * the client reads the node just before it sends the transaction, and later calls may
       * overtake it. A node that is replaced within that one round trip passes.
       */
      readonly czxid?: bigint | undefined
    }

/** The result of one operation of a successful transaction. */
export type TransactionResult =
  | {
      /** Marks the result of a `create`. */
      readonly op: 'create'
      /** The path of the new node, with its sequence number if it has one. */
      readonly path: string
      /** The metadata of the new node. Null from servers before 3.8.2. */
      readonly stat: Stat | null
    }
  | {
      /** Marks the result of a `delete`. */
      readonly op: 'delete'
    }
  | {
      /** Marks the result of a `setData`. */
      readonly op: 'setData'
      /** The node's metadata, with its new version. */
      readonly stat: Stat
    }
  | {
      /** Marks the result of a `check`. */
      readonly op: 'check'
    }

/** The results of a successful transaction, in the order of its operations. */
export interface TransactionResults {
  /** One result for each operation. */
  readonly results: readonly TransactionResult[]
}

/** Builds a transaction: `client.transaction().check('/a', 3).create('/b').commit()`. */
export class Transaction {
  private readonly ops: TransactionOp[] = []
  private readonly send: (
    ops: readonly TransactionOp[],
    options: CallOptions,
  ) => Promise<TransactionResults>

  constructor(send: Transaction['send']) {
    this.send = send
  }

  /** Creates a node. */
  create(path: string, fields: CreateFields = {}): this {
    this.ops.push({ op: 'create', path, ...fields })
    return this
  }

  /** Deletes a node if it has this version. -1 matches any version. */
  delete(path: string, version = -1): this {
    this.ops.push({ op: 'delete', path, version })
    return this
  }

  /** Replaces the data of a node if it has this version. -1 matches any version. */
  setData(path: string, data: Data, version = -1): this {
    this.ops.push({ op: 'setData', path, data, version })
    return this
  }

  /** Makes the transaction fail unless the node has this version. */
  check(path: string, version: number): this {
    this.ops.push({ op: 'check', path, version })
    return this
  }

  /** Sends the transaction. Rejects with a MultiError when one operation fails. */
  commit(options: CallOptions = {}): Promise<TransactionResults> {
    return this.send(this.ops, options)
  }
}

/**
 * Encodes a create. Its mode selects one of three opcodes. Throws a TypeError or an
 * InvalidPathError.
 */
export function createOp(
  chroot: string,
  path: string,
  fields: CreateFields,
  defaultAcl: readonly ACL[],
): Extract<MultiOp, { record: { flags: number } }> {
  refuseMistakes(fields)
  const mode = modeOf(fields.mode)
  const isSequential = mode.includes('SEQUENTIAL')
  validatePath(path, isSequential)

  const record = {
    // The server appends the number to the path, so `/` in the chroot `/app` must become `/app/`.
    // Java sends `/app`, and gets `/app0000000000`, which is outside the chroot.
    path: isSequential ? chroot + path : prependChroot(chroot, path),
    data: bytesOf(fields.data === undefined ? '' : fields.data),
    acl: aclOf(fields.acl ?? defaultAcl),
    flags: CreateMode[mode],
  }

  if (mode.endsWith('_WITH_TTL')) {
    const { ttl = -1 } = fields
    expectArgument(Number.isFinite(ttl), 'ttl', 'a number of milliseconds', ttl)
    return { type: OpCode.createTTL, record: { ...record, ttl: BigInt(Math.trunc(ttl)) } }
  }
  return { type: mode === 'CONTAINER' ? OpCode.createContainer : OpCode.create2, record }
}

/** Encodes an operation of a transaction. Throws a TypeError or an InvalidPathError. */
export function multiOp(chroot: string, op: TransactionOp, defaultAcl: readonly ACL[]): MultiOp {
  oneOf('op', op?.op, ['create', 'delete', 'setData', 'check'])
  if ('parents' in op && op.parents)
    throw new TypeError('parents: a transaction cannot create missing parents; create them first')
  if (op.op === 'create') return createOp(chroot, op.path, op, defaultAcl)

  validatePath(op.path)
  const path = prependChroot(chroot, op.path)
  if (op.op === 'delete')
    return { type: OpCode.delete, record: { path, version: versionOf(op.version) } }
  if (op.op === 'check') {
    // A forgotten version would otherwise make the check pass for every version.
    expectArgument(
      op.version !== undefined,
      'version',
      'the version that the node must have, or -1 for any,',
      op.version,
    )
    return { type: OpCode.check, record: { path, version: versionOf(op.version) } }
  }
  return {
    type: OpCode.setData,
    record: { path, data: bytesOf(op.data), version: versionOf(op.version) },
  }
}

/** The results that a server gives if this operation of a transaction finds no node. */
export function resultsOfMissingNode(ops: readonly TransactionOp[], index: number): MultiResult[] {
  const { OK, NONODE, RUNTIMEINCONSISTENCY } = KeeperErrorCode
  return ops.map((_, i) => {
    if (i === index) return { kind: 'error', err: NONODE }
    return { kind: 'error', err: i < index ? OK : RUNTIMEINCONSISTENCY }
  })
}

/** Converts the results of a transaction. Throws a MultiError if it failed. */
export function transactionResults(
  chroot: string,
  ops: readonly TransactionOp[],
  results: readonly MultiResult[],
): readonly TransactionResult[] {
  const index = results.findIndex(
    (result) => result.kind === 'error' && result.err !== KeeperErrorCode.OK,
  )
  const failed = results[index]
  if (failed?.kind === 'error')
    throw new MultiError(failed.err, ops[index]?.path ?? null, index, results)
  return results.map((result): TransactionResult => {
    if (result.kind === 'create') {
      return {
        op: 'create',
        path: stripChroot(chroot, result.path),
        stat: result.stat as Stat | null,
      }
    }
    if (result.kind === 'setData') return { op: 'setData', stat: result.stat as Stat }
    return { op: result.kind === 'check' ? 'check' : 'delete' }
  })
}
