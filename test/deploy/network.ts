/**
 * Hosts that are Linux namespaces, on a private network that does not reach the real one. Each has
 * its own address, host name, mounts and process ids. Ending a host ends all of its processes.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'

export interface Result {
  readonly code: number | null
  /** Both stdout and stderr. */
  readonly output: string
}

/** A program that runs on a host. */
export class Job {
  output = ''
  readonly ended: Promise<Result>

  constructor(child: ChildProcess) {
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (bytes) => {
        this.output += bytes
      })
    this.ended = once(child, 'close').then(([code]) => ({ code, output: this.output }))
  }

  /** Returns the output, or throws if the program fails. */
  async succeeded(): Promise<string> {
    const { code, output } = await this.ended
    if (code !== 0) throw new Error(`exit code ${code}:\n${output}`)
    return output
  }
}

export class Host {
  readonly name: string
  /** Keeps the namespaces alive until its stdin closes, so a crash of the tests ends it too. */
  private readonly holder: ChildProcess

  private constructor(name: string, holder: ChildProcess) {
    this.name = name
    this.holder = holder
  }

  static async create(name: string): Promise<Host> {
    const namespaces = ['--net', '--uts', '--mount', '--pid', '--fork', '--mount-proc']
    const script = `hostname ${name} && ip link set lo up && echo ready && read line`
    const holder = spawn('unshare', [...namespaces, 'bash', '-c', script])
    const failure = new Job(holder).ended.then(({ output }) => output || 'it has ended')
    const problem = await Promise.race([once(holder.stdout, 'data').then(() => null), failure])
    if (problem !== null) throw new Error(`cannot create the host ${name}: ${problem}`)
    return new Host(name, holder)
  }

  /** The pid of a process on the real machine that is in this host's network. */
  get pid(): number {
    return this.holder.pid as number
  }

  /** The command line that runs a program on this host, as root. */
  enter(...command: string[]): [string, ...string[]] {
    const pids = `--pid=/proc/${this.pid}/ns/pid_for_children`
    return ['nsenter', '--target', `${this.pid}`, '--net', '--uts', '--mount', pids, ...command]
  }

  /** Starts a program as root. */
  start(...command: string[]): Job {
    const [program, ...args] = this.enter(...command)
    return new Job(spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] }))
  }

  /** Runs a script as root, and returns its output. Throws if a command fails. */
  run(script: string): Promise<string> {
    return this.start('bash', '-ec', script).succeeded()
  }

  async end(): Promise<void> {
    const exited = once(this.holder, 'exit')
    this.holder.stdin?.end()
    await exited
  }
}

export class Network {
  readonly folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-deploy-'))
  /** The file that all hosts see as `/etc/hosts`. */
  readonly hostsFile = path.join(this.folder, 'hosts')
  private readonly hosts: Host[] = []
  private hub: Host | undefined

  /** Adds a host that the other hosts can reach by its name. */
  async add(name: string): Promise<Host> {
    this.hub ??= await this.createHub()
    const host = await Host.create(name)
    const n = this.hosts.push(host)
    this.publish(name, name)
    // Only the hub's network is entered, because its own pids do not include the new host.
    const link = `ip link add v${n} master br0 up type veth peer name eth0 netns ${host.pid}`
    await new Job(spawn('nsenter', ['-t', `${this.hub.pid}`, '-n', ...link.split(' ')])).succeeded()
    await host.run(`
      ip addr add 10.77.0.${n}/24 dev eth0; ip link set eth0 up
      mount --bind ${this.hostsFile} /etc/hosts`)
    return host
  }

  /** Makes `alias` resolve to the address of a host. */
  publish(name: string, alias: string): void {
    const n = this.hosts.findIndex((host) => host.name === name) + 1
    fs.appendFileSync(this.hostsFile, `10.77.0.${n} ${alias}\n`)
  }

  async remove(): Promise<void> {
    await Promise.all([...this.hosts, this.hub].map((host) => host?.end()))
    fs.rmSync(this.folder, { recursive: true, force: true })
  }

  private async createHub(): Promise<Host> {
    fs.chmodSync(this.folder, 0o755)
    fs.writeFileSync(this.hostsFile, '127.0.0.1 localhost\n')
    const hub = await Host.create('hub')
    await hub.run('ip link add br0 up type bridge')
    return hub
  }
}

/** Like `until` in `test/support`, but slower, because each attempt starts processes. */
export async function eventually(what: string, check: () => Promise<boolean>): Promise<void> {
  let lastError: unknown = ''
  for (const end = Date.now() + 120_000; Date.now() < end; ) {
    try {
      if (await check()) return
    } catch (error) {
      lastError = error
    }
    await new Promise((resolve) => setTimeout(resolve, 500))
  }
  throw new Error(`timed out waiting until ${what}\n${lastError}`)
}

/** The mode that the server on this host reports to `srvr`, or 'none'. */
export async function modeOf(host: Host): Promise<string> {
  const ask = 'exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && cat <&3'
  const { output } = await host.start('bash', '-c', ask).ended
  return /^Mode: (.*)/m.exec(output)?.[1] ?? 'none'
}

/** Waits until the servers on all these hosts serve, and returns the leader's host. */
export async function leaderAmong(hosts: readonly Host[]): Promise<Host> {
  let modes: string[] = []
  await eventually('all servers serve', async () => {
    modes = await Promise.all(hosts.map(modeOf))
    if (modes.includes('none') || !modes.includes('leader')) throw new Error(`modes: ${modes}`)
    return true
  })
  return hosts[modes.indexOf('leader')] as Host
}
