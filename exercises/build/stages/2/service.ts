/**
 * Serves the clients. It answers reads from its own tree, and passes writes on. It answers a write
 * when the transaction comes back, committed: that is, when it is on the disk.
 */
import {
  type Client,
  isWrite,
  type ReadRequest,
  type Request,
  type Result,
  type Txn,
  type WriteRequest,
} from '../../kit.ts'
import type { Tree } from '../1/tree.ts'

/** The way to the part that orders the writes. */
export interface Upstream {
  submit(session: bigint, request: WriteRequest): void
}

interface Connection {
  readonly client: Client
  /** Marks this connection's writes. A client's own xids may repeat on its next connection. */
  readonly xid: number
  /** The unanswered requests. If there are any, the first one is a write in flight. */
  readonly queue: Request[]
}

export class Service {
  /** Holds committed transactions only. */
  readonly tree: Tree
  private readonly upstream: Upstream
  /** By session. */
  private readonly connections = new Map<bigint, Connection>()

  constructor(tree: Tree, upstream: Upstream) {
    this.tree = tree
    this.upstream = upstream
  }

  onRequest(client: Client, request: Request): void {
    let connection = this.connections.get(client.session)
    if (connection?.client !== client) {
      connection?.client.close()
      connection = { client, xid: request.xid, queue: [] }
      this.connections.set(client.session, connection)
    }
    connection.queue.push(request)
    if (connection.queue.length === 1) this.advance(connection)
  }

  onClientClosed({ session }: Client): void {
    this.connections.delete(session)
  }

  /** Takes the next committed transaction. */
  apply(txn: Txn): void {
    this.tree.apply(txn)
    const connection = this.connections.get(txn.session)
    if (connection === undefined) return
    const { client, queue } = connection
    const request = txn.xid === connection.xid ? queue.shift() : undefined
    if (request === undefined) return
    client.reply(request, txn.zxid, this.resultOf(txn))
    this.advance(connection)
  }

  /** Answers reads up to the next write. The requests behind that write must see it, and wait. */
  private advance({ client, xid, queue }: Connection): void {
    for (let request = queue[0]; request !== undefined; request = queue[0]) {
      if (isWrite(request)) return this.upstream.submit(client.session, { ...request, xid })
      client.reply(request, this.tree.zxid, this.read(request))
      queue.shift()
    }
  }

  private read(request: ReadRequest): Result {
    if (request.op === 'invalid') return { error: request.error }
    if (request.op === 'setWatches' || request.op === 'ping') return {}
    return this.tree.read(request.path)
  }

  private resultOf(txn: Txn): Result {
    if (txn.kind === 'error') return { error: txn.error }
    return txn.kind === 'create' || txn.kind === 'setData' ? this.tree.read(txn.path) : {}
  }
}
