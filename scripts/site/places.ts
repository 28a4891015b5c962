/** Where the files of the checkout appear in the site. */
import { readdirSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import { root } from '../book/library.ts'

/**
 * The folders whose files may appear. Readers' own folders, such as `my/`, must not be published.
 */
export const PUBLISHED = new Set([
  'README.md',
  'CONTRIBUTING.md',
  'LICENSE',
  'NOTICE',
  'package.json',
  'bench',
  'bin',
  'chapters',
  'conf',
  'deploy',
  'diagrams',
  'docs',
  'examples',
  'exercises',
  'lab',
  'scripts',
  'tools',
  'src',
  'test',
])
/** Hints come one by one, on request, so a reader should not come across their file. */
const HIDDEN = /(^|\/)(hints\.md|node_modules)(\/|$)/

export function isPicture(path: string): boolean {
  return /\.(svg|png)$/.test(path)
}

/** The file that represents a path: the file itself, or a folder's README or index. */
export function entryOf(path: string): string | null {
  if (
    !PUBLISHED.has(path.split('/')[0] ?? '') ||
    HIDDEN.test(path) ||
    posix.normalize(path) !== path
  )
    return null
  const kind = kindOf(path)
  if (kind !== 'folder') return kind === 'file' ? path : null
  return [`${path}/README.md`, `${path}/index.ts`].find((file) => kindOf(file) === 'file') ?? path
}

/** The Markdown file of the site that shows a file or lists a folder. */
export function placeOf(path: string): string {
  if (path === 'README.md') return 'readme.md'
  return path.endsWith('.md') ? path.replace(/README\.md$/, 'index.md') : `code/${path}.md`
}

/** The inverse of {@link placeOf}. */
export function sourceOf(place: string): string {
  if (place === 'readme.md') return 'README.md'
  if (place.startsWith('code/')) return place.slice('code/'.length, -'.md'.length)
  return place.replace(/\/index\.md$/, '/README.md')
}

/** The URL of a path relative to the site's root; null if the site cannot show it. */
export function locate(path: string): string | null {
  // TypeDoc makes the reference's front page from this file.
  if (path === 'site/api.md') return 'api/index.html'

  const entry = entryOf(path)
  if (entry === null) return null
  return isPicture(entry) ? entry : placeOf(entry).replace(/\.md$/, '.html')
}

export function kindOf(path: string): 'file' | 'folder' | null {
  try {
    return statSync(join(root, path)).isDirectory() ? 'folder' : 'file'
  } catch {
    return null
  }
}

/** The paths of a folder's entries, in order. */
export function entriesOf(folder: string): string[] {
  if (kindOf(folder) !== 'folder') return []
  return readdirSync(join(root, folder))
    .map((name) => `${folder}/${name}`)
    .filter((path) => !HIDDEN.test(path))
    .sort(new Intl.Collator('en', { numeric: true }).compare)
}

/** The files below a folder, at any depth. A folder's README comes first. */
export function filesBelow(folder: string): string[] {
  const entries = entriesOf(folder)
  const readme = entries.filter((path) => path.endsWith('/README.md'))
  const rest = entries.filter((path) => !readme.includes(path))
  return [
    ...readme,
    ...rest.flatMap((path) => (kindOf(path) === 'folder' ? filesBelow(path) : path)),
  ]
}
