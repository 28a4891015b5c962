/** Masks passwords in the reports that show the configuration. */

const MASK = '********'

/** The name of a secret. `passwordPath` names a file, which is not secret. */
const SECRET_NAME = /password(?!path)|secret|superdigest/i

/** A line of a properties file, also as a comment: its key, its separator, and its value. */
const PROPERTY = /^([ \t\f\ufeff#!]*([^\s=:]+)[ \t\f]*[=: \t\f][ \t\f]*)(?:\\\r?\n|\\.|.)+/gm

/** The value of a property, or a mask if its name is that of a secret. */
export function maskProperty(name: string, value: string): string {
  return SECRET_NAME.test(name) ? MASK : value
}

/** The text of a zoo.cfg without its secrets. */
export function maskConfiguration(text: string): string {
  return text.replace(PROPERTY, (line, start: string, name: string) =>
    SECRET_NAME.test(name) ? start + MASK : line,
  )
}
