/**
 * Finds out, when the page is built, where each note of a machine is made and where the course
 * explains it.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Plugin } from 'vite'
import { anchorOf } from '../scripts/book/anchors.ts'

const MODULE = 'virtual:source-links'

export function places(root: string): Plugin {
  return {
    name: 'places',
    resolveId: (source) => (source === MODULE ? `\0${MODULE}` : null),
    load(id) {
      if (id !== `\0${MODULE}`) return null
      const names = Object.keys(
        JSON.parse(readFileSync(join(root, 'test/museum/found.json'), 'utf8')),
      )
      return `export const places = ${JSON.stringify(placesIn(root))}\nexport const MUSEUM_NAMES = ${JSON.stringify(names)}\nexport const SWAPPED = ${JSON.stringify(swappedFiles(root))}\nexport const COMMAND = ${JSON.stringify(process.env['ZK_CALLED'] ?? 'npm run lab --')}`
    },
  }
}

/** All notes of `src/` with the addresses of their pages, as seen from the page. */
export function placesIn(root: string): Record<string, { code: string; chapter: string | null }> {
  const found: Record<string, { code: string; chapter: string | null }> = {}
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' }).filter(
    (path) => path.endsWith('.ts'),
  )
  for (const file of files.toSorted((a, b) => (a < b ? -1 : 1))) {
    const path = `src/${file}`
    const lines = readFileSync(join(root, path), 'utf8').split('\n')
    for (const [i, line] of lines.entries()) {
      // The name may stand on the next line.
      const [, name] =
        /\bnote\(\s*'([\w-]+)'/.exec(
          `${line} ${line.trimEnd().endsWith('note(') ? lines[i + 1]?.trim() : ''}`,
        ) ?? []
      if (name !== undefined)
        found[name] ??= { code: `../code/${path}.html#L${i + 1}`, chapter: chapterOf(root, path) }
    }
  }
  return found
}

/** The section of a chapter that speaks of this file; without one, the chapter of its folder. */
function chapterOf(root: string, path: string): string | null {
  const index = join(root, 'src', path.split('/')[1] ?? '', 'index.ts')
  const door = existsSync(index) ? readFileSync(index, 'utf8') : ''
  const [, chapter] = /Chapter: `(chapters\/[\w-]+)\.md`/.exec(door) ?? []
  if (chapter === undefined) return null
  const taken = new Set<string>()
  let anchor = ''
  for (const line of readFileSync(join(root, `${chapter}.md`), 'utf8').split('\n')) {
    const [, heading] = /^#{1,6} (.+)/.exec(line) ?? []
    if (heading !== undefined) anchor = anchorOf(heading, taken)
    else if (line.includes(path)) return `../${chapter}.html#${anchor}`
  }
  return `../${chapter}.html`
}

/** The files of `src/` in whose place a reader's own run. */
function swappedFiles(root: string): string[] {
  const swaps = (process.env['ZK_SWAP'] ?? '').split(' ').filter(Boolean)
  return swaps.map((swap) => relative(root, fileURLToPath(swap.split('>')[0] ?? '')))
}
