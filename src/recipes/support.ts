/** What every recipe needs: parents that are there, names that nobody else has, watches that one can stop waiting for. */
import {
  type CallOptions,
  type Data,
  expectArgument,
  isKeeperError,
  onAbort,
  retryOnConnectionLoss,
  validatePath,
  type ZooKeeper,
} from '../client/index.ts'
import { everybodyIn } from './rules/dialects.ts'

/** The client that a recipe is made with. Programs in JavaScript may forget it, or the path: a TypeError says so at once. */
export function clientOf(
  { name }: { readonly name: string },
  zk: ZooKeeper,
  path: string,
): ZooKeeper {
  if (typeof zk === 'object' && zk !== null && typeof path === 'string') return zk
  throw new TypeError(`${name}: a client and a path are expected, as in new ${name}(zk, '/path')`)
}

/** The name of a node right below another one. With a slash in it, it would be the path of a node whose parent is missing. */
export function childName(argument: string, name: string): string {
  expectArgument(
    typeof name === 'string' && name !== '' && !name.includes('/'),
    argument,
    "a name without '/'",
    name,
  )
  return name
}

/** Makes sure that a node is there, and all above it. */
export async function ensurePath(
  zk: ZooKeeper,
  path: string,
  options: CallOptions = {},
): Promise<void> {
  validatePath(path)
  const parts = path.split('/').slice(1)
  for (let depth = 1; depth <= parts.length; depth++) {
    const node = `/${parts.slice(0, depth).join('/')}`
    const { stat } = await retryOnConnectionLoss(zk, () => zk.exists(node, options), options)
    if (stat === null)
      await retryOnConnectionLoss(zk, () => unless('NODEEXISTS', zk.create(node, options)), options)
  }
}

/** Waits for a call for which this one failure is as good as success. Undefined: it has failed so. */
export async function unless<T>(
  code: 'NODEEXISTS' | 'NONODE',
  call: Promise<T>,
): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (isKeeperError(error, code)) return undefined
    throw error
  }
}

const marks = new WeakMap<ZooKeeper, number>()

/** A name that nobody else uses: the session's id, and how often this client has asked. Waits for the session to begin. */
export async function newMark(zk: ZooKeeper, options: CallOptions = {}): Promise<string> {
  const { sessionId } = await zk.connected(options)
  const count = (marks.get(zk) ?? 0) + 1
  marks.set(zk, count)
  return `${BigInt.asUintN(64, sessionId).toString(16)}n${count}`
}

/** The callers that wait for a promise. */
const waiting = new WeakMap<Promise<unknown>, Set<() => void>>()

/**
 * Calls `tell` when the promise has settled. The answer takes this back. A promise keeps each `then` until it settles, and the watch of an idle
 * node may never do so. So each promise gets a single `then` here, which tells all callers.
 */
function onSettled(promise: Promise<unknown>, tell: () => void): () => void {
  const callers = waiting.get(promise) ?? new Set<() => void>()
  callers.add(tell)
  if (!waiting.has(promise)) {
    waiting.set(promise, callers)
    const tellAll = () => {
      waiting.delete(promise)
      for (const each of callers) each()
    }
    promise.then(tellAll, tellAll)
  }
  return () => void callers.delete(tell)
}

/** Waits for the first of these watches, or of other things that never fail, or for the signal, whose reason it then throws. */
export async function untilFired(
  watches: readonly Promise<unknown>[],
  { signal }: CallOptions = {},
): Promise<void> {
  signal?.throwIfAborted()
  const forget: (() => void)[] = []
  try {
    await new Promise<unknown>((resolve) => {
      for (const watch of watches) forget.push(onSettled(watch, () => resolve(watch)))
      forget.push(onAbort(signal, () => resolve(undefined)))
    })
    signal?.throwIfAborted()
  } finally {
    for (const takeBack of forget) takeBack()
  }
}

