/** The identity by which servers know a user of scheme `digest`. */
import { sha1, utf8 } from '../kernel/index.ts'
import type { Id } from '../wire/index.ts'

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'

/**
 * For an ACL entry about a user with this password, without sending the password: `{ perms: Perms.READ, id: digestId('ada', 'secret') }`.
 * Source: `DigestAuthenticationProvider.generateDigest`.
 */
export function digestId(user: string, password: string): Id {
  const bytes = sha1(utf8(`${user}:${password}`))
  // 20 bytes are six groups of three and one of two.
  let id = ''
  for (let i = 0; i < bytes.length; i += 3) {
    const group =
      ((bytes[i] as number) << 16) | ((bytes[i + 1] as number) << 8) | (bytes[i + 2] ?? 0)
    for (const shift of [18, 12, 6, 0]) id += LETTERS[(group >> shift) & 63]
  }
  return { scheme: 'digest', id: `${user}:${id.slice(0, -1)}=` }
}
