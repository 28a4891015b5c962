/** Authorizes the AdminServer's commands for backups and for shedding connections. */
import { utf8 } from '../../kernel/index.ts'
import type { AccessControl, DataTree, ZKDatabase } from '../../tree/index.ts'
import { type Id, Perms } from '../../wire/index.ts'
import type { PeerSettings } from '../settings.ts'
import { prove } from './authentication.ts'
import { requestRules } from './client-settings.ts'

/** The sender of an HTTP request. */
export interface AdminCaller {
  /** The header `Authorization`: `<scheme> <data>`, such as `digest user:password`. */
  readonly authorization: string | undefined
  readonly remoteAddress: string
  /** True if the caller asks for all znodes, and the operator has not allowed that explicitly. */
  readonly mustReadAll: boolean
}

/** The HTTP status, and the reason if the command is refused. */
export interface AdminVerdict {
  readonly status: 200 | 401 | 403
  readonly error: string | null
}

const PRIVATE_ZNODES =
  'The backup would reveal znodes or ACLs that you may not read. Log in as a user who may, ' +
  'or protect the root znode with an ACL, or set admin.snapshot.enabled=true in zoo.cfg'

/**
 * The caller needs all permissions on the root. But by default every client has them, so they prove
 * nothing until an operator protects the root. Until then, a backup also needs the permission to
 * read everything in it. Source: `Commands.handleAuthentication`, `Commands.handleAuthorization`,
 * which check only the root.
 */
export function authorizeAdmin(
  { authorization, remoteAddress, mustReadAll }: AdminCaller,
  { tree }: ZKDatabase,
  settings: PeerSettings,
): AdminVerdict {
  if (authorization === undefined)
    return { status: 401, error: 'Auth info is missing for the command' }
  const [scheme = '', data, ...more] = authorization.split(' ')
  const credentials = data === undefined ? null : utf8(data)
  const ids =
    more.length > 0 ? null : prove(scheme, credentials, { remoteAddress, subject: null }, settings)
  if (ids === null) return { status: 401, error: 'Not authenticated' }
  const { access } = requestRules(settings)
  if (!ownsRoot(ids, tree, access)) return { status: 403, error: 'Not authorized' }
  const isRootOpen = ownsRoot([], tree, access)
  if (mustReadAll && isRootOpen && !mayReadAll(ids, tree, access))
    return { status: 403, error: PRIVATE_ZNODES }
  return { status: 200, error: null }
}

function ownsRoot(ids: readonly Id[], tree: DataTree, access: AccessControl): boolean {
  const root = tree.getNode('/')
  return (
    root !== undefined &&
    Object.values(Perms).every((permission) => access.permits(tree.getAcl(root), permission, ids))
  )
}

/** An ACL with digest entries contains hashes of passwords, which getACL shows only with ADMIN. */
function mayReadAll(ids: readonly Id[], tree: DataTree, access: AccessControl): boolean {
  return tree.acls.entries().every(([, acl]) => {
    const hasHashes = acl.some(({ id }) => id.scheme === 'digest')
    return (
      access.permits(acl, Perms.READ, ids) && (!hasHashes || access.permits(acl, Perms.ADMIN, ids))
    )
  })
}
