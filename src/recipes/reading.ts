/** Reads znodes for caches. A znode may be missing, unreadable, or too long for the client. */
import {
  type CallOptions,
  isKeeperError,
  type KeeperError,
  onAbort,
  retryOnConnectionLoss,
  type Stat,
  type ZooKeeper,
} from '../client/index.ts'

/** A node's data and stat. Null if the node is missing, or if its ACL hides it from this client. */
export type Content = {
  readonly data: Uint8Array | null
  readonly stat: Stat
  /**
   * Why the data could not be read: NOAUTH, or MARSHALLINGERROR if it is longer than
   * `maxFrameLength`.
   */
  readonly error?: KeeperError
} | null

/** Reads a node, with a watch for its next change or for its creation. */
export async function readWatching(
  zk: ZooKeeper,
  path: string,
  options: CallOptions = {},
): Promise<{ readonly content: Content; readonly watch: Promise<unknown> }> {
  const watching = { ...options, watch: true } as const
  for (;;) {
    try {
      const { data, stat, watch } = await retryOnConnectionLoss(
        zk,
        () => zk.getData(path, watching),
        options,
      )
      return { content: { data, stat }, watch }
    } catch (error) {
      if (!isKeeperError(error, 'NONODE', 'NOAUTH', 'MARSHALLINGERROR')) throw error
      const found = await unlessRefused(
        retryOnConnectionLoss(zk, () => zk.exists(path, watching), options),
      )
      // If the watch fails, the next read reports why.
      if (found === undefined)
        return { content: null, watch: firstEvent(zk, path, options).catch(() => undefined) }
      if (found.stat === null) return { content: null, watch: found.watch }
      // After NONODE, the node has been created in the meantime: read it again.
      if (error.code !== 'NONODE')
        return { content: { data: null, stat: found.stat, error }, watch: found.watch }
    }
  }
}

/** Reads a node without setting a watch. */
export async function read(
  zk: ZooKeeper,
  path: string,
  options: CallOptions = {},
): Promise<Content> {
  try {
    const { data, stat } = await retryOnConnectionLoss(zk, () => zk.getData(path, options), options)
    return { data, stat }
  } catch (error) {
    if (isKeeperError(error, 'NONODE')) return null
    if (!isKeeperError(error, 'NOAUTH', 'MARSHALLINGERROR')) throw error
    const found = await unlessRefused(
      retryOnConnectionLoss(zk, () => zk.exists(path, options), options),
    )
    return found?.stat ? { data: null, stat: found.stat, error } : null
  }
}

/** Returns undefined after NOAUTH. Older servers answer `exists` without checking the ACL. */
async function unlessRefused<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (isKeeperError(error, 'NOAUTH')) return undefined
    throw error
  }
}

/**
 * Waits for the first event of a persistent watch. Such a watch needs no permission, and gets
 * events as soon as the node is readable.
 */
async function firstEvent(zk: ZooKeeper, path: string, { signal }: CallOptions): Promise<void> {
  await using events = await retryOnConnectionLoss(
    zk,
    () => zk.addWatch(path, { signal, mode: 'PERSISTENT' }),
    { signal },
  )
  const forget = onAbort(signal, () => void events.return())
  await events.next()
  forget()
}

/** True if the second read shows a change. */
export function isNews(before: Content | undefined, after: Content): boolean {
  return (
    before === undefined ||
    before?.stat.czxid !== after?.stat.czxid ||
    before?.stat.mzxid !== after?.stat.mzxid
  )
}
