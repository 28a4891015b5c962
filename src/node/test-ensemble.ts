/**
 * Ensembles for the tests of programs that use ZooKeeper. The servers run in this process, on real
 * ports and in temporary folders. A test can stop, kill and partition them.
 */
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { expectArgument } from '../client/index.ts'
import { createPeer, type Peer, type ServerMode } from '../peer/index.ts'
import { gatherFacts } from './admin/process-info.ts'
import type { ServerConfiguration } from './config/load.ts'
import { type Settings, warningsAbout, writeConfiguration } from './config/test-configuration.ts'
import { NodeDisk } from './disk/disk.ts'
import { NodeHost, type ServerMachine } from './host.ts'
import { hostOptions } from './host-options.ts'
import { lineLog } from './log.ts'
import { TestProxy } from './test-proxy.ts'

export { TestProxy }

/** The options of {@link startEnsemble}. */
export interface TestEnsembleOptions {
  /** The number of voting servers (default 3). 1 starts a standalone server. */
  readonly servers?: number
  /** The number of observers (default 0). */
  readonly observers?: number
  /**
   * The length of a tick in ms (default 200). A partitioned server is dropped after 5 ticks. A
   * session timeout may be between 2 ticks and 60 s.
   */
  readonly tickTime?: number
  /** The client ports, one for each server. The default is free ports. */
  readonly ports?: readonly number[]
  /**
   * Settings for every server, by their names in `zoo.cfg`: `{ maxClientCnxns: 10 }`. Java's system
   * properties work too: `{ 'jute.maxbuffer': 4096 }`. Settings of the AdminServer, of metrics and
   * of autopurge have no effect here.
   */
  readonly settings?: Settings
  /** Receives the log lines of all servers. */
  readonly log?: (line: string) => void
}

const HOST = '127.0.0.1'

/** One run of a server, from its start to its end. */
interface Run {
  readonly peer: Peer
  readonly host: NodeHost
  readonly ended: Promise<void>
  /** Resolves `ended`. */
  readonly end: () => void
  /** Whether the client port is open. Before that, another program may answer there. */
  isOpen: boolean
  /** Why the server has stopped by itself, or null. */
  failure: string | null
  wasKilled: boolean
}

/** One server of a {@link TestEnsemble}. */
export class TestServer {
  readonly id: number
  /** `host:port` for clients. */
  readonly address: string
  readonly #configuration: ServerConfiguration
  readonly #changed: () => void
  readonly #log: (line: string) => void
  #run: Run | null = null

  /**
   * @param changed is called whenever the server's state may have changed
   * @internal
   */
  constructor(
    configuration: ServerConfiguration,
    changed: () => void,
    log: (line: string) => void,
  ) {
    this.id = Number(configuration.peer.myid)
    this.address = `${HOST}:${configuration.peer.clientPort}`
    this.#configuration = configuration
    this.#changed = changed
    this.#log = log
  }

  /** True from `start` until the server has stopped. */
  get isRunning(): boolean {
    return this.#run !== null && this.#run.failure === null
  }

  /**
   * Why the server has stopped by itself, for example because its port is taken. Otherwise null.
   */
  get failure(): string | null {
    return this.#run?.failure ?? null
  }

  /** The server's role, such as `leader` or `follower`. Null while it does not serve. */
  get mode(): ServerMode | null {
    return this.isRunning && this.#run?.isOpen ? this.#run.peer.describe().mode : null
  }

  /** Whether the server knows this session; false while it does not run. */
  knowsSession(sessionId: bigint): boolean {
    return this.#run?.peer.database.sessions.has(sessionId) ?? false
  }

  /** Ends a session. */
  terminateSession(sessionId: bigint): void {
    this.#run?.host.administer({ kind: 'terminateSession', sessionId })
  }

  /** Starts the server again, with its previous data. Does nothing if it is running. */
  start(): void {
    if (this.isRunning) return

    const configuration = this.#configuration
    const folder = path.join(configuration.dataDir, 'version-2')
    fs.mkdirSync(folder, { recursive: true })
    const peer = createPeer(configuration.peer)
    peer.observer = this.#changed
    const disk = new NodeDisk({ log: folder, snap: folder }, configuration.peer.forceSync)

    let end: () => void = () => undefined
    const ended = new Promise<void>((resolve) => {
      end = resolve
    })
    const log = lineLog(String(this.id), this.#log)
    const onExit = (code: number, message: string) => {
      log(code === 0 ? 'info' : 'error', message)
      if (code !== 0) run.failure = message
      // After a failure, neither `stop` nor `kill` may come to close the files.
      void host.release()
      end()
      this.#changed()
    }

    const host = new NodeHost(this.#watched(peer), {
      disk,
      log,
      onExit,
      ...hostOptions(configuration, peer, (now) => gatherFacts(configuration, folder, folder, now)),
    })
    const run: Run = { peer, host, ended, end, isOpen: false, failure: null, wasKilled: false }
    this.#run = run
    host.start()
  }

