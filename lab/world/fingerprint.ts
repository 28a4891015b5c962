/** The SHA-256 of a text. The kernel's slower version is for browsers outside a secure context. */
import { hexOf, sha256, utf8 } from '../../src/kernel/index.ts'

export async function sha256Hex(text: string): Promise<string> {
  const bytes = utf8(text)
  if (globalThis.crypto?.subtle === undefined) return hexOf(sha256(bytes))
  return hexOf(
    new Uint8Array(await crypto.subtle.digest('SHA-256', bytes as Uint8Array<ArrayBuffer>)),
  )
}
