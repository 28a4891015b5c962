/** A Vite plugin that links the lab to the source and the chapters when the page is built. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { normalizePath, type Plugin } from 'vite'
import { DECIDING_CODE } from '../chapters/support/deciding-code.ts'
import { anchorOf } from '../tools/anchors.ts'
import { type DecidingLines, decidingLines, linesOfFunction } from './deciding-lines.ts'
import { EXHIBIT_STORIES, type ExhibitStory } from './scenes/exhibits.ts'

/** URLs relative to the lab's page. */
export interface NoteLinks extends Omit<DecidingLines, 'path' | 'first' | 'last'> {
  readonly code: string
  readonly chapter: string | null
}

/** The URL of each function of {@link DECIDING_CODE}. Null if a reader has removed it. */
export type StepLinks = Readonly<Record<string, string | null>>

/** An edit that has the same effect as an exhibit's bug. `wrong` is null for a deleted line. */
export interface Change {
  /** The URL of the code that really runs: the museum's patch. */
  readonly patch: string
  readonly file: string
  readonly url: string
  readonly lines: readonly { readonly right: string; readonly wrong: string | null }[]
}

const MODULE = 'virtual:source-links'

export function sourceLinks(root: string): Plugin {
  return {
    name: 'source-links',
    resolveId: (source) => (source === MODULE ? `\0${MODULE}` : null),
    load(id) {
      if (id !== `\0${MODULE}`) return null
      const exports = {
        NOTE_LINKS: noteLinks(root),
        STEP_LINKS: stepLinks(root),
        CHANGES: Object.fromEntries(
          Object.entries(EXHIBIT_STORIES).map(([play, one]) => [play, changeOf(root, play, one)]),
        ),
        SWAPPED: swappedFiles(root),
        COMMAND: process.env['ZK_CALLED'] ?? 'npm run lab --',
      }
      return Object.entries(exports)
        .map(([name, value]) => `export const ${name} = ${JSON.stringify(value)}`)
        .join('\n')
    },
  }
}

/** Null if a reader has edited the file so that the change no longer fits. */
export function changeOf(
  root: string,
  play: string,
  { change: { file, edits } }: ExhibitStory,
): Change | null {
  const source = readFileSync(join(root, file), 'utf8').split('\n')
  const indices = edits.map(([find]) => source.findIndex((line) => line.includes(find)))
  if (indices.includes(-1)) return null

  const lines = edits.map(([find, replacement], i) => {
    const right = source[indices[i] as number]?.trim() ?? ''
    return { right, wrong: replacement === null ? null : right.replace(find, replacement) }
  })
  const url = `../code/${file}.html#L${Math.min(...indices) + 1}`
  const patch = patchOf(root, play)
  return patch === undefined ? null : { patch, file, url, lines }
}

function patchOf(root: string, exhibit: string): string | undefined {
  const folder = 'src/simulator/museum'
  const names = readdirSync(join(root, folder)).filter((name) => name.endsWith('.ts'))
  return names.flatMap((name) => {
    const lines = readFileSync(join(root, folder, name), 'utf8').split('\n')
    const index = lines.findIndex((line) => line.includes(`name: '${exhibit}'`))
    return index < 0 ? [] : `../code/${folder}/${name}.html#L${index + 1}`
  })[0]
}

export function stepLinks(root: string): StepLinks {
  const links = Object.entries(DECIDING_CODE).map(([name, location]) => {
    const lines = linesOfFunction(root, name, location)
    return [name, lines && urlOf(lines)]
  })
  return Object.fromEntries(links)
}

function urlOf({ path, first, last }: Pick<DecidingLines, 'path' | 'first' | 'last'>): string {
  return `../code/${path}.html#L${first}-L${last}`
}

function noteLinks(root: string): NoteLinks[] {
  return decidingLines(root).map(({ path, first, last, ...rest }) => ({
    ...rest,
    code: urlOf({ path, first, last }),
    chapter: chapterOf(root, path),
  }))
}

/** The section of a chapter that mentions this file, or else the chapter of its folder. */
function chapterOf(root: string, path: string): string | null {
  const index = join(root, 'src', path.split('/')[1] ?? '', 'index.ts')
  const theory = existsSync(index) ? readFileSync(index, 'utf8') : ''
  const [, chapter] = /Chapter: `(chapters\/[\w-]+)\.md`/.exec(theory) ?? []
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

/** The files of `src/` that the reader's own files replace. */
function swappedFiles(root: string): string[] {
  const swaps = (process.env['ZK_SWAP'] ?? '').split(' ').filter(Boolean)
  return swaps.map((swap) => normalizePath(relative(root, fileURLToPath(swap.split('>')[0] ?? ''))))
}
