/** Authorizes the AdminServer's commands that reveal znodes or change the server. */
import { utf8 } from '../../kernel/index.ts'
import type { AccessControl, DataTree, ZKDatabase } from '../../tree/index.ts'
import { type Id, Perms } from '../../wire/index.ts'
import type { PeerSettings } from '../settings.ts'
import { initialIds, maySend, prove } from './authentication.ts'
import { requestRules } from './client-settings.ts'

/** The sender of an HTTP request. */
export interface AdminCaller {
  /** The header `Authorization`: `<scheme> <data>`, such as `digest user:password`. */
  readonly authorization: string | undefined
  readonly remoteAddress: string
  /** False if the caller would need a certificate to connect as a client, or could not at all. */
  readonly hasOpenClientPort: boolean
  /** True if the caller is on another host, and has called an address that is not for clients. */
  readonly isAtOtherAddress: boolean
  /**
   * What the command needs. `client`: it shows paths or resets counters. `root`: it is for the
   * owner of the root. `readAll`: it also reveals all znodes, and the operator has not allowed that
   * explicitly.
   */
  readonly needs: 'client' | 'root' | 'readAll'
}

/** The HTTP status, and the reason if the command is refused. */
export interface AdminVerdict {
  readonly status: 200 | 401 | 403
  readonly error: string | null
}

const PRIVATE_ZNODES =
  'The backup would reveal znodes or ACLs that you may not read. Log in as a user who may, ' +
  'or protect the root znode with an ACL, or set admin.snapshot.enabled=true in zoo.cfg'

const SEND_CREDENTIALS =
  'Send the credentials of the superuser, or protect the root znode with an ACL and send those ' +
  'of its owner'

const NOT_A_CLIENT =
  'This server demands a login or a certificate from its clients, or serves only local ones'

const OTHER_ADDRESS = 'No client port listens at the address that you have called'

const GRANTED: AdminVerdict = { status: 200, error: null }

/**
 * The superuser and the owner of a protected root may do everything. But by default every client
 * has all permissions on the root, so they prove nothing. Then the caller gets only what it could
 * get as a client: it must meet the demands of the client ports, and for a backup it needs the
 * permission to read everything. Source: `Commands.handleAuthentication`,
 * `Commands.handleAuthorization`, which check only the root.
 */
export function authorizeAdmin(
  { authorization, remoteAddress, hasOpenClientPort, isAtOtherAddress, needs }: AdminCaller,
  { tree }: ZKDatabase,
  settings: PeerSettings,
): AdminVerdict {
  const mayConnect = (ids: readonly Id[]) =>
    hasOpenClientPort &&
    !isAtOtherAddress &&
    maySend([...initialIds(remoteAddress, null, settings), ...ids], settings)
  const refuse = (status: 401 | 403, error: string) => ({
    status,
    error: isAtOtherAddress ? `${error}. ${OTHER_ADDRESS}. ${SEND_CREDENTIALS}` : error,
  })

  if (needs === 'client' && mayConnect([])) return GRANTED
  if (authorization === undefined) return refuse(401, 'Auth info is missing for the command')

  const [scheme = '', data, ...more] = authorization.split(' ')
  const credentials = data === undefined ? null : utf8(data)
  const ids =
    more.length > 0 ? null : prove(scheme, credentials, { remoteAddress, subject: null }, settings)
  if (ids === null) return refuse(401, 'Not authenticated')
  if (needs === 'client' && mayConnect(ids)) return GRANTED

  const { access } = requestRules(settings)
  if (!ownsRoot(ids, tree, access)) return refuse(403, 'Not authorized')
  const isRootOpen = ownsRoot([], tree, access)
  if (!isRootOpen || ids.some(({ scheme }) => scheme === 'super')) return GRANTED

  if (isAtOtherAddress) return refuse(403, 'Not authorized')
  if (!mayConnect(ids)) return refuse(403, `${NOT_A_CLIENT}. ${SEND_CREDENTIALS}`)
  if (needs === 'readAll' && !mayReadAll(ids, tree, access)) return refuse(403, PRIVATE_ZNODES)
  return GRANTED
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
