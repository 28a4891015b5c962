/** The watches of one connection. They are not replicated, and they end with the connection. */
import { type Client, parentOf, type ReadRequest, type Txn } from '../kit.ts'
import type { Tree } from './tree.ts'

export class Watches {
  /** Set by `exists` and `getData`. */
  private readonly data = new Set<string>()
  /** Set by `getChildren`. */
  private readonly children = new Set<string>()
  private readonly client: Client

  constructor(client: Client) {
    this.client = client
  }

  /** Only `exists` can watch a znode that is missing. */
  add(op: 'exists' | 'getData' | 'getChildren', path: string, exists: boolean): void {
    if (op === 'exists' || (op === 'getData' && exists)) this.data.add(path)
    else if (exists) this.children.add(path)
  }

  /** A watch fires once, so each test for a watch also deletes it. */
  fire(txn: Txn): void {
    if (txn.kind === 'create') {
      if (this.data.delete(txn.path)) this.client.notify('NodeCreated', txn.path)
      this.fireParent(txn.path)
    } else if (txn.kind === 'setData') {
      if (this.data.delete(txn.path)) this.client.notify('NodeDataChanged', txn.path)
    } else if (txn.kind === 'delete') {
      this.fireDeleted(txn.path)
    } else if (txn.kind === 'closeSession') {
      for (const path of txn.ephemerals) this.fireDeleted(path)
    }
  }

  private fireDeleted(path: string): void {
    const hadDataWatch = this.data.delete(path)
    const hadChildWatch = this.children.delete(path)
    if (hadDataWatch || hadChildWatch) this.client.notify('NodeDeleted', path)
    this.fireParent(path)
  }

  private fireParent(path: string): void {
    const parent = parentOf(path)
    if (this.children.delete(parent)) this.client.notify('NodeChildrenChanged', parent)
  }

  /** Sets the watches of a client that has reconnected, or fires them if it missed a change. */
  restore(request: Extract<ReadRequest, { op: 'setWatches' }>, tree: Tree): void {
    for (const path of request.dataWatches) {
      const { stat } = tree.read(path)
      if (stat !== undefined && stat.mzxid <= request.lastZxidSeen) this.data.add(path)
      else this.client.notify(stat === undefined ? 'NodeDeleted' : 'NodeDataChanged', path)
    }

    for (const path of request.existWatches) {
      if (tree.read(path).stat === undefined) this.data.add(path)
      else this.client.notify('NodeCreated', path)
    }

    for (const path of request.childWatches) {
      const { stat } = tree.read(path)
      if (stat !== undefined && stat.pzxid <= request.lastZxidSeen) this.children.add(path)
      else this.client.notify(stat === undefined ? 'NodeDeleted' : 'NodeChildrenChanged', path)
    }
  }
}
