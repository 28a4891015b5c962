/** Who is there: each member is an ephemeral, and goes with its session. */
import {
  type CallOptions,
  type Data,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { type Lease, ownPlace } from './lease.ts'
import { childName, clientOf, inFolder, untilFired } from './support.ts'

/** The group at one path. The path stays when nobody is there, so any program can list and watch it. */
export class Group {
  private readonly zk: ZooKeeper
  private readonly path: string

  constructor(zk: ZooKeeper, path: string) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
  }

  /**
   * Becomes a member under this name, for as long as the session lives. If the name is still taken, by an earlier run of your program for
   * example, it waits until the ensemble has ended that session.
   */
  async join(name: string, data: Data = null, options: CallOptions = {}): Promise<Lease> {
    const path = `${this.path}/${childName('name', name)}`
    return inFolder(
      this.zk,
      this.path,
      () => ownPlace(this.zk, path, { ...options, data }),
      options,
    )
  }

  /**
   * A loop over this gets the members' names now and after each change. Of several quick changes, it may see only the last. It rejects with
   * SESSIONEXPIRED when the session ends.
   */
  async *members(options: CallOptions = {}): AsyncGenerator<readonly string[], never, void> {
    const { zk } = this
    const list = () =>
      retryOnConnectionLoss(
        zk,
        () => zk.getChildren(this.path, { ...options, watch: true }),
        options,
      )
    for (;;) {
      const { children, watch } = await inFolder(zk, this.path, list, options)
      yield [...children].sort((a, b) => (a < b ? -1 : 1))
      await untilFired([watch], options)
    }
  }
}
