/** Restarts work in a new session after the ensemble has ended the previous one. */
import {
  type CallOptions,
  isKeeperError,
  optionsOf,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'

/**
 * Calls `work` with a new client, and again with another client each time that the session has
 * expired. Use it for registrations, elections, caches and locks of a long-running program.
 *
 * When `work` ends, `inEverySession` asks a server whether the session is still alive. If it is, or
 * if `work` has closed the client, the result or the error of `work` is passed on. If the session
 * has expired, `work` starts again, whether it returned or threw.
 *
 * An aborted signal does not interrupt `work`. So pass the `options` of `work` to its calls. They
 * then reject with the signal's reason, and so does `inEverySession`, without waiting for a server:
 * the client closes in the background.
 * @param connect creates a client, which is closed when `work` has ended
 *
 * @example
 * ```ts
 * await inEverySession(() => createClient({ servers }), async (zk, options) => {
 *   const registry = new ServiceRegistry(zk, '/services')
 *   for (;;) {
 *     const lease = await registry.register('web', 'w1', '10.0.0.5:80', options)
 *     await lease.ended(options)
 *   }
 * }, { signal }) // rejects when you abort the signal
 * ```
 */
export async function inEverySession<T>(
  connect: () => ZooKeeper,
  work: (zk: ZooKeeper, options: CallOptions) => Promise<T>,
  options: CallOptions = {},
): Promise<T> {
  const { signal } = optionsOf(options, 'an object such as { signal }')
  for (;;) {
    signal?.throwIfAborted()
    const zk = connect()
    try {
      const result = await work(zk, { signal })
      if (!(await hasExpired(zk, { signal }))) return result
    } catch (error) {
      if (!(await hasExpired(zk, { signal }))) throw error
    } finally {
      await zk.close({ signal })
    }
  }
}

/**
 * The client's own state is not enough: when a session expires, the server reports the deletion of
 * its znodes first, and closes the connection afterwards.
 */
async function hasExpired(zk: ZooKeeper, options: CallOptions): Promise<boolean> {
  // Without a first connection there is no session, and the request could wait forever.
  if (zk.state().sessionId !== 0n) {
    try {
      await retryOnConnectionLoss(zk, () => zk.sync('/', options), options)
    } catch (error) {
      if (isKeeperError(error, 'SESSIONEXPIRED')) return !zk.wasClosed
    }
  }
  return false
}
