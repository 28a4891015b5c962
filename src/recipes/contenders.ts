/** Who stands in a line. */
import {
  type CallOptions,
  isKeeperError,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { everybodyIn } from './rules/dialects.ts'
import type { Waiter } from './rules/turn.ts'

/** One who holds something or waits for it. */
export interface Contender {
  readonly path: string
  /** Such as `lock`, `read` or `write`. */
  readonly kind: string
  /** What it has written into its node, to say who it is; null too when that may not be read. */
  readonly data: Uint8Array | null
}

/** All who stand in line below a node, in their order; none when there is no such node. */
export async function contendersAt(
  zk: ZooKeeper,
  parent: string,
  options: CallOptions = {},
): Promise<readonly Contender[]> {
  const missing = (error: unknown) => {
    if (isKeeperError(error, 'NONODE', 'NOAUTH')) return null
    throw error
  }
  const listed = await retryOnConnectionLoss(
    zk,
    () => zk.getChildren(parent, options).catch(missing),
    options,
  )
  const contenders = await Promise.all(
    onePerPlace(everybodyIn(listed?.children ?? [])).map(
      async ({ name, kind }): Promise<Contender[]> => {
        const path = `${parent}/${name}`
        const found = await retryOnConnectionLoss(
          zk,
          () => zk.getData(path, options).catch(missing),
          options,
        )
        if (found !== null) return [{ path, kind, data: found.data }]
        const { stat } = await retryOnConnectionLoss(zk, () => zk.exists(path, options), options)
        return stat === null ? [] : [{ path, kind, data: null }]
      },
    ),
  )
  return contenders.flat()
}

/** A place can have a node for each dialect: they have one mark, and the first of them stands for the place. */
function onePerPlace(line: readonly Waiter[]): Waiter[] {
  const seen = new Set<string>()
  return line.filter(({ name }) => {
    const mark = /^_c_[^-]+-/.exec(name)?.[0] ?? name
    return !seen.has(mark) && seen.add(mark)
  })
}
