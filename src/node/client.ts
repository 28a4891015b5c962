/** The client's host in a Node process: TCP sockets, timers, the process's clock. */

import { randomInt } from 'node:crypto'
import { channel } from 'node:diagnostics_channel'
import { lookup } from 'node:dns'
import { connect, type LookupFunction, type Socket, type TcpNetConnectOpts } from 'node:net'
import { performance } from 'node:perf_hooks'
import { type ConnectionOptions, connect as connectTls, createSecureContext } from 'node:tls'
import type { ClientConnection, ClientHost, ConnectionHandlers } from '../client/index.ts'
import type { TlsOptions } from './security/tls-options.ts'

export { clientTls } from './config/tls-settings.ts'
export type { TlsOptions } from './security/tls-options.ts'

/** Where every client of the process tells of itself: messages are the machine's notes `{ kind, name, text, source }`. */
export const CLIENT_CHANNEL = 'zookeeper:client'
const notes = channel(CLIENT_CHANNEL)

/**
 * Binds clients to this process; with `tls`, all their connections are over TLS. Throws when Node cannot use its keys or certificates.
 * @param resolve how names become addresses, for tests
 */
export function nodeClientHost(tls?: TlsOptions, resolve: typeof lookup = lookup): ClientHost {
  // Node takes `checkServerIdentity: undefined` for a choice, and not for its default.
  const given: TlsOptions | undefined =
    tls && Object.fromEntries(Object.entries(tls).filter(([, value]) => value !== undefined))
  const secure = given && { ...given, secureContext: createSecureContext(given) }
  let attempts = randomInt(1000)
  return {
    connect: (host, port, handlers) =>
      openConnection(
        { host, port, lookup: inTurn(resolve, attempts++, handlers) },
        handlers,
        secure,
      ),
    now: () => ({ elapsed: performance.now(), wall: Date.now() }),
    setTimer(delay, fire) {
      const timer = setTimeout(fire, delay)
      return () => clearTimeout(timer)
    },
    random: () => randomInt(2 ** 32),
    dataOf: (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length),
    note(note) {
      if (notes.hasSubscribers) notes.publish(note)
    },
  }
}

/**
 * A name can stand for many servers, as that of a headless service in Kubernetes does. Node would go to the first address that takes
 * connections each time, also when that server serves nobody. Here each attempt begins with the next one.
 */
function inTurn(
  resolve: typeof lookup,
  attempt: number,
  handlers: ConnectionHandlers,
): LookupFunction {
  return (name, options, callback) =>
    resolve(name, { ...options, all: true }, (error, addresses) => {
      if (error !== null || addresses.length === 0)
        return callback(error ?? new Error(`${name} has no address`), [])
      if (addresses.length > 1) handlers.resolved?.(addresses.length)
      const first = attempt % addresses.length
      const ordered = [...addresses.slice(first), ...addresses.slice(0, first)]
      if (options.all) callback(null, ordered)
      else callback(null, ordered[0]?.address ?? '', ordered[0]?.family)
    })
}

function openConnection(
  server: TcpNetConnectOpts,
  handlers: ConnectionHandlers,
  tls?: ConnectionOptions,
): ClientConnection {
  const socket =
    tls === undefined
      ? connect({ ...server, noDelay: true })
      : connectTls({ ...tls, ...server }).setNoDelay(true)
  let reason = 'the server closed the connection'
  socket.on(tls === undefined ? 'connect' : 'secureConnect', () => handlers.connected())
  socket.on('data', (bytes) => handlers.data(bytes))
  socket.on('error', (error) => {
    // A name with several addresses fails with one error for each, and no message of its own.
    reason =
      error instanceof AggregateError
        ? error.errors.map(({ message }) => message).join(', ')
        : error.message
  })
  socket.on('close', () => handlers.closed(reason))
  return {
    send: (bytes) => sendInTurn(socket, bytes),
    close() {
      socket.removeAllListeners()
      socket.on('error', () => undefined)
      socket.destroy()
    },
  }
}

/** Everything that is sent in one turn of the event loop leaves in one write. */
function sendInTurn(socket: Socket, bytes: Uint8Array): void {
  if (socket.writableCorked === 0) {
    socket.cork()
    process.nextTick(() => socket.uncork())
  }
  socket.write(bytes)
}
