/** Follows the data of one znode. */
import { type CallOptions, validatePath, type ZooKeeper } from '../client/index.ts'
import { clientOf, waitingOptions } from './arguments.ts'
import { Cache } from './cache.ts'
import { followShared, Mirror, type Scope } from './mirror.ts'
import type { CachedNode, Content } from './reading.ts'
import { NODE, WATCHED_NODE } from './scopes.ts'
import { whileSessionLives } from './waiting.ts'

/**
 * Yields a node's {@link Content} now and after each change, also on servers before 3.6. It is like
 * {@link watchedNode}, except that it rejects with SESSIONEXPIRED when the session ends.
 */
export function nodeChanges(
  zk: ZooKeeper,
  path: string,
  options: CallOptions = {},
): AsyncGenerator<Content, never, void> {
  return contentsOf(zk, path, NODE, options)
}

/**
 * Yields a node's {@link Content} now and after each change, or null while the node is missing.
 *
 * Of several quick changes, it may yield only the last. While the connection is lost, the loop
 * waits. It ends without an error when the session ends, and {@link inEverySession} can start it
 * again. An aborted signal makes it reject with the signal's reason. Leaving the loop removes its
 * persistent watch, which needs servers from 3.6 on.
 *
 * @example
 * ```ts
 * // The loop ends with the session. To go on after an expiry, see `inEverySession`.
 * for await (const content of watchedNode(zk, '/app/limits')) {
 *   if (content === null) console.log('there is no such node yet')
 *   else console.log(content.stat.version, String(content.data))
 * }
 * ```
 */
export function watchedNode(
  zk: ZooKeeper,
  path: string,
  options: CallOptions = {},
): AsyncGenerator<Content, void, void> {
  return whileSessionLives(contentsOf(zk, path, WATCHED_NODE, options))
}

async function* contentsOf(
  zk: ZooKeeper,
  path: string,
  scope: Scope<CachedNode>,
  options: CallOptions,
): AsyncGenerator<Content, never, void> {
  const contentIn = (nodes: ReadonlyMap<string, CachedNode>) => nodes.get(path) ?? null
  return yield* followShared(zk, path, scope, contentIn, waitingOptions(options))
}

/**
 * Keeps the content of a node in memory, until you close the cache or the session ends.
 *
 * @example
 * ```ts
 * const limits = new NodeCache(zk, '/app/limits')
 * await limits.loaded()
 * if (limits.status.state === 'current') console.log(String(limits.content?.data))
 * await limits.close()
 * ```
 */
export class NodeCache extends Cache {
  /** @internal */
  protected readonly mirror: Mirror<CachedNode>
  private assigned: { readonly content: Content | undefined; readonly version: number } | undefined

  constructor(zk: ZooKeeper, path: string) {
    super()
    clientOf(new.target, zk, path)
    validatePath(path)
    this.mirror = new Mirror(zk, path, NODE)
    this.run()
  }

  /**
   * Undefined until the cache has {@link loaded}. Null while the node is missing. A value that you
   * assign stays until the cache loads or the node changes.
   */
  get content(): Content | undefined {
    const { isLoaded, entries, root, version } = this.mirror
    if (this.assigned?.version === version) return this.assigned.content
    return isLoaded ? (entries.get(root) ?? null) : undefined
  }

  /** Sets a value that stays until the cache loads or the node changes. It writes nothing. */
  set content(content: Content | undefined) {
    this.assigned = { content, version: this.mirror.version }
  }
}
