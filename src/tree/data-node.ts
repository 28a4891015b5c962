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
  /** The names of the children. Null if there are none, as for most nodes. */
  children: Set<string> | null
  /** The node's part of the tree's digest; 0 when digests are off. */
  digest: number
  /** The checksum of the path and the data, from which `digest` continues. */
  content: number
  /** The node's path, set when the node is added to the tree. */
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
    this.content = 0
    this.path = ''
    this.serial = null
  }
}

/** Each bigint read from a snapshot is a separate object. Reusing an equal one saves memory. */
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
 * The stat that a client sees. Its cversion counts child creations plus deletions. Every deleted
 * child was created first, so that sum is twice the creations minus the remaining children.
 * A stored count of deletions would rise again whenever a restart replays a delete. The count of
 * creations does not, because each create transaction contains its exact value.
 * Containers and nodes with a time to live show no owner.
 * Source: `DataNode.copyStat`.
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

/** The stat that a snapshot stores. */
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
