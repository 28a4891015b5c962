/**
 * Deletes snapshots and logs that are no longer needed. Source: `DatadirCleanupManager`,
 * `PurgeTxnLog`.
 */
import { pipeline } from 'node:stream/promises'
import { adler32 } from '../../kernel/index.ts'
import {
  type DiskFile,
  type DiskOperation,
  type DiskResult,
  isCompressed,
  logFiles,
  looksValid,
  parseCopiedFile,
  purgeable,
  purgeableCopies,
  READ_LENGTH,
  SNAPSHOT_TAIL_LENGTH,
  snapshotFiles,
} from '../../storage/index.ts'
import type { Log } from '../log.ts'
import { NodeDisk } from './disk.ts'
import { decompressor } from './import-snapshots.ts'

/** The bytes of a `Seal`: the checksum as a long, and the string `/` with its length. */
const SEAL_LENGTH = 13

/** Like `purge`, for the folders of a server that may be stopped. */
export async function purgeFolders(
  folders: { readonly log: string; readonly snap: string },
  retain: number,
  log: Log,
): Promise<void> {
  const disk = new NodeDisk(folders)
  await purge(disk, retain, log)
  disk.close()
}

/** Never rejects. The next purge retries any file that could not be deleted. */
export async function purge(disk: NodeDisk, retain: number, log: Log): Promise<void> {
  const listing = await perform(disk, { kind: 'list' })
  if (listing.kind !== 'listing') return log('warn', 'Purge: the data folders could not be listed')
  const { files } = listing
  const whole = await wholeSnapshots(disk, files)
  const isWhole = (name: string) => whole.has(name)
  const obsolete = () => [
    ...purgeable(files, isWhole, retain),
    ...purgeableCopies(files, isWhole, retain),
  ]

  // Before anything is deleted, one of the snapshots that stay must have the right checksum.
  for (const { name } of snapshotFiles(files).reverse()) {
    if (!whole.has(name)) continue
    if (obsolete().length === 0 || (await isIntact(disk, name))) break
    whole.delete(name)
    log('warn', `Purge: ${name} is damaged, so an older snapshot is kept. Check the disk`)
  }

  const deleted = new Set<string>()
  for (const file of obsolete()) {
    const result = await new Promise<DiskResult>((resolve) => disk.purge(file, resolve))
    if (result.kind === 'failed')
      log('warn', `Purge: ${file} could not be deleted: ${result.message}`)
    else deleted.add(file)
  }
  log('info', summary(files, deleted))
}

/**
 * The names of the snapshots that look complete, including those in copies. The end of a compressed
 * file shows nothing, so it counts, as in Java.
 */
async function wholeSnapshots(disk: NodeDisk, files: readonly DiskFile[]): Promise<Set<string>> {
  const whole = new Set<string>()
  for (const snapshot of files.filter(({ name }) => name.includes('snapshot.'))) {
    const offset = Math.max(0, snapshot.size - SNAPSHOT_TAIL_LENGTH)
    const tail = await perform(disk, { kind: 'read', file: snapshot.name, offset })
    if (tail.kind !== 'content') continue
    if (isCompressed(snapshot) || looksValid(snapshot, tail.bytes)) whole.add(snapshot.name)
  }
  return whole
}

/** Whether the last seal of a snapshot has the checksum of all bytes before it. */
function isIntact(disk: NodeDisk, file: string): Promise<boolean> {
  return pipeline(chunksOf(disk, file), decompressor(file), async (chunks) => {
    let checksum = 1
    let tail = Buffer.alloc(0)
    for await (const chunk of chunks) {
      const bytes = Buffer.concat([tail, chunk])
      checksum = adler32(bytes.subarray(0, -SEAL_LENGTH), checksum)
      tail = bytes.subarray(-SEAL_LENGTH)
    }
    return tail.readBigInt64BE() === BigInt(checksum)
  }).catch(() => false)
}

async function* chunksOf(disk: NodeDisk, file: string): AsyncGenerator<Uint8Array> {
  for (let offset = 0; ; offset += READ_LENGTH) {
    const result = await perform(disk, { kind: 'read', file, offset, length: READ_LENGTH })
    if (result.kind !== 'content' || !result.bytes?.length) return
    yield result.bytes
  }
}

function summary(files: readonly DiskFile[], deleted: ReadonlySet<string>): string {
  const gone = files.filter(({ name }) => deleted.has(name))
  const left = files.filter(({ name }) => !deleted.has(name))
  const routine = left.filter(({ name }) => parseCopiedFile(name)?.mustKeep === false)
  const warned = left.filter(
    ({ name }) => parseCopiedFile(name)?.mustKeep || name.includes('/discarded-'),
  )

  const kept = [amount(snapshotFiles(left), 'snapshot'), amount(logFiles(left), 'log')]
  if (routine.length > 0) kept.push(`${amount(routine, 'file')} of recently given-up history`)
  if (warned.length > 0) {
    const advice = 'delete *-keep.* and discarded-* once you no longer need them'
    kept.push(`${amount(warned, 'file')} that a warning has named (${advice})`)
  }
  return `Purge: deleted ${amount(gone, 'file')}; kept ${kept.join(', ')}`
}

function amount(files: readonly DiskFile[], noun: string): string {
  const megabytes = files.reduce((sum, { size }) => sum + size, 0) / 2 ** 20
  return `${files.length} ${noun}${files.length === 1 ? '' : 's'} (${megabytes.toFixed(1)} MiB)`
}

function perform(disk: NodeDisk, operation: DiskOperation): Promise<DiskResult> {
  return new Promise((resolve) => disk.perform(operation, resolve))
}
