/** The specification of ACLs, for the schemes `world` and `digest`. */
import type { ACL } from '../../wire/index.ts'
import type { Caller } from './requests.ts'

/** True if an entry gives the caller at least one of the permissions. */
export function permits(acl: readonly ACL[], { user }: Caller, permissions: number): boolean {
  const own = acl.filter(({ id }) => id.scheme === 'world' || id.id === user)
  return own.some(({ perms }) => (perms & permissions) !== 0)
}

/** Hides the hash of the password in a `digest` id. */
export function withoutHash({ perms, id }: ACL): ACL {
  return { perms, id: { scheme: id.scheme, id: id.id!.replace(/:.*/, ':x') } }
}
