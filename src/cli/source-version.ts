/** Marks a learner's file with the version of the source file that it was copied from. */
import { createHash } from 'node:crypto'

/** The comment line that identifies this text of a source file. Line ends do not count. */
export function versionLine(source: string): string {
  const digest = createHash('sha256').update(source.replaceAll('\r\n', '\n')).digest('hex')
  return `// Version of the source: ${digest.slice(0, 12)}`
}
