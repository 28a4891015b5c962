/** Service discovery: one group for each service, whose members store their addresses. */
import {
  type CallOptions,
  type Data,
  retryOnConnectionLoss,
  text,
  withResolvers,
  type ZooKeeper,
} from '../client/index.ts'
import { childName, clientOf, waitingOptions } from './arguments.ts'
import { Group } from './group.ts'
import type { Lease } from './lease.ts'
import { unless, withPath } from './paths.ts'
import { onSettled, untilFired } from './waiting.ts'

/** One running instance of a service. */
export interface Instance {
  readonly id: string
  /** The data that the instance has registered, such as its address. */
  readonly data: Uint8Array | null
}

/** The last read of an instance. It is stale once its watch has fired. */
interface CachedInstance {
  readonly instance: Instance
  readonly mzxid: bigint
  isStale: boolean
  readonly unsubscribe: () => void
}

/** The services below one path. */
export class ServiceRegistry {
  private readonly zk: ZooKeeper
  private readonly path: string

  constructor(zk: ZooKeeper, path: string) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
  }

  /**
   * Registers an instance for as long as the session lives. {@link inEverySession} registers it
   * again in the next session. {@link Lease.setData} changes its data.
   */
  async register(service: string, id: string, data: Data, options?: CallOptions): Promise<Lease> {
    return new Group(this.zk, this.pathOf(service)).join(childName('id', id), data, options)
  }

  /**
   * Yields the instances of a service, now and whenever an instance comes, goes or changes its
   * data. While the connection is lost, keep using the last list. Rejects with SESSIONEXPIRED when
   * the session ends.
   */
  async *instances(
    service: string,
    options: CallOptions = {},
  ): AsyncGenerator<readonly Instance[], void, void> {
    const { zk } = this
    const path = this.pathOf(service)
    const { signal } = waitingOptions(options)
    const cache = new Map<string, CachedInstance>()
    let dataChanged = withResolvers<void>()
    let yielded: string | undefined

    const refresh = async (id: string) => {
      if (cache.get(id)?.isStale === false) return
      const read = () => unless('NONODE', zk.getData(`${path}/${id}`, { signal, watch: true }))
      const found = await retryOnConnectionLoss(zk, read, { signal })
      if (found === undefined) return void cache.delete(id)
      const cached: CachedInstance = {
        instance: { id, data: found.data },
        mzxid: found.stat.mzxid,
        isStale: false,
        unsubscribe: onSettled(found.watch, () => {
          cached.isStale = true
          dataChanged.resolve()
        }),
      }
      cache.set(id, cached)
    }

    try {
      for (;;) {
        dataChanged = withResolvers<void>()
        const list = () => zk.getChildren(path, { signal, watch: true })
        const { children, watch } = await withPath(zk, path, list, { signal })
        const ids = new Set(children.toSorted((a, b) => (a < b ? -1 : 1)))
        for (const id of cache.keys()) if (!ids.has(id)) cache.delete(id)
        await Promise.all([...ids].map(refresh))
        const current = [...ids].flatMap((id) => cache.get(id) ?? [])
        // A deletion fires two watches, and must not yield the same list twice.
        const version = current.map(({ instance, mzxid }) => `${instance.id}/${mzxid}`).join('/')
        if (version !== yielded) yield current.map(({ instance }) => instance)
        yielded = version
        await untilFired([watch, dataChanged.promise], { signal })
      }
    } finally {
      for (const { unsubscribe } of cache.values()) unsubscribe()
    }
  }

  private pathOf(service: string): string {
    return `${this.path}/${text('service', service)}`
  }
}
