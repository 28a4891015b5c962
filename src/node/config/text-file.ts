/** Text files as people save them. */
import { isUtf8 } from 'node:buffer'

/**
 * The text of a file that a person has saved: UTF-8, or UTF-16 as Windows writes it, with or without a byte-order mark. What is
 * neither is read as Latin-1, as Java reads property files.
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes)
}

/** Whether letters beyond those of English were guessed: the file is in some encoding of its own. */
export function isGuessed(bytes: Uint8Array): boolean {
  return encodingOf(bytes) === 'latin1'
}

function encodingOf(bytes: Uint8Array): string {
  const [first, second] = bytes
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  // The first character of a setting or a comment is a plain one, and in UTF-16 half of it is a zero.
  if (first !== 0 && second === 0) return 'utf-16le'
  if (first === 0 && second !== 0) return 'utf-16be'
  return isUtf8(bytes) ? 'utf-8' : 'latin1'
}
