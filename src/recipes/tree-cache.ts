/** Keeps a subtree in memory. */
import type { CallOptions, ZooKeeper } from '../client/index.ts'
import { clientOf, waitingOptions } from './arguments.ts'
import { Cache } from './cache.ts'
import { Mirror } from './mirror.ts'
import type { CachedNode } from './reading.ts'
import type { Change } from './rules/difference.ts'
import { changeOf, type Unseen } from './rules/unseen.ts'
import { TREE } from './scopes.ts'
import { whileSessionLives } from './waiting.ts'

/** A change in a {@link TreeCache}. */
export interface TreeChange extends Change {
  /**
   * The node after the change, or the last one before its removal. The property is not enumerable,
   * because its bigints would make `JSON.stringify(change)` throw.
   */
  readonly node: CachedNode
}

/** For the `nodes` of a cache that is not being updated, what its last loop has not seen. */
const leftovers = new WeakMap<object, Unseen<CachedNode>>()

/**
 * Keeps the subtree at one path in memory. It is updated after {@link start}, and while a loop over
 * {@link changes} runs. It uses one recursive watch, which needs servers from 3.6 on. After a
 * reconnection, events may be missing, so the cache reads the whole subtree and compares.
 *
 * @example
 * ```ts
 * const menu = new TreeCache(zk, '/menu')
 * await menu.start()
 * console.log([...menu.nodes.keys()])
 * // The loop ends with the session. To go on after an expiry, see `inEverySession`.
 * for await (const { kind, path } of menu.changes()) console.log(kind, path)
 * ```
 */
export class TreeCache extends Cache {
  /** All nodes that are known, by path. */
  readonly nodes: Map<string, CachedNode>
  /** @internal */
  protected mirror: Mirror<CachedNode>

  /** @param nodes the nodes of an earlier cache. Only the differences to them are reported. */
  constructor(zk: ZooKeeper, root: string, nodes: ReadonlyMap<string, CachedNode> = new Map()) {
    super()
    clientOf(new.target, zk, root)
    this.nodes = new Map(nodes)
    if (leftovers.get(nodes)?.size) leftovers.set(this.nodes, new Map(leftovers.get(nodes)))
    this.mirror = new Mirror(zk, root, TREE, this.nodes)
  }

  /**
   * Yields each change to {@link nodes}, after applying it. Creations and deletions come in the
   * order of their writes. If the cache has not loaded yet, the existing nodes come first, as
   * `added`. Beside {@link start} or another loop, a loop gets the changes from its own start on.
   * Otherwise it continues where the cache's last loop stopped.
   *
   * The loop ends with the session. It rejects with MARSHALLINGERROR if a list of children is
   * longer than `maxFrameLength`.
   */
  async *changes(options: CallOptions = {}): AsyncGenerator<TreeChange, void, void> {
    const { signal } = waitingOptions(options)
    signal?.throwIfAborted()

    const mirror = this.revive()
    const unseen: Unseen<CachedNode> = leftovers.get(this.nodes) ?? new Map()
    leftovers.delete(this.nodes)
    const keepForNextLoop = () => {
      if (this.mirror.signal.aborted) leftovers.set(this.nodes, unseen)
    }

    const rounds = mirror.listen(unseen, () => undefined, { signal }, keepForNextLoop)
    for await (const _round of whileSessionLives(rounds)) {
      // This loop also visits the paths that other listeners' rounds append meanwhile.
      for (const [path, seen] of unseen) {
        signal?.throwIfAborted()
        unseen.delete(path)
        const node = this.nodes.get(path)
        const change = changeOf(path, seen, node)
        if (change !== undefined)
          yield Object.defineProperty(change, 'node', { value: node ?? seen }) as TreeChange
      }
    }
  }

  /**
   * Keeps {@link nodes} up to date in the background, until you {@link close} the cache or the
   * session ends. Resolves when the cache has {@link loaded}.
   */
  start(options: CallOptions = {}): Promise<void> {
    leftovers.delete(this.nodes)
    this.run(() => this.revive())
    return this.loaded(options)
  }

  /** A mirror ends with its last loop, so the next loop needs a new one. */
  private revive(): Mirror<CachedNode> {
    const { zk, root, signal } = this.mirror
    if (signal.aborted) this.mirror = new Mirror(zk, root, TREE, this.nodes)
    return this.mirror
  }
}
