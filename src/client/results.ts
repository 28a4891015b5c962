/** What the client's calls return. */
import type { ACL } from '../wire/index.ts'
import type { WatchedEvent } from './boundary.ts'
import type { KeeperError } from './errors.ts'
import type { Stat } from './stat.ts'

/** What a read with `watch: true` returns besides its result. */
export interface Watched {
  /** Resolves once, with the change or with the end of the session. It never rejects. */
  readonly watch: Promise<WatchedEvent>
  /**
   * Gives up this watch, after which you must not wait for it. The server removes the watch when
   * every read that shares it has given it up. After the event, the call does nothing.
   * The client always returns it. A test double may leave it out.
   */
  readonly unwatch?: () => void
}

/** The result of `create`. */
export interface CreateResult {
  /** The path of the new node. In a sequential mode, it ends with the sequence number. */
  readonly path: string
  /** The metadata of the new node. */
  readonly stat: Stat
}

/** The result of `exists`. */
export interface ExistsResult {
  /** The node's metadata. Null if there is no such node. */
  readonly stat: Stat | null
}

/** The data and the stat of a node. */
export interface DataResult {
  /** The data. On Node it is a Buffer, so `String(data)` is its text. Null if null was stored. */
  readonly data: Uint8Array | null
  /** The node's metadata. Pass its `version` to a write that depends on this data. */
  readonly stat: Stat
}

/** The result of `getChildren`. */
export interface ChildrenResult {
  /** The names, in no particular order. */
  readonly children: readonly string[]
  /** The metadata of the parent. */
  readonly stat: Stat
}

/** The stat of a node after a change. */
export interface StatResult {
  /** The node's metadata, with its new version. */
  readonly stat: Stat
}

/** The result of `getACL`. */
export interface AclResult {
  /** The entries of the node's access control list. */
  readonly acl: readonly ACL[]
  /** The node's metadata. Its `aversion` is the version of this list. */
  readonly stat: Stat
}

/** One read of a `multiRead`. */
export interface ReadOp {
  /** Whether to read the node's data or the names of its children. */
  readonly op: 'getData' | 'getChildren'
  /** The node to read. */
  readonly path: string
}

/** The result of one read in a `multiRead`. */
export type ReadResult =
  | {
      /** Marks the result of a `getData`. */
      readonly op: 'getData'
      /** The node's data. Null if null was stored. */
      readonly data: Uint8Array | null
      /** The node's metadata. */
      readonly stat: Stat
    }
  | {
      /** Marks the result of a `getChildren`. */
      readonly op: 'getChildren'
      /** The names of the children, in no particular order. */
      readonly children: readonly string[]
    }
  | {
      /** Marks a read that has failed. */
      readonly op: 'error'
      /** Why it has failed, such as NONODE. */
      readonly error: KeeperError
    }

/** The results of a `multiRead`, in the order of its reads. */
export interface ReadResults {
  /** One result for each read. A read that fails does not affect the others. */
  readonly results: readonly ReadResult[]
}

/** An identity that a server has authenticated. */
export interface ClientInfo {
  /** How the client has proved the identity, such as `ip`, `digest`, `sasl` or `x509`. */
  readonly authScheme: string
  /** The name within the scheme: an address, a user, or the subject of a certificate. */
  readonly user: string
}

/** The result of `whoAmI`. */
export interface WhoAmIResult {
  /** The identities that the server knows for this connection. */
  readonly clientInfo: readonly ClientInfo[]
}

/** The result of `getEphemerals`. */
export interface EphemeralsResult {
  /** The paths of this session's ephemeral nodes that begin with the prefix. */
  readonly ephemerals: readonly string[]
}

/** The result of `getAllChildrenNumber`. */
export interface CountResult {
  /** How many descendants the node has, at any depth. */
  readonly totalNumber: number
}
