/**
 * A place in line: the one mechanism under lock, read-write lock, semaphore, election and queue. An ephemeral sequential node
 * says who came when; each waits for one other; the rule says for whom.
 */
import {
  type CallOptions,
  type Data,
  KeeperError,
  KeeperErrorCode,
  onAbort,
  optionsOf,
  retryOnConnectionLoss,
  type TransactionOp,
  type ZooKeeper,
} from '../client/index.ts'
import { everybodyIn, namesOf } from './rules/dialects.ts'
import { exclusive, type Rule, type Waiter } from './rules/turn.ts'
import {
  createdBy,
  createNumbered,
  createOwned,
  deleteSurely,
  inBackground,
  inContainer,
  type Recognition,
  untilFired,
  untilSucceeded,
} from './support.ts'

export interface LeaseOptions extends CallOptions {
  /** What to write into the node, for those who look who is there. */
  readonly data?: Data | undefined
}

/**
 * What a client holds: a lock, a lease of a semaphore, a leadership or a membership. It ends when the client calls {@link leave}, when the session
 * ends, or when another program deletes its node.
 */
export class Lease implements AsyncDisposable {
  /** The node that stands for it. */
  readonly path: string
  /** The fencing token: greater than that of everybody who held the same before. It is the zxid that created the node. */
  readonly token: bigint
  /**
   * Aborted when it is certain that the place is over, for example to stand in line again. That is too late for your work: when the connection is
   * broken, another client may have the place seconds before. Give {@link whileHeld} to the work.
   */
  readonly lost: AbortSignal
  /**
   * All nodes of it. A place in a lock or an election has two, because other libraries look for names of their own: Curator for one of them, kazoo
   * for the other one. They come and go together.
   */
  readonly nodes: readonly string[]
  private readonly zk: ZooKeeper
  private readonly isOurs: Recognition
  private isLeaving = false
  /** Once: afterwards, a node at the same path belongs to another client. */
  private readonly deleteNodes = untilSucceeded(() => {
    // Another client may have taken the name of a lost node. Nodes that come in pairs are numbered, and no number comes twice.
    const perhapsNotOurs = this.lost.aborted && this.nodes.length === 1
    // In this order: who comes next watches the last of the nodes, and finds none of the others.
    return Promise.all(
      this.nodes.map((path) => deleteSurely(this.zk, path, perhapsNotOurs, this.isOurs)),
    )
  })
  /** Behind {@link whileHeld}; none before somebody has asked. */
  private holding: AbortController | undefined

  /** @param isOurs recognizes the nodes, if the token is not the zxid that created them */
  constructor(
    zk: ZooKeeper,
    path: string,
    token: bigint,
    lost: AbortSignal,
    nodes: readonly string[] = [path],
    isOurs: Recognition = createdBy(token),
  ) {
    this.zk = zk
    this.path = path
    this.token = token
    this.lost = lost
    this.nodes = nodes
    this.isOurs = isOurs
    // Somebody has deleted one of the nodes: for one library the place is free, so it must be for all.
    if (nodes.length > 1)
      lost.addEventListener('abort', () => this.isLeaving || inBackground(this.leave()), {
        once: true,
      })
  }

  /** Whether it ends, or has ended, because this program has called {@link leave}. False if it was lost, or if the client was closed. */
  get wasGivenUp(): boolean {
    return this.isLeaving
  }

  /**
   * The signal for the work that you do while you have the place. It is aborted as soon as you may no longer act on the place: when {@link isHeld}
   * turns false, and at the beginning of {@link leave}. Then it stays aborted, also if the connection comes back with the place still yours. In this
   * case the property has a new signal for you, with which you can go on.
   *
   *     await print(ticket, { signal: held.whileHeld })
   *
   * No signal can reach a program that is paused: where that matters, check the {@link token} or use {@link guard}.
   */
  get whileHeld(): AbortSignal {
    const { isHeld } = this
    if (this.holding === undefined || (isHeld && this.holding.signal.aborted))
      this.holding = this.hold()
    if (!isHeld) this.holding.abort()
    return this.holding.signal
  }

