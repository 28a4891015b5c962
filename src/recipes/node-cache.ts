/** One node, as it is and as it changes. */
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
import { type Content, isNews, read, readWatching } from './reading.ts'
import { clientOf, inBackground, untilFired, whileSessionLives } from './support.ts'

const AN_OBJECT = 'an object such as { signal }'

/**
 * Follows one node: a loop over it gets the node's {@link Content} now and after each change, and null while there is no such node. Of several
 * quick changes, the loop may see only the last. It rejects with SESSIONEXPIRED when the session ends. {@link watchedNode} does the same with
 * less traffic; this one works with every server, because it uses one-shot watches.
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
 * Follows one node: a loop over it gets the node's {@link Content} now and after each change, and null while there is no such node.
 *
 *     for await (const content of watchedNode(zk, '/app/limits')) {
 *       if (content === null) console.log('there is no such node yet')
 *       else console.log(content.stat.version, String(content.data))
 *     }
 *
 * Of several quick changes, the loop may see only the last. While the connection is lost, the loop waits, and then it goes on. The loop ends,
 * without an error, when the session ends or the client is closed; {@link inEverySession} starts it again with a new client. An aborted
 * signal makes it reject with the signal's reason. It needs servers from 3.6 on, because it uses one persistent watch.
 * If you leave the loop, for example with `break`, the watch is removed.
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
 * The events of a persistent watch, for a reader that may be slow. Null stands for "look at everything": at the beginning, and when the
 * reader has fallen so far behind that events were thrown away; the watch is set anew then. Ends with the session.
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

/** The last known content of a node, for programs that ask for it now and then. It is kept up to date in the background until you close it or the session ends. */
export class NodeCache implements AsyncDisposable {
  /** Undefined before the first answer. */
  content: Content | undefined
  private readonly stop = new AbortController()
  private readonly running: Promise<void>

  constructor(zk: ZooKeeper, path: string) {
    clientOf(new.target, zk, path)
    validatePath(path)
    this.running = this.follow(zk, path)
    // Should it fail, `close` says so.
    inBackground(this.running)
  }

  private async follow(zk: ZooKeeper, path: string): Promise<void> {
    try {
      for await (const content of nodeChanges(zk, path, { signal: this.stop.signal }))
        this.content = content
    } catch (error) {
      if (!this.stop.signal.aborted && zk.state().session !== 'LOST') throw error
    }
  }

  /** Stops following. */
  async close(): Promise<void> {
    this.stop.abort()
    await this.running
  }

  /** The same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