  /** Wraps the machine to notice when its client port opens. */
  #watched(peer: Peer): ServerMachine {
    return {
      step: (event, now) => {
        if (event.kind === 'listening' && event.port === 'client' && this.#run !== null) {
          this.#run.isOpen = true
          this.#changed()
        }
        return peer.step(event, now)
      },
    }
  }

  /**
   * Stops the server as an operator would. Resolves when the server has ended, also if it is killed
   * meanwhile.
   */
  async stop(): Promise<void> {
    const run = this.#run
    if (run === null) return
    run.host.stop()
    await run.ended
    await run.host.release()
    this.#forget(run)
  }

  /**
   * Ends the server without warning, like `kill -9`: its connections break, and what it had not
   * written is lost.
   */
  async kill(): Promise<void> {
    const run = this.#run
    if (run === null) return
    run.wasKilled = true
    await run.host.kill()
    run.end()
    this.#forget(run)
  }

  /** Stops the server cleanly and starts it again, unless it is killed meanwhile. */
  async restart(): Promise<void> {
    const run = this.#run
    await this.stop()
    if (!run?.wasKilled) this.start()
  }

  /** Cuts the server off from the other servers until {@link heal}. Clients still reach it. */
  partition(): void {
    this.#run?.host.setPartitioned(true)
  }

  /** Ends a partition. */
  heal(): void {
    this.#run?.host.setPartitioned(false)
  }

  /** The server may have been started again by now. */
  #forget(run: Run): void {
    if (this.#run === run) this.#run = null
    this.#changed()
  }
}

/** The servers that {@link startEnsemble} has started. */
export class TestEnsemble implements AsyncDisposable {
  readonly servers: readonly TestServer[]
  readonly #folder: string
  readonly #proxies: TestProxy[] = []
  readonly #waiting = new Set<() => void>()
  #isCheckScheduled = false

