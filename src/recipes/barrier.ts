/** A barrier: while the node is there, all wait. */
import {
  type CallOptions,
  isKeeperError,
  retryOnConnectionLoss,
  type Stat,
  validatePath,
  type ZooKeeper,
} from '../client/index.ts'
import { clientOf, inFolder, unless, untilFired } from './support.ts'

/** The barrier of one path. */
export class Barrier {
  private readonly zk: ZooKeeper
  private readonly path: string

  constructor(zk: ZooKeeper, path: string) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
  }

  /**
   * Closes it; it may be closed already. We create the node without looking first: a server that lags behind may still show the node of a
   * barrier that has been opened since.
   */
  async set(options: CallOptions = {}): Promise<void> {
    validatePath(this.path)
    const parent = this.path.slice(0, this.path.lastIndexOf('/')) || '/'
    const create = () =>
      retryOnConnectionLoss(
        this.zk,
        () => unless('NODEEXISTS', this.zk.create(this.path, options)),
        options,
      )
    try {
      await inFolder(this.zk, parent, create, options)
    } catch (error) {
      // The server refuses a client without the permission to create the node before it looks whether the node is there.
      if (!isKeeperError(error, 'NOAUTH')) throw error
      if ((await retryOnConnectionLoss(this.zk, () => this.look(options), options)) === null)
        throw error
    }
  }

  /**
   * Opens it; it may be open already. When the answer is lost, another client may have closed the barrier again before we repeat the call, so
   * we only repeat it for the same node.
   */
  async remove(options: CallOptions = {}): Promise<void> {
    let unsure = false
    let czxid: bigint | undefined
    const attempt = async () => {
      const stat = await this.look(options)
      if (unsure && stat?.czxid !== czxid) return
      unsure = true
      czxid = stat?.czxid
      await unless('NONODE', this.zk.delete(this.path, options))
    }
    await retryOnConnectionLoss(this.zk, attempt, options)
  }

  /** Waits until it is open. Who has been told by others that it is closed finds it closed: hence the `sync`. */
  async wait(options: CallOptions = {}): Promise<void> {
    await retryOnConnectionLoss(this.zk, () => this.zk.sync(this.path, options), options)
    for (;;) {
      const { stat, watch } = await retryOnConnectionLoss(
        this.zk,
        () => this.zk.exists(this.path, { ...options, watch: true }),
        options,
      )
      if (stat === null) return
      await untilFired([watch], options)
    }
  }

  /** @deprecated The earlier name of {@link set}. */
  close(options?: CallOptions): Promise<void> {
    return this.set(options)
  }

  /** @deprecated The earlier name of {@link remove}. */
  open(options?: CallOptions): Promise<void> {
    return this.remove(options)
  }

  /** @deprecated The earlier name of {@link wait}. */
  pass(options?: CallOptions): Promise<void> {
    return this.wait(options)
  }

  /** The node as it is now. Without the `sync`, a server that lags behind would show an earlier one. */
  private async look(options: CallOptions): Promise<Stat | null> {
    await this.zk.sync(this.path, options)
    return (await this.zk.exists(this.path, options)).stat
  }
}
