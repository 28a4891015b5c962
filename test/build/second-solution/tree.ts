/** The znodes and the open sessions. */
import {
  type Change,
  type ErrorName,
  nameOf,
  parentOf,
  type Result,
  type Stat,
  type Txn,
  type WriteRequest,
} from '../../../exercises/build/kit.ts'

interface Znode {
  data: Uint8Array
  stat: Omit<Stat, 'dataLength' | 'numChildren'>
  readonly children: Set<string>
  creations: number
}

function newZnode(data: Uint8Array, zxid: bigint, time: bigint, ephemeralOwner: bigint): Znode {
  const created = { czxid: zxid, mzxid: zxid, pzxid: zxid, ctime: time, mtime: time }
  const stat = { ...created, version: 0, cversion: 0, ephemeralOwner }
  return { data, stat, children: new Set(), creations: 0 }
}

const refuse = (error: ErrorName): Change => ({ kind: 'error', error })

export class Tree {
  zxid = 0n
  /** The timeout of each open session. */
  readonly sessions = new Map<bigint, number>()
  private readonly znodes = new Map([['/', newZnode(new Uint8Array(0), 0n, 0n, 0n)]])

  read(path: string): Result {
    const znode = this.znodes.get(path)
    if (znode === undefined) return { error: 'NONODE' }
    const { data, children } = znode
    const stat = { ...znode.stat, dataLength: data.length, numChildren: children.size }
    return { path, data, children: [...children], stat }
  }

  prepare(session: bigint, request: WriteRequest): Change {
    if (request.op === 'createSession') return { kind: 'createSession', timeout: request.timeout }
    if (!this.sessions.has(session)) return refuse('SESSIONEXPIRED')
    if (request.op === 'sync' || request.op === 'resumeSession') return { kind: 'noop' }
    if (request.op === 'closeSession') {
      const own = [...this.znodes].filter(([, { stat }]) => stat.ephemeralOwner === session)
      return { kind: 'closeSession', ephemerals: own.map(([path]) => path) }
    }
    if (request.op === 'create') {
      const parent = this.znodes.get(parentOf(request.path))
      if (parent === undefined) return refuse('NONODE')
      const suffix = request.sequential ? String(parent.creations).padStart(10, '0') : ''
      const path = request.path + suffix
      if (this.znodes.has(path)) return refuse('NODEEXISTS')
      if (parent.stat.ephemeralOwner !== 0n) return refuse('NOCHILDRENFOREPHEMERALS')
      const { data, ephemeral } = request
      return { kind: 'create', path, data, ephemeral, parentCreations: parent.creations + 1 }
    }
    const { path, version } = request
    const znode = this.znodes.get(path)
    if (znode === undefined) return refuse('NONODE')
    if (version !== -1 && version !== znode.stat.version) return refuse('BADVERSION')
    if (request.op === 'setData')
      return { kind: 'setData', path, data: request.data, version: znode.stat.version + 1 }
    return znode.children.size > 0 ? refuse('NOTEMPTY') : { kind: 'delete', path }
  }

  apply(txn: Txn): void {
    const { zxid, time, session } = txn
    this.zxid = zxid
    if (txn.kind === 'createSession') this.sessions.set(session, txn.timeout)
    if (txn.kind === 'closeSession') this.sessions.delete(session)
    for (const path of deletedBy(txn)) {
      this.znodes.delete(path)
      this.touchParent(path, zxid).children.delete(nameOf(path))
    }
    if (txn.kind === 'create') {
      this.znodes.set(txn.path, newZnode(txn.data, zxid, time, txn.ephemeral ? session : 0n))
      const parent = this.touchParent(txn.path, zxid)
      parent.children.add(nameOf(txn.path))
      parent.creations = txn.parentCreations
    }
    if (txn.kind === 'setData') {
      const znode = this.znodes.get(txn.path) as Znode
      znode.data = txn.data
      znode.stat = { ...znode.stat, version: txn.version, mzxid: zxid, mtime: time }
    }
  }

  private touchParent(path: string, pzxid: bigint): Znode {
    const parent = this.znodes.get(parentOf(path)) as Znode
    parent.stat = { ...parent.stat, pzxid, cversion: parent.stat.cversion + 1 }
    return parent
  }
}

export function deletedBy(txn: Txn): readonly string[] {
  if (txn.kind === 'closeSession') return txn.ephemerals
  return txn.kind === 'delete' ? [txn.path] : []
}
