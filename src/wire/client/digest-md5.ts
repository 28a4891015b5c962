/**
 * The tokens of SASL's DIGEST-MD5: lists of `name=value` pairs, with a hash that proves knowledge
 * of the password. Source: RFC 2831; `ZooKeeperSaslServer`, `SaslServerPrincipal`.
 */
import { concatBytes, hexOf, md5, utf8 } from '../../kernel/index.ts'

/** The service that a user logs in to. Both sides must use the same names. */
export interface DigestService {
  readonly realm: string
  /** The `digest-uri`: service and host. */
  readonly uri: string
}

/** The service for logins of clients. */
export const CLIENT_LOGIN: DigestService = { realm: 'zk-sasl-md5', uri: 'zookeeper/zk-sasl-md5' }
/** The service for logins between servers. Source: `QuorumAuth`. */
export const QUORUM_LOGIN: DigestService = {
  realm: 'zk-quorum-sasl-md5',
  uri: 'zookeeper-quorum/zk-quorum-sasl-md5',
}

/** What both sides of an exchange know. `nonce` is the server's, `cnonce` the client's. */
export interface DigestExchange {
  readonly user: string
  readonly realm: string
  readonly password: string
  readonly nonce: string
  readonly cnonce: string
  readonly uri: string
  /** The user on whose behalf the client wants to act, if it names one. */
  readonly authzid: string | undefined
}

/**
 * The hash that proves that its sender knows the password, for a nonce that is used for the first
 * time. Source: RFC 2831, 2.1.2.1.
 * @param method `AUTHENTICATE` for the client's proof, empty for the server's
 */
export function digestProof(
  method: string,
  { user, realm, password, nonce, cnonce, uri, authzid }: DigestExchange,
): string {
  const secret = md5(rawBytes(`${hashable(user)}:${hashable(realm)}:${hashable(password)}`))
  const session = concatBytes([
    secret,
    rawBytes(`:${nonce}:${cnonce}${authzid === undefined ? '' : `:${authzid}`}`),
  ])
  return hash(
    `${hexOf(md5(session))}:${nonce}:${FIRST_USE}:${cnonce}:${QOP}:${hash(`${method}:${uri}`)}`,
  )
}

/** The client's reply to the server's nonce: its user name and its proof. */
export function proofToken(exchange: DigestExchange): Uint8Array {
  const { user, realm, nonce, cnonce, uri } = exchange
  const quoted = (value: string) => `"${value.replace(/["\\]/g, '\\$&')}"`
  return utf8(
    `charset=utf-8,username=${quoted(user)},realm=${quoted(realm)},` +
      `nonce=${quoted(nonce)},nc=${FIRST_USE},cnonce=${quoted(cnonce)},` +
      `digest-uri=${quoted(uri)},response=${digestProof('AUTHENTICATE', exchange)},qop=${QOP}`,
  )
}

/** How often the nonce was used, the present use included. */
export const FIRST_USE = '00000001'
/** Quality of protection: authentication and nothing else. */
export const QOP = 'auth'

const DIRECTIVE = /\s*([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]+))\s*(?:,|$)/gsy

/**
 * Parses the `name=value` pairs of a token, with one character for each byte. Returns null if the
 * token is malformed.
 */
export function directives(token: Uint8Array): ReadonlyMap<string, string> | null {
  const text = String.fromCharCode(...token)
  const found = new Map<string, string>()
  let end = 0
  for (const [whole, name = '', quoted, plain = ''] of text.matchAll(DIRECTIVE)) {
    found.set(name.toLowerCase(), quoted?.replace(/\\(.)/gs, '$1') ?? plain)
    end += whole.length
  }
  return end === text.length && found.size > 0 ? found : null
}

/** Encodes a string that has one character for each byte. */
export function rawBytes(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0))
}

/**
 * The bytes of a name for the hash, one character each: Latin-1 if possible, otherwise UTF-8.
 * Source: RFC 2831, 2.1.2.1.
 */
function hashable(text: string): string {
  return /^[\0-\xff]*$/.test(text) ? text : String.fromCharCode(...utf8(text))
}

function hash(text: string): string {
  return hexOf(md5(rawBytes(text)))
}
