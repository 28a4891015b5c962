/**
 * The stage on which a real system plays: an ensemble of three servers of this project, a client that looks at what the system writes there, and
 * the system's Java programs. A system's module says what to start, what to break and what must then be true.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Writable } from 'node:stream'
import { createClient, type ZooKeeper } from '../../src/index.ts'
import { Ensemble, type Server } from '../support/servers.ts'

export interface System {
  readonly title: string
  readonly version: string
  /** What it keeps in ZooKeeper, in a few words, for the list. */
  readonly uses: string
  /** What Maven Central has of it: `group:artifact:version`, and `:test-jar` for its tests. */
  readonly artifacts: readonly string[]
  /** About how much it takes, in MB: of the disk for its libraries, and of memory while it runs. */
  readonly disk: number
  readonly memory: number
  /** Whether it starts the servers itself: then the stage has none. */
  readonly startsServers?: boolean
  play(stage: Stage): Promise<void>
}

/** How long a condition may take, in ms: a busy machine takes a minute to start two Java programs. */
const PATIENCE = 120_000

/** A Java program that runs. What it writes to its error output, is in its log, and so is its other output unless the caller wants that. */
export class Program {
  readonly name: string
  readonly logFile: string
  readonly #child: ChildProcess
  readonly #ended: Promise<number>
  #output = ''

