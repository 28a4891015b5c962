/**
 * Makes the concurrent calls of one client take turns. A hundred calls that all compare and swap
 * the same znode would otherwise fail and retry thousands of times. The queue belongs to the client
 * and not to a recipe's object, because programs often create one object for each call.
 */
import { type CallOptions, withResolvers, type ZooKeeper } from '../client/index.ts'
import { untilFired } from './waiting.ts'

/** For each client and key, the functions that start the calls. The first call is running. */
const queuesByClient = new WeakMap<ZooKeeper, Map<string, Set<() => void>>>()

/**
 * Runs `task` after all earlier tasks with the same client and key. The task can call `endTurn` to
 * let the next task start early. An aborted signal removes a waiting call from the queue.
 */
export async function inTurn<T>(
  zk: ZooKeeper,
  key: string,
  task: (endTurn: () => void) => Promise<T>,
  options: CallOptions,
): Promise<T> {
  const queues = queuesByClient.get(zk) ?? new Map<string, Set<() => void>>()
  const queue = queues.get(key) ?? new Set<() => void>()
  queuesByClient.set(zk, queues.set(key, queue))

  const { promise: started, resolve: start } = withResolvers<void>()
  queue.add(start)
  const endTurn = () => {
    if (!queue.delete(start)) return
    const [startFirst] = queue
    if (startFirst === undefined) queues.delete(key)
    else startFirst()
  }

  try {
    if (queue.size > 1) await untilFired([started], options)
    options.signal?.throwIfAborted()
    return await task(endTurn)
  } finally {
    endTurn()
  }
}
