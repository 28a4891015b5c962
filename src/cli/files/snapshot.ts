/** Loads a snapshot file into a database. */
import fs from 'node:fs'
import path from 'node:path'
import { createGunzip } from 'node:zlib'
import { decompressSnappy } from '../../node/index.ts'
import { SnapshotReader } from '../../storage/index.ts'
import { type TreeEntry, ZKDatabase } from '../../tree/index.ts'
import { UnusableFile } from './data-files.ts'

/** The longest plausible path or data, in bytes: more than any `jute.maxbuffer` in use. */
const MAX_LENGTH = 1 << 30

/** Reads a whole snapshot, which may be a `.gz` or `.snappy`. Rejects with {@link UnusableFile}. */
export async function readSnapshot(file: string): Promise<ZKDatabase> {
  const database = new ZKDatabase()
  const reader = new SnapshotReader(database, 'file', MAX_LENGTH)
  try {
    for await (const chunk of chunksOf(file)) {
      const reading = reader.push(chunk)
      if (reading.kind === 'failed') throw new Error(reading.message)
      if (reading.kind === 'done') return database
    }
    const end = reader.finish()
    if (end.kind === 'failed') throw new Error(end.message)
    return database
  } catch (error) {
    throw new UnusableFile(`${path.basename(file)}: ${(error as Error).message}`)
  }
}

async function* chunksOf(file: string): AsyncGenerator<Uint8Array> {
  if (file.endsWith('.snappy')) return yield decompressSnappy(await fs.promises.readFile(file))
  const raw = fs.createReadStream(file, { highWaterMark: 1 << 20 })
  try {
    yield* file.endsWith('.gz') ? raw.pipe(createGunzip()) : raw
  } finally {
    raw.destroy()
  }
}

/** All znodes, each parent before its children; the root's path is empty. */
export function* nodesOf({ tree }: ZKDatabase): Generator<TreeEntry> {
  const cursor = tree.cursor()
  for (let node = cursor.next(); node !== undefined; node = cursor.next()) yield node
}