  constructor(
    name: string,
    logFile: string,
    args: readonly string[],
    cwd: string,
    keepsOutput: boolean,
  ) {
    this.name = name
    this.logFile = logFile
    const log = openSync(logFile, 'a')
    // In a group of its own: what it starts itself ends with it.
    this.#child = spawn('java', args, {
      cwd,
      detached: true,
      stdio: ['pipe', keepsOutput ? 'pipe' : log, log],
    })
    closeSync(log)
    running.add(this.#child)
    this.#child.stdout?.setEncoding('utf8').on('data', (text) => {
      this.#output += text
    })
    // A program that was killed reads no more.
    this.#child.stdin?.on('error', () => {})
    this.#ended = new Promise((resolve) => {
      this.#child.once('close', (code) => {
        running.delete(this.#child)
        resolve(code ?? -1)
      })
    })
  }

  get input(): Writable {
    return this.#child.stdin as Writable
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null
  }

  /** Whether it ended by itself, and badly. */
  get hasFailed(): boolean {
    return (this.#child.exitCode ?? 0) !== 0
  }

  /** kill -9, and waits until the process is gone. */
  async kill(): Promise<void> {
    killGroup(this.#child)
    await this.#ended
  }

  /** What it printed, once it has ended well. Throws if it ends badly or runs too long. */
  async result(patience = PATIENCE): Promise<string> {
    const late = setTimeout(() => killGroup(this.#child), patience)
    const code = await this.#ended
    clearTimeout(late)
    appendFileSync(this.logFile, this.#output)
    if (code !== 0) throw new Error(`${this.name} ended with code ${code}\n${this.lastWords()}`)
    return this.#output
  }

  lastWords(): string {
    return readFileSync(this.logFile, 'utf8').split('\n').slice(-12).join('\n')
  }
}

/** What has to go with this process, however it ends. */
const running = new Set<ChildProcess>()
process.once('exit', () => {
  for (const child of running) killGroup(child)
})
process.once('SIGINT', () => process.exit(130))

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL')
  } catch {
    // It has just ended.
  }
}

export class Stage implements AsyncDisposable {
  readonly ensemble: Ensemble
  /** For the system's data; it goes with the stage. */
  readonly folder: string
  /** The folder with the system's jars. */
  readonly libraries: string
  /** The folder for what its programs say. */
  readonly logs: string
  readonly #programs: Program[] = []
  #zk: ZooKeeper | undefined

  private constructor(ensemble: Ensemble, libraries: string, logs: string) {
    this.ensemble = ensemble
    this.folder = mkdtempSync(join(tmpdir(), 'zk-systems-'))
    process.once('exit', () => rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 }))
    this.libraries = libraries
    this.logs = logs
    rmSync(logs, { recursive: true, force: true })
    mkdirSync(logs, { recursive: true })
    writeFileSync(join(this.folder, 'log4j.properties'), LOG4J)
  }

  static async start({ startsServers }: System, libraries: string, logs: string): Promise<Stage> {
    return new Stage(
      await (startsServers
        ? Ensemble.prepare([])
        : Ensemble.start(['ours', 'ours', 'ours'], { tickTime: 2000 })),
      libraries,
      logs,
    )
  }

  /** A client that looks at what the system writes in ZooKeeper. */
  get zk(): ZooKeeper {
    this.#zk ??= createClient({ servers: this.ensemble.connectString })
    return this.#zk
  }

  /** One line of the verdict: what was done, how long it took, and what `work` says was seen. */
  async step(done: string, work: () => Promise<string>): Promise<void> {
    const begun = performance.now()
    const seconds = () => `${((performance.now() - begun) / 1000).toFixed(1)} s`.padStart(8)
    try {
      const seen = await work()
      console.log(`✓ ${seconds()}  ${done}: ${seen}`)
    } catch (error) {
      console.log(`✗ ${seconds()}  ${done}`)
      throw error
    }
  }

  /** Starts a Java program with the system's libraries and `heap` MB. `args` begins with options for Java, if there are any, and the main class. */
  java(
    name: string,
    heap: number,
    args: readonly string[],
    { keepsOutput = false, classPath = [] as readonly string[] } = {},
  ): Program {
    const options = [
      `-Xmx${heap}m`,
      // They start sooner on a small machine.
      '-XX:+UseSerialGC',
      '-XX:TieredStopAtLevel=1',
      '-Djava.net.preferIPv4Stack=true',
      `-Dlog4j.configuration=file:${join(this.folder, 'log4j.properties')}`,
      '-Dlog4j2.level=INFO',
      '-cp',
      [...classPath, join(this.libraries, '*')].join(':'),
    ]
    const program = new Program(
      name,
      join(this.logs, `${name}.log`),
      [...options, ...args],
      this.folder,
      keepsOutput,
    )
    this.#programs.push(program)
    return program
  }

  /** Runs one of the system's own tools to its end, and gives back what it printed. */
  async tool(
    name: string,
    args: readonly string[],
    options: { readonly classPath?: readonly string[]; readonly patience?: number } = {},
  ): Promise<string> {
    const program = this.java(name, 256, args, { ...options, keepsOutput: true })
    program.input.end()
    return program.result(options.patience)
  }

  /** Waits until `probe` gives something other than undefined or false. It may throw: a system that has just lost its master refuses a few requests. */
  async until<T>(what: string, probe: () => Promise<T | undefined | false>): Promise<T> {
    const end = performance.now() + PATIENCE
    let refusal: unknown
    while (performance.now() < end) {
      const failed = this.#programs.find(({ hasFailed }) => hasFailed)
      if (failed) throw new Error(`${failed.name} ended by itself\n${failed.lastWords()}`)
      try {
        const found = await probe()
        if (found !== undefined && found !== false) return found
      } catch (error) {
        refusal = error
      }
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
    const words = this.#programs
      .filter(({ isRunning }) => isRunning)
      .map((program) => `--- ${program.name}\n${program.lastWords()}`)
    throw new Error(
      [
        `waited in vain: ${what}`,
        ...(refusal ? [`the last answer: ${refusal}`] : []),
        ...words,
      ].join('\n'),
    )
  }

  /** The data of a znode as text; undefined if there is none. */
  async read(path: string): Promise<string | undefined> {
    const { data } = await this.zk.getData(path)
    return data === null ? undefined : String(data)
  }

  /** Kills the leader of ZooKeeper with -9, and waits until another server leads. */
  async killLeader(): Promise<{ readonly killed: Server; readonly leads: Server }> {
    const killed = await this.ensemble.leader()
    await killed.kill()
    return { killed, leads: await this.ensemble.leader() }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#zk?.close().catch(() => {})
    await Promise.all(
      this.#programs.filter(({ isRunning }) => isRunning).map((program) => program.kill()),
    )
    await this.ensemble[Symbol.asyncDispose]()
  }
}

const LOG4J = `log4j.rootLogger=INFO, log
log4j.appender.log=org.apache.log4j.ConsoleAppender
log4j.appender.log.target=System.err
log4j.appender.log.layout=org.apache.log4j.PatternLayout
log4j.appender.log.layout.ConversionPattern=%d %p %c{1}: %m%n
`
