/** Reading nodes that come and go, that may not be read, or that are longer than the client takes: what caches have to live with. */
import {
  type CallOptions,
  isKeeperError,
  type KeeperError,
  onAbort,
  retryOnConnectionLoss,
  type Stat,
  type ZooKeeper,
} from '../client/index.ts'

/** A node's data and stat. Null means that there is no such node, or that the server does not tell this client whether there is one. */
export type Content = {
  readonly data: Uint8Array | null
  readonly stat: Stat
  /** Set if the data could not be read: NOAUTH without the permission to read it, MARSHALLINGERROR if it is longer than `maxFrameLength`. */
  readonly error?: KeeperError
} | null

/** The content of a node, with what tells of its next change, or of its coming into being. */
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
      // Should the watch fail, the next look says why.
      if (found === undefined)
        return { content: null, watch: firstEvent(zk, path, options).catch(() => undefined) }
      if (found.stat === null) return { content: null, watch: found.watch }
      // A node that has come into being in between is read again.
      if (error.code !== 'NONODE')
        return { content: { data: null, stat: found.stat, error }, watch: found.watch }
    }
  }
}

/** The same without a watch. */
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

/** Undefined: the server does not let this client look. Those before 3.9 let everybody ask whether a node exists. */
async function unlessRefused<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (isKeeperError(error, 'NOAUTH')) return undefined
    throw error
  }
}

/** The first event of a persistent watch: it may be set on any node, and its events come as soon as the node may be read. */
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

/** Whether the second look has shown something new. */
export function isNews(before: Content | undefined, after: Content): boolean {
  return (
    before === undefined ||
    before?.stat.czxid !== after?.stat.czxid ||
    before?.stat.mzxid !== after?.stat.mzxid
  )
}
