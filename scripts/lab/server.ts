/** A small web server on the loopback interface, for the lab and for the built site. */
import { readFileSync, statSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname, join, posix } from 'node:path'

/** Returns the content at a URL path below the server's base, such as `lab/index.html`. */
export type Pages = (path: string) => string | Buffer | null

/** Like `Pages`, but the content may take a while. */
export type SlowPages = (path: string) => ReturnType<Pages> | Promise<string>

export interface PageServer {
  /** The URL of the home page. */
  readonly address: string
  close(): void
}

interface ServeOptions {
  /** The first port to try; 0 for any free port. */
  readonly port: number
  /** The URL path below which the pages are served, with a slash at both ends. */
  readonly base?: string
  /** The folder of the home page below the base, such as `lab/`. */
  readonly home?: string
}

const HOST = '127.0.0.1'
const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.woff2': 'font/woff2',
}
const PLAIN = 'text/plain; charset=utf-8'

export async function serve(
  pages: SlowPages,
  { port, base = '/', home = '' }: ServeOptions,
): Promise<PageServer> {
  for (let number = port; ; number++) {
    const server = createServer(
      ({ url = '/' }, response) => void respond(pages, base, home, url, response),
    )
    const isOpen = await new Promise<boolean>((resolve, reject) => {
      server.once('error', ({ code, message }: NodeJS.ErrnoException) =>
        code === 'EADDRINUSE' && number < 65_535 ? resolve(false) : reject(new Error(message)),
      )
      server.listen(number, HOST, () => resolve(true))
    })
    if (!isOpen) continue
    return {
      address: `http://${HOST}:${(server.address() as AddressInfo).port}${base}${home}`,
      close() {
        server.close()
        server.closeAllConnections()
      },
    }
  }
}

/** The files below a folder. */
export function filesIn(folder: string): Pages {
  return (path) => {
    const file = join(folder, path)
    try {
      return statSync(file).isFile() ? readFileSync(file) : null
    } catch {
      return null
    }
  }
}

async function respond(
  pages: SlowPages,
  base: string,
  home: string,
  url: string,
  response: ServerResponse,
): Promise<void> {
  const path = pathOf(url)
  if (path === null) {
    response.writeHead(400, { 'content-type': PLAIN }).end('This is not a valid address.\n')
    return
  }

  const file = (path.endsWith('/') ? `${path}index.html` : path).slice(base.length)
  const body = path.startsWith(base) ? await pages(file) : null
  if (body !== null) {
    response.writeHead(200, { 'content-type': TYPES[extname(file)] ?? PLAIN }).end(body)
  } else if (
    ['/', '/index.html', `${base}${home}`.slice(0, -1)].includes(path) &&
    base + home !== '/'
  ) {
    response.writeHead(302, { location: `${base}${home}` }).end()
  } else {
    response.writeHead(404, { 'content-type': PLAIN }).end(`There is no page ${path}.\n`)
  }
}

/** The decoded path of a URL without `..`; null if it is malformed. */
function pathOf(url: string): string | null {
  try {
    const path = decodeURIComponent(url.replace(/[?#].*$/, ''))
    // Windows would take a backslash for a separator.
    return path.startsWith('/') && !path.includes('\\') ? posix.normalize(path) : null
  } catch {
    return null
  }
}
