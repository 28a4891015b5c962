import { ascending, fromUtf8, utf8 } from '../kernel/index.ts'
import type { DataNode } from './data-node.ts'
import { nameOf, parentPath } from './paths.ts'

const QUOTA = '/zookeeper/quota'
const LIMITS = 'zookeeper_limits'
const STATS = 'zookeeper_stats'
/** The number of quotas is limited, because every quota is checked twice per tick. */
const MAX_QUOTAS = 10_000
/**
 * Every write below a quota parses its text, so only this many bytes count. A real text is shorter.
 */
const MAX_TEXT_LENGTH = 256

/** The znode that holds the limits of a subtree. Source: `Quotas.limitPath`. */
export function limitPath(path: string): string {
  return `${QUOTA}${path}/${LIMITS}`
}

/** The znode that holds the current usage of a subtree. Source: `Quotas.statPath`. */
export function statPath(path: string): string {
  return `${QUOTA}${path}/${STATS}`
}

/** Whether each server writes the data of this node for itself. */
export function isQuotaStats(path: string): boolean {
  return path.startsWith(`${QUOTA}/`) && path.endsWith(`/${STATS}`)
}

/**
 * Parses the data of a limits or stats znode: `count`, `bytes`, `countHardLimit` and
 * `byteHardLimit`. A missing or malformed value is -1, which means no limit. Java's server exits on
 * a malformed text, which any client can write. Source: `StatsTrack`.
 */
export class StatsTrack {
  private readonly values = new Map<string, bigint>()

  constructor(data: Uint8Array | null = null) {
    const text = data === null ? '' : fromUtf8(data.subarray(0, MAX_TEXT_LENGTH))
    for (const pair of text.split(/[,;]+/)) {
      const [key = '', value = ''] = pair.split('=')
      if (key !== '' && /^[+-]?\d{1,19}$/.test(value))
        this.values.set(key, BigInt.asIntN(64, BigInt(value.replace('+', ''))))
    }
  }

  /** Returns the value for this key, or -1 if it is missing. */
  get(key: 'count' | 'bytes' | 'countHardLimit' | 'byteHardLimit'): bigint {
    return this.values.get(key) ?? -1n
  }

  /** Sets one of the two usage counts. */
  set(key: 'count' | 'bytes', value: bigint): void {
    this.values.set(key, value)
  }

  /**
   * Writes `count` and `bytes` in the old format. The other values follow an `=`, at which old
   * servers stop reading.
   */
  format(): Uint8Array {
    const others = [...this.values]
      .filter(([key]) => key !== 'count' && key !== 'bytes')
      .sort(([a], [b]) => ascending(a, b))
    const text = `count=${this.get('count')},bytes=${this.get('bytes')}`
    return utf8(
      others.length === 0
        ? text
        : `${text}=${others.map(([key, value]) => `;${key}=${value}`).join('')}`,
    )
  }
}

/** The limits and the usage of some quotas. A missing limit is -1. */
export interface QuotaUse {
  readonly countLimit: bigint
  readonly bytesLimit: bigint
  readonly count: bigint
  readonly bytes: bigint
}

/** A subtree that is beyond a limit. */
export interface Excess {
  readonly path: string
  readonly counted: 'count' | 'bytes'
  readonly value: bigint
  /** The name of the exceeded limit, as in Java's log. */
  readonly name: string
  readonly limit: bigint
}

const KINDS = [
  { counted: 'count', hard: 'countHardLimit', names: ['softCountLimit', 'hardCountLimit'] },
  { counted: 'bytes', hard: 'byteHardLimit', names: ['softByteLimit', 'hardByteLimit'] },
] as const

/** What quotas need of the tree. */
export interface QuotaTree {
  /** The node at a path; undefined when there is none. */
  getNode(path: string): DataNode | undefined
  /** The number of nodes in a subtree, including its root, and the bytes of their data. */
  measure(path: string): { readonly count: bigint; readonly bytes: bigint }
  /** Replaces the data without changing the version or zxid, and without firing watches. */
  overwrite(node: DataNode, data: Uint8Array): void
  /** Paths of all nodes of the subtree. */
  pathsBelow(path: string): Iterable<string>
}

/**
 * Counts the znodes and bytes of subtrees that have a quota. A quota is two znodes below
 * `/zookeeper/quota`. An operator writes the limits, and creating that znode starts the quota. Each
 * server writes the stats itself, after each change to the subtree and after a start. This class
 * only counts: `pipeline/prep/quota.ts` refuses writes. Source: `DataTree.updateQuotaStat`,
 * `PathTrie`.
 */
export class Quotas {
  /** The subtrees that have limits. */
  private readonly paths = new Set<string>()
  private readonly tree: QuotaTree

  constructor(tree: QuotaTree) {
    this.tree = tree
  }

