/** Follows the data of one znode. */
import {
  type AddWatchOptions,
  type CallOptions,
  onAbort,
  optionsOf,
  retryOnConnectionLoss,
  validatePath,
  type WatchedEvent,
  WatchOverflowError,
  type ZooKeeper,
} from '../client/index.ts'
import { clientOf } from './arguments.ts'
import { Loading } from './loading.ts'
import { type Content, isNews, read, readWatching } from './reading.ts'
import { inBackground, untilFired, whileSessionLives } from './waiting.ts'

const AN_OBJECT = 'an object such as { signal }'

/**
 * Yields a node's {@link Content} now and after each change, or null while the node is missing. Of
 * several quick changes, it may yield only the last. It rejects with SESSIONEXPIRED when the
 * session ends. It uses one-shot watches, so unlike {@link watchedNode} it works with servers
 * before 3.6.
 */
export async function* nodeChanges(
  zk: ZooKeeper,
  path: string,
  options: CallOptions = {},
): AsyncGenerator<Content, never, void> {
  const { signal } = optionsOf(options, AN_OBJECT)
  let seen: Content | undefined
  for (;;) {
    const { content, watch } = await readWatching(zk, path, { signal })
    if (isNews(seen, content)) yield content
    seen = content
    await untilFired([watch], { signal })
  }
}

/**
 * Yields a node's {@link Content} now and after each change, or null while the node is missing.
 *
 *     for await (const content of watchedNode(zk, '/app/limits')) {
 *       if (content === null) console.log('there is no such node yet')
 *       else console.log(content.stat.version, String(content.data))
 *     }
 *
 * Of several quick changes, it may yield only the last. While the connection is lost, the loop
 * waits. It ends without an error when the session ends, and {@link inEverySession} can start it
 * again. An aborted signal makes it reject with the signal's reason. Leaving the loop removes its
 * persistent watch, which needs servers from 3.6 on.
 */
export function watchedNode(
  zk: ZooKeeper,
  path: string,
  options: CallOptions = {},
): AsyncGenerator<Content, void, void> {
  return whileSessionLives(readOnEvents(zk, path, options))
}

async function* readOnEvents(
  zk: ZooKeeper,
  path: string,
  options: CallOptions,
): AsyncGenerator<Content, void, void> {
  const { signal } = optionsOf(options, AN_OBJECT)
  let seen: Content | undefined
  for await (const _event of lastingWatch(zk, path, { signal, mode: 'PERSISTENT' })) {
    const content = await read(zk, path, { signal })
    if (isNews(seen, content)) yield content
    seen = content
  }
}

/**
 * Yields the events of a persistent watch until the session ends. It yields null when the caller
 * must read everything: at the start, and whenever a slow reader has made the watch overflow.
 */
export async function* lastingWatch(
  zk: ZooKeeper,
  path: string,
  options: AddWatchOptions,
): AsyncGenerator<WatchedEvent | null, void, void> {
  for (;;) {
    await using watch = await retryOnConnectionLoss(zk, () => zk.addWatch(path, options), options)
    const forget = onAbort(options.signal, () => void watch.return())
    try {
      yield null
      yield* watch
      options.signal?.throwIfAborted()
      return
    } catch (error) {
      if (!(error instanceof WatchOverflowError)) throw error
    } finally {
      forget()
    }
  }
}

/** Keeps the content of a node in memory, until you close the cache or the session ends. */
export class NodeCache implements AsyncDisposable {
  /** Undefined until the cache has {@link loaded}. Null while the node is missing. */
  content: Content | undefined
  private readonly stop = new AbortController()
  private readonly loading = new Loading()
  private readonly running: Promise<void>

  constructor(zk: ZooKeeper, path: string) {
    clientOf(new.target, zk, path)
    validatePath(path)
    this.running = this.follow(zk, path)
    // `loaded` or `close` reports a failure.
    inBackground(this.running)
  }

  private async follow(zk: ZooKeeper, path: string): Promise<void> {
    try {
      for await (const content of nodeChanges(zk, path, { signal: this.stop.signal })) {
        this.content = content
        this.loading.finish()
      }
    } catch (error) {
      this.loading.fail(error)
      if (!this.stop.signal.aborted && zk.state().session !== 'LOST') throw error
    }
  }

  /**
   * Waits until {@link content} is set. Rejects if the cache is closed or its session ends first.
   */
  loaded(options: CallOptions = {}): Promise<void> {
    return this.loading.wait(options)
  }

  /** Stops updating the cache. */
  async close(): Promise<void> {
    this.stop.abort(new Error('the cache is closed'))
    await this.running
  }

  /** The same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
