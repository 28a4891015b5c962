/**
 * The checksums in ZooKeeper's bytes. They are synchronous, and also run in a browser.
 * Adler-32 guards log records and snapshots, and the tree's digest is a sum of CRC-32s. SHA-1 or
 * SHA-256 hashes the passwords of the `digest` ACL scheme, SASL uses MD5, and Java's `Random`
 * generates session passwords.
 */
import { utf8 } from './bytes.ts'

export { md5, sha1, sha256 } from '#hashes'

/**
 * The number of bytes that Adler-32 can add before its sums exceed 31 bits. Below that, V8 uses
 * integer arithmetic.
 */
const ADLER_RUN = 3800
const ADLER_BASE = 65521

/**
 * Adler-32 of `bytes`, as an unsigned 32-bit number. To continue a checksum, pass the previous
 * result as `start`. Source: RFC 1950.
 */
export function adler32(bytes: Uint8Array, start = 1): number {
  let a = start & 0xffff
  let b = start >>> 16
  const length = bytes.length

  for (let i = 0; i < length; ) {
    const end = Math.min(i + ADLER_RUN, length)
    // Every byte of a log or a snapshot comes through here, and four bytes in one round take half
    // the time.
    for (; i + 4 <= end; i += 4) {
      const first = (a + bytes[i]!) | 0
      const second = (first + bytes[i + 1]!) | 0
      const third = (second + bytes[i + 2]!) | 0
      a = (third + bytes[i + 3]!) | 0
      b = (b + first + second + third + a) | 0
    }
    for (; i < end; i++) {
      a += bytes[i]!
      b += a
    }

    a %= ADLER_BASE
    b %= ADLER_BASE
  }
  return ((b << 16) | a) >>> 0
}

/** Entry `256 * k + byte` is the remainder of that byte, followed by `k` zero bytes. */
const crcTable = new Int32Array(256 * 8)
for (let i = 0; i < 256; i++) {
  let remainder = i
  for (let bit = 0; bit < 8; bit++)
    remainder = remainder & 1 ? (remainder >>> 1) ^ 0xedb88320 : remainder >>> 1
  crcTable[i] = remainder
}
for (let i = 256; i < crcTable.length; i++) crcTable[i] = crcStep(crcTable[i - 256]!, 0)

function crcStep(crc: number, byte: number): number {
  return crcTable[(crc ^ byte) & 0xff]! ^ (crc >>> 8)
}

/**
 * CRC-32 of `bytes` (as in zlib and `java.util.zip.CRC32`), as an unsigned 32-bit number. To
 * continue a checksum, pass the previous result as `start`.
 */
export function crc32(bytes: Uint8Array, start = 0): number {
  const table = crcTable
  const { length } = bytes
  let crc = ~start
  let i = 0

  // Every write comes through here on every server. Eight lookups that do not wait for each other
  // are several times faster than one after the other ("slicing-by-8").
  for (; i + 8 <= length; i += 8) {
    crc =
      table[7 * 256 + ((crc ^ bytes[i]!) & 0xff)]! ^
      table[6 * 256 + (((crc >>> 8) ^ bytes[i + 1]!) & 0xff)]! ^
      table[5 * 256 + (((crc >>> 16) ^ bytes[i + 2]!) & 0xff)]! ^
      table[4 * 256 + ((crc >>> 24) ^ bytes[i + 3]!)]! ^
      table[3 * 256 + bytes[i + 4]!]! ^
      table[2 * 256 + bytes[i + 5]!]! ^
      table[256 + bytes[i + 6]!]! ^
      table[bytes[i + 7]!]!
  }

  for (; i < length; i++) crc = crcStep(crc, bytes[i]!)
  return ~crc >>> 0
}

/** The CRC-32 of a text's UTF-8. ASCII is not encoded, which takes longer than the sum. */
export function crc32OfText(text: string): number {
  let crc = -1
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i)
    if (code > 0x7f) return crc32(utf8(text))
    crc = crcStep(crc, code)
  }
  return ~crc >>> 0
}

/**
 * What `new java.util.Random(seed).nextBytes` gives: session passwords are made this way. Source:
 * `java.util.Random`.
 */
export function javaRandomBytes(seed: bigint, length: number): Uint8Array {
  const multiplier = 0x5deece66dn
  const mask = (1n << 48n) - 1n
  let state = (seed ^ multiplier) & mask

  const bytes = new Uint8Array(length)
  for (let at = 0; at < length; ) {
    state = (state * multiplier + 0xbn) & mask
    let drawn = Number(state >> 16n)
    for (let i = 0; i < 4 && at < length; i++, at++) {
      bytes[at] = drawn & 0xff
      drawn >>>= 8
    }
  }
  return bytes
}
