/**
 * Serves the lab on this machine. The pages of the course that it refers to are made when somebody
 * asks for them.
 */
import { existsSync, readFileSync } from 'node:fs'
import { createServer, type Server, type ServerResponse } from 'node:http'
import { extname, join, normalize } from 'node:path'
import { fileAt, root } from '../book/library.ts'
import { coloured } from '../site/colours.ts'
import { escaped, page } from '../site/layout.ts'
import { render } from '../site/markdown.ts'

const HOST = '127.0.0.1'
const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
}

export class LabServer {
  readonly address: string
  private readonly server: Server

  private constructor(server: Server, port: number) {
    this.server = server
    this.address = `http://${HOST}:${port}/lab/`
  }

  /** Serves the lab from this folder, on the first port from `port` on that is free. */
  static async open(folder: string, port: number): Promise<LabServer> {
    for (let number = port; ; number++) {
      const server = createServer(({ url = '/' }, response) =>
        answer(folder, decodeURIComponent(url.replace(/[?#].*$/, '')), response),
      )
      const opened = await new Promise<boolean>((resolve, reject) => {
        server.once('error', (error: NodeJS.ErrnoException) =>
          error.code === 'EADDRINUSE' && number < 65_535 ? resolve(false) : reject(error),
        )
        server.listen(number, HOST, () => resolve(true))
      })
      if (!opened) continue
      const address = server.address()
      return new LabServer(
        server,
        address !== null && typeof address === 'object' ? address.port : number,
      )
    }
  }

  close(): void {
    this.server.close()
    this.server.closeAllConnections()
  }
}

function answer(folder: string, path: string, response: ServerResponse): void {
  const plain = normalize(path)
  if (plain === '/' || plain === '/lab' || plain === '/index.html') {
    response.writeHead(302, { location: '/lab/' }).end()
    return
  }
  const body = plain.startsWith('/lab/')
    ? ofLab(folder, plain.slice('/lab/'.length) || 'index.html')
    : ofCourse(plain.slice(1))
  if (body === null)
    response.writeHead(404, { 'content-type': 'text/plain' }).end(`There is no ${plain}.\n`)
  else
    response
      .writeHead(200, { 'content-type': `${TYPES[extname(plain)] ?? 'text/html'}; charset=utf-8` })
      .end(body)
}

function ofLab(folder: string, name: string): Buffer | null {
  const path = join(folder, name)
  return existsSync(path) && extname(path) !== '' ? readFileSync(path) : null
}

/** A page of the site: a chapter or a file of source, or what makes it look like one. */
function ofCourse(place: string): string | null {
  const [, source] = /^code\/((?:src|chapters)\/[\w/.-]+\.ts)\.html$/.exec(place) ?? []
  const [, chapter] = /^(chapters\/[\w-]+)\.html$/.exec(place) ?? []
  if (/^site\.(css|js)$/.test(place)) return fileAt(`scripts/site/${place}`)
  if (/^diagrams\/[\w-]+\.svg$/.test(place) && existsSync(join(root, place))) return fileAt(place)
  if (place === 'search.js') return 'globalThis.searchIndex = []'
  if (source !== undefined && existsSync(join(root, source))) {
    const code = coloured(fileAt(source).trimEnd()).split('\n')
    const lines = code.map((line, i) => `<span id="L${i + 1}">${line}</span>`).join('\n')
    return page({
      place,
      title: source,
      body: `<h1>${escaped(source)}</h1>\n<pre class="lines"><code>${lines}</code></pre>`,
      contents: [],
      menu: [],
    })
  }
  if (chapter === undefined || !existsSync(join(root, `${chapter}.md`))) return null
  const { html, sections } = render(`${chapter}.md`, fileAt(`${chapter}.md`), locate)
  const contents = sections.filter(({ level, title }) => level === 2 && title !== '')
  return page({ place, title: chapter, body: html, contents, menu: [] })
}

function locate(path: string): string | null {
  if (/^chapters\/[\w-]+\.md$/.test(path)) return path.replace(/\.md$/, '.html')
  if (/^(src|chapters)\/.*\.ts$/.test(path)) return `code/${path}.html`
  return /^diagrams\/[\w-]+\.svg$/.test(path) ? path : null
}
