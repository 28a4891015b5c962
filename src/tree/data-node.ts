import type { Stat, StatPersisted } from '../wire/index.ts'
import { ephemeralType } from './ephemeral-type.ts'

/**
 * One znode. The constructor sets all fields in a fixed order, so that V8 gives all nodes one
 * hidden class. Equal numbers share one bigint. Source: `DataNode`, `StatPersisted`.
 */
export class DataNode {
  /** Never changed in place: a new value is a new array. */
  data: Uint8Array | null
  /** Number of its access control list in the tree's `AclTable`. */
  aclId: bigint
  readonly czxid: bigint
  mzxid: bigint
  readonly ctime: bigint
  mtime: bigint
  version: number
  /**
   * Raw: how many children have ever been created. Clients are shown creations plus deletions, see
   * {@link copyStat}.
   */
  cversion: number
  aversion: number
  readonly ephemeralOwner: bigint
  pzxid: bigint
  /** Names of the children; null while there are none, which is what most nodes are like. */
  children: Set<string> | null
  /** The node's part of the tree's digest; 0 when digests are off. */
  digest: number
  /** Where it is in the tree; set when it is added. */
  path: string
  /**
   * How many nodes had been added to the tree before this one; null while it is not in the tree.
   */
  serial: number | null

  constructor(data: Uint8Array | null, aclId: bigint, stat: StatPersisted) {
    this.data = data
    this.aclId = aclId
    this.czxid = stat.czxid
    this.mzxid = shared(stat.mzxid, stat.czxid)
    this.ctime = stat.ctime
    this.mtime = shared(stat.mtime, stat.ctime)
    this.version = stat.version
    this.cversion = stat.cversion
    this.aversion = stat.aversion
    this.ephemeralOwner = shared(stat.ephemeralOwner, 0n)
    this.pzxid = shared(stat.pzxid, stat.czxid)
    this.children = null
    this.digest = 0
    this.path = ''
    this.serial = null
  }
}

/**
 * Each bigint that is read from a snapshot is an object of its own. If an equal one is kept anyway,
 * the node needs only that one.
 */
function shared(value: bigint, kept: bigint): bigint {
  return value === kept ? kept : value
}

/** The stat of a node that a transaction creates. Source: `DataTree.createStat`. */
export function newStat(zxid: bigint, time: bigint, ephemeralOwner: bigint): StatPersisted {
  return {
    czxid: zxid,
    mzxid: zxid,
    ctime: time,
    mtime: time,
    version: 0,
    cversion: 0,
    aversion: 0,
    ephemeralOwner,
    pzxid: zxid,
  }
}

/**
 * What a client sees. Every deleted child was created before, so creations plus deletions are twice
 * the creations minus those that are still there. Containers and nodes with a time to live show no
 * owner. Source: `DataNode.copyStat`.
 */
export function copyStat(node: DataNode): Stat {
  const numChildren = node.children === null ? 0 : node.children.size
  const owner = node.ephemeralOwner
  return {
    czxid: node.czxid,
    mzxid: node.mzxid,
    ctime: node.ctime,
    mtime: node.mtime,
    version: node.version,
    cversion: (2 * node.cversion - numChildren) | 0,
    aversion: node.aversion,
    ephemeralOwner: ephemeralType(owner) === 'NORMAL' ? owner : 0n,
    dataLength: node.data === null ? 0 : node.data.length,
    numChildren,
    pzxid: node.pzxid,
  }
}

/** What a snapshot stores. */
export function persistedStat(node: DataNode): StatPersisted {
  return {
    czxid: node.czxid,
    mzxid: node.mzxid,
    ctime: node.ctime,
    mtime: node.mtime,
    version: node.version,
    cversion: node.cversion,
    aversion: node.aversion,
    ephemeralOwner: node.ephemeralOwner,
    pzxid: node.pzxid,
  }
}
