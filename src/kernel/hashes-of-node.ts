/**
 * What `#hashes` means when Node runs the source. It needs no package, so a chapter's script can
 * load in a fresh clone, and install the packages from there.
 */
import { createHash } from 'node:crypto'

export const md5 = hashFunction('md5')
export const sha1 = hashFunction('sha1')
export const sha256 = hashFunction('sha256')

function hashFunction(algorithm: string): (bytes: Uint8Array) => Uint8Array {
  return (bytes) => new Uint8Array(createHash(algorithm).update(bytes).digest())
}
