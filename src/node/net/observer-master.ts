/**
 * `observerMasterPort`: observers that are told to join by way of a follower, and know no other way. The follower passes their connections on
 * to the leader, which serves them as it serves all observers. Java's follower serves them by itself, and so spares the leader the work.
 * Source: `ObserverMaster`, `Observer.observeLeader`.
 */
import net from 'node:net'
import type { ServerView } from '../../peer/index.ts'
import type { Log } from '../log.ts'
import { Dial } from './dial.ts'

/** How often a server looks whether it still follows, in ms. Observers try again by themselves. */
const GLANCE = 500

/** Opens the port whenever the server follows; returns what ends that. */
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
    const server = net.createServer((observer) => passOn(observer, describe(), sockets))
    server.on('error', (error) => {
      // It is tried again; one line is enough.
      if (error.message !== lastFailure) log('warn', `observerMasterPort ${port}: ${error.message}`)
      lastFailure = error.message
      if (open?.server === server) open = null
    })
    const { ensemble, myid, quorumListenOnAllIPs } = view.settings
    const host = quorumListenOnAllIPs ? undefined : ensemble?.servers.get(myid)?.addresses[0]?.host
    server.listen({ port, ...(host !== undefined && { host }) })
    open = { server, sockets }
  }
  const timer = setInterval(look, GLANCE)
  return () => {
    clearInterval(timer)
    close()
  }
}

/** Connects an observer to the leader, at the first of the leader's addresses that answers. */
function passOn(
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
    call.end()
  })
  const places = addresses.map(({ host, quorumPort }) => ({ host, port: quorumPort }))
  const call = new Dial(places, settings.tickTime * settings.syncLimit, {
    dial: (place) => net.connect({ ...place, noDelay: true }),
    ready: 'connect',
    connected: (upstream) => join(observer.setNoDelay(true), upstream, sockets),
    failed: () => observer.destroy(),
  })
}

/** What one says the other hears, and they end together. */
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
