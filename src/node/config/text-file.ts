/** Decodes text files in the encodings that editors save. */
import { isUtf8 } from 'node:buffer'

/**
 * Decodes UTF-8 or UTF-16, with or without a byte-order mark. Anything else is read as Latin-1, as
 * Java reads properties files.
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes)
}

/** True if the file is neither UTF-8 nor UTF-16, so that letters outside ASCII are a guess. */
export function isLatin1(bytes: Uint8Array): boolean {
  return encodingOf(bytes) === 'latin1'
}

function encodingOf(bytes: Uint8Array): string {
  const [first, second] = bytes
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  // A setting or comment begins with an ASCII character, which has a zero byte in UTF-16.
  if (first !== 0 && second === 0) return 'utf-16le'
  if (first === 0 && second !== 0) return 'utf-16be'
  return isUtf8(bytes) ? 'utf-8' : 'latin1'
}
