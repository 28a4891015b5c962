/** Service discovery: one group for each service, whose members store their addresses. */
import { type CallOptions, type Data, text, type ZooKeeper } from '../client/index.ts'
import { ascending } from '../kernel/index.ts'
import { childName, clientOf, waitingOptions } from './arguments.ts'
import { Group } from './group.ts'
import type { Lease } from './lease.ts'
import { followShared } from './mirror.ts'
import type { CachedNode } from './reading.ts'
import { CHILDREN } from './scopes.ts'

/** One running instance of a service. */
export interface Instance {
  readonly id: string
  /** The data that the instance has registered, such as its address. */
  readonly data: Uint8Array | null
}

/**
 * Registers the running instances of services, and tells other programs their addresses.
 *
 * @example
 * ```ts
 * const registry = new ServiceRegistry(zk, '/services')
 * await registry.register('web', 'w1', '10.0.0.5:80')
 * for await (const instances of registry.instances('web'))
 *   console.log(instances.map(({ data }) => String(data)))
 * ```
 */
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
   * data. It leaves out an instance that this client may not read. While the connection is lost,
   * keep using the last list. Rejects with SESSIONEXPIRED when the session ends.
   */
  async *instances(
    service: string,
    options: CallOptions = {},
  ): AsyncGenerator<readonly Instance[], void, void> {
    const path = this.pathOf(service)
    const instancesIn = (nodes: ReadonlyMap<string, CachedNode>) =>
      [...nodes]
        .map(([child, { data }]) => ({ id: child.slice(path.length + 1), data }))
        .sort((a, b) => ascending(a.id, b.id))
    yield* followShared(this.zk, path, CHILDREN, instancesIn, waitingOptions(options))
  }

  private pathOf(service: string): string {
    return `${this.path}/${text('service', service)}`
  }
}
