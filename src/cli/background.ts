/** Starts servers in the background, and finds them again by their pid files. */
import { execFileSync, spawn } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { dataDirOf, withJavaEnv } from '../node/index.ts'
import { serverArguments } from './server-command.ts'

/** A server counts as started once it has survived this long after its first output, in ms. */
const MIN_UPTIME = 1_000
/** How long to wait for a server's first output, in ms. There may be none, if its disk is full. */
const FIRST_OUTPUT_TIMEOUT = 20_000
/** How often to check on a process, in ms. */
const POLL_INTERVAL = 50

/** A pid file that cannot be read or written. */
export class UnusablePidFile extends Error {
  override name = 'UnusablePidFile'
  readonly exitCode = 1

  constructor(file: string, reason: unknown) {
    super(`The pid file ${file} cannot be used: ${(reason as Error).message}`)
  }
}

/**
 * Where a server's pid and output go: its data folder, unless the environment or a script beside
 * `zooCfg` says differently.
 */
export function filesOf(
  zooCfg: string,
  dataDir: string,
): { readonly pidFile: string; readonly outputFolder: string } {
  const { environment } = withJavaEnv(zooCfg, process.env)
  return {
    pidFile: environment['ZOOPIDFILE'] || path.join(dataDir, 'zookeeper_server.pid'),
    outputFolder: environment['ZOO_LOG_DIR'] || dataDir,
  }
}

/** Returns null if the file is missing or does not hold a pid. Throws {@link UnusablePidFile}. */
export function readPid(file: string): number | null {
  try {
    const text = fs.existsSync(file) ? fs.readFileSync(file, 'utf8').trim() : ''
    return /^[1-9]\d*$/.test(text) ? Number(text) : null
  } catch (error) {
    throw new UnusablePidFile(file, error)
  }
}

function writePid(file: string, pid: number | undefined): void {
  try {
    fs.mkdirSync(path.dirname(file), { recursive: true })
    fs.writeFileSync(file, String(pid ?? ''))
  } catch (error) {
    throw new UnusablePidFile(file, error)
  }
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false
  }
  return !isZombie(pid)
}

/**
 * True if the process has exited but its parent has not reaped it, which is common in containers.
 * While it has other threads, it still holds its ports and locks, and does not count as a zombie.
 */
function isZombie(pid: number): boolean {
  try {
    return /^State:\tZ[\s\S]*^Threads:\t1$/m.test(fs.readFileSync(`/proc/${pid}/status`, 'utf8'))
  } catch {
    return false
  }
}

/**
 * Whether the process runs and its command names `program`. After a crash the number in a pid file
 * may be that of any other process. Where the system does not tell what a process is, it counts as
 * this program.
 */
export function isProgram(pid: number, program: string): boolean {
  const command = commandOf(pid)
  return isAlive(pid) && (command === null || command.includes(program))
}

/**
 * Whether the process runs and is the server of a data folder. After a reboot the number of each
 * server on a machine may be that of its neighbour; where the system does not tell which folder a
 * server uses, it counts as this one's.
 */
export function isServerOf(pid: number, dataDir: string): boolean {
  if (!isProgram(pid, 'zk-server')) return false
  try {
    const words = (commandOf(pid) ?? '').split('\0')
    const folder = fs.readlinkSync(`/proc/${pid}/cwd`)
    const file = path.resolve(folder, words[words.indexOf('start-foreground') + 1] as string)
    return fs.realpathSync(path.resolve(folder, dataDirOf(file))) === fs.realpathSync(dataDir)
  } catch {
    return true
  }
}

/** Sends SIGTERM; false when this user may not. */
export function askToEnd(pid: number): boolean {
  try {
    process.kill(pid, 'SIGTERM')
    return true
  } catch (error) {
    // It may have ended in the meantime.
    return (error as NodeJS.ErrnoException).code !== 'EPERM'
  }
}

/**
 * Whether the process runs and is a server of Apache ZooKeeper, which has its pid in the same file.
 */
export function isJavaServer(pid: number): boolean {
  return isAlive(pid) && /org\.apache\.zookeeper\.server\./.test(commandOf(pid) ?? '')
}

/**
 * With what a process was started: nothing for one of the system's own, and null where the system
 * does not tell.
 */
function commandOf(pid: number): string | null {
  try {
    if (process.platform === 'linux') return fs.readFileSync(`/proc/${pid}/cmdline`, 'utf8')
    return execFileSync('ps', ['-o', 'args=', '-p', String(pid)], { encoding: 'utf8' })
  } catch {
    return null
  }
}

/** Returns true if the process exits within `timeout` ms. */
export async function waitForEnd(pid: number, timeout: number): Promise<boolean> {
  for (const end = Date.now() + timeout; isAlive(pid); ) {
    if (Date.now() > end) return false
    await glance()
  }
  return true
}

/**
 * Starts a detached server, writes its pid file, and appends its output to the file `output`.
 * Returns null if the server stays up, otherwise what it printed. Throws {@link UnusablePidFile},
 * after killing the server.
 */
export async function startInBackground(
  file: string,
  pidFile: string,
  output: string,
): Promise<string | null> {
  fs.mkdirSync(path.dirname(output), { recursive: true })
  const before = fs.existsSync(output) ? fs.statSync(output).size : 0
  const log = fs.openSync(output, 'a')
  const child = spawn(process.execPath, serverArguments(file), {
    detached: true,
    stdio: ['ignore', log, log],
  })
  fs.closeSync(log)
  let exited = false
  child.once('exit', () => (exited = true)).once('error', () => (exited = true))
  try {
    writePid(pidFile, child.pid)
  } catch (error) {
    // Without its pid, `stop` would never find it.
    child.kill('SIGKILL')
    throw error
  }
  const sizeOf = () => fs.statSync(output).size
  const begun = Date.now()
  for (let words: number | null = null; words === null || Date.now() < words + MIN_UPTIME; ) {
    await glance()
    if (words === null && (sizeOf() > before || Date.now() > begun + FIRST_OUTPUT_TIMEOUT))
      words = Date.now()
    if (!exited) continue
    fs.rmSync(pidFile, { force: true })
    return fs.readFileSync(output).subarray(before).toString('utf8').trimEnd()
  }
  child.unref()
  return null
}

function glance(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL))
}
