/** What goes into the specification, and what comes out. */
import type { ACL, EventTypeName, SetWatches2, Stat } from '../../wire/index.ts'

export interface Create {
  readonly kind: 'create'
  readonly path: string
  readonly data: Uint8Array
  /** A `CreateMode`. */
  readonly mode: number
  /** By default, every client has all permissions. */
  readonly acl?: readonly ACL[]
  /** In ms, for the modes that have a time to live. */
  readonly ttl?: bigint
}

/** A znode, and the version that it must have. -1 matches any version. */
export interface Versioned {
  readonly path: string
  readonly version: number
}

export type SetData = Versioned & { readonly kind: 'setData'; readonly data: Uint8Array }
export type SetAcl = Versioned & { readonly kind: 'setACL'; readonly acl: readonly ACL[] }
type Delete = Versioned & { readonly kind: 'delete' }
export type MultiPart = Create | SetData | Delete | (Versioned & { readonly kind: 'check' })

export interface Read {
  readonly kind: 'exists' | 'getData' | 'getChildren2'
  readonly path: string
  readonly watch?: boolean
}

/** The basic requests, which the small ZooKeeper of the exercises knows too. */
export type ClientRequest =
  | Create
  | SetData
  | Delete
  | Read
  | { readonly kind: 'sync'; readonly path: string }
  | { readonly kind: 'closeSession' }

/** Every request that the specification defines. */
export type SpecifiedRequest =
  | ClientRequest
  | SetAcl
  | { readonly kind: 'getACL'; readonly path: string }
  | { readonly kind: 'multi'; readonly parts: readonly MultiPart[] }
  | { readonly kind: 'addWatch'; readonly path: string; readonly mode: number }
  | ({ readonly kind: 'setWatches2' } & SetWatches2)

/** The body of a reply. Which fields are set depends on the operation. */
export interface Answer {
  readonly path?: string
  readonly data?: Uint8Array | null
  readonly stat?: Stat
  readonly children?: readonly string[]
  readonly acl?: readonly ACL[]
  /** One for each part of a multi. */
  readonly results?: readonly Reply[]
}

/** `err` is a `KeeperErrorCode`, or 0 for success. */
export type Reply = Answer & { readonly err: number }

/** One connection. Watches and identities belong to it, and not to its session. */
export interface Caller {
  readonly sessionId: bigint
  /** The `digest` id with which it has authenticated, if any. */
  readonly user: string | null
}

export interface WatchEvent {
  readonly type: EventTypeName
  readonly path: string
}
