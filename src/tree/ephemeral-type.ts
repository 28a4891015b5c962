/**
 * The field `ephemeralOwner` encodes the kind of a znode. 0 means persistent, and a session id
 * means ephemeral. Two kinds of number are never session ids: the smallest long marks a container,
 * and a top byte of 0xFF marks a znode with a time to live. Source: `EphemeralType`.
 */

/** VOID means persistent, and NORMAL means ephemeral. */
export type EphemeralType = 'VOID' | 'NORMAL' | 'CONTAINER' | 'TTL'

/** The owner of container nodes (Java's `Long.MIN_VALUE`). */
export const containerOwner = -(1n << 63n)

/** The longest time to live in ms: 40 bits, some 34 years. */
export const MAX_TTL = (1n << 40n) - 1n

/** Top byte 0xFF, as a signed number; the two bytes after it are 0 and reserved. */
const TTL_MASK = -(1n << 56n)

export function ephemeralType(owner: bigint): EphemeralType {
  if (owner === 0n) return 'VOID'
  if (owner > 0n) return 'NORMAL'
  if (owner === containerOwner) return 'CONTAINER'
  return owner >= TTL_MASK && owner <= TTL_MASK + MAX_TTL ? 'TTL' : 'NORMAL'
}

/** True if the owner is a session. */
export function isEphemeralOwner(owner: bigint): boolean {
  return owner !== 0n && ephemeralType(owner) === 'NORMAL'
}

/**
 * The owner of a node that lives `ttl` ms, 1 to {@link MAX_TTL}. Source:
 * `EphemeralType.TTL.toEphemeralOwner`.
 */
export function ttlOwner(ttl: bigint): bigint {
  return TTL_MASK | ttl
}

/** The time to live in ms that {@link ttlOwner} put into an owner. */
export function ttlOf(owner: bigint): bigint {
  return owner & MAX_TTL
}
