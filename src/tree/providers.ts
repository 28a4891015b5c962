import { isDistinguishedName } from './distinguished-name.ts'

/** What the server knows of one authentication scheme. Source: `AuthenticationProvider`. */
export interface AuthenticationProvider {
  /**
   * True if an id of this scheme proves who the client is. The scheme `auth` stands for such ids.
   */
  readonly isAuthenticated: boolean
  /** Whether the id is valid in an ACL. */
  isValid(id: string): boolean
  /** Whether a client's id matches an id in an ACL. Without this function, they must be equal. */
  readonly matches?: (clientId: string, aclId: string) => boolean
}

/**
 * `<address>` or `<address>/<bits>`; IPv4 only, as in 3.8.0. Source: `IPAuthenticationProvider`.
 */
const ip: AuthenticationProvider = {
  isAuthenticated: false,
  isValid: (id) => parseAddressRange(id) !== null,
  matches(clientId, aclId) {
    const range = parseAddressRange(aclId)
    const client = parseAddress(clientId)
    return range !== null && client !== null && ((client ^ range.address) & range.mask) === 0
  },
}

/** `<user>:<hash of user and password>`. Source: `DigestAuthenticationProvider`. */
const digest: AuthenticationProvider = {
  isAuthenticated: true,
  // Two parts. Java's `split` drops trailing empty parts: `a:` has one part, and `a:b:` has two.
  isValid: (id) => /^[^:]*:[^:]+:*$/.test(id),
}

/** The name in a certificate. Source: `X509AuthenticationProvider`. */
const x509: AuthenticationProvider = {
  isAuthenticated: true,
  isValid: isDistinguishedName,
}

/**
 * A name that SASL has proved, `user`, `user/host@realm` and the like. Source:
 * `SASLAuthenticationProvider`, `KerberosName`.
 * @param anyUser the id in an ACL that matches every SASL user; null for none
 */
export function saslProvider(anyUser: string | null): AuthenticationProvider {
  return {
    isAuthenticated: true,
    isValid: (id) => !id.includes('@') || /^[^/@]*(\/[^/@]*)?@[^/@]*$/.test(id),
    matches: (clientId, aclId) => clientId === 'super' || clientId === aclId || aclId === anyUser,
  }
}

/** The default schemes, besides `world`. Source: `ProviderRegistry`. */
export const providers: ReadonlyMap<string, AuthenticationProvider> = new Map([
  ['ip', ip],
  ['digest', digest],
  ['x509', x509],
])

function parseAddressRange(text: string): { address: number; mask: number } | null {
  const slash = text.indexOf('/')
  const address = parseAddress(slash === -1 ? text : text.slice(0, slash))
  const bits = slash === -1 ? 32 : parseDecimal(text.slice(slash + 1))
  if (address === null || bits === null || bits < 0 || bits > 32) return null
  // JavaScript treats a shift by 32 as a shift by 0.
  return { address, mask: bits === 0 ? 0 : -1 << (32 - bits) }
}

/** The 32 bits of an IPv4 address. */
function parseAddress(text: string): number | null {
  const parts = text.split('.')
  if (parts.length !== 4) return null
  let address = 0
  for (const part of parts) {
    const octet = parseDecimal(part)
    if (octet === null || octet < 0 || octet > 255) return null
    address = (address << 8) | octet
  }
  return address
}

/** A decimal with an optional sign, as `Integer.parseInt` takes it. */
function parseDecimal(text: string): number | null {
  return /^[+-]?\d+$/.test(text) ? Number(text) : null
}
