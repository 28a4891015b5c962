/**
 * A node and everything below it, kept in memory with one persistent recursive watch (servers from 3.6 on). An event says which
 * path has changed, and that one is read; when events may be missing, after a reconnection or because the reader was slow, everything
 * is read and compared.
 */
import {
  type CallOptions,
  isKeeperError,
  type KeeperError,
  retryOnConnectionLoss,
  type Stat,
  type ZooKeeper,
} from '../client/index.ts'
import { lastingWatch } from './node-cache.ts'
import { read } from './reading.ts'
import { type Change, difference } from './rules/difference.ts'
import { clientOf, whileSessionLives } from './support.ts'

/** So many nodes are asked for at the same time when everything is read. */
const AT_ONCE = 200

/** A cached node. */
export interface CachedNode {
  readonly data: Uint8Array | null
  readonly stat: Stat
  readonly czxid: bigint
  readonly mzxid: bigint
  /** Why the data could not be read: NOAUTH, or MARSHALLINGERROR for what is longer than the client's `maxFrameLength`. */
  readonly error?: KeeperError
}

/** The cache of one path. */
export class TreeCache {
  /** All nodes that are known, by path. */
  readonly nodes: Map<string, CachedNode>
  private readonly zk: ZooKeeper
  private readonly root: string

  /** @param nodes what a cache of an earlier session has known: only what has changed since is told */
  constructor(zk: ZooKeeper, root: string, nodes: ReadonlyMap<string, CachedNode> = new Map()) {
    this.zk = clientOf(new.target, zk, root)
    this.root = root
    this.nodes = new Map(nodes)
  }

  /**
   * Keeps {@link nodes} up to date for as long as one loops, and yields every change, when `nodes` has it already; first of all
   * what is there. Ends with the session. Rejects with MARSHALLINGERROR when the list of a node's children is longer than the client's
   * `maxFrameLength`: the cache cannot know then which nodes are there.
   */
  changes(options: CallOptions = {}): AsyncGenerator<Change, void, void> {
    return whileSessionLives(this.follow(options))
  }

  private async *follow(options: CallOptions): AsyncGenerator<Change, void, void> {
    for await (const event of lastingWatch(this.zk, this.root, options)) {
      if (event !== null && event.path !== null) yield* this.refresh(event.path, options)
      else if (event === null || event.state === 'SyncConnected')
        yield* this.replace(await this.readAll(options))
    }
  }

  private async *refresh(path: string, options: CallOptions): AsyncGenerator<Change, void, void> {
    const node = await this.read(path, options)
    const only = (found: CachedNode | undefined) =>
      new Map(found === undefined ? [] : [[path, found]])
    const changes = difference(only(this.nodes.get(path)), only(node))
    if (node === undefined) this.nodes.delete(path)
    else this.nodes.set(path, node)
    yield* changes
  }

  private *replace(after: ReadonlyMap<string, CachedNode>): Generator<Change, void, void> {
    const changes = difference(this.nodes, after)
    this.nodes.clear()
    for (const [path, node] of after) this.nodes.set(path, node)
    yield* changes
  }

  private async read(path: string, options: CallOptions): Promise<CachedNode | undefined> {
    const found = await read(this.zk, path, options)
    return found === null
      ? undefined
      : { ...found, czxid: found.stat.czxid, mzxid: found.stat.mzxid }
  }

  /** Everything there is, from the root down, many nodes at a time. Nodes that come or go meanwhile have an event on its way. */
  private async readAll(options: CallOptions): Promise<Map<string, CachedNode>> {
    const nodes = new Map<string, CachedNode>()
    const paths = [this.root]
    for (let i = 0; i < paths.length; ) {
      const some = paths.slice(i, i + AT_ONCE)
      i += some.length
      const found = await Promise.all(
        some.map((path) => Promise.all([this.read(path, options), this.childrenOf(path, options)])),
      )
      for (const [at, [node, children]] of found.entries()) {
        if (node === undefined) continue
        nodes.set(some[at] as string, node)
        for (const child of children) paths.push(child)
      }
    }
    return nodes
  }

  /** The paths of a node's children; none when it has gone, or when its children may not be listed. */
  private async childrenOf(path: string, options: CallOptions): Promise<readonly string[]> {
    try {
      const { children } = await retryOnConnectionLoss(
        this.zk,
        () => this.zk.getChildren(path, options),
        options,
      )
      return children.map((name) => (path === '/' ? `/${name}` : `${path}/${name}`))
    } catch (error) {
      if (isKeeperError(error, 'NONODE', 'NOAUTH')) return []
      throw error
    }
  }
}
