/** Starts servers in the background, and finds them again by their pid files. */
import { spawn } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isAlive } from './processes.ts'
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
 * The paths of a server's pid file and output file. They are in its data folder, unless the
 * environment overrides them.
 */
export function filesOf(dataDir: string): {
  readonly pidFile: string
  readonly outputFolder: string
} {
  return {
    pidFile: process.env['ZOOPIDFILE'] || path.join(dataDir, 'zookeeper_server.pid'),
    outputFolder: process.env['ZOO_LOG_DIR'] || dataDir,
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

/** Returns true if the process exits within `timeout` ms. */
export async function waitForEnd(pid: number, timeout: number): Promise<boolean> {
  for (const end = Date.now() + timeout; isAlive(pid); ) {
    if (Date.now() > end) return false
    await sleep(POLL_INTERVAL)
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
    windowsHide: true,
    stdio: ['ignore', log, log],
  })
  fs.closeSync(log)
  let exited = false
  child.once('exit', () => (exited = true)).once('error', () => (exited = true))

  try {
    writePid(pidFile, child.pid)
  } catch (error) {
    // Without a pid file, `stop` could never find the server.
    child.kill('SIGKILL')
    throw error
  }

  const sizeOf = () => fs.statSync(output).size
  const begun = Date.now()
  let deadline = Number.POSITIVE_INFINITY
  while (Date.now() < deadline) {
    await sleep(POLL_INTERVAL)
    if (sizeOf() > before || Date.now() > begun + FIRST_OUTPUT_TIMEOUT)
      deadline = Math.min(deadline, Date.now() + MIN_UPTIME)
    if (!exited) continue
    fs.rmSync(pidFile, { force: true })
    return fs.readFileSync(output).subarray(before).toString('utf8').trimEnd()
  }

  child.unref()
  return null
}
