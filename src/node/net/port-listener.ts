/** Opens the ports of a server. */
import net from 'node:net'

/** How sockets are treated, by the names of the admin guide. */
export interface SocketSettings {
  /** How often a port for other servers is tried again while another program has it; 0 for ever. */
  readonly electionPortBindRetry: number
  /** Whether the system probes silent connections between servers. */
  readonly tcpKeepAlive: boolean
  /** The same for clients. */
  readonly clientTcpKeepAlive: boolean
}

/** ZooKeeper's defaults. */
export const DEFAULT_SOCKETS: SocketSettings = {
  electionPortBindRetry: 3,
  tcpKeepAlive: false,
  clientTcpKeepAlive: false,
}

/** Between two tries, in ms. Source: `QuorumCnxManager.Listener`. */
const RETRY_DELAY = 1000

/** Failures that may be over after a while. */
const MAY_PASS: ReadonlySet<string | undefined> = new Set([
  'EADDRINUSE',
  'EADDRNOTAVAIL',
  'ENOTFOUND',
  'EAI_AGAIN',
])

/** Where to listen, and how. */
export interface Listening {
  readonly host: string
  readonly number: number
  /** How many connections may wait to be accepted; -1 leaves it to the system. */
  readonly backlog: number
  /** How many times a port that is taken, or a name that is unknown, is tried again. */
  readonly retries: number
}

/** One port of a server: open, about to be, or closed. */
export class PortListener {
  readonly #server: net.Server
  readonly #where: Listening
  readonly #lookup: net.LookupFunction
  readonly #tell: (failure: string | null) => void
  #retriesLeft: number
  #retry: NodeJS.Timeout | undefined
  #closed = false

  /**
   * @param lookup finds the address of a name, as `dns.lookup` does
   * @param tell is called once: with null when the port is open, or with a sentence that says why not and what to do
   */
  constructor(
    server: net.Server,
    where: Listening,
    lookup: net.LookupFunction,
    tell: (failure: string | null) => void,
  ) {
    this.#server = server
    this.#where = where
    this.#lookup = lookup
    this.#tell = tell
    this.#retriesLeft = where.retries
    server.on('error', (error) => this.#onError(error))
    server.once('listening', () => tell(null))
    this.#open()
  }

  close(): void {
    this.#closed = true
    clearTimeout(this.#retry)
    this.#server.close()
  }

  /**
   * Of the addresses of a name an IPv4 one is taken, as Java does: `localhost` is often both, and clients come to 127.0.0.1.
   * Without a host Node listens on IPv6 and IPv4, as Java does for the wildcard address.
   */
  #open(): void {
    const { host } = this.#where
    if (isWildcard(host)) return this.#listen({})
    this.#lookup(host, { order: 'ipv4first' }, (error, address) => {
      if (error === null) this.#listen({ host: address as string })
      else this.#onError(error)
    })
  }

  #listen(address: { readonly host?: string }): void {
    const { number, backlog } = this.#where
    if (!this.#closed)
      this.#server.listen({ ...address, ...(backlog > 0 && { backlog }), port: number })
  }

  /** A program that ends may still have the port for a moment, as this very server before a restart; and a machine may be there before its name. */
  #onError(error: NodeJS.ErrnoException): void {
    // Later errors concern one connection, such as no file descriptor for it.
    if (this.#closed || this.#server.listening) return
    if (!MAY_PASS.has(error.code) || this.#retriesLeft-- <= 0)
      return this.#tell(explain(error, this.#where))
    this.#retry = setTimeout(() => this.#open(), RETRY_DELAY)
  }
}

/** Debian's installer writes `127.0.1.1 NAME` into /etc/hosts: a server that listens at its name is then alone. Returns a line for the log, or null. */
export function warnOfLoopback(host: string, address: string): string | null {
  const isLoopback = address.startsWith('127.') || address === '::1'
  if (!isLoopback || host === 'localhost' || net.isIP(host) !== 0) return null
  const remedy = 'correct /etc/hosts, or set quorumListenOnAllIPs=true'
  return `${host} means ${address} on this machine, so other machines cannot connect to this server: ${remedy}`
}

function isWildcard(host: string): boolean {
  return host === '' || host === '0.0.0.0' || host === '::'
}

function explain(error: NodeJS.ErrnoException, { host, number }: Listening): string {
  const where = `port ${number} of ${isWildcard(host) ? 'all addresses' : host}`
  if (error.code === 'EADDRINUSE')
    return `${where} is taken by another program: end it, or choose another port`
  if (error.code === 'EACCES')
    return `${where} needs more rights than this user has: choose a port above 1023`
  if (error.code === 'EADDRNOTAVAIL') return `${where}: this machine has no such address`
  if (error.code === 'ENOTFOUND' || error.code === 'EAI_AGAIN')
    return `${where}: this machine does not know this name: add it to /etc/hosts or to DNS`
  return `${where} cannot be opened: ${error.message}`
}
