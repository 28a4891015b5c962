/** Writes and loads a fuzzy snapshot: one whose tree changes while it is being written. */
import { concatBytes, type Zxid } from '../../src/kernel/index.ts'
import { SnapshotReader, SnapshotSerializer } from '../../src/storage/index.ts'
import { ZKDatabase } from '../../src/tree/index.ts'

/** The znodes that every tree starts with. A snapshot writes them first. */
const FIXED_NODES = 4

/** Writes a snapshot, and calls `meanwhile` just after the fixed znodes are written. */
export function fuzzySnapshot(database: ZKDatabase, meanwhile: () => void): Uint8Array {
  // With a chunk size of 1, each chunk holds one znode.
  const serializer = new SnapshotSerializer(database, 'file', 1)
  const pieces: Uint8Array[] = []
  for (let piece = serializer.next(); piece !== null; piece = serializer.next()) {
    pieces.push(piece)
    if (pieces.length === FIXED_NODES) meanwhile()
  }
  return concatBytes(pieces)
}

/** Loads a snapshot that began when `zxid` was the last transaction. */
export function loaded(snapshot: Uint8Array, zxid: Zxid): ZKDatabase {
  const database = new ZKDatabase()
  const reader = new SnapshotReader(database, 'file')
  reader.push(snapshot)
  reader.finish()
  database.lastProcessedZxid = zxid
  return database
}
