/**
 * The page's ZooKeeper session. It is replaced when it expires, and when the user logs in or out.
 */
import { EventEmitter, once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { createClient, isKeeperError, type NodeClientOptions, type ZooKeeper } from '../../index.ts'
import { ascending, formatId } from '../../kernel/index.ts'
import type { SessionUpdate } from './protocol.ts'

/** The longest reply, in bytes. The list of 50,000 children may exceed the usual 1 MB. */
const MAX_REPLY_LENGTH = 64 * 2 ** 20
/** The pause before a new session, in ms. A server that requires SASL ends each session at once. */
const RENEWAL_DELAY = 1000
/** How long a login may take, in ms. */
const LOGIN_TIMEOUT = 10_000

export interface Login {
  readonly scheme: 'digest' | 'sasl'
  readonly user: string
  readonly password: string
}

export class LiveSession {
  /** The current client. Do not keep it across waits. */
  zk: ZooKeeper
  /** Counts the watch events and the changes of the session. */
  changes = 0
  private readonly options: NodeClientOptions
  private readonly emitter = new EventEmitter().setMaxListeners(0)
  private readonly watches = new WeakSet<Promise<unknown>>()
  /** The sorted children of znodes. An entry is removed when its watch fires. */
  private listings = new Map<string, readonly string[]>()
  private login: Login | null = null
  private problem: string | null = null
  private isClosed = false

  constructor(options: NodeClientOptions) {
    this.options = options
    this.zk = this.connect(null)
    void this.follow(this.zk)
  }

  describe(): SessionUpdate {
    const { connection, session, sessionId, server } = this.zk.state()
    const host = server?.host.includes(':') ? `[${server.host}]` : server?.host
    const mode = connection === 'CONNECTEDREADONLY' ? 'read-only' : 'connected'
    return {
      kind: 'session',
      connectString: String(this.options.servers),
      server: server && `${host}:${server.port}`,
      isSecure: this.options.tls !== undefined,
      status: session === 'CONNECTED' ? mode : 'connecting',
      id: formatId(sessionId),
      user: this.login?.user ?? null,
      problem: session === 'CONNECTED' ? null : this.problem,
    }
  }

  /** The sorted children of a znode. The server is asked again only after they have changed. */
  async children(path: string): Promise<readonly string[]> {
    const { zk, listings } = this
    const known = listings.get(path)
    if (known !== undefined) return known

    const { children, stat, watch } = await zk.getChildren(path, { watch: true })
    const sorted = sortChildren(children, stat.cversion)
    listings.set(path, sorted)

    // Each read needs its own callback: a watch that it shares with another may have fired already.
    void watch.then(() => {
      listings.delete(path)
      this.notify()
    })
    return sorted
  }

  /** Counts a change when this watch fires. Repeated reads share a watch, which counts once. */
  countChange(watch: Promise<unknown>): void {
    if (this.watches.has(watch)) return
    this.watches.add(watch)
    void watch.then(() => this.notify())
  }

  /** Waits until {@link changes} differs from `seen`, but at most `limit` ms. */
  async untilChanged(seen: number, limit: number): Promise<void> {
    if (this.changes !== seen) return
    await once(this.emitter, 'change', { signal: AbortSignal.timeout(limit) }).catch(
      () => undefined,
    )
  }

  /** Starts a new session as this user, or as no user. If that fails, the old session stays. */
  async logIn(login: Login | null): Promise<void> {
    const zk = this.connect(login)
    try {
      // Send a request, because a server refuses credentials only after the handshake.
      await zk.sync('/', { signal: AbortSignal.timeout(LOGIN_TIMEOUT) })
    } catch (error) {
      if (login !== null && !isKeeperError(error, 'NOTREADONLY')) {
        await zk.close()
        throw new RangeError(`The login has failed: ${(error as Error).message}`)
      }
    }
    this.login = login
    await this.replace(zk)
  }

  async close(): Promise<void> {
    this.isClosed = true
    await this.zk.close()
  }

  private connect(login: Login | null): ZooKeeper {
    const { scheme, user = '', password = '' } = login ?? {}
    return createClient({
      ...this.options,
      maxFrameLength: Math.max(MAX_REPLY_LENGTH, this.options.maxFrameLength ?? 0),
      auth: scheme === 'digest' ? [{ scheme, auth: `${user}:${password}` }] : [],
      sasl: scheme === 'sasl' ? { username: user, password } : this.options.sasl,
      log: ({ name, text }) => {
        if (name === 'connection-lost' || name === 'auth-failed') this.problem = text
      },
    })
  }

  private async replace(zk: ZooKeeper): Promise<void> {
    const old = this.zk
    this.zk = zk
    this.listings = new Map()
    void this.follow(zk)
    await Promise.all([old.close(), this.isClosed && zk.close()])
  }

  /** Reports each state of this client, and replaces the client when its session has ended. */
  private async follow(zk: ZooKeeper): Promise<void> {
    for await (const _state of zk.states()) this.notify()
    await setTimeout(RENEWAL_DELAY, undefined, { ref: false })
    if (this.isClosed || this.zk !== zk) return
    if (zk.state().connection === 'AUTH_FAILED') this.login = null
    await this.replace(this.connect(this.login))
  }

  private notify(): void {
    this.changes++
    this.emitter.emit('change')
  }
}

/**
 * Sorts by name, and then the sequential znodes by number: a lock's znodes begin with a random id.
 * Ten digits that exceed the parent's `cversion`, such as a timestamp, are not a sequence number.
 */
function sortChildren(names: readonly string[], cversion: number): string[] {
  const numberOf = (name: string) => {
    const number = Number(/\d{10}$/.exec(name)?.[0] ?? -1)
    return number <= cversion >>> 0 ? number : -1
  }
  return names
    .map((name) => ({ name, number: numberOf(name) }))
    .sort((a, b) => a.number - b.number || ascending(a.name, b.name))
    .map(({ name }) => name)
}
