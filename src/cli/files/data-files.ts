/** Finds and reads the files of a data folder, for `zk-log` and `zk-snapshot`. */
import fs from 'node:fs'
import path from 'node:path'
import { ascending } from '../../kernel/index.ts'

/** How much of a file is in memory at a time, in bytes. */
const CHUNK_SIZE = 1 << 20

/** A file that cannot be used; the message says which and why. */
export class UnusableFile extends Error {
  override name = 'UnusableFile'
}

/** Reads a file in chunks. Throws {@link UnusableFile}. */
export function* chunksOf(file: string): Generator<Uint8Array> {
  const handle = open(file)
  try {
    for (;;) {
      const chunk = new Uint8Array(CHUNK_SIZE)
      const length = fs.readSync(handle, chunk)
      if (length === 0) return
      yield chunk.subarray(0, length)
    }
  } finally {
    fs.closeSync(handle)
  }
}

/**
 * Expands a name on the command line. A file stands for itself. A folder stands for the files in it
 * (or in its `version-2`) that start with `prefix`, sorted by zxid. Throws {@link UnusableFile} if
 * there are none.
 */
export function filesAt(name: string, prefix: 'log.' | 'snapshot.'): readonly string[] {
  if (!fs.existsSync(name)) throw new UnusableFile(`${name}: there is no such file or folder`)
  if (!fs.statSync(name).isDirectory()) return [name]

  const inner = path.join(name, 'version-2')
  const folder = fs.existsSync(inner) ? inner : name
  const zxidOf = (file: string) => BigInt(`0x${file.slice(prefix.length).split('.')[0]}`)
  const files = fs
    .readdirSync(folder)
    .filter(
      (file) => file.startsWith(prefix) && /^[0-9a-f]{1,16}(\.|$)/i.test(file.slice(prefix.length)),
    )
  if (files.length === 0)
    throw new UnusableFile(`${folder}: no file here is called ${prefix}<zxid>`)

  return files
    .sort((a, b) => ascending(zxidOf(a), zxidOf(b)))
    .map((file) => path.join(folder, file))
}

function open(file: string): number {
  try {
    return fs.openSync(file, 'r')
  } catch (error) {
    throw new UnusableFile(`${file} cannot be read: ${(error as Error).message}`)
  }
}
