/** A TCP proxy in front of a test ensemble, which can cut off the clients that use it. */
import { once } from 'node:events'
import net from 'node:net'

const HOST = '127.0.0.1'

/**
 * A separate route to the servers of an ensemble. Connect a client to {@link connectString}, and
 * call {@link partition} to cut off that client while all others keep working. The client may be in
 * another process, or in another language.
 */
export class TestProxy implements AsyncDisposable {
  readonly #listeners: net.Server[] = []
  readonly #sockets = new Set<net.Socket>()
  /** During a partition, the deliveries that wait for its end. Otherwise null. */
  #delayed: (() => void)[] | null = null

  private constructor() {}

  /** Opens one free port for each of these ports of 127.0.0.1. */
  static async open(ports: readonly number[]): Promise<TestProxy> {
    const proxy = new TestProxy()
    for (const port of ports) {
      const listener = net.createServer((client) => proxy.#accept(client, port))
      await once(listener.listen(0, HOST), 'listening')
      proxy.#listeners.push(listener)
    }
    return proxy
  }

  /** The `servers` of a client that connects through this proxy. */
  get connectString(): string {
    const portOf = (listener: net.Server) => (listener.address() as net.AddressInfo).port
    return this.#listeners.map((listener) => `${HOST}:${portOf(listener)}`).join(',')
  }

  /**
   * Stops all traffic in both directions, like a broken network. No connection is closed, so the
   * client and the servers notice only the silence.
   */
  partition(): void {
    this.#delayed ??= []
  }

  /** Ends the partition. As with TCP, the bytes that were sent meanwhile arrive now. */
  heal(): void {
    const delayed = this.#delayed ?? []
    this.#delayed = null
    for (const deliver of delayed) deliver()
  }

  /** Closes the ports and all connections. Closing the ensemble does this too. */
  async close(): Promise<void> {
    const closing = this.#listeners.map((listener) => new Promise((done) => listener.close(done)))
    for (const socket of this.#sockets) socket.destroy()
    await Promise.all(closing)
  }

  /** The same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #accept(client: net.Socket, port: number): void {
    this.#track(client)
    // On a broken network this connection would not exist, so its handshake must never arrive.
    if (this.#delayed !== null) return void this.#delayed.push(() => client.destroy())
    const server = this.#track(net.connect(port, HOST))
    this.#forward(client, server)
    this.#forward(server, client)
  }

  #forward(from: net.Socket, to: net.Socket): void {
    const deliver = (action: () => void) => (this.#delayed ? this.#delayed.push(action) : action())
    from.on('data', (bytes) => deliver(() => to.write(bytes)))
    from.on('close', () => deliver(() => to.end()))
  }

  #track(socket: net.Socket): net.Socket {
    this.#sockets.add(socket)
    socket.on('close', () => this.#sockets.delete(socket))
    // `close` follows every error.
    return socket.on('error', () => undefined).setNoDelay(true)
  }
}