  /** Aborts when `isHeld` turns false, which can only be when the state of the client changes or the place is over. */
  private hold(): AbortController {
    const { lost } = this
    const holding = new AbortController()
    const states = this.zk.states()
    const end = () => holding.abort()
    lost.addEventListener('abort', end, { once: true })
    const follow = async () => {
      for await (const _state of states) if (!this.isHeld) break
      lost.removeEventListener('abort', end)
      end()
    }
    holding.signal.addEventListener('abort', () => void states.return(), { once: true })
    void follow()
    return holding
  }

  /**
   * Whether you may act on it now. It is false when the place is over, and also while the connection is broken: another client may have the
   * place by then. It can become true again when the connection is back: so loop until {@link lost} is aborted, and ask `isHeld` before each piece of
   * work. It is also false when your program asks after a long pause, until a server has answered. Your program can still be paused right after it has asked: where that
   * matters, check the {@link token} or use {@link guard}.
   */
  get isHeld(): boolean {
    return !this.isLeaving && !this.lost.aborted && this.zk.state().advice === 'proceed'
  }

  /** An operation for `zk.multi`: the transaction fails with NONODE if the place is over. */
  guard(): TransactionOp {
    return { op: 'check', path: this.path, version: -1 }
  }

  /** Waits until it is over, whatever the reason. */
  async ended(options: CallOptions = {}): Promise<void> {
    const { lost } = this
    if (lost.aborted) return
    let forget: () => void = () => {}
    const over = new Promise<void>((resolve) => {
      forget = onAbort(lost, resolve)
    })
    await untilFired([over], options).finally(forget)
  }

  /** Gives it up. A second call does nothing. This never fails: if the session is over, the place is over too. */
  async release(): Promise<void> {
    this.isLeaving ||= !this.lost.aborted
    this.holding?.abort()
    await this.deleteNodes()
  }

  /** @deprecated The earlier name of {@link release}. */
  leave(): Promise<void> {
    return this.release()
  }

