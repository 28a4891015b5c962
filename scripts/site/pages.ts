/**
 * Writes the folder that VitePress builds: a copy of each document, and a page for each source file
 * and folder that the site links to.
 */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import MarkdownIt from 'markdown-it'
import { fileAt, root } from '../book/library.ts'
import { coursePlugin } from './markdown.ts'
import { documents } from './navigation.ts'
import {
  entriesOf,
  entryOf,
  filesBelow,
  isPicture,
  kindOf,
  locate,
  placeOf,
  sourceOf,
} from './places.ts'

/**
 * @param generated pages that are already in the folder, by their places, whose links count too
 * @returns the number of pages written
 */
export function writePages(folder: string, generated: ReadonlyMap<string, string>): number {
  // A Set's iterator also visits what is added on the way.
  const wanted = new Set([...documents(), ...filesBelow('src')])
  const collect = (path: string) => {
    const entry = entryOf(path)
    if (entry !== null) wanted.add(entry)
    return locate(path)
  }
  const markdown = new MarkdownIt({ html: true })
  coursePlugin(markdown, collect, sourceOf)
  for (const [relativePath, text] of generated) markdown.parse(text, { relativePath })
  for (const path of wanted) {
    const isFolder = kindOf(path) === 'folder'
    if (!isFolder && !path.endsWith('.md')) {
      // The browser fetches and highlights source itself, which takes minutes off the build.
      const copy = join(folder, 'public', isPicture(path) ? path : `code/${path}.txt`)
      copyFileSync(join(root, path), prepared(copy))
      if (isPicture(path)) continue
    }
    const text = isFolder
      ? folderPage(path)
      : path.endsWith('.md')
        ? fileAt(path)
        : sourcePage(path)
    markdown.parse(text, { relativePath: placeOf(path) })
    writeFileSync(prepared(join(folder, placeOf(path))), text)
  }
  return wanted.size
}

function sourcePage(path: string): string {
  const theory =
    path.startsWith('src/') && path.endsWith('/index.ts') ? theoryOf(fileAt(path)) : null
  const files = `## Files\n\n${listOf(posix.dirname(path), posix.dirname(path))}\n\n## index.ts`
  return [
    frontMatter(path, theory !== null),
    `# ${path}`,
    theory === null ? folderLink(path) : `${theory.text}\n\n${files}`,
    `<div><SourceCode path="${path}" :from="${theory?.nextLine ?? 1}" /></div>\n`,
  ].join('\n\n')
}

function folderPage(path: string): string {
  return `${frontMatter(`${path}/`, false)}\n\n# ${path}/\n\n${listOf(path, posix.dirname(path))}\n`
}

function frontMatter(title: string, isSearched: boolean): string {
  const settings = {
    title,
    search: isSearched,
    aside: false,
    prev: false,
    next: false,
    pageClass: 'source',
  }
  return `---\n${JSON.stringify(settings)}\n---`
}

/** Only `src/` is complete in the site, so only its files link to their folders. */
function folderLink(path: string): string {
  return path.startsWith('src/') ? `In [${posix.dirname(path)}/](.)` : ''
}

/** Links to the entries of a folder, relative to `from`. */
function listOf(folder: string, from: string): string {
  return entriesOf(folder)
    .map((path) => {
      const name = posix.basename(path) + (kindOf(path) === 'folder' ? '/' : '')
      return `[${name}](${posix.relative(from, path)})`
    })
    .join(' · ')
}

/** The comment at the top of a folder's `index.ts` as Markdown, and the number of the next line. */
function theoryOf(source: string): { text: string; nextLine: number } | null {
  const [comment, body] = /^\/\*\*\r?\n(.*?)\*\//s.exec(source) ?? []
  if (comment === undefined || body === undefined) return null
  const text = body
    .replace(/^ \* ?/gm, '')
    .replace(/^@(packageDocumentation|module).*$/gm, '')
    .replace(/\{@link\s+([^\s|}]+)[^}]*\}/g, '`$1`')
  return { text: text.trim(), nextLine: comment.split('\n').length + 1 }
}

function prepared(file: string): string {
  mkdirSync(dirname(file), { recursive: true })
  return file
}
