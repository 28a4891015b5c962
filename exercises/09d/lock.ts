/** Chapter 09's lock: a line of ephemeral sequential znodes below one parent. */
import { isKeeperError, retryOnConnectionLoss, type ZooKeeper } from '../../src/client/index.ts'

/** A lock that its client holds. */
interface Held {
  /** The fencing token. */
  readonly token: bigint
  unlock(): Promise<void>
}

/** Resolves when this client holds the lock. */
export async function lock(zk: ZooKeeper, parent: string): Promise<Held> {
  const mine = await join(zk, parent)
  await retryOnConnectionLoss(zk, () => waitForTurn(zk, parent, mine.path))

  const unlock = () => retryOnConnectionLoss(zk, () => leave(zk, mine.path))
  return { token: mine.stat.czxid, unlock }
}

/** Creates this client's znode at the end of the line. */
async function join(zk: ZooKeeper, parent: string) {
  // All attempts of this call share the mark. No other call has it, not even one of this client.
  const mark = `${crypto.randomUUID()}-`

  return retryOnConnectionLoss(zk, async () => {
    // An earlier attempt may have created the znode.
    await zk.sync(parent)
    const { children } = await zk.getChildren(parent)
    const found = children.find((name) => name.startsWith(mark))
    if (found === undefined) return zk.create(`${parent}/${mark}`, { mode: 'EPHEMERAL_SEQUENTIAL' })

    const path = `${parent}/${found}`
    return { path, stat: (await zk.getData(path)).stat }
  })
}

/** Resolves when the znode `mine` is the first in line. */
async function waitForTurn(zk: ZooKeeper, parent: string, mine: string): Promise<void> {
  // The marks differ, so only the ten digits at the end give the order.
  const numberOf = (name: string) => Number(name.slice(-10))

  for (;;) {
    const { children } = await zk.getChildren(parent)
    const sorted = children.toSorted((a, b) => numberOf(a) - numberOf(b))
    const line = sorted.map((name) => `${parent}/${name}`)
    const position = line.indexOf(mine)
    if (position === -1) throw new Error(`${mine} has been deleted`)
    if (position === 0) return

    // The znode ahead may have gone since we read the list.
    const { stat, watch, unwatch } = await zk.exists(line[position - 1]!, { watch: true })
    if (stat !== null) await watch
    else unwatch()
  }
}

/** Deletes this client's znode. */
async function leave(zk: ZooKeeper, mine: string): Promise<void> {
  try {
    await zk.delete(mine)
  } catch (error) {
    // An earlier attempt has deleted it. No other znode will ever have this name.
    if (!isKeeperError(error, 'NONODE')) throw error
  }
}