/**
 * Does something in a container: a node that the ensemble removes a while after the last of its children has gone, so that a lock for
 * each order does not leave a node for each order behind. When that has just happened, the container is made again. A node that is
 * there already stays as it is: a program that wants to keep it creates it first.
 */
export function inContainer<T>(
  zk: ZooKeeper,
  path: string,
  action: () => Promise<T>,
  options: CallOptions = {},
): Promise<T> {
  return whileItIsThere(() => ensureContainer(zk, path, options), action)
}

/** The same in a node that stays when it is empty, for lists that other programs read by themselves. */
export function inFolder<T>(
  zk: ZooKeeper,
  path: string,
  action: () => Promise<T>,
  options: CallOptions = {},
): Promise<T> {
  return whileItIsThere(() => ensurePath(zk, path, options), action)
}

async function whileItIsThere<T>(
  ensure: () => Promise<void>,
  action: () => Promise<T>,
): Promise<T> {
  for (;;) {
    await ensure()
    try {
      return await action()
    } catch (error) {
      if (!isKeeperError(error, 'NONODE')) throw error
    }
  }
}

/** Makes sure that a node is there, and all above it. If it has to be made, it is a container. */
export async function ensureContainer(
  zk: ZooKeeper,
  path: string,
  options: CallOptions,
): Promise<void> {
  const parent = path.slice(0, path.lastIndexOf('/'))
  if (parent !== '') await ensurePath(zk, parent, options)
  const { stat } = await retryOnConnectionLoss(zk, () => zk.exists(path, options), options)
  if (stat !== null) return
  const create = (mode: 'CONTAINER' | 'PERSISTENT') =>
    retryOnConnectionLoss(
      zk,
      () => unless('NODEEXISTS', zk.create(path, { ...options, mode })),
      options,
    )
  try {
    await create('CONTAINER')
  } catch (error) {
    // Servers before 3.5 know no containers.
    if (!isKeeperError(error, 'UNIMPLEMENTED')) throw error
    await create('PERSISTENT')
  }
}

/**
 * Creates nodes of this session, all or none and surely once, each with the next number of their parent. Returns their paths. Whoever
 * gives up leaves none of them behind, not even one whose creation is still on its way.
 * @param names what stands before the numbers
 */
export async function createNumbered(
  zk: ZooKeeper,
  parent: string,
  names: readonly string[],
  data: Data,
  options: CallOptions = {},
): Promise<string[]> {
  const mark = `_c_${await newMark(zk, options)}-`
  const ops = names.map(
    (name) =>
      ({
        op: 'create',
        path: `${parent}/${mark}${name}`,
        mode: 'EPHEMERAL_SEQUENTIAL',
        data,
      }) as const,
  )
  let unsure = false
  try {
    return await retryOnConnectionLoss(
      zk,
      async () => {
        const found = unsure ? await marked(zk, parent, mark, options) : []
        if (found.length > 0) return found
        unsure = true
        const { results } = await zk.multi(ops, options)
        return results.flatMap((result) => (result.op === 'create' ? [result.path] : []))
      },
      options,
    )
  } catch (error) {
    if (unsure) inBackground(removeMarked(zk, parent, mark))
    throw error
  }
}

/** The nodes with this mark, in the order in which they were made. */
async function marked(
  zk: ZooKeeper,
  parent: string,
  mark: string,
  options: CallOptions = {},
): Promise<string[]> {
  await zk.sync(parent, options)
  const { children } = await zk.getChildren(parent, options)
  return everybodyIn(children.filter((name) => name.startsWith(mark))).map(
    ({ name }) => `${parent}/${name}`,
  )
}

async function removeMarked(zk: ZooKeeper, parent: string, mark: string): Promise<void> {
  const left = await retryOnConnectionLoss(zk, () => unless('NONODE', marked(zk, parent, mark)))
  await Promise.all((left ?? []).map((path) => deleteSurely(zk, path)))
}

