/** The limits that protect the server from writes. `docs/limits.md` lists them. */
import { longestTransaction } from '../../jute/index.ts'
import { ZNODE_BYTES } from '../../tree/index.ts'
import type { ACL, Id } from '../../wire/index.ts'
import type { PrepContext } from './context.ts'
import { refuse } from './failure.ts'

/** The encoded permissions, and the lengths of scheme and id. */
const ACL_ENTRY_OVERHEAD = 12

/** Refuses a write that needs more memory if the database has used up its budget. */
export function requireMemory({ database, changes, rules }: PrepContext): void {
  // A create in flight has two change records, one of them for the parent.
  const inFlight = (changes.size / 2) * ZNODE_BYTES
  if (rules.memory !== undefined && database.tree.footprint + inFlight >= rules.memory.database)
    refuse('QUOTAEXCEEDED')
}

/** True if the client has an identity that an ACL entry of the scheme `auth` can stand for. */
export function isAuthenticated({ authInfo }: PrepContext): boolean {
  return authInfo.some(isProved)
}

/**
 * Each `auth` entry of an ACL is replaced by all identities of the client, so a short request can
 * ask for gigabytes. Refuses it before any ACL is built if its transaction would be too long.
 */
export function requireShortAcls(
  { authInfo }: PrepContext,
  acls: readonly (readonly ACL[])[],
  requestLength: number,
): void {
  let entries = 0
  for (const acl of acls) for (const { id } of acl) if (id.scheme === 'auth') entries++
  if (entries === 0) return
  let length = 0
  for (const { scheme, id } of authInfo.filter(isProved))
    length += ACL_ENTRY_OVERHEAD + (scheme?.length ?? 0) + (id?.length ?? 0)
  if (entries * length > longestTransaction(requestLength)) refuse('MARSHALLINGERROR')
}

function isProved({ scheme }: Id): boolean {
  return scheme !== 'ip'
}
