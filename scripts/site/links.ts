/** Finds the dead links of a built site. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'

export interface DeadLink {
  readonly from: string
  readonly link: string
}

/** Only used to resolve relative links. */
const ORIGIN = 'http://site.invalid'

/**
 * The links to files, anchors or source lines that do not exist. Links to other sites are not
 * followed.
 * @param base the URL path at which the site is served
 */
export function deadLinks(folder: string, base: string): DeadLink[] {
  const pages = new Map(
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.html'))
      .map((path) => [path.replaceAll(sep, '/'), readFileSync(join(folder, path), 'utf8')]),
  )
  const isDead = (from: string, link: string) => {
    if (/^[a-z]+:/.test(link)) return false
    const { pathname, hash } = new URL(link, `${ORIGIN}${base}${from}`)
    if (!pathname.startsWith(base)) return true
    const target = decodeURI(pathname.replace(/\/$/, '/index.html').slice(base.length))
    const html = pages.get(target)
    if (html === undefined) return !existsSync(join(folder, target))
    const [, line] = /^#L(\d+)/.exec(hash) ?? []
    const source = join(folder, target.replace(/\.html$/, '.txt'))
    if (line !== undefined && existsSync(source))
      return Number(line) > readFileSync(source, 'utf8').split('\n').length
    return hash !== '' && !html.includes(` id="${decodeURIComponent(hash.slice(1))}"`)
  }
  return [...pages].flatMap(([from, html]) => {
    const links = [...html.matchAll(/<\w+[^<>]* (?:href|src)="([^"]+)"/g)].map(([, link = '']) =>
      link.replaceAll('&amp;', '&'),
    )
    return [...new Set(links)].filter((link) => isDead(from, link)).map((link) => ({ from, link }))
  })
}
