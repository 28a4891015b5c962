/** The connections of one server: their order of requests, their reads and their watches. */
import {
  type Client,
  isWrite,
  parentOf,
  type ReadRequest,
  type Request,
  type Result,
  type Txn,
  type WriteRequest,
} from '../../../exercises/build/kit.ts'
import { deletedBy, Tree } from './tree.ts'

interface Connection {
  readonly client: Client
  readonly queue: Request[]
  readonly data: Set<string>
  readonly children: Set<string>
}

export class Clients {
  readonly tree = new Tree()
  private readonly bySession = new Map<bigint, Connection>()
  private readonly submit: (session: bigint, request: WriteRequest) => void

  constructor(submit: (session: bigint, request: WriteRequest) => void) {
    this.submit = submit
  }

  onRequest(client: Client, request: Request): void {
    let connection = this.bySession.get(client.session)
    if (connection?.client !== client) {
      connection?.client.close()
      connection = { client, queue: [], data: new Set(), children: new Set() }
      this.bySession.set(client.session, connection)
    }
    if (connection.queue.push(request) === 1) this.advance(connection)
  }

  forget(client: Client): void {
    if (this.bySession.get(client.session)?.client === client) this.bySession.delete(client.session)
  }

  closeAll(): void {
    for (const { client } of this.bySession.values()) client.close()
  }

  commit(txn: Txn): void {
    this.tree.apply(txn)
    for (const connection of this.bySession.values()) fire(connection, txn)
    const connection = this.bySession.get(txn.session)
    if (connection === undefined) return
    const { client, queue } = connection
    const error = txn.kind === 'error' ? txn.error : undefined
    const head = queue[0]?.xid === txn.xid ? queue.shift() : undefined
    if (head !== undefined) {
      const hasResult = txn.kind === 'create' || txn.kind === 'setData'
      client.reply(head, txn.zxid, hasResult ? this.tree.read(txn.path) : { error })
    }
    const isRefused = head !== undefined && error?.startsWith('SESSION')
    if (txn.kind === 'closeSession' || isRefused) {
      client.close()
      this.forget(client)
    } else if (head !== undefined) this.advance(connection)
  }

  private advance(connection: Connection): void {
    const { client, queue } = connection
    for (let head = queue[0]; head !== undefined; head = queue[0]) {
      if (isWrite(head)) return this.submit(client.session, head)
      client.reply(head, this.tree.zxid, this.read(connection, head))
      queue.shift()
    }
  }

  private read({ client, data, children }: Connection, request: ReadRequest): Result {
    if (request.op === 'ping') return {}
    if (request.op === 'invalid') return { error: request.error }
    if (request.op === 'setWatches') {
      for (const path of request.dataWatches) {
        const { stat } = this.tree.read(path)
        if (stat === undefined) client.notify('NodeDeleted', path)
        else if (stat.mzxid > request.lastZxidSeen) client.notify('NodeDataChanged', path)
        else data.add(path)
      }
      for (const path of request.existWatches) {
        if (this.tree.read(path).stat === undefined) data.add(path)
        else client.notify('NodeCreated', path)
      }
      for (const path of request.childWatches) {
        const { stat } = this.tree.read(path)
        if (stat === undefined) client.notify('NodeDeleted', path)
        else if (stat.pzxid > request.lastZxidSeen) client.notify('NodeChildrenChanged', path)
        else children.add(path)
      }
      return {}
    }
    const result = this.tree.read(request.path)
    if (request.watch && (request.op === 'exists' || result.error === undefined)) {
      const watches = request.op === 'getChildren' ? children : data
      watches.add(request.path)
    }
    return result
  }
}

function fire({ client, data, children }: Connection, txn: Txn): void {
  const fireParent = (path: string) => {
    if (children.delete(parentOf(path))) client.notify('NodeChildrenChanged', parentOf(path))
  }
  if (txn.kind === 'setData' && data.delete(txn.path)) client.notify('NodeDataChanged', txn.path)
  if (txn.kind === 'create') {
    if (data.delete(txn.path)) client.notify('NodeCreated', txn.path)
    fireParent(txn.path)
  }
  for (const path of deletedBy(txn)) {
    if ([data.delete(path), children.delete(path)].includes(true))
      client.notify('NodeDeleted', path)
    fireParent(path)
  }
}
