/**
 * A markdown-it plugin for the repository's Markdown. Links and paths lead to the site's pages, an
 * excerpt links to its lines, and a quoted run can be played where it stands.
 */
import { posix } from 'node:path'
import type MarkdownIt from 'markdown-it'
import { CHAPTER_SCENES, showsData } from '../../lab/world/catalogue.ts'
import { fileAt, SMALL_ZOOKEEPER } from '../book/library.ts'
import { anchorOfName, NAMED_LINK } from '../book/rules.ts'

/** Maps a path in the checkout to its URL relative to the site's root; null if it has none. */
export type Locate = (path: string) => string | null

type Token = ReturnType<MarkdownIt['parse']>[number]

interface Page {
  /** Relative links start here: the page's source in the checkout. */
  readonly path: string
  /** The relative URL of the site's root. */
  readonly up: string
  /** The files of the two servers from which the page has a listing, or whose lines it links. */
  readonly quoted: readonly string[]
  readonly locate: Locate
  readonly html: (type: 'html_block' | 'html_inline', content: string) => Token
}

/** The comment above a quoted run: its chapter, its options, and its first part. */
const OUTPUT =
  /^<!-- output: npx tsx chapters\/(\d\d)-[\w-]+\.ts((?: [\w-]+)*)(?:; (?:scenes|of) (\d+))?/
/** Any other tag in running text is a placeholder, such as `<host>`, and has to stay visible. */
const INLINE_TAGS = /^<(!--|\/?(a|b|br|code|details|summary|em|i|kbd|sub|sup|span|strong)[\s/>])/

/**
 * Reads `relativePath` from the environment, which is the page's place in the site.
 * @param sourceOf maps that place to the page's source in the checkout
 */
export function coursePlugin(
  markdown: MarkdownIt,
  locate: Locate,
  sourceOf = (place: string) => place,
): void {
  markdown.core.ruler.after('normalize', 'named-links', (state) => {
    if (posix.dirname(state.env.relativePath ?? '') === 'chapters')
      state.src = withAnchors(state.src)
  })

  markdown.core.ruler.after('inline', 'course', (state) => {
    const place: string = state.env.relativePath ?? ''
    const page: Page = {
      path: sourceOf(place),
      up: posix.relative(posix.dirname(`/${place}`), '/') || '.',
      quoted: quotedFiles(state.src),
      locate,
      html: (type, content) => Object.assign(new state.Token(type, '', 0), { content }),
    }

    // A page has one title, even if it includes a comment with a title of its own.
    for (const token of state.tokens.filter(({ tag }) => tag === 'h1').slice(2)) token.tag = 'h2'

    // Only fenced code gets colours. The indented code of the reference is TypeScript.
    const info = place.startsWith('api/zookeeper') ? 'ts' : 'text'
    for (const token of state.tokens)
      if (token.type === 'code_block') Object.assign(token, { type: 'fence', markup: '```', info })

    state.tokens = state.tokens.flatMap((token, i, all) => {
      // A heading keeps its plain text, from which its anchor is made.
      const isHeading = all[i - 1]?.type === 'heading_open'
      if (token.children) token.children = inline(token.children, page, isHeading)
      const listing = all[i - 2]
      if (listing?.type === 'fence') linkToLines(token, listing, all[i - 3]?.content ?? '', page)
      if (token.type === 'fence') return fence(token, all[i - 1]?.content ?? '', page)
      return token.type === 'heading_close' && token.tag === 'h1' ? [token, ...scene(page)] : token
    })
  })
}

