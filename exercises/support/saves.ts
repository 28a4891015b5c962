/**
 * Notices saves by polling. `fs.watch` misses too many: on Linux before Node 24, its recursive mode
 * loses a file that an editor has replaced, and some shared folders send no events at all.
 */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** In ms. */
const POLL_INTERVAL = 60

/** Calls `listener` after each change to the scripts below a folder, until you call the result. */
export function onSave(folder: string, listener: () => void): () => void {
  let reported = versionOf(folder)
  let previous = reported

  const timer = setInterval(() => {
    const current = versionOf(folder)
    // Editors save a file in several steps, so two polls in a row must see the same.
    if (current === previous && current !== reported) {
      reported = current
      listener()
    }
    previous = current
  }, POLL_INTERVAL)

  return () => clearInterval(timer)
}

/** A text that changes with each save. */
function versionOf(folder: string): string {
  try {
    const versions = scriptsBelow(folder).map((file) => {
      const stats = statSync(file, { throwIfNoEntry: false })
      return [file, stats?.ino, stats?.size, stats?.mtimeMs]
    })
    return versions.join('\n')
  } catch {
    // The folder is being replaced, as by `git stash`.
    return ''
  }
}

function scriptsBelow(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (entry.name.startsWith('.') || entry.name === 'node_modules') return []

    const path = join(folder, entry.name)
    if (entry.isDirectory()) return scriptsBelow(path)
    return /\.[tj]s$/.test(entry.name) ? [path] : []
  })
}