  /**
   * Prepares the servers, without starting them.
   * @internal
   */
  constructor(
    folder: string,
    configurations: readonly ServerConfiguration[],
    log: (line: string) => void,
  ) {
    this.#folder = folder
    this.servers = configurations.map(
      (one) => new TestServer(one, () => this.#scheduleCheck(), log),
    )
  }

  /** The `servers` for `createClient`. */
  get connectString(): string {
    return this.servers.map(({ address }) => address).join(',')
  }

  /** The server with this id, counted from 1. Throws a RangeError for an unknown id. */
  server(id: number): TestServer {
    const server = this.servers.find((candidate) => candidate.id === id)
    if (server === undefined) {
      throw new RangeError(
        `there is no server ${id}: the servers are numbered from 1 to ${this.servers.length}`,
      )
    }
    return server
  }

  /**
   * Waits until every running server serves clients, and returns the leader. Rejects if a server
   * has stopped by itself.
   */
  serving(): Promise<TestServer> {
    return this.#until(() => {
      for (const { id, failure } of this.servers)
        if (failure !== null) throw new Error(`server ${id} has ended: ${failure}`)
      const running = this.servers.filter(({ isRunning }) => isRunning)
      const leaders = running.filter(leads)
      return running.every(({ mode }) => mode !== null) && leaders.length === 1
        ? leaders[0]
        : undefined
    })
  }

  /**
   * Resolves with the leader, as soon as there is one. After `await leader.kill()`, this waits for
   * the new leader.
   */
  leader(): Promise<TestServer> {
    return this.#until(() => this.servers.find(leads))
  }

  /**
   * Ends a session as if its client had been silent for too long. Resolves when every serving
   * server has applied that.
   */
  async expireSession(sessionId: bigint): Promise<void> {
    expectArgument(
      typeof sessionId === 'bigint',
      'sessionId',
      "the bigint of the client's state().sessionId",
      sessionId,
    )
    const leader = await this.leader()
    leader.terminateSession(sessionId)
    await this.#until(
      () =>
        !this.servers.some((server) => server.mode !== null && server.knowsSession(sessionId)) ||
        undefined,
    )
  }

  /**
   * Opens a separate route to the servers, on which you can cut off one client.
   *
   *     const proxy = await ensemble.createProxy()
   *     const zk = createClient({ servers: proxy.connectString })
   *     proxy.partition()
   */
  async createProxy(): Promise<TestProxy> {
    const proxy = await TestProxy.open(
      this.servers.map(({ address }) => Number(address.split(':')[1])),
    )
    this.#proxies.push(proxy)
    return proxy
  }

  /** Ends all servers and removes their folders. */
  async close(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()))
    await Promise.all(this.#proxies.map((proxy) => proxy.close()))
    fs.rmSync(this.#folder, { recursive: true, force: true })
  }

  /** The same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Calls `probe` after every change, until it returns a value or throws. */
  #until<T>(probe: () => T | undefined): Promise<T> {
    return new Promise((resolve, reject) => {
      const check = () => {
        try {
          const found = probe()
          if (found === undefined) return
          resolve(found)
        } catch (error) {
          reject(error)
        }
        this.#waiting.delete(check)
      }
      this.#waiting.add(check)
      check()
    })
  }

  /** Changes happen inside a server's step, so the probes run after the step. */
  #scheduleCheck(): void {
    if (this.#isCheckScheduled || this.#waiting.size === 0) return
    this.#isCheckScheduled = true
    setImmediate(() => {
      this.#isCheckScheduled = false
      for (const check of [...this.#waiting]) check()
    })
  }
}

/**
 * Starts an ensemble on free ports of this machine, with its data in a temporary folder. Resolves
 * when all servers serve. {@link TestEnsemble.close} stops them and deletes the data. If a server
 * cannot start, for example because one of the `ports` is taken, the call rejects and leaves
 * nothing running.
 *
 *     const ensemble = await startEnsemble({ servers: 3 })
 *     const zk = createClient({ servers: ensemble.connectString })
 */
export async function startEnsemble(options: TestEnsembleOptions = {}): Promise<TestEnsemble> {
  expectArgument(
    typeof options === 'object' && options !== null,
    'options',
    'an object such as { servers: 3 }',
    options,
  )
  const {
    servers = 3,
    observers = 0,
    tickTime = 200,
    ports: chosen,
    settings = {},
    log = () => undefined,
  } = options

  for (const [name, value] of Object.entries({ servers, observers }))
    expectArgument(Number.isInteger(value), name, 'a whole number', value)
  expectArgument(
    typeof tickTime === 'number' && tickTime > 0,
    'tickTime',
    'a number of milliseconds',
    tickTime,
  )
  const isObject = typeof settings === 'object' && settings !== null
  expectArgument(isObject, 'settings', 'an object such as { maxClientCnxns: 10 }', settings)

  if (servers < 1 || servers + observers > 9)
    throw new RangeError('an ensemble has from 1 to 9 servers')
  if (servers === 1 && observers > 0)
    throw new RangeError('observers need an ensemble of at least two voters')
  const size = servers + observers
  if (chosen !== undefined && chosen.length !== size)
    throw new RangeError(`${size} servers need as many ports, not ${chosen.length}`)

  const ports = await freePorts(size * 3)
  const port = (index: number, which: number) =>
    (which === 0 ? chosen?.[index] : undefined) ?? ports[index * 3 + which]!
  const members = Array.from({ length: size === 1 ? 0 : size }, (_, i) => {
    const role = i < servers ? 'participant' : 'observer'
    return [`server.${i + 1}`, `${HOST}:${port(i, 1)}:${port(i, 2)}:${role};${HOST}:${port(i, 0)}`]
  })

  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-ensemble-'))
  const configure = (i: number) => {
    const own = {
      clientPort: port(i, 0),
      clientPortAddress: HOST,
      peerType: i < servers ? 'participant' : 'observer',
    }
    const all = { ...DEFAULTS, tickTime, ...settings, ...own, ...Object.fromEntries(members) }
    return writeConfiguration(path.join(folder, String(i + 1)), i + 1, all)
  }

  let configurations: ServerConfiguration[]
  try {
    configurations = Array.from({ length: size }, (_, i) => configure(i))
  } catch (error) {
    fs.rmSync(folder, { recursive: true, force: true })
    throw error
  }

  // A misspelled setting is only a warning, and most tests read no log.
  for (const warning of warningsAbout(settings, configurations[0]!)) process.emitWarning(warning)

  const ensemble = new TestEnsemble(folder, configurations, log)
  for (const server of ensemble.servers) server.start()
  try {
    await ensemble.serving()
  } catch (error) {
    await ensemble.close()
    throw error
  }
  return ensemble
}

/** There is no fsync: a test kills servers, but not the machine. */
const DEFAULTS: Settings = {
  initLimit: 10,
  syncLimit: 5,
  maxSessionTimeout: 60_000,
  maxClientCnxns: 0,
  forceSync: 'no',
  preAllocSize: 64,
  extendedTypesEnabled: true,
  '4lw.commands.whitelist': '*',
}

function leads({ mode }: TestServer): boolean {
  return mode === 'leader' || mode === 'standalone'
}

/** Opens all ports at the same time, so that the kernel hands out none twice. */
async function freePorts(count: number): Promise<number[]> {
  const probes = await Promise.all(
    Array.from({ length: count }, () => {
      const probe = net.createServer()
      return new Promise<net.Server>((resolve, reject) => {
        probe.once('error', reject)
        probe.listen(0, HOST, () => resolve(probe))
      })
    }),
  )
  const ports = probes.map((probe) => (probe.address() as net.AddressInfo).port)
  await Promise.all(probes.map((probe) => new Promise((resolve) => probe.close(resolve))))
  return ports
}