function quotedFiles(text: string): string[] {
  const listed = text.match(/(?<=^<!-- code: )\S+\.ts/gm) ?? []
  const linked = text.match(/(?<=\]\(\.\.\/)[\w/-]+\.ts(?=#L)/g) ?? []
  return [...new Set([...listed, ...linked])].filter(
    (path) => path.startsWith('src/') || isSmall(path),
  )
}

function isSmall(path: string): boolean {
  return path.startsWith(SMALL_ZOOKEEPER.folder)
}

/** Makes a link that names a function or a test open those lines, not the top of their file. */
function withAnchors(text: string): string {
  return text.replace(NAMED_LINK, (_, name: string, file: string) => {
    const anchor = anchorOfName(name, fileAt(`chapters/${file}`))
    return `[${name}](${file}${anchor ?? ''})`
  })
}

/**
 * The lab's address for the run whose output is quoted below this comment; null if the lab cannot
 * play it, or if its stage would show no data.
 */
function runOf(comment: string): string | null {
  const [, chapter, options = '', part] = OUTPUT.exec(comment) ?? []
  if (chapter === undefined || /--(broken|ask|answer|diagram|json|help|live)\b/.test(options))
    return null
  if (!showsData(chapter, Number(part ?? 1))) return null
  const [, seed] = /--seed (\d+)/.exec(options) ?? []
  const [, servers] = /--servers (\d+)/.exec(options) ?? []
  const [, ending, argument] = /--(?!seed|servers)([\w-]+)|^ (\d+)/.exec(options) ?? []
  return Object.entries({ play: chapter, seed, servers, variant: ending ?? argument, part })
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`))
    .join('&')
}

function inline(tokens: readonly Token[], page: Page, isHeading: boolean): Token[] {
  let isInLink = false
  return tokens.flatMap((token) => {
    const linked = (url: string, attributes = '') => [
      page.html('html_inline', `<a href="${url}"${attributes}>`),
      token,
      page.html('html_inline', '</a>'),
    ]

    if (token.type === 'link_open' || token.type === 'link_close') isInLink = token.nesting > 0
    if (token.type === 'link_open') token.attrSet('href', resolved(token.attrGet('href'), page))
    if (token.type === 'html_inline' && !INLINE_TAGS.test(token.content)) token.type = 'text'
    if (token.type === 'image') {
      const url = resolved(token.attrGet('src'), page)
      token.attrSet('src', url)
      return isInLink ? token : linked(url, ' class="picture" target="_self"')
    }

    const isName = token.type === 'code_inline' && !isInLink && !isHeading
    const url = isName ? (fileUrl(token.content, page) ?? functionUrl(token.content, page)) : null
    return url === null ? token : linked(url)
  })
}

/** A path starts at the checkout. That of a source file may also start in `src/` or at the page. */
function fileUrl(text: string, page: Page): string | null {
  const url = /^[\w.-]+(\/[\w.-]+)+\/?$/.test(text) ? urlOf(text, page) : null
  if (url !== null || !/^[\w/-]+\.ts$/.test(text) || text === 'index.ts') return url
  const isNear = page.path.startsWith('src/')
  const near = isNear ? urlOf(`${posix.dirname(page.path)}/${text}`, page) : null
  return near ?? (text.includes('/') ? urlOf(`src/${text}`, page) : null)
}

/** A single word, such as `create`, usually means an operation or a command, not a function. */
function functionUrl(name: string, page: Page): string | null {
  if (!/^[a-z]+[A-Z]\w*$/.test(name)) return null

  // Both servers use many of the same names. Beside the small one, such a name means the small one.
  const small = page.quoted.filter((path) => isSmall(path) && fileAt(path).includes(`${name}(`))
  const files = small.length > 0 ? small : page.quoted

  const declaration = new RegExp(`^(export )?(async )?function ${name}\\b`)
  const urls = files.flatMap((path) => {
    const lines = fileAt(path).split(/\r?\n/)
    const first = lines.findIndex((line) => declaration.test(line))
    return first < 0 ? [] : `${urlOf(path, page)}#L${first + 1}-L${lines.indexOf('}', first) + 1}`
  })
  return urls.length === 1 ? urls[0]! : null
}

function fence(token: Token, comment: string, page: Page): Token[] {
  const run = runOf(comment)
  return [token, ...(run === null ? [] : [player('Watch this run', run, page)])]
}

/** Makes the link below a listing open the quoted lines, not the top of their file. */
function linkToLines(caption: Token, listing: Token, comment: string, page: Page): void {
  const [, source] = /^<!-- code: ([^\s;]+)/.exec(comment) ?? []
  const url = source === undefined ? null : urlOf(source, page)
  const link = caption.children?.find((one) => url !== null && one.attrGet('href') === url)
  if (source !== undefined) link?.attrSet('href', url + linesOf(listing.content, fileAt(source)))
}

/** The anchor of a listing in its file, such as `#L12-L20`. A listing may leave lines out. */
function linesOf(listing: string, file: string): string {
  const lines = file.split('\n').map((line) => line.trim())
  const quoted = listing
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && lines.includes(line))

  // The first line may occur several times. The shortest stretch with all the lines is the one.
  const stretches = lines.flatMap((line, first) => {
    if (line !== quoted[0]) return []
    let last = first
    for (const next of quoted.slice(1)) if (last >= 0) last = lines.indexOf(next, last + 1)
    return last < 0 ? [] : { first, last }
  })

  const [best] = stretches.sort((a, b) => a.last - a.first - (b.last - b.first))
  return best === undefined ? '' : `#L${best.first + 1}-L${best.last + 1}`
}

/** A chapter opens with its directed scene. */
function scene(page: Page): Token[] {
  const script = CHAPTER_SCENES.find((one) => page.path === `chapters/${one.script}.md`)
  return script ? [player(`See the idea first: ${script.title}`, `play=${script.play}`, page)] : []
}

/** The frame is lazy, so its servers start only when the reader opens it. */
function player(label: string, address: string, { up, html }: Page): Token {
  const url = `${up}/lab/index.html?${address}&embed=1`.replaceAll('&', '&amp;')
  const frame = `<iframe class="lab" loading="lazy" title="${label}" src="${url}"></iframe>`
  return html(
    'html_block',
    `<details class="watch"><summary>${label}</summary>${frame}</details>\n`,
  )
}

/** A link that leads to no page stays as it is, for the check of dead links to find. */
function resolved(link: string | null, page: Page): string {
  const [file = '', anchor] = (link ?? '').split('#')
  if (file === '' || /^[a-z]+:/.test(file)) return link ?? ''
  const url = urlOf(posix.join(posix.dirname(page.path), file), page) ?? file
  return anchor === undefined ? url : `${url}#${anchor}`
}

function urlOf(path: string, { up, locate }: Page): string | null {
  const url = locate(path.replace(/\/$/, ''))
  return url === null ? null : `${up}/${url}`
}