  /** The same as `release`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.leave()
  }
}

/** The options of a call that waits. A number of milliseconds or a signal in their place would go unnoticed, and the caller would wait for ever. */
export function waitingOptions<Options extends CallOptions>(options: Options): Options {
  return optionsOf(options, 'an object such as { signal: AbortSignal.timeout(5000) }')
}

/** Takes a place of one's own at once: an ephemeral with the next number. */
export async function takePlace(
  zk: ZooKeeper,
  parent: string,
  kind: string,
  { data = null, ...options }: LeaseOptions = {},
): Promise<Lease> {
  const nodes = await inContainer(
    zk,
    parent,
    () => createNumbered(zk, parent, namesOf(kind), data, options),
    options,
  )
  return placeAt(zk, nodes, options)
}

/** Takes the place of this very path, as soon as no other session has it. */
export async function ownPlace(
  zk: ZooKeeper,
  path: string,
  { data = null, ...options }: LeaseOptions = {},
): Promise<Lease> {
  await createOwned(zk, path, data, options)
  return placeAt(zk, [path], options)
}

/** Stands in line behind all who are there, and waits until the rule says that it is one's turn. Rejects when the session ends. */
export async function standInLine(
  zk: ZooKeeper,
  parent: string,
  kind: string,
  rule: Rule,
  options: LeaseOptions = {},
): Promise<Lease> {
  const place = await takePlace(zk, parent, kind, waitingOptions(options))
  try {
    await untilTurn(zk, place, parent, rule, options)
    return place
  } catch (error) {
    inBackground(place.leave())
    throw error
  }
}

/** The same without waiting: null when it is not one's turn at once. */
export async function tryOnce(
  zk: ZooKeeper,
  parent: string,
  kind: string,
  rule: Rule,
  options: LeaseOptions = {},
): Promise<Lease | null> {
  const place = await takePlace(zk, parent, kind, waitingOptions(options))
  try {
    if ((await whomToWaitFor(zk, place, parent, rule, options)) === undefined) return place
  } catch (error) {
    inBackground(place.leave())
    throw error
  }
  await leaveOrGiveUp(place, options)
  return null
}

async function untilTurn(
  zk: ZooKeeper,
  place: Lease,
  parent: string,
  rule: Rule,
  { signal }: CallOptions,
): Promise<void> {
  const isOver = place.ended({ signal }).catch(() => undefined)
  for (;;) {
    const other = await whomToWaitFor(zk, place, parent, rule, { signal })
    if (other === undefined) return
    const path = `${parent}/${other.name}`
    const { stat, watch } = await retryOnConnectionLoss(
      zk,
      () => zk.exists(path, { watch: true, signal }),
      { signal },
    )
    // Another program may delete this client's own znode first: it looks again then, too.
    if (stat !== null) await untilFired([watch, isOver], { signal })
    // It has just left, and its name never comes back: the watch would stay until the session ends.
    else inBackground(zk.removeWatches(path, { type: 'Data', local: true }))
  }
}

async function whomToWaitFor(
  zk: ZooKeeper,
  place: Lease,
  parent: string,
  rule: Rule,
  { signal }: CallOptions,
): Promise<Waiter | undefined> {
  const { children } = await retryOnConnectionLoss(zk, () => zk.getChildren(parent, { signal }), {
    signal,
  })
  const line = everybodyIn(children)
  const mine = line.findIndex(({ name }) => `${parent}/${name}` === place.path)
  const me = line[mine]
  if (me === undefined) throw new KeeperError(KeeperErrorCode.NONODE, place.path)
  return rule(line.slice(0, mine), me)
}

/** The line in which one waits for something else, alone: whoever is first looks, takes what there is, and leaves. */
export async function whileFirst<T>(
  zk: ZooKeeper,
  parent: string,
  kind: string,
  task: () => Promise<T>,
  options: LeaseOptions = {},
): Promise<T> {
  return whileHolding(await standInLine(zk, parent, kind, exclusive, options), task, options)
}

/** Does something short with a place, and leaves it. */
export async function whileHolding<T>(
  place: Lease,
  task: () => Promise<T>,
  options: CallOptions,
): Promise<T> {
  try {
    return await task()
  } finally {
    await leaveOrGiveUp(place, options).catch(() => undefined)
  }
}

/**
 * Leaves a place, and rejects when the signal is aborted before it is left: while the connection is lost, that takes until it is back, and a caller
 * who gives up does not want to wait for it. The place is left all the same.
 */
export async function leaveOrGiveUp(place: Lease, options: CallOptions): Promise<void> {
  const left = place.leave()
  inBackground(left)
  await untilFired([left], options)
}

async function placeAt(
  zk: ZooKeeper,
  nodes: readonly string[],
  options: CallOptions,
): Promise<Lease> {
  const lost = new AbortController()
  try {
    const [token] = await Promise.all(nodes.map((path) => watchOver(zk, path, lost, options)))
    return new Lease(zk, nodes[0] as string, token as bigint, lost.signal, nodes)
  } catch (error) {
    for (const path of nodes) inBackground(deleteSurely(zk, path, true))
    throw error
  }
}

/** Aborts `lost` when the node is no longer this session's. Returns the zxid that created it. */
async function watchOver(
  zk: ZooKeeper,
  path: string,
  lost: AbortController,
  options: CallOptions,
): Promise<bigint> {
  const { stat, watch } = await retryOnConnectionLoss(
    zk,
    () => zk.exists(path, { ...options, watch: true }),
    options,
  )
  if (stat?.ephemeralOwner !== zk.state().sessionId)
    throw new KeeperError(KeeperErrorCode.NONODE, path)
  void watch.then(async ({ type }) => {
    // Its data may be changed by whoever holds it.
    if (type === 'NodeDataChanged') await watchOver(zk, path, lost, {}).catch(() => lost.abort())
    else lost.abort()
  })
  return stat.czxid
}
