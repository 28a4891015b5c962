/**
 * A lock that many readers share, and that a writer holds alone. Clients are served in the order of
 * their arrival, so readers cannot starve a writer.
 */
import {
  type CallOptions,
  isKeeperError,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { clientOf, waitingOptions } from './arguments.ts'
import { type Contender, contendersAt } from './contenders.ts'
import { isOfThisSession, newMark } from './ephemerals.ts'
import { Lease, type LeaseOptions, ownLease } from './lease.ts'
import { type Line, tryLine, waitInLine } from './line.ts'
import { containerRootOf, type PathOptions } from './paths.ts'
import { namesOf } from './rules/dialects.ts'
import { readersTogether } from './rules/turn.ts'
import { inBackground } from './waiting.ts'

/** The options of {@link ReadWriteLock.read}. */
export interface ReadOptions extends LeaseOptions {
  /**
   * The write lock that the caller holds. The caller then gets the read lock at once, and keeps it
   * after releasing the write lock. Waiting writers wait for this reader too.
   */
  readonly holding?: Lease | undefined
}

/**
 * A lock that readers share and a writer holds alone. Both stand in the same line.
 *
 * @example
 * ```ts
 * await using lease = await new ReadWriteLock(zk, '/table').read()
 * // A broken connection interrupts the work. To resume it, see `Lease.whileHeld`.
 * await exportTable({ signal: lease.whileHeld })
 * ```
 */
export class ReadWriteLock {
  private readonly line: Line

  constructor(zk: ZooKeeper, path: string, options: PathOptions = {}) {
    clientOf(new.target, zk, path)
    this.line = { zk, path, containerRoot: containerRootOf(path, options) }
  }

  /** Waits until all earlier writers have released the lock. */
  async read(options: ReadOptions = {}): Promise<Lease> {
    const { holding, ...others } = waitingOptions(options)
    const beside = holding && (await readBeside(this.line, holding, others))
    return beside ?? waitInLine(this.line, 'read', readersTogether, others)
  }

  /** Takes a read lock, or returns null if a writer holds the lock or waits for it. */
  async tryRead(options: ReadOptions = {}): Promise<Lease | null> {
    const { holding, ...others } = waitingOptions(options)
    const beside = holding && (await readBeside(this.line, holding, others))
    return beside ?? tryLine(this.line, 'read', readersTogether, others)
  }

  /** Waits until all earlier readers and writers have released the lock. */
  write(options?: LeaseOptions): Promise<Lease> {
    return waitInLine(this.line, 'write', readersTogether, options)
  }

  /** Takes the write lock, or returns null if any client holds the lock or waits for it. */
  tryWrite(options?: LeaseOptions): Promise<Lease | null> {
    return tryLine(this.line, 'write', readersTogether, options)
  }

  /** The holders of the lock and the waiting clients, in order. */
  contenders(options?: CallOptions): Promise<readonly Contender[]> {
    return contendersAt(this.line.zk, this.line.path, options)
  }
}

/**
 * Creates a reader with the writer's sequence numbers. So every client that waits for the writer,
 * including Curator and kazoo, finds the reader ahead of it when the writer has left. The reader
 * also has the writer's token, which is smaller than the tokens of the waiting clients. Returns
 * null if the writer no longer holds this lock. Source: CURATOR-621.
 */
async function readBeside(
  { zk, path }: Line,
  writer: Lease,
  options: LeaseOptions,
): Promise<Lease | null> {
  const numbers = writer.nodes.map(
    (node) => /(?:__WRIT__|__lock__|-lock-)(-?\d{9,10})$/.exec(node)?.[1],
  )
  const names = namesOf('read')
  const isWriter = numbers.length === names.length && !numbers.includes(undefined)
  if (!isWriter || !writer.path.startsWith(`${path}/`)) return null

  const { signal } = options
  const mark = await newMark(zk, { signal })
  const nodes = names.map((name, i) => `${path}/_c_${mark}-${name}${numbers[i]}`)
  const taken = nodes.map((node) => ownLease(zk, node, options))

  try {
    const lost = AbortSignal.any((await Promise.all(taken)).map((lease) => lease.lost))
    const reader = new Lease(zk, nodes[0]!, writer.token, lost, nodes, isOfThisSession)

    // If the writer is gone, another client may have got the lock before the reader was created.
    const checks = writer.nodes.map((node) => ({ op: 'check', path: node, version: -1 }) as const)
    await retryOnConnectionLoss(zk, () => zk.multi(checks, { signal }), { signal })
    await reader.held({ signal })
    return reader
  } catch (error) {
    for (const lease of taken) inBackground(lease.then((one) => one.release()))
    if (isKeeperError(error, 'NONODE')) return null
    throw error
  }
}
