/** Runs an ensemble on this machine, with one process and one folder for each server. */
import { type ChildProcess, spawn } from 'node:child_process'
import fs from 'node:fs'
import type net from 'node:net'
import path from 'node:path'
import { FolderInUse, lockFolder, propertyPath } from '../node/index.ts'
import { exitReason } from './exit-reason.ts'
import { freePorts, holdPort } from './free-ports.ts'
import { javaChild } from './java-server.ts'
import { serverArguments } from './server-command.ts'
import { type Swap, swapEnvironment } from './swap.ts'

const HOST = '127.0.0.1'
/** To reserve a client port, an ensemble listens on that port plus this offset. */
const RESERVATION_OFFSET = 2707
/** How long a server may take to stop before it is killed, in ms. */
const STOP_TIMEOUT = 5_000

export interface EnsembleOptions {
  readonly participants: number
  readonly observers: number
  /** Holds the folders `server.1`, `server.2` …; kept between runs. */
  readonly folder: string
  /** The first client port to try. */
  readonly port: number
  /** Delete the data of earlier runs. */
  readonly fresh: boolean
  /** A learner's files that replace files of `src/`. */
  readonly swaps?: readonly Swap[]
  /** The servers that are Apache ZooKeeper in Java. */
  readonly java?: ReadonlySet<number>
  /**
   * Node's arguments for each server that runs another program. The path of zoo.cfg is appended.
   */
  readonly programs?: ReadonlyMap<number, readonly string[]>
}

/** The state of a server's process. `failed` means that it exited without being asked to. */
export type Condition = 'running' | 'paused' | 'killed' | 'stopped' | 'failed'

export interface Member {
  readonly sid: number
  readonly observer: boolean
  /** Apache ZooKeeper in Java, not a server of this project. */
  readonly isJava: boolean
  /** Node's arguments, if it runs another program than `zk-server`. */
  readonly program?: readonly string[] | undefined
  readonly clientPort: number
  readonly quorumPort: number
  readonly electionPort: number
  readonly adminPort: number
  readonly folder: string
  readonly configuration: string
  readonly log: string
  condition: Condition
  process: ChildProcess | null
  /** Why it last exited without being asked to, in a few lines. */
  failure: readonly string[]
}

export class LocalCluster {
  readonly members: readonly Member[]
  readonly folder: string
  /** Client ports that were skipped because another program listens on them. */
  readonly takenPorts: readonly number[]
  private readonly claims: readonly net.Server[]
  private readonly unlock: () => void
  private readonly swaps: readonly Swap[]

  private constructor(
    members: readonly Member[],
    claims: readonly net.Server[],
    takenPorts: readonly number[],
    folder: string,
    unlock: () => void,
    swaps: readonly Swap[],
  ) {
    this.members = members
    this.claims = claims
    this.takenPorts = takenPorts
    this.folder = folder
    this.unlock = unlock
    this.swaps = swaps
  }

  /**
   * Finds free ports and writes a zoo.cfg and a myid for every server. Throws {@link FolderInUse}.
   */
  static async prepare({
    participants,
    observers,
    folder,
    port,
    fresh,
    swaps = [],
    java = new Set(),
    programs,
  }: EnsembleOptions): Promise<LocalCluster> {
    fs.mkdirSync(folder, { recursive: true })
    // Each server locks its own folder too, but by then we would have overwritten its zoo.cfg.
    const unlock = await lockFolder(folder).catch((error: unknown) => {
      if (!(error instanceof FolderInUse)) throw error
      throw new FolderInUse(
        `${folder} is in use by another npm start: quit that one, or choose a folder with --data`,
      )
    })

    const size = participants + observers
    const used = new Set<number>()
    const { clientPorts, claims } = await claimClientPorts(port, size, used)
    const takenPorts = gaps(port, clientPorts)

    // A follower does not listen on its quorum port, so that port looks free. Deriving all ports
    // from the reserved client port keeps two ensembles on one machine apart.
    const beside = async (distance: number) => {
      const ports: number[] = []
      for (const clientPort of clientPorts)
        ports.push(...(await freePorts(HOST, clientPort + distance, 1, used)))
      return ports
    }
    const quorumPorts = await beside(707)
    const electionPorts = await beside(1707)
    const adminPorts = await beside(5899)

    const members = Array.from({ length: size }, (_, i): Member => {
      const home = path.join(folder, `server.${i + 1}`)
      return {
        sid: i + 1,
        observer: i >= participants,
        isJava: java.has(i + 1),
        program: programs?.get(i + 1),
        clientPort: clientPorts[i]!,
        quorumPort: quorumPorts[i]!,
        electionPort: electionPorts[i]!,
        adminPort: adminPorts[i]!,
        folder: home,
        configuration: path.join(home, 'zoo.cfg'),
        log: path.join(home, 'server.log'),
        condition: 'stopped',
        process: null,
        failure: [],
      }
    })

    for (const member of members) {
      if (fresh) fs.rmSync(member.folder, { recursive: true, force: true })
      writeFiles(member, members)
    }
    return new LocalCluster(members, claims, takenPorts, folder, unlock, swaps)
  }

  get connectString(): string {
    return this.members.map(({ clientPort }) => `${HOST}:${clientPort}`).join(',')
  }

  startAll(): void {
    for (const member of this.members) this.start(member)
  }

