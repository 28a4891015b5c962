import { utf8 } from '../../kernel/index.ts'
import type { ZKDatabase } from '../../tree/index.ts'
import { Perms } from '../../wire/index.ts'
import type { PeerSettings } from '../settings.ts'
import { prove } from './authentication.ts'
import { requestRules } from './client-settings.ts'

/**
 * Whether a command that needs rights may be run: 200, or the status and the reason of the refusal.
 */
export interface AdminVerdict {
  readonly status: 200 | 401 | 403
  readonly error: string | null
}

/**
 * Somebody who asks the AdminServer for the whole database, or for another one, must have all
 * rights on the root.
 * @param authorization the header of that name, `<scheme> <data>`, such as `digest user:password`
 * Source: `Commands.handleAuthentication`, `Commands.handleAuthorization`.
 */
export function authorizeAdmin(
  authorization: string | undefined,
  remoteAddress: string,
  { tree }: ZKDatabase,
  settings: PeerSettings,
): AdminVerdict {
  if (authorization === undefined)
    return { status: 401, error: 'Auth info is missing for the command' }
  const [scheme = '', data, ...more] = authorization.split(' ')
  const ids =
    more.length > 0
      ? null
      : prove(
          scheme,
          data === undefined ? null : utf8(data),
          { remoteAddress, subject: null },
          settings,
        )
  if (ids === null) return { status: 401, error: 'Not authenticated' }
  const root = tree.getNode('/')
  const { access } = requestRules(settings)
  const mayAll =
    root !== undefined &&
    Object.values(Perms).every((permission) => access.permits(tree.getAcl(root), permission, ids))
  return mayAll ? { status: 200, error: null } : { status: 403, error: 'Not authorized' }
}
