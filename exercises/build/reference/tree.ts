/**
 * The state that all servers share: znodes and sessions. A write takes two steps. `prepare` checks
 * a request and computes the change, on the leader only. `apply` makes the change, on every server.
 */
import {
  type Change,
  type ErrorName,
  nameOf,
  parentOf,
  type Result,
  type Txn,
  type WriteRequest,
} from '../kit.ts'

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
  /** The timeout of each open session, in ms. */
  readonly sessions = new Map<bigint, number>()
  readonly znodes = new Map([['/', newZnode(new Uint8Array(), 0n, 0n, 0n)]])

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
  prepare(session: bigint, request: WriteRequest): Change {
    if (request.op === 'createSession') return { kind: 'createSession', timeout: request.timeout }
    if (!this.sessions.has(session)) return refuse('SESSIONEXPIRED')

    switch (request.op) {
      case 'create':
        return this.prepareCreate(request)
      case 'setData':
        return this.prepareSetData(request.path, request.data, request.version)
      case 'delete':
        return this.prepareDelete(request.path, request.version)
      case 'closeSession':
        return this.prepareCloseSession(session)
      // A server that has applied this noop has also applied everything that came before it.
      case 'sync':
      case 'resumeSession':
        return { kind: 'noop' }
    }
  }

  private prepareCreate(request: Extract<WriteRequest, { op: 'create' }>): Change {
    const parent = this.znodes.get(parentOf(request.path))
    if (parent === undefined) return refuse('NONODE')
    if (parent.ephemeralOwner !== 0n) return refuse('NOCHILDRENFOREPHEMERALS')

    const suffix = request.sequential ? String(parent.creations).padStart(10, '0') : ''
    const path = request.path + suffix
    if (this.znodes.has(path)) return refuse('NODEEXISTS')

    const { data, ephemeral } = request
    return { kind: 'create', path, data, ephemeral, parentCreations: parent.creations + 1 }
  }

  private prepareSetData(path: string, data: Uint8Array, expected: number): Change {
    const znode = this.znodes.get(path)
    if (znode === undefined) return refuse('NONODE')
    if (expected !== -1 && expected !== znode.version) return refuse('BADVERSION')

    return { kind: 'setData', path, data, version: znode.version + 1 }
  }

  private prepareDelete(path: string, expected: number): Change {
    const znode = this.znodes.get(path)
    if (znode === undefined) return refuse('NONODE')
    if (expected !== -1 && expected !== znode.version) return refuse('BADVERSION')
    if (znode.children.size > 0) return refuse('NOTEMPTY')

    return { kind: 'delete', path }
  }

  private prepareCloseSession(session: bigint): Change {
    const owned = [...this.znodes].filter(([, znode]) => znode.ephemeralOwner === session)
    return { kind: 'closeSession', ephemerals: owned.map(([path]) => path) }
  }

  /** Decides nothing and reads no clock, so the same history gives the same tree everywhere. */
  apply(txn: Txn): void {
    const { zxid, time, session } = txn
    this.zxid = zxid

    switch (txn.kind) {
      case 'create': {
        this.znodes.set(txn.path, newZnode(txn.data, zxid, time, txn.ephemeral ? session : 0n))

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
      case 'createSession':
        this.sessions.set(session, txn.timeout)
        break
      case 'closeSession':
        this.sessions.delete(session)
        for (const path of txn.ephemerals) this.remove(path, zxid)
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

function newZnode(data: Uint8Array, zxid: bigint, time: bigint, ephemeralOwner: bigint): Znode {
  const stamps = { czxid: zxid, mzxid: zxid, pzxid: zxid, ctime: time, mtime: time }
  return { data, children: new Set(), creations: 0, version: 0, ephemeralOwner, ...stamps }
}

function refuse(error: ErrorName): Change {
  return { kind: 'error', error }
}