  /**
   * Starts a server, unless it is running. The server ends with this process: ours notice that the
   * `ipc` channel closes, and the kernel kills a Java server.
   */
  start(member: Member): void {
    if (member.process !== null) return

    const log = fs.openSync(member.log, 'a')
    const logStart = fs.fstatSync(log).size
    const env = { ...process.env, ...swapEnvironment(this.swaps, member.sid) }
    const nodeArguments = member.program?.concat(member.configuration)
    const [program, ...args] = member.isJava
      ? javaChild(member.configuration)
      : [process.execPath, ...(nodeArguments ?? serverArguments(member.configuration))]
    const child = spawn(program, args, {
      detached: true,
      windowsHide: true,
      stdio: ['ignore', log, log, ...(member.isJava ? [] : ['ipc' as const])],
      env,
    })
    fs.closeSync(log)

    member.process = child
    member.condition = 'running'
    child.once('exit', (code, signal) => {
      member.process = null
      if (member.condition !== 'running' && member.condition !== 'paused') return
      member.condition = 'failed'
      const reason = exitReason(tailOf(member.log, logStart))
      member.failure =
        signal === null && reason.length > 0
          ? reason
          : [...reason, `exit status: ${signal ?? code}`]
    })
  }

  /** Like `kill -9`, which looks like a crash to the others. Returns false if it is not running. */
  kill(member: Member): boolean {
    if (member.process === null) return false
    member.condition = 'killed'
    return member.process.kill('SIGKILL')
  }

  /** Suspends the process, so that it just falls silent. Returns false if it is not running. */
  pause(member: Member): boolean {
    if (member.condition !== 'running' || member.process === null) return false
    member.condition = 'paused'
    return member.process.kill('SIGSTOP')
  }

  /** Returns false if the server is not paused. */
  resume(member: Member): boolean {
    if (member.condition !== 'paused' || member.process === null) return false
    member.condition = 'running'
    return member.process.kill('SIGCONT')
  }

  /** Stops the server gracefully if it is running, and starts it again. */
  async restart(member: Member): Promise<void> {
    await this.stop(member)
    this.start(member)
  }

  /** Stops a server gracefully, and kills it if that takes too long. */
  async stop(member: Member): Promise<void> {
    const child = member.process
    if (child === null) return
    const ended = new Promise((resolve) => child.once('exit', resolve))
    if (member.condition === 'paused') child.kill('SIGCONT')
    member.condition = 'stopped'
    // Closing the channel asks our servers to stop on every system. On Windows, SIGTERM would kill.
    if (child.connected) child.disconnect()
    else child.kill('SIGTERM')
    const killing = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT)
    await ended
    clearTimeout(killing)
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.members.map((member) => this.stop(member)))
    for (const claim of this.claims) claim.close()
    this.unlock()
  }
}

/** Reserves `count` free ports from `first` up. */
async function claimClientPorts(
  first: number,
  count: number,
  used: Set<number>,
): Promise<{ clientPorts: number[]; claims: net.Server[] }> {
  const clientPorts: number[] = []
  const claims: net.Server[] = []
  while (clientPorts.length < count) {
    const [port] = (await freePorts(HOST, (clientPorts.at(-1) ?? first - 1) + 1, 1, used)) as [
      number,
    ]
    const claim = await holdPort(HOST, port + RESERVATION_OFFSET)
    if (claim === null) continue
    clientPorts.push(port)
    claims.push(claim)
  }
  return { clientPorts, claims }
}

/** The numbers from `first` up that `ascending` skips. */
function gaps(first: number, ascending: readonly number[]): number[] {
  const last = ascending.at(-1) ?? first
  return Array.from({ length: last - first }, (_, i) => first + i).filter(
    (number) => !ascending.includes(number),
  )
}

/** The end of a log, but nothing before the offset `start`; '' if the log has been deleted. */
function tailOf(log: string, start: number): string {
  if (!fs.existsSync(log)) return ''
  const handle = fs.openSync(log, 'r')
  const bytes = Buffer.alloc(64 * 1024)
  const position = Math.max(start, fs.fstatSync(handle).size - bytes.length)
  const length = fs.readSync(handle, bytes, 0, bytes.length, position)
  fs.closeSync(handle)
  return bytes.toString('utf8', 0, length)
}

function writeFiles(member: Member, members: readonly Member[]): void {
  const data = path.join(member.folder, 'data')
  fs.mkdirSync(data, { recursive: true })
  fs.writeFileSync(path.join(data, 'myid'), `${member.sid}\n`)

  // A server of "Build your own ZooKeeper" stops when its leader sends it a TTL znode.
  const hasLearnersServer = members.some(({ program }) => program !== undefined)
  const lines = [
    'tickTime=2000',
    'initLimit=10',
    'syncLimit=5',
    `dataDir=${propertyPath(data)}`,
    `clientPort=${member.clientPort}`,
    `clientPortAddress=${HOST}`,
    ...(hasLearnersServer ? [] : ['extendedTypesEnabled=true']),
    '4lw.commands.whitelist=*',
    `admin.serverAddress=${HOST}`,
    `admin.serverPort=${member.adminPort}`,
    ...members.map(
      ({ sid, observer, quorumPort, electionPort }) =>
        `server.${sid}=${HOST}:${quorumPort}:${electionPort}${observer ? ':observer' : ''}`,
    ),
  ]
  fs.writeFileSync(member.configuration, `${lines.join('\n')}\n`)
}
