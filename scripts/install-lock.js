// @ts-check
/**
 * Lets one process at a time install packages. A process first creates a folder with its pid in the
 * name, and then looks for the folders of others. Of two processes, at least one sees the other.
 */
import fs from 'node:fs'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

export const LOCK_PREFIX = '.installing-'

/** A lock expires unless it is renewed, because a dead holder's pid may be used again. In ms. */
const EXPIRY = 60_000
const RENEWAL_INTERVAL = 1000
const LONGEST_BACKOFF = 500

/**
 * @template T
 * @param {string} parent the folder that holds the locks
 * @param {(folder: string) => Promise<T>} work may keep temporary files in the lock's folder
 */
export async function withInstallLock(parent, work) {
  const own = path.join(parent, `${LOCK_PREFIX}${process.pid}`)
  await acquire(own)

  const renew = () => fs.utimes(own, new Date(), new Date(), () => undefined)
  const renewal = setInterval(renew, RENEWAL_INTERVAL)
  try {
    return await work(own)
  } finally {
    clearInterval(renewal)
    for (const lock of [own, ...locksBeside(own).filter((other) => !isHeld(other))]) remove(lock)
  }
}

/** @param {string} own */
async function acquire(own) {
  // A dead process may have had our pid.
  remove(own)

  for (let attempt = 1; ; attempt++) {
    fs.mkdirSync(own, { recursive: true })
    if (!locksBeside(own).some(isHeld)) return

    remove(own)
    if (attempt === 1) console.error('Another command is installing the packages. Waiting for it …')
    await sleep(Math.random() * LONGEST_BACKOFF)
  }
}

/** @param {string} own */
function locksBeside(own) {
  const parent = path.dirname(own)
  return fs
    .readdirSync(parent)
    .filter((name) => name.startsWith(LOCK_PREFIX) && name !== path.basename(own))
    .map((name) => path.join(parent, name))
}

/** @param {string} lock */
function isHeld(lock) {
  const pid = Number(path.basename(lock).slice(LOCK_PREFIX.length))
  try {
    // Signal 0 does nothing, but throws if the process has ended.
    process.kill(pid, 0)
    return Date.now() - fs.statSync(lock).mtimeMs < EXPIRY
  } catch {
    return false
  }
}

/** @param {string} lock */
function remove(lock) {
  try {
    fs.rmSync(lock, { recursive: true, force: true })
  } catch {
    // The npm of a killed holder may still be writing there. What it leaves blocks nothing.
  }
}
