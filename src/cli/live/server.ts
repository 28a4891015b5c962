/**
 * A page about an ensemble that really runs, served on this machine. It can write and kill, so nobody else may use it:
 *
 * - it listens on 127.0.0.1 alone, and answers only when that is also the name by which it is asked (DNS rebinding);
 * - its address holds a secret of 128 bits, which no other page can know, and which is told to none;
 * - what changes something must come from the page itself, as its `Origin` says;
 * - the page may load and run nothing but what is in it, and shows what znodes hold as text.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { isKeeperError } from '../../index.ts'
import type { LiveBackend, PageRequest } from './backend.ts'
import { pageOf } from './page.ts'

const HOST = '127.0.0.1'
/** The longest wish, in characters: a znode's data and a little more. */
const LONGEST = 1_500_000

/** A request that is refused, with its status. */
class Refusal extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

export class LivePage {
  /** Where the page is, secret and all. */
  readonly address: string
  private readonly server: Server

  private constructor(server: Server, address: string) {
    this.server = server
    this.address = address
  }

  /** Serves a page about this subject on a free port. */
  static async open(subject: LiveBackend): Promise<LivePage> {
    const secret = randomBytes(16).toString('hex')
    const server = createServer(
      (request, response) => void answer(request, response, secret, subject),
    )
    await new Promise<void>((resolve, reject) =>
      server.once('error', reject).listen(0, HOST, resolve),
    )
    const { port } = server.address() as { port: number }
    return new LivePage(server, `http://${HOST}:${port}/${secret}/`)
  }

  close(): void {
    this.server.close()
    this.server.closeAllConnections()
  }
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  secret: string,
  subject: LiveBackend,
): Promise<void> {
  const common = {
    'cache-control': 'no-store',
    'referrer-policy': 'no-referrer',
    'x-content-type-options': 'nosniff',
  }
  const send = (status: number, body: unknown) =>
    response
      .writeHead(status, { ...common, 'content-type': 'application/json' })
      .end(JSON.stringify(body))
  try {
    const url = checked(request, secret)
    const name = url.pathname.split('/').slice(2).join('/')
    if (request.method === 'GET' && name === '') {
      const nonce = randomBytes(16).toString('base64')
      const policy = `default-src 'none'; script-src 'nonce-${nonce}'; style-src 'nonce-${nonce}'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`
      response
        .writeHead(200, {
          ...common,
          'content-type': 'text/html; charset=utf-8',
          'content-security-policy': policy,
        })
        .end(pageOf(nonce))
    } else if (request.method === 'GET' && name === 'servers') send(200, await subject.servers())
    else if (request.method === 'GET' && name === 'znode')
      send(200, await subject.znode(url.searchParams.get('path') ?? '/'))
    else if (request.method === 'POST' && name === 'wish')
      send(200, { said: await subject.fulfil(JSON.parse(await bodyOf(request)) as PageRequest) })
    else throw new Refusal(404, 'This page does not exist.')
  } catch (error) {
    if (error instanceof Refusal) return void send(error.status, { error: error.message })
    if (
      isKeeperError(error) ||
      error instanceof SyntaxError ||
      error instanceof RangeError ||
      error instanceof TypeError
    ) {
      return void send(400, { error: error.message })
    }
    send(500, { error: String(error) })
  }
}

/** Refuses a request that does not come from the page itself. */
function checked({ url = '/', method, headers, socket }: IncomingMessage, secret: string): URL {
  const own = `${HOST}:${socket.localPort}`
  if (headers.host !== own) throw new Refusal(403, `This page only answers at the address ${own}.`)
  const { origin } = headers
  if (origin === undefined ? method !== 'GET' : origin !== `http://${own}`)
    throw new Refusal(403, 'Only the page itself may ask this, not another page.')
  const found = new URL(url, `http://${own}`)
  const given = Buffer.from(found.pathname.split('/')[1] ?? '')
  if (given.length !== secret.length || !timingSafeEqual(given, Buffer.from(secret)))
    throw new Refusal(403, 'The address is not complete: its secret is missing.')
  return found
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  let text = ''
  for await (const piece of request.setEncoding('utf8')) {
    text += piece
    if (text.length > LONGEST) throw new Refusal(413, 'This is too long for a znode.')
  }
  return text
}
