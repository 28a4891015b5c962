/** What is served over HTTP beside the client port: the AdminServer and the page for Prometheus. */
import fs from 'node:fs'
import http from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream'
import { plainAddress } from '../security/tls.ts'

/** A question. */
export interface HttpRequest {
  readonly method: string
  readonly url: URL
  readonly remoteAddress: string
  /** The header of this name. */
  readonly authorization: string | undefined
  /** What comes with it; thrown away when nobody reads it. */
  readonly body: AsyncIterable<Uint8Array>
}

/** An answer; `null` as type for none. */
export interface HttpResponse {
  readonly status: number
  readonly type: string | null
  /** A text, or the file that is sent. */
  readonly body: string | { readonly file: string; readonly size: number }
  readonly headers?: Readonly<Record<string, string>>
}

/** A server over HTTP that is open. */
export interface HttpServer {
  readonly port: number
  /** Ends it and all its connections. */
  close(): void
}

type Answer = (question: HttpRequest) => HttpResponse | Promise<HttpResponse>

const HTML = 'text/html;charset=iso-8859-1'
/** How long a client may take to send the headers of a question, in ms: Node's default. */
const HEADERS_TIMEOUT = 60_000

/**
 * Opens a port and answers questions with `answer`. Rejects when the port cannot be opened.
 * @param address where to listen; `0.0.0.0` for everywhere
 * @param idleTimeout how long a connection may be silent, in ms, unless its client waits for an answer; 0 or less for no limit
 */
export function serveHttp(
  address: string,
  port: number,
  idleTimeout: number,
  answer: Answer,
): Promise<HttpServer> {
  // An upload may take any time, unless it is silent. Node then limits the headers only if it is told to.
  const server = http.createServer(
    { requestTimeout: 0, headersTimeout: HEADERS_TIMEOUT },
    (request, response) => {
      // A client that waits for its answer is silent, but not idle. With a listener, Node leaves it to the listener to end the connection.
      response.on('timeout', () => {
        if (!request.complete || response.headersSent) request.socket.destroy()
      })
      void answerSafely(request, answer).then((given) => {
        send(response, given)
        request.resume()
      })
    },
  )
  server.setTimeout(Math.max(0, idleTimeout))
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen({ port, ...(address !== '0.0.0.0' && { host: address }) }, () => {
      server.off('error', reject)
      resolve({
        port: (server.address() as AddressInfo).port,
        close() {
          server.close()
          server.closeAllConnections()
        },
      })
    })
  })
}

/** A page that says what is wrong. */
export function httpError(status: number, message: string): HttpResponse {
  const body = `<html>\n<head><title>Error ${status} ${message}</title></head>\n<body><h2>HTTP ERROR ${status} ${message}</h2></body>\n</html>\n`
  return { status, type: HTML, body }
}

function send(response: http.ServerResponse, { status, type, body, headers }: HttpResponse): void {
  const length = typeof body === 'string' ? Buffer.byteLength(body) : body.size
  response.writeHead(status, {
    ...headers,
    ...(type !== null && { 'Content-Type': type }),
    'Content-Length': length,
  })
  if (typeof body === 'string') response.end(body)
  // A reader who goes away in the middle, or a file that cannot be read, ends the connection: the length tells that something is missing.
  else pipeline(fs.createReadStream(body.file), response, () => undefined)
}

async function answerSafely(request: http.IncomingMessage, answer: Answer): Promise<HttpResponse> {
  const { method = 'GET', url: target = '/', socket, headers } = request
  if (!URL.canParse(target, 'http://server')) return httpError(400, 'Bad Request')
  try {
    const url = new URL(target, 'http://server')
    return await answer({
      method,
      url,
      remoteAddress: plainAddress(socket.remoteAddress ?? ''),
      authorization: headers.authorization,
      body: request,
    })
  } catch (error) {
    // A question must not end the server that it is about.
    return httpError(500, `Cannot answer: ${(error as Error).message.replace(/[<&]/g, ' ')}`)
  }
}
