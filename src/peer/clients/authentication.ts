import { fromUtf8 } from '../../kernel/index.ts'
import { digestId } from '../../tree/index.ts'
import type { Id } from '../../wire/index.ts'
import type { ClientSettings } from './client-settings.ts'

/**
 * Returns the identities that an auth packet proves, or null if authentication fails. `ip` and
 * `x509` only repeat what the connection already shows. A `digest` identity is the hash of any name
 * and password. It is not checked against anything: it is useful only if an ACL names it, or if it
 * is the super user's.
 * Source: `DigestAuthenticationProvider.handleAuthentication`, `IPAuthenticationProvider`,
 * `X509AuthenticationProvider`.
 *
 * @param auth the credentials, in the format of the scheme
 */
export function prove(
  scheme: string | null,
  auth: Uint8Array | null,
  shown: Shown,
  settings: ClientSettings,
): readonly Id[] | null {
  if (scheme === 'ip') return [{ scheme, id: shown.remoteAddress }]
  if (scheme === 'ensemble') return isMeant(auth, settings.ensembleNames) ? [] : null
  if (scheme === 'x509') {
    return shown.subject === null || !settings.x509Enabled
      ? null
      : certifiedIds(shown.subject, settings)
  }

  if (scheme !== 'digest' || !settings.digestEnabled || auth === null) return null
  const id = digestId(auth, settings.digestAlgorithm)
  return id === settings.superDigest
    ? [
        { scheme: 'super', id: '' },
        { scheme, id },
      ]
    : [{ scheme, id }]
}

/**
 * Refuses a client that has reached the wrong ensemble, for example through an outdated address.
 * Source: `EnsembleAuthenticationProvider`.
 */
function isMeant(name: Uint8Array | null, names: readonly string[] | null): boolean {
  return (
    names !== null &&
    (names.length === 0 || name === null || name.length === 0 || names.includes(fromUtf8(name)))
  )
}

/** The identities of a new connection: its address and the subject of its certificate. */
export function initialIds(
  remoteAddress: string,
  subject: string | null,
  settings: ClientSettings,
): readonly Id[] {
  const address = { scheme: 'ip', id: remoteAddress }
  return subject === null || !settings.x509Enabled
    ? [address]
    : [address, ...certifiedIds(subject, settings)]
}

/** Source: `X509AuthenticationProvider.handleAuthentication`. */
function certifiedIds(subject: string, { x509SuperUser }: ClientSettings): readonly Id[] {
  const own = { scheme: 'x509', id: subject }
  return subject === x509SuperUser ? [{ scheme: 'super', id: subject }, own] : [own]
}

/** The identities of a user who has logged in with SASL. Source: `ZooKeeperServer.processSasl`. */
export function saslIds(user: string, { saslSuperUsers }: ClientSettings): readonly Id[] {
  const own = { scheme: 'sasl', id: user }
  return saslSuperUsers.includes(user) ? [own, { scheme: 'super', id: '' }] : [own]
}

/** The facts that the connection itself proves about its client. */
interface Shown {
  readonly remoteAddress: string
  readonly subject: string | null
}

/** Adds identities to a list, without duplicates. */
export function withIdentities(known: readonly Id[], proved: readonly Id[]): readonly Id[] {
  const added = proved.filter(
    ({ scheme, id }) => !known.some((other) => other.scheme === scheme && other.id === id),
  )
  return added.length === 0 ? known : [...known, ...added]
}

/**
 * Whether a client with these identities may send requests. Source:
 * `AuthenticationHelper.enforceAuthentication`.
 */
export function maySend(ids: readonly Id[], { enforcedAuthSchemes }: ClientSettings): boolean {
  return (
    enforcedAuthSchemes.length === 0 ||
    ids.some(({ scheme }) => scheme !== null && enforcedAuthSchemes.includes(scheme))
  )
}