  /**
   * The nearest quota that covers the path. Quotas are not nested, and one on the root is ignored.
   * Source: `getMaxPrefixWithQuota`.
   */
  prefixOf(path: string): string | null {
    if (this.paths.size === 0) return null
    for (let prefix = path; prefix.length > 1; prefix = parentPath(prefix))
      if (this.paths.has(prefix)) return prefix
    return null
  }

  /**
   * Limits and use of all quotas, summed up by the first name of their paths. Source:
   * `QuotaMetricsUtils`.
   */
  byNamespace(): ReadonlyMap<string, QuotaUse> {
    const sums = new Map<string, QuotaUse>()
    for (const path of this.paths) {
      const limits = new StatsTrack(this.tree.getNode(limitPath(path))?.data)
      const used = new StatsTrack(this.tree.getNode(statPath(path))?.data)
      const limit = (soft: 'count' | 'bytes', hard: 'countHardLimit' | 'byteHardLimit') =>
        limits.get(hard) > -1n ? limits.get(hard) : limits.get(soft)
      const namespace = path.split('/')[1] ?? ''
      const { countLimit, bytesLimit, count, bytes } = sums.get(namespace) ?? {
        countLimit: 0n,
        bytesLimit: 0n,
        count: 0n,
        bytes: 0n,
      }
      sums.set(namespace, {
        countLimit: countLimit + limit('count', 'countHardLimit'),
        bytesLimit: bytesLimit + limit('bytes', 'byteHardLimit'),
        count: count + used.get('count'),
        bytes: bytes + used.get('bytes'),
      })
    }
    return sums
  }

  /**
   * The subtrees that are beyond a limit; where there is a hard limit it counts, else the soft one.
   */
  *exceeded(): Generator<Excess> {
    for (const path of this.paths) {
      const limits = new StatsTrack(this.tree.getNode(limitPath(path))?.data)
      const used = new StatsTrack(this.tree.getNode(statPath(path))?.data)
      for (const { counted, hard, names } of KINDS) {
        const isHard = limits.get(hard) > -1n
        const limit = limits.get(isHard ? hard : counted)
        const value = used.get(counted)
        if (limit > -1n && value > limit)
          yield { path, counted, value, name: names[isHard ? 1 : 0], limit }
      }
    }
  }

  /** False if a znode at this path would start one quota too many. */
  hasRoomFor(path: string): boolean {
    return this.paths.size < MAX_QUOTAS || !path.startsWith(`${QUOTA}/`) || nameOf(path) !== LIMITS
  }

  /** Counts a new znode. A limits znode starts a quota. */
  created(path: string, bytes: number): void {
    if (path.startsWith(`${QUOTA}/`)) {
      const limited = parentPath(path).slice(QUOTA.length)
      if (nameOf(path) === LIMITS) this.paths.add(limited)
      if (nameOf(path) === STATS) this.recount(limited)
    }
    this.count(path, 1, bytes)
  }

  /** Counts a deleted znode. Deleting a limits znode ends its quota. */
  deleted(path: string, bytes: number): void {
    if (path.startsWith(`${QUOTA}/`) && nameOf(path) === LIMITS)
      this.paths.delete(parentPath(path).slice(QUOTA.length))
    this.count(path, -1, -bytes)
  }

  /**
   * Counts a change of a node's data.
   * @param growth by how many bytes the data has grown
   */
  changed(path: string, growth: number): void {
    this.count(path, 0, growth)
  }

  /** Recounts after a snapshot was loaded, whose stats may be out of date. Source: `setupQuota`. */
  rebuild(): void {
    this.paths.clear()
    for (const path of this.tree.pathsBelow(QUOTA)) {
      if (nameOf(path) !== LIMITS) continue
      const limited = parentPath(path).slice(QUOTA.length)
      this.paths.add(limited)
      this.recount(limited)
    }
  }

  /** Forgets all quotas: the tree is about to be replaced. */
  clear(): void {
    this.paths.clear()
  }

  /** The same quotas over a copy of the tree. */
  clone(tree: QuotaTree): Quotas {
    const copy = new Quotas(tree)
    for (const path of this.paths) copy.paths.add(path)
    return copy
  }

  private count(path: string, nodes: number, bytes: number): void {
    const limited = this.prefixOf(path)
    const node = limited === null ? undefined : this.tree.getNode(statPath(limited))
    if (node === undefined) return
    const track = new StatsTrack(node.data)
    track.set('count', track.get('count') + BigInt(nodes))
    track.set('bytes', track.get('bytes') + BigInt(bytes))
    this.tree.overwrite(node, track.format())
  }

  private recount(limited: string): void {
    const node = this.tree.getNode(statPath(limited))
    if (node === undefined) return
    const { count, bytes } = this.tree.measure(limited)
    const track = new StatsTrack()
    track.set('count', count)
    track.set('bytes', bytes)
    this.tree.overwrite(node, track.format())
  }
}
