/** One server per data folder. */
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'

/** Another server works in the folder. */
export class FolderInUse extends Error {
  override name = 'FolderInUse'
  readonly exitCode = 3
}

/**
 * Takes a folder for this process; returns what gives it back. Rejects with {@link FolderInUse}
 * when a server has it already: two of them would write one log, and each would cut off what the
 * other has acknowledged.
 *
 * The lock is a name that one socket on a machine can have. It ends with its process, however that
 * dies, and leaves nothing in the folder. Servers in containers with networks of their own do not
 * see each other's.
 */
export async function lockFolder(folder: string): Promise<() => void> {
  const { dev, ino } = fs.statSync(folder)
  const name = `zookeeper-from-scratch-${dev}-${ino}`
  const place =
    process.platform === 'linux'
      ? `\0${name}`
      : path.join(process.platform === 'win32' ? '\\\\.\\pipe' : os.tmpdir(), name)
  let lock = await listenAs(place)
  if (lock === null && !(await isAnswered(place))) {
    // Elsewhere than on Linux and Windows the name is a file, which a process that was killed
    // leaves behind.
    fs.rmSync(place, { force: true })
    lock = await listenAs(place)
  }
  if (lock === null)
    throw new FolderInUse(
      `${folder} is in use by another server: stop that one, or give this one a dataDir of its own`,
    )
  return () => lock.close()
}

/** Null when the name is taken. */
function listenAs(place: string): Promise<net.Server | null> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => socket.end())
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(null) : reject(error),
    )
    server.listen(place, () => resolve(server.unref()))
  })
}

function isAnswered(place: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect(place, () => resolve(true)).on('error', () => resolve(false))
    socket.on('close', () => socket.destroy())
  })
}
