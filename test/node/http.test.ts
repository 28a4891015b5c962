/** Where the HTTP server listens, and how long it waits for its clients. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import type http from 'node:http'
import net from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { type HttpRequest, type HttpResponse, serveHttp } from '../../src/node/admin/http.ts'
import { resolveIpv6First } from '../support/ipv6-first.ts'

const IDLE_TIMEOUT = 200

/**
 * Opens a server that answers with `answer`. Returns a function that connects to it and says
 * `text`.
 */
async function serve(
  answer: (question: HttpRequest) => Promise<HttpResponse>,
  idleTimeout = IDLE_TIMEOUT,
) {
  const server = await serveHttp('127.0.0.1', 0, idleTimeout, answer)
  onTestFinished(() => server.close())
  return (text: string) => {
    const socket = net.connect(server.port, '127.0.0.1')
    if (text !== '') socket.write(text)
    return socket
  }
}

it('listens at the IPv4 address of a name that also has an IPv6 address', async () => {
  resolveIpv6First()

  const server = await serveHttp('localhost', 0, 0, () => ({ status: 200, type: null, body: '' }))
  onTestFinished(() => server.close())

  expect((await fetch(`http://127.0.0.1:${server.port}`)).status).toBe(200)
})

it('waits for an answer that takes longer than a connection may be silent, as a backup does', async () => {
  const connect = await serve(async () => {
    // This connection is silent. When the server closes it, the one with the request has been
    // silent for longer.
    await once(connect('').resume(), 'close')
    return { status: 200, type: 'text/plain', body: 'the backup' }
  })
  let answer = ''
  for await (const piece of connect('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n'))
    answer += String(piece)
  expect(answer).toMatch(/^HTTP\/1.1 200 OK\r\n.*\r\n\r\nthe backup$/s)
})

it('closes a connection whose client stops in the middle of its request', async () => {
  const connect = await serve(async ({ body }) => {
    for await (const _ of body);
    return { status: 200, type: 'text/plain', body: 'all of it' }
  })
  const socket = connect('POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\nhalf').resume()
  await once(socket, 'close')
  expect(socket.bytesRead).toBe(0)
})

it('limits how long the headers may take, but not the upload after them', async () => {
  const servers: http.Server[] = []
  // Node reports here which server got a request. The timeouts themselves are too long for a test.
  const listen = (message: unknown) =>
    void servers.push((message as { readonly server: http.Server }).server)
  subscribe('http.server.request.start', listen)
  onTestFinished(() => void unsubscribe('http.server.request.start', listen))
  const connect = await serve(async () => ({ status: 200, type: null, body: '' }))
  await once(connect('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n').resume(), 'close')
  expect(servers).toEqual([expect.objectContaining({ requestTimeout: 0, headersTimeout: 60_000 })])
})

it('lets connections be silent for ever if the limit is negative, as Jetty does', async () => {
  const connect = await serve(
    async () => ({ status: 200, type: 'text/plain', body: 'an answer' }),
    -1,
  )
  let answer = ''
  for await (const piece of connect('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n'))
    answer += String(piece)
  expect(answer).toMatch(/\r\n\r\nan answer$/)
})