/** Lets something go on for which nobody waits. Should it fail, the end of the session does the rest. */
export function inBackground(task: Promise<unknown>): void {
  task.catch(() => undefined)
}

/** Makes a task repeatable until it has succeeded: callers share one run of it, and after a success nothing happens any more. */
export function untilSucceeded<T>(task: () => Promise<T>): () => Promise<T> {
  let run: Promise<T> | undefined
  return () => {
    if (run !== undefined) return run
    run = task()
    run.catch(() => {
      run = undefined
    })
    return run
  }
}

/**
 * Deletes an ephemeral of this session. When the answer is lost, another client may have made the node anew before we ask again, so
 * from the second time on we look whose it is. When the session is over, the node is gone as well.
 * @param perhapsNotOurs looks the first time too
 * @param isOurs recognizes the node; by its session, if nothing better is known
 */
export async function deleteSurely(
  zk: ZooKeeper,
  path: string,
  perhapsNotOurs = false,
  isOurs: Recognition = isOfThisSession,
): Promise<void> {
  let unsure = perhapsNotOurs
  try {
    await retryOnConnectionLoss(zk, async () => {
      if (unsure && !(await isOurs(zk, path))) return
      unsure = true
      await unless('NONODE', zk.delete(path))
    })
  } catch (error) {
    if (!isKeeperError(error, 'SESSIONEXPIRED', 'AUTHFAILED')) throw error
  }
}

/** Tells a node from a later one at the same path. */
export type Recognition = (zk: ZooKeeper, path: string) => Promise<boolean>

/** Recognizes a node by its session. Not enough where several parts of a program share one client and want the same path. */
export async function isOfThisSession(zk: ZooKeeper, path: string): Promise<boolean> {
  await zk.sync(path)
  const { stat } = await zk.exists(path)
  return stat?.ephemeralOwner === zk.state().sessionId
}

/** Recognizes a node by the zxid that created it. */
export function createdBy(czxid: bigint): Recognition {
  return async (zk, path) => {
    await zk.sync(path)
    const { stat } = await zk.exists(path)
    return stat?.czxid === czxid
  }
}

/** Recognizes a node by the mark that is its data, where its zxid is not known. See {@link newMark}. */
export function markedWith(mark: string): Recognition {
  return async (zk, path) => {
    await zk.sync(path)
    const found = await unless('NONODE', zk.getData(path))
    return found !== undefined && new TextDecoder().decode(found.data ?? undefined) === mark
  }
}

/**
 * Creates an ephemeral under a name that others may want too, and returns once it is this session's. A node of an
 * *earlier* session of ours looks like our own and is about to go: `ephemeralOwner` tells, and then we wait until it is gone.
 */
export async function createOwned(
  zk: ZooKeeper,
  path: string,
  data: Data,
  options: CallOptions = {},
): Promise<void> {
  let onItsWay = false
  try {
    for (;;) {
      onItsWay = true
      const created = await retryOnConnectionLoss(
        zk,
        () => unless('NODEEXISTS', zk.create(path, { ...options, mode: 'EPHEMERAL', data })),
        options,
      )
      if (created !== undefined) return
      onItsWay = false
      const { stat, watch } = await retryOnConnectionLoss(
        zk,
        () => zk.exists(path, { ...options, watch: true }),
        options,
      )
      if (stat !== null && stat.ephemeralOwner === zk.state().sessionId) return
      if (stat !== null) await untilFired([watch], options)
    }
  } catch (error) {
    if (onItsWay) inBackground(deleteSurely(zk, path, true))
    throw error
  }
}

/** What a loop yields for as long as the session lives. Its end is the end of the loop, and no error. */
export async function* whileSessionLives<T>(
  values: AsyncIterable<T>,
): AsyncGenerator<T, void, void> {
  try {
    yield* values
  } catch (error) {
    if (!isKeeperError(error, 'SESSIONEXPIRED')) throw error
  }
}
