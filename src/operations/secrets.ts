/** Masks passwords in the reports that show the configuration. */

const MASK = '********'

/** The name of a secret. `passwordPath` names a file, which is not secret. */
const SECRET_NAME = /password(?!path)|secret|superdigest/i

/**
 * A secret in a properties file, even in a comment. The group is its key with the separator. The
 * value may continue on further lines.
 */
const SECRET_LINE = new RegExp(
  String.raw`^([ \t\f\ufeff#!]*[^\s=:]*(?:${SECRET_NAME.source})[^\s=:]*` +
    String.raw`[ \t\f]*[=: \t\f][ \t\f]*)(?:\\\r?\n|\\.|.)+`,
  'gim',
)

/** The value of a property, or a mask if its name is that of a secret. */
export function maskProperty(name: string, value: string): string {
  return SECRET_NAME.test(name) ? MASK : value
}

/** The text of a zoo.cfg without its secrets. */
export function maskConfiguration(text: string): string {
  return text.replace(SECRET_LINE, `$1${MASK}`)
}
