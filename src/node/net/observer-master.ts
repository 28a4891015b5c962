/**
 * `observerMasterPort`: the port of a follower at which observers connect. This follower only
 * forwards their connections to the leader. Java's follower serves them itself, which takes load
 * off the leader. Source: `ObserverMaster`, `Observer.observeLeader`.
 */
import net from 'node:net'
import type { ServerView } from '../../peer/index.ts'
import type { Log } from '../log.ts'
import { Dial } from './dial.ts'
import { resolveForListening } from './dns.ts'

/** How often the server checks whether it is a follower, in ms. Observers retry by themselves. */
const POLL_INTERVAL = 500

/** Keeps the port open while the server is a follower. Returns a function that stops this. */
export function serveObservers(port: number, describe: () => ServerView, log: Log): () => void {
  let open: { readonly server: net.Server; readonly sockets: Set<net.Socket> } | null = null
  let lastFailure: string | null = null
  const close = () => {
    open?.server.close()
    for (const socket of open?.sockets ?? []) socket.destroy()
    open = null
  }

  const look = () => {
    const view = describe()
    if (view.mode !== 'follower') return close()
    if (open !== null) return

    const sockets = new Set<net.Socket>()
    const server = net.createServer((observer) => forward(observer, describe(), sockets))
    server.on('error', (error) => {
      // The port is retried, so the same error is logged only once.
      if (error.message !== lastFailure) log('warn', `observerMasterPort ${port}: ${error.message}`)
      lastFailure = error.message
      if (open?.server === server) open = null
    })

    const { ensemble, myid, quorumListenOnAllIPs } = view.settings
    const host = quorumListenOnAllIPs ? undefined : ensemble?.servers.get(myid)?.addresses[0]?.host
    open = { server, sockets }
    if (host === undefined) return void server.listen({ port })

    resolveForListening(host).then(
      // The server may have stopped following during the look-up.
      (address) => open?.server === server && server.listen({ port, host: address }),
      (error) => server.emit('error', error),
    )
  }

  const timer = setInterval(look, POLL_INTERVAL)
  return () => {
    clearInterval(timer)
    close()
  }
}

/** Connects an observer to the leader, at the first of the leader's addresses that answers. */
function forward(
  observer: net.Socket,
  { settings, leader }: ServerView,
  sockets: Set<net.Socket>,
): void {
  const addresses =
    (leader === null ? undefined : settings.ensemble?.servers.get(leader)?.addresses) ?? []
  if (addresses.length === 0) return void observer.destroy()

  sockets.add(observer)
  observer.on('error', () => observer.destroy())
  observer.once('close', () => {
    sockets.delete(observer)
    attempt.end()
  })

  const targets = addresses.map(({ host, quorumPort }) => ({ host, port: quorumPort }))
  const attempt = new Dial(targets, settings.tickTime * settings.syncLimit, {
    dial: (address) => net.connect({ ...address, noDelay: true }),
    ready: 'connect',
    connected: (upstream) => join(observer.setNoDelay(true), upstream, sockets),
    failed: () => observer.destroy(),
  })
}

/** Pipes the two sockets into each other. When one closes, so does the other. */
function join(observer: net.Socket, upstream: net.Socket, sockets: Set<net.Socket>): void {
  sockets.add(upstream)
  upstream.on('error', () => observer.destroy())
  upstream.on('close', () => {
    sockets.delete(upstream)
    observer.destroy()
  })
  observer.on('close', () => upstream.destroy())
  observer.pipe(upstream).pipe(observer)
}
