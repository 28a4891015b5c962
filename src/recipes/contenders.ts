/** Lists the clients that hold or wait for a lock or a leadership. */
import {
  type CallOptions,
  isKeeperError,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { unless } from './paths.ts'
import { isContender, waitersIn } from './rules/dialects.ts'

/** A client that holds a lock or a leadership, or waits for it. */
export interface Contender {
  readonly path: string
  /** Such as `lock`, `read` or `write`. */
  readonly kind: string
  /** The data of its znode. Null if there is none, or if this client may not read it. */
  readonly data: Uint8Array | null
}

/** The contenders below a path, in order. Empty if the path is missing or unreadable. */
export function contendersAt(
  zk: ZooKeeper,
  parent: string,
  options: CallOptions = {},
): Promise<readonly Contender[]> {
  const read = async (path: string, kind: string): Promise<Contender[]> => {
    try {
      const found = await unless('NOAUTH', zk.getData(path, options))
      return [{ path, kind, data: found?.data ?? null }]
    } catch (error) {
      if (isKeeperError(error, 'NONODE')) return []
      throw error
    }
  }
  const list = async () => {
    const listed = await unless('NOAUTH', unless('NONODE', zk.getChildren(parent, options)))
    const waiters = waitersIn(listed?.children ?? []).filter(isContender)
    const found = await Promise.all(
      waiters.map(({ name, kind }) => read(`${parent}/${name}`, kind)),
    )
    return found.flat()
  }
  return retryOnConnectionLoss(zk, list, options)
}
