/**
 * Identifies and signals processes. All the code for this that differs between Linux (`/proc`),
 * macOS (`ps` and `lsof`) and Windows is in this file.
 *
 * A pid file proves nothing by itself: after a crash or a reboot, any program may have that pid.
 */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import net from 'node:net'
import path from 'node:path'
import { dataDirOf } from '../node/index.ts'
import { accepts } from './free-ports.ts'

/** Windows has no SIGSTOP. */
export const CAN_PAUSE = process.platform !== 'win32'

/**
 * What a pid belongs to: the `server` of a data folder, Apache ZooKeeper (`java`), an `other`
 * program or no process at all. It is `unknown` if the operating system hides the process from us.
 */
export type Identity = 'server' | 'java' | 'other' | 'unknown'

export async function identify(pid: number, dataDir: string): Promise<Identity> {
  if (!isAlive(pid)) return 'other'
  if (process.platform === 'win32')
    return (await accepts({ path: pipeOf(pid, dataDir) })) ? 'server' : 'other'
  const command = commandOf(pid)
  if (command === null) return isAlive(pid) ? 'unknown' : 'other'
  if (/org\.apache\.zookeeper\.server\./.test(command)) return 'java'
  const [, file] = /zk-server.* start-foreground ?(.*)$/.exec(command) ?? []
  if (file === undefined) return 'other'
  return usesAnotherFolder(pid, file, dataDir) ? 'other' : 'server'
}

/**
 * Lets {@link identify} recognize this process as the server of a folder. Node cannot read another
 * process's command line on Windows, so there the server listens on a pipe that names both.
 */
export function announceServer(dataDir: string): void {
  if (process.platform !== 'win32') return
  net
    .createServer((socket) => socket.destroy())
    .listen(pipeOf(process.pid, dataDir))
    .unref()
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
 * Sends SIGTERM. Returns false if this user is not allowed to. Windows ends the process at once,
 * which loses nothing: every acknowledged write is on disk already.
 */
export function terminate(pid: number): boolean {
  try {
    process.kill(pid, 'SIGTERM')
    return true
  } catch (error) {
    // It may have exited in the meantime.
    return (error as NodeJS.ErrnoException).code !== 'EPERM'
  }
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

/** True if the server's configuration `file` is readable and names another data folder. */
function usesAnotherFolder(pid: number, file: string, dataDir: string): boolean {
  try {
    const cwd = workingFolderOf(pid)
    const theirs = path.resolve(cwd, dataDirOf(path.resolve(cwd, file)))
    return fs.realpathSync(theirs) !== fs.realpathSync(dataDir)
  } catch {
    return false
  }
}

/** The command line of a process, joined by spaces; null if it cannot be read. */
function commandOf(pid: number): string | null {
  try {
    if (process.platform !== 'linux') return outputOf('ps', '-ww', '-o', 'args=', '-p', `${pid}`)
    return fs.readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trimEnd()
  } catch {
    return null
  }
}

function workingFolderOf(pid: number): string {
  if (process.platform === 'linux') return fs.readlinkSync(`/proc/${pid}/cwd`)
  // The last line is the letter n and the folder's name.
  const lines = outputOf('lsof', '-a', '-p', `${pid}`, '-d', 'cwd', '-Fn')
  return lines.slice(lines.lastIndexOf('\nn') + 2)
}

function outputOf(program: string, ...args: string[]): string {
  return execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' }).trimEnd()
}

function pipeOf(pid: number, dataDir: string): string {
  const folder = fs.existsSync(dataDir) ? fs.realpathSync(dataDir) : path.resolve(dataDir)
  const hash = createHash('sha1').update(folder.toLowerCase()).digest('hex')
  return `\\\\.\\pipe\\zk-server-${pid}-${hash}`
}
