/**
 * Server processes for the interop suite: Debian's ZooKeeper 3.8.0 (`java`) and ours, in any mix.
 * Each server has its own folder. A test may kill a server and restart it as either kind on the
 * same data. Disposing of the ensemble kills its processes.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { isFree } from '../src/cli/free-ports.ts'
import { javaArguments } from '../src/cli/java-server.ts'
import { root } from './root.ts'
import { tempFolder } from './temp-folder.ts'

export type Kind = 'java' | 'ours'
/** The mode that `srvr` reports; `none` while the server is not serving. */
export type Mode = 'leader' | 'follower' | 'observer' | 'standalone' | 'none'

/** How long a test waits for a condition, in ms: far more than it should ever take. */
const TIMEOUT = 60_000

/** Waits until `probe` returns something other than undefined or false, and returns that. */
export async function until<T>(
  what: string,
  probe: () => Promise<T | undefined | false> | T | undefined | false,
  diagnosis = () => '',
): Promise<T> {
  const end = performance.now() + TIMEOUT
  for (;;) {
    const found = await probe()
    if (found !== undefined && found !== false) return found
    if (performance.now() > end) throw new Error(`timed out waiting for: ${what}\n${diagnosis()}`)
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

/** One server: its folder, ports and, while it runs, its process. */
export class Server {
  readonly sid: number
  readonly folder: string
  readonly clientPort: number
  kind: Kind
  private readonly flags: readonly string[]
  private readonly checkout: string
  private process: ChildProcess | undefined

  constructor(
    sid: number,
    kind: Kind,
    folder: string,
    clientPort: number,
    flags: readonly string[] = [],
    checkout = root,
  ) {
    this.sid = sid
    this.kind = kind
    this.folder = folder
    this.clientPort = clientPort
    this.flags = flags
    this.checkout = checkout
  }

  get address(): string {
    return `127.0.0.1:${this.clientPort}`
  }

  get configFile(): string {
    return join(this.folder, 'zoo.cfg')
  }

  get dataDir(): string {
    return `${this.folder}/data`
  }

  /** Adds lines to zoo.cfg; later ones win. */
  configure(settings: Readonly<Record<string, string | number>>): void {
    const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`)
    appendFileSync(this.configFile, lines.join(''))
  }

  get running(): boolean {
    return this.process !== undefined
  }

  /** The resident set size of the process, in MiB. */
  get memory(): number {
    const status = readFileSync(`/proc/${this.process?.pid}/status`, 'utf8')
    return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]) / 1024
  }

  /** The CPU time of the process and its exited children, in ms; 0 if it is not running. */
  get processorTime(): number {
    if (!this.process) return 0
    const stat = readFileSync(`/proc/${this.process.pid}/stat`, 'utf8')
    // The program's name, in parentheses, may contain spaces. Linux counts in ticks of 10 ms.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    return fields.slice(11, 15).reduce((sum, ticks) => sum + 10 * Number(ticks), 0)
  }

  /** Starts the process, as another kind if one is given. Does not wait until it serves. */
  start(kind: Kind = this.kind): void {
    if (this.process) throw new Error(`server ${this.sid} is running`)
    this.kind = kind

    const [program, ...args] = commandOf(kind, this.configFile, this.flags, this.checkout)
    const env = { ...process.env, JVMFLAGS: this.flags.join(' ') }
    const log = openSync(join(this.folder, 'out.log'), 'a')
    const child = spawn(program, args, {
      cwd: kind === 'ours' ? this.checkout : this.folder,
      env,
      stdio: ['ignore', log, log],
    })
    closeSync(log)

    child.once('exit', () => {
      running.delete(child)
      if (this.process === child) this.process = undefined
    })
    running.add(child)
    this.process = child
  }

  /** Sends a signal to the process, and waits until it has exited. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const child = this.process
    if (!child) return
    const gone = new Promise((resolve) => child.once('exit', resolve))
    child.kill(signal)
    await gone
  }

  /** Suspends the process. Its connections stay open, but it does not respond. */
  pause(): void {
    this.process?.kill('SIGSTOP')
  }

  resume(): void {
    this.process?.kill('SIGCONT')
  }

  /** The response to a four-letter word; '' if there is none. */
  async fourLetterWord(word: string): Promise<string> {
    return new Promise((resolve) => {
      let answer = ''
      const socket = connect(this.clientPort, '127.0.0.1', () => socket.write(word))
      socket.setEncoding('utf8').setTimeout(5000, () => socket.destroy())
      socket.on('data', (text) => {
        answer += text
      })
      socket.on('error', () => {})
      socket.on('close', () => resolve(answer))
    })
  }

  async mode(): Promise<Mode> {
    return (/^Mode: (\w+)/m.exec(await this.fourLetterWord('srvr'))?.[1] ?? 'none') as Mode
  }

  /** The end of what the process printed. */
  log(lines = 30): string {
    return readFileSync(join(this.folder, 'out.log'), 'utf8').split('\n').slice(-lines).join('\n')
  }
}

export interface EnsembleOptions {
  readonly tickTime?: number
  /** More lines of zoo.cfg, for every server. */
  readonly extra?: Readonly<Record<string, string | number | boolean>>
  /** System properties that have no place in zoo.cfg: `-Dname=value`. */
  readonly properties?: Readonly<Record<string, string>>
  /** How large the heap of a Java server may grow, in MB, when the usual 256 are not enough. */
  readonly heap?: number
  /** The checkout that runs the servers of kind `ours`. The default is this one. */
  readonly checkout?: string
}

/** An ensemble of server processes. A single server is standalone. */
export class Ensemble implements AsyncDisposable {
  readonly servers: readonly Server[]
  private readonly folder: string

  private constructor(folder: string, servers: readonly Server[]) {
    this.folder = folder
    this.servers = servers
  }

  /** Writes the folders and configurations of one server per kind; starts nothing. */
  static async prepare(
    kinds: readonly Kind[],
    { tickTime = 1000, extra = {}, properties = {}, heap, checkout = root }: EnsembleOptions = {},
  ): Promise<Ensemble> {
    const flags = [
      ...(heap === undefined ? [] : [`-Xmx${heap}m`]),
      ...Object.entries(properties).map(([name, value]) => `-D${name}=${value}`),
    ]
    const folder = tempFolder('zk-interop-')
    folders.add(folder)

    const ports = await freePorts(kinds.length * 3)
    const port = (index: number, which: number) => ports[index * 3 + which]!
    const members =
      kinds.length > 1
        ? kinds.map((_, i) => [`server.${i + 1}`, `127.0.0.1:${port(i, 1)}:${port(i, 2)}`])
        : []
    const servers = kinds.map(
      (kind, i) => new Server(i + 1, kind, `${folder}/${i + 1}`, port(i, 0), flags, checkout),
    )

    for (const server of servers) {
      mkdirSync(server.dataDir, { recursive: true })
      writeFileSync(join(server.dataDir, 'myid'), `${server.sid}\n`)

      const settings = {
        tickTime,
        initLimit: 10,
        syncLimit: 5,
        dataDir: server.dataDir,
        clientPort: server.clientPort,
        clientPortAddress: '127.0.0.1',
        maxClientCnxns: 0,
        '4lw.commands.whitelist': '*',
        'admin.enableServer': false,
        ...extra,
        ...Object.fromEntries(members),
      }
      writeFileSync(
        server.configFile,
        Object.entries(settings)
          .map(([key, value]) => `${key}=${value}\n`)
          .join(''),
      )
    }

    return new Ensemble(folder, servers)
  }

  /** Prepares and starts, and waits until every server serves. */
  static async start(kinds: readonly Kind[], options: EnsembleOptions = {}): Promise<Ensemble> {
    const ensemble = await Ensemble.prepare(kinds, options)
    try {
      for (const server of ensemble.servers) server.start()
      await ensemble.serving()
    } catch (error) {
      await ensemble[Symbol.asyncDispose]()
      throw error
    }
    return ensemble
  }

  /** `host:port,host:port…` of all servers. */
  get connectString(): string {
    return this.servers.map((server) => server.address).join(',')
  }

  /** Server number `sid`, counted from 1. */
  server(sid: number): Server {
    const server = this.servers[sid - 1]
    if (!server) throw new Error(`there is no server ${sid}`)
    return server
  }

  /** Waits until all running servers serve, and one of them is the leader or standalone. */
  async serving(): Promise<void> {
    const up = this.servers.filter((server) => server.running)
    await until(
      `servers ${up.map((server) => `${server.sid} (${server.kind})`).join(', ')} serve`,
      async () => {
        const modes = await Promise.all(up.map((server) => server.mode()))
        return (
          !modes.includes('none') &&
          modes.filter((mode) => mode === 'leader' || mode === 'standalone').length === 1
        )
      },
      () =>
        up
          .map(
            (server) =>
              `--- server ${server.sid} (${server.kind}), running: ${server.running}\n` +
              server.log(),
          )
          .join('\n'),
    )
  }

  /** Waits until there is a leader. */
  async leader(): Promise<Server> {
    return until('one server leads', async () => {
      const modes = await Promise.all(
        this.servers.map((server) => (server.running ? server.mode() : 'none')),
      )
      return this.servers[modes.indexOf('leader')]
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()))
    rmSync(this.folder, { recursive: true, force: true })
    folders.delete(this.folder)
  }
}

/** Cleaned up however the test process ends. After a timeout, Vitest ends it with SIGTERM. */
const running = new Set<ChildProcess>()
const folders = new Set<string>()
process.once('SIGTERM', () => process.exit(143))
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL')
  for (const folder of folders) rmSync(folder, { recursive: true, force: true })
})

function commandOf(
  kind: Kind,
  configFile: string,
  flags: readonly string[],
  checkout: string,
): [string, ...string[]] {
  if (kind === 'ours')
    return [process.execPath, join(checkout, 'bin/zk-server.js'), 'start-foreground', configFile]
  return ['java', ...javaArguments(configFile, flags)]
}

const PORTS_PER_WORKER = 700
/** Each worker has its own range, or one could find free the port that another is about to take. */
const FIRST_PORT = 27_000 + (Number(process.env['VITEST_POOL_ID'] ?? 0) % 8) * PORTS_PER_WORKER
let nextPort = Math.floor(Math.random() * PORTS_PER_WORKER)

/**
 * A free port of 127.0.0.1, different from those of recent calls. It is below the range that the
 * system uses for outgoing connections, so it stays free until the test listens on it.
 */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < PORTS_PER_WORKER; tries++) {
    const port = FIRST_PORT + (nextPort++ % PORTS_PER_WORKER)
    if (await isFree('127.0.0.1', port)) return port
  }
  throw new Error(`all ${PORTS_PER_WORKER} ports from ${FIRST_PORT} up are taken`)
}

export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) ports.push(await freePort())
  return ports
}
