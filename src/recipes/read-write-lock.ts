/**
 * A lock that many readers hold together and a writer alone, in the order in which they came: no writer waits for ever. kazoo's
 * `ReadLock` and `WriteLock` and Curator's `InterProcessReadWriteLock` at the same path are the same lock.
 */
import {
  type CallOptions,
  isKeeperError,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { type Contender, contendersAt } from './contenders.ts'
import {
  Lease,
  type LeaseOptions,
  ownPlace,
  standInLine,
  tryOnce,
  waitingOptions,
} from './lease.ts'
import { namesOf } from './rules/dialects.ts'
import { readersTogether } from './rules/turn.ts'
import { clientOf, inBackground, isOfThisSession, newMark } from './support.ts'

export interface ReadOptions extends LeaseOptions {
  /**
   * The write lock that the caller holds. The caller then reads at once, and goes on reading when it gives the write lock back: writers that wait
   * for the write lock wait for this reader too.
   */
  readonly holding?: Lease | undefined
}

/** The lock of one path: `read` and `write` stand in the same line. */
export class ReadWriteLock {
  private readonly zk: ZooKeeper
  private readonly path: string

  constructor(zk: ZooKeeper, path: string) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
  }

  /** Waits until all writers that came before have left. */
  async read(options: ReadOptions = {}): Promise<Lease> {
    const { holding, ...others } = waitingOptions(options)
    const beside = holding && (await readBeside(this.zk, this.path, holding, others))
    return beside ?? standInLine(this.zk, this.path, 'read', readersTogether, others)
  }

  /** Reads if nobody writes or waits to write; null otherwise. */
  async tryRead(options: ReadOptions = {}): Promise<Lease | null> {
    const { holding, ...others } = waitingOptions(options)
    const beside = holding && (await readBeside(this.zk, this.path, holding, others))
    return beside ?? tryOnce(this.zk, this.path, 'read', readersTogether, others)
  }

  /** Waits until everybody who came before has left. */
  write(options?: LeaseOptions): Promise<Lease> {
    return standInLine(this.zk, this.path, 'write', readersTogether, options)
  }

  /** Writes if nobody else is there; null otherwise. */
  tryWrite(options?: LeaseOptions): Promise<Lease | null> {
    return tryOnce(this.zk, this.path, 'write', readersTogether, options)
  }

  /** Who holds the lock and who waits for it, in their order. */
  contenders(options?: CallOptions): Promise<readonly Contender[]> {
    return contendersAt(this.zk, this.path, options)
  }
}

/**
 * A reader that stands where the writer stands: its nodes have the writer's numbers. So every client that waits for the writer, also one with
 * Curator or kazoo, finds the reader ahead of it when the writer has left. The reader has the writer's token too, because its token has to be
 * smaller than those of the clients that wait. Returns null if the writer has lost this lock or given it back. Source: CURATOR-621.
 */
async function readBeside(
  zk: ZooKeeper,
  path: string,
  writer: Lease,
  options: LeaseOptions,
): Promise<Lease | null> {
  const numbers = writer.nodes.map(
    (node) => /(?:__WRIT__|__lock__|-lock-)(-?\d{9,10})$/.exec(node)?.[1],
  )
  const names = namesOf('read')
  if (
    !writer.path.startsWith(`${path}/`) ||
    numbers.length !== names.length ||
    numbers.includes(undefined)
  )
    return null
  const { signal } = options
  const mark = await newMark(zk, { signal })
  const nodes = names.map((name, i) => `${path}/_c_${mark}-${name}${numbers[i]}`)
  const taken = nodes.map((node) => ownPlace(zk, node, options))
  try {
    const lost = AbortSignal.any((await Promise.all(taken)).map((place) => place.lost))
    const reader = new Lease(zk, nodes[0] as string, writer.token, lost, nodes, isOfThisSession)
    // Only if the writer is still there is it certain that no other client has got the lock before the reader stood in line.
    const checks = writer.nodes.map((node) => ({ op: 'check', path: node, version: -1 }) as const)
    await retryOnConnectionLoss(zk, () => zk.multi(checks, { signal }), { signal })
    return reader
  } catch (error) {
    for (const place of taken) inBackground(place.then((one) => one.leave()))
    if (isKeeperError(error, 'NONODE')) return null
    throw error
  }
}
