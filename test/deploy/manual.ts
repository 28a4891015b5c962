/** What the checks take from outside: programs and the archive. */
import { spawnSync } from 'node:child_process'
import path from 'node:path'

export const ROOT = path.resolve(import.meta.dirname, '../..')
/** Ignored by git. */
export const CACHE = path.join(ROOT, 'data/deploy')
export const ARCHIVE = path.join(CACHE, 'zookeeper-from-scratch-packed.tgz')

/** Throws unless each command succeeds. The values say where to get what is missing. */
export function need(checks: Readonly<Record<string, string>>): void {
  const missing = Object.entries(checks)
    .filter(([command]) => spawnSync('sh', ['-c', command]).status !== 0)
    .map(([command, source]) => `${source} (\`${command}\` fails)`)
  if (missing.length > 0) throw new Error(`These checks need:\n  ${missing.join('\n  ')}`)
}
