/**
 * The znodes. A write takes two steps: `prepare` checks a request and computes the change, and
 * `apply` makes the change.
 */
import {
  type Change,
  type ErrorName,
  nameOf,
  parentOf,
  type Result,
  type Txn,
  type WriteRequest,
} from '../../kit.ts'

interface Znode {
  data: Uint8Array
  readonly children: Set<string>
  /** How many children were ever created here. This is the next sequence number. */
  creations: number
  readonly czxid: bigint
  readonly ctime: bigint
  mzxid: bigint
  mtime: bigint
  pzxid: bigint
  version: number
  readonly ephemeralOwner: bigint
}

export class Tree {
  /** The last transaction that was applied. */
  zxid = 0n
  readonly znodes = new Map([['/', newZnode(new Uint8Array(), 0n, 0n)]])

  constructor(history: readonly Txn[]) {
    for (const txn of history) this.apply(txn)
  }

  read(path: string): Result {
    const znode = this.znodes.get(path)
    if (znode === undefined) return { error: 'NONODE' }
    const { data, children, creations, ...fields } = znode
    const deletions = creations - children.size
    const sizes = { dataLength: data.length, numChildren: children.size }
    const stat = { ...fields, ...sizes, cversion: creations + deletions }
    return { path, data, children: [...children], stat }
  }

  /** Changes nothing. A refused request is a change too, so that its reply waits for its turn. */
  prepare(request: WriteRequest): Change {
    switch (request.op) {
      case 'create': {
        const parent = this.znodes.get(parentOf(request.path))
        if (parent === undefined) return refuse('NONODE')
        const suffix = request.sequential ? String(parent.creations).padStart(10, '0') : ''
        const path = request.path + suffix
        if (this.znodes.has(path)) return refuse('NODEEXISTS')
        const parentCreations = parent.creations + 1
        return { kind: 'create', path, data: request.data, ephemeral: false, parentCreations }
      }
      case 'setData':
      case 'delete': {
        const { path, version } = request
        const znode = this.znodes.get(path)
        if (znode === undefined) return refuse('NONODE')
        if (version !== -1 && version !== znode.version) return refuse('BADVERSION')
        if (request.op === 'setData') {
          return { kind: 'setData', path, data: request.data, version: znode.version + 1 }
        }
        return znode.children.size > 0 ? refuse('NOTEMPTY') : { kind: 'delete', path }
      }
      default:
        return { kind: 'noop' }
    }
  }

  /** Decides nothing and reads no clock, so the same history always gives the same tree. */
  apply(txn: Txn): void {
    const { zxid, time } = txn
    this.zxid = zxid
    switch (txn.kind) {
      case 'create': {
        this.znodes.set(txn.path, newZnode(txn.data, zxid, time))
        const parent = this.existing(parentOf(txn.path))
        parent.children.add(nameOf(txn.path))
        parent.creations = txn.parentCreations
        parent.pzxid = zxid
        break
      }
      case 'setData': {
        const { data, version } = txn
        Object.assign(this.existing(txn.path), { data, version, mzxid: zxid, mtime: time })
        break
      }
      case 'delete':
        this.remove(txn.path, zxid)
        break
    }
  }

  private remove(path: string, zxid: bigint): void {
    this.znodes.delete(path)
    const parent = this.existing(parentOf(path))
    parent.children.delete(nameOf(path))
    parent.pzxid = zxid
  }

  private existing(path: string): Znode {
    const znode = this.znodes.get(path)
    if (znode === undefined) throw new Error(`a transaction needs ${path}, which does not exist`)
    return znode
  }
}

function newZnode(data: Uint8Array, zxid: bigint, time: bigint): Znode {
  const stamps = { czxid: zxid, mzxid: zxid, pzxid: zxid, ctime: time, mtime: time }
  return { data, children: new Set(), creations: 0, version: 0, ephemeralOwner: 0n, ...stamps }
}

function refuse(error: ErrorName): Change {
  return { kind: 'error', error }
}
