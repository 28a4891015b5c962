/**
 * The records that everything else is made of. Source: `zookeeper.jute`, module
 * `org.apache.zookeeper.data`.
 */
import { type Infer, int, long, nullableString, record } from '../jute/index.ts'

/** An identity, such as `digest` with `bob:<hash>`, or `ip` with `127.0.0.1`. */
export const Id = record({ scheme: nullableString, id: nullableString })
export type Id = Infer<typeof Id>

/** An entry of an access control list. `perms` is a sum of {@link Perms}. */
export const ACL = record({ perms: int, id: Id })
export type ACL = Infer<typeof ACL>

/** Bits of an {@link ACL}. Source: `ZooDefs.Perms`. */
export const Perms = { READ: 1, WRITE: 2, CREATE: 4, DELETE: 8, ADMIN: 16, ALL: 31 } as const

/** Every client has all permissions. Source: `ZooDefs.Ids.OPEN_ACL_UNSAFE`. */
export const OPEN_ACL_UNSAFE: readonly ACL[] = [
  { perms: Perms.ALL, id: { scheme: 'world', id: 'anyone' } },
]
/**
 * Only the authenticated identities of the creating client have permissions, and they have all.
 * Source: `ZooDefs.Ids.CREATOR_ALL_ACL`.
 */
export const CREATOR_ALL_ACL: readonly ACL[] = [
  { perms: Perms.ALL, id: { scheme: 'auth', id: '' } },
]
/** Every client may read, and no client may write. Source: `ZooDefs.Ids.READ_ACL_UNSAFE`. */
export const READ_ACL_UNSAFE: readonly ACL[] = [
  { perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } },
]

/** What a client sees of a znode besides its data: 68 bytes. Times are milliseconds since 1970. */
export const Stat = record({
  czxid: long,
  mzxid: long,
  ctime: long,
  mtime: long,
  version: int,
  cversion: int,
  aversion: int,
  ephemeralOwner: long,
  dataLength: int,
  numChildren: int,
  pzxid: long,
})
export type Stat = Infer<typeof Stat>

/**
 * The persisted part of a {@link Stat}, with its fields in snapshot order. `cversion` is the raw
 * counter of child creations.
 */
export const StatPersisted = record({
  czxid: long,
  mzxid: long,
  ctime: long,
  mtime: long,
  version: int,
  cversion: int,
  aversion: int,
  ephemeralOwner: long,
  pzxid: long,
})
export type StatPersisted = Infer<typeof StatPersisted>
