/**
 * Serves the live page (`docs/live-page.md`). The page can write znodes and kill servers, so no
 * other page or machine may use it:
 *
 * - It listens only on 127.0.0.1, and answers only under that name (against DNS rebinding).
 * - Its address contains a secret of 128 bits, which is never sent as a referrer.
 * - A POST must come from the page itself, as its `Origin` header shows.
 * - The page may load only its own script, and shows names and data as text.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { ZodError } from 'zod'
import { InvalidPathError, KeeperError } from '../../index.ts'
import { assetText, HTML } from './assets.ts'
import type { LiveBackend } from './backend.ts'
import { Action, View } from './protocol.ts'

const HOST = '127.0.0.1'
/** The longest body of a request, in characters. That is 12 MB of data in base64. */
const MAX_BODY_LENGTH = 2 ** 24

const HEADERS = {
  'cache-control': 'no-store',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
}

/** The errors that a request can cause, as opposed to a failure of this program. */
const BAD_REQUESTS = [KeeperError, InvalidPathError, SyntaxError, RangeError, TypeError]

class HttpError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

export class LivePage {
  /** The page's URL, including its secret. */
  readonly address: string
  private readonly server: Server

  private constructor(server: Server, address: string) {
    this.server = server
    this.address = address
  }

  /** Serves the page on a free port. */
  static async open(backend: LiveBackend): Promise<LivePage> {
    const secret = randomBytes(16).toString('hex')
    const server = createServer((request, response) => {
      route(request, response, secret, backend).catch((error) => sendError(response, error))
    })
    await once(server.listen(0, HOST), 'listening')
    return new LivePage(
      server,
      `http://${HOST}:${(server.address() as AddressInfo).port}/${secret}/`,
    )
  }

  close(): void {
    this.server.close()
    this.server.closeAllConnections()
  }
}

async function route(
  request: IncomingMessage,
  response: ServerResponse,
  secret: string,
  backend: LiveBackend,
): Promise<void> {
  const url = checkAccess(request, secret)
  const name = url.pathname.slice(secret.length + 1)
  switch (`${request.method} ${name}`) {
    case 'GET ':
      // Without the slash, the page's relative URLs would lack the secret.
      return void response.writeHead(308, { ...HEADERS, location: `/${secret}/` }).end()
    case 'GET /':
      return send(response, 200, 'text/html', HTML)
    case 'GET /page.js':
      return send(response, 200, 'text/javascript', await assetText('page.js'))
    case 'GET /page.css':
      return send(response, 200, 'text/css', await assetText('page.css'))
    case 'GET /servers':
      return sendJson(response, 200, await backend.servers())
    case 'GET /znode':
      return sendJson(response, 200, await backend.znode(url.searchParams.get('path') ?? '/'))
    case 'POST /updates':
      return sendUpdates(response, backend, View.parse(await jsonOf(request)))
    // `wish` is the name of this route in earlier releases.
    case 'POST /wish':
    case 'POST /action':
      return sendJson(response, 200, {
        said: await backend.act(Action.parse(await jsonOf(request))),
      })
    default:
      throw new HttpError(404, 'This page does not exist.')
  }
}

/** Refuses a request that does not come from the page itself. */
function checkAccess({ url = '/', method, headers, socket }: IncomingMessage, secret: string): URL {
  const own = `${HOST}:${socket.localPort}`
  if (headers.host !== own)
    throw new HttpError(403, `This page only answers at the address ${own}.`)
  const { origin } = headers
  if (origin === undefined ? method !== 'GET' : origin !== `http://${own}`)
    throw new HttpError(403, 'Only the page itself may ask this, not another page.')
  const found = new URL(url, `http://${own}`)
  const given = Buffer.from(found.pathname.split('/')[1] ?? '')
  if (given.length !== secret.length || !timingSafeEqual(given, Buffer.from(secret)))
    throw new HttpError(403, 'The address is not complete: its secret is missing.')
  return found
}

/** Streams one line of JSON for each update, until the page disconnects. */
async function sendUpdates(response: ServerResponse, backend: LiveBackend, view: View) {
  const closed = new AbortController()
  response.once('close', () => closed.abort())
  response.writeHead(200, { ...HEADERS, 'content-type': 'application/x-ndjson' })
  async function* lines() {
    for await (const update of backend.updates(view, closed.signal))
      yield `${JSON.stringify(update)}\n`
  }
  await pipeline(lines, response)
}

async function jsonOf(request: IncomingMessage): Promise<unknown> {
  let text = ''
  for await (const chunk of request.setEncoding('utf8')) {
    text += chunk
    if (text.length > MAX_BODY_LENGTH) throw new HttpError(413, 'The page accepts at most 12 MB.')
  }
  return JSON.parse(text)
}

function sendError(response: ServerResponse, error: unknown): void {
  if (response.headersSent) return void response.destroy()
  if (error instanceof HttpError) return sendJson(response, error.status, { error: error.message })
  if (error instanceof ZodError) {
    const issues = error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`)
    return sendJson(response, 400, { error: issues.join('; ') })
  }
  const status = BAD_REQUESTS.some((type) => error instanceof type) ? 400 : 500
  sendJson(response, status, { error: (error as Error).message })
}

function sendJson(response: ServerResponse, status: number, body: unknown): void {
  send(response, status, 'application/json', JSON.stringify(body))
}

function send(response: ServerResponse, status: number, type: string, body?: string): void {
  response.writeHead(status, { ...HEADERS, 'content-type': `${type}; charset=utf-8` }).end(body)
}
