/** Services and where they run: groups whose members say how to reach them. */
import {
  type CallOptions,
  type Data,
  retryOnConnectionLoss,
  text,
  type ZooKeeper,
} from '../client/index.ts'
import { Group } from './group.ts'
import type { Lease } from './lease.ts'
import { childName, clientOf, unless } from './support.ts'

/** One running instance of a service. */
export interface Instance {
  readonly id: string
  /** How to reach it, as it has said itself. */
  readonly data: Uint8Array | null
}

/** All services below one path. */
export class ServiceRegistry {
  private readonly zk: ZooKeeper
  private readonly path: string

  constructor(zk: ZooKeeper, path: string) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
  }

  /** Announces an instance for as long as the session lives. After that, announce it again with a new client; {@link inEverySession} does this. */
  async register(service: string, id: string, data: Data, options?: CallOptions): Promise<Lease> {
    return new Group(this.zk, `${this.path}/${text('service', service)}`).join(
      childName('id', id),
      data,
      options,
    )
  }

  /**
   * A loop over this gets the instances of a service now, and again each time that one comes or goes. While the connection is lost, go on with the last list. It rejects
   * with SESSIONEXPIRED when the session ends.
   */
  async *instances(
    service: string,
    options: CallOptions = {},
  ): AsyncGenerator<readonly Instance[], void, void> {
    const { zk } = this
    for await (const ids of new Group(zk, `${this.path}/${service}`).members(options)) {
      const read = async (id: string): Promise<Instance[]> => {
        const node = await retryOnConnectionLoss(
          zk,
          () => unless('NONODE', zk.getData(`${this.path}/${service}/${id}`, options)),
          options,
        )
        return node === undefined ? [] : [{ id, data: node.data }]
      }
      yield (await Promise.all(ids.map(read))).flat()
    }
  }
}
