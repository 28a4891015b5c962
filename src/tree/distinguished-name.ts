/**
 * The keywords that Java reads; any other attribute is named by its number. Source: `AVAKeyword`.
 */
const KEYWORD = [
  'CN|C|L|ST|S|O|OU|T|IP|STREET|DC|DNQUALIFIER|DNQ|SURNAME|GIVENNAME|INITIALS|GENERATION',
  'EMAILADDRESS|EMAIL|UID|SERIALNUMBER|(?:OID\\.)?(?:[01]\\.[1-3]?\\d|2\\.\\d+)(?:\\.\\d+)*',
].join('|')
/** A value: quoted, encoded as bytes, or plain text with its separators escaped by backslashes. */
const VALUE =
  '(?:\\s*"(?:[^"\\\\]|\\\\.)*"\\s*|\\s*#(?:[0-9a-f]{2})+\\s*|(?!\\s*["#])(?:[^,;+"<>\\\\]|\\\\.)*)'
const ATTRIBUTE = `\\s*(?:${KEYWORD})\\s*=${VALUE}`
const NAME = new RegExp(`^(?:${ATTRIBUTE}(?:[,;+]${ATTRIBUTE})*)?$`, 'is')

/**
 * Whether the text is a distinguished name, such as `CN=bob,O=Example`. The empty name is valid.
 * Source: `X500Principal`, RFC 2253.
 */
export function isDistinguishedName(text: string): boolean {
  return NAME.test(text)
}
