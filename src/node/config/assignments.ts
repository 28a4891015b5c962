/** Reads an environment file on a system without bash, if it has only plain assignments. */
import fs from 'node:fs'
import { decodeText } from './text-file.ts'

const VARIABLE = /\$([a-z_]\w*)|\$\{([a-z_]\w*)\}/gi
const USE = String.raw`\$[a-z_]\w*|\$\{[a-z_]\w*\}`
/** A backslash in double quotes is plain text in a Windows path, and can also join two lines. */
const DOUBLE_QUOTED = String.raw`"((?:[^"$\x60\\]|\\[^"$\x60\\]|${USE})*?)"`
const UNQUOTED = String.raw`((?:[\w.,:/=@%+-]|${USE})*?)`
const VALUE = `(?:'([^']*)'|${DOUBLE_QUOTED}|${UNQUOTED})`
const ASSIGNMENT = String.raw`(?:export[ \t]+)?([a-z_]\w*)=${VALUE}`
/** An optional assignment, an optional comment, and the end of the line. */
const LINE = String.raw`[ \t]*(?:${ASSIGNMENT})?[ \t]*(?:(?<!\S)#.*)?(?:\n|$)`

/** Adds the assignments to `variables`. Returns an error for the first line that is not one. */
export function readAssignments(
  file: string,
  variables: Record<string, string | undefined>,
): string | null {
  let text: string
  try {
    text = decodeText(fs.readFileSync(file)).replaceAll('\r\n', '\n')
  } catch (error) {
    return `${file} cannot be read: ${(error as Error).message}`
  }

  const expand = (value: string) =>
    value
      .replaceAll('\\\n', '')
      .replace(VARIABLE, (_, bare, braced) => variables[bare ?? braced] ?? '')
  let end = 0
  for (const [whole, name, literal, quoted, unquoted] of text.matchAll(new RegExp(LINE, 'giy'))) {
    if (name !== undefined) variables[name] = literal ?? expand(quoted ?? unquoted ?? '')
    end += whole.length
  }

  if (end === text.length) return null
  // The message does not quote the line, because it may contain a password.
  const line = text.slice(0, end).split('\n').length
  return `${file}:${line}: this system has no bash, so write each line as NAME="value"`
}
