/**
 * Converts a Java server's data folder before startup, where this server cannot read it as it is.
 */
import fs from 'node:fs'
import path from 'node:path'
import { Duplex, PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import {
  looksValid,
  SNAPSHOT_TAIL_LENGTH,
  SnapshotSerializer,
  ZKDatabase,
} from '../../storage/index.ts'
import type { Log } from '../log.ts'
import { decompressSnappy } from './snappy.ts'

const SNAPSHOT = /^snapshot\.([0-9a-f]{1,16})(\.gz|\.snappy)?$/i

/**
 * - With `snapshot.compression.method`, Java writes compressed snapshots. This function
 *   decompresses them, newest first, until it has a complete one. An unreadable file stays as it
 *   is, and recovery treats it like any other damaged snapshot.
 * - ZooKeeper 3.4 wrote no snapshot at its first start. With `snapshot.trust.empty=true`, a log
 *   alone counts as the whole history, and this function writes the empty snapshot that precedes
 *   it.
 */
export async function makeReadable(
  snap: string,
  logs: string,
  trustsEmpty: boolean,
  log: Log,
): Promise<void> {
  const found = fs.readdirSync(snap).flatMap((name) => {
    const [, zxid, suffix = ''] = SNAPSHOT.exec(name) ?? []
    return zxid === undefined ? [] : { name, zxid: BigInt(`0x${zxid}`), suffix }
  })
  if (
    found.length === 0 &&
    trustsEmpty &&
    fs.readdirSync(logs).some((name) => name.startsWith('log.'))
  ) {
    replace(path.join(snap, 'snapshot.0'), emptySnapshot())
    log(
      'warn',
      'There are logs and no snapshot: snapshot.trust.empty=true says that they are the ' +
        'whole history. Remove it when the server has started',
    )
    return
  }

  found.sort((a, b) => Number(b.zxid - a.zxid) || a.suffix.length - b.suffix.length)
  for (const { name, suffix } of found) {
    const plain = path.join(snap, path.basename(name, suffix))
    if (suffix !== '') await decompress(path.join(snap, name), plain, log)
    if (await isComplete(plain)) return
  }
}

/** False also for a file that cannot be opened. Recovery reports that. */
async function isComplete(file: string): Promise<boolean> {
  try {
    const { size } = fs.statSync(file)
    const start = Math.max(0, size - SNAPSHOT_TAIL_LENGTH)
    return looksValid({ name: file, size }, await buffer(fs.createReadStream(file, { start })))
  } catch {
    return false
  }
}

async function decompress(packed: string, plain: string, log: Log): Promise<void> {
  const name = path.basename(packed)
  try {
    // A snapshot holds every znode, so the copy must be as private as the original.
    const options = { flush: true, mode: fs.statSync(packed).mode }
    await pipeline(
      fs.createReadStream(packed),
      decompressor(packed),
      fs.createWriteStream(`${plain}.tmp`, options),
    )
    fs.renameSync(`${plain}.tmp`, plain)
    fs.rmSync(packed)
    log('info', `${name} is written again without compression, as this server writes its snapshots`)
  } catch (error) {
    fs.rmSync(`${plain}.tmp`, { force: true })
    const { message, syscall } = error as NodeJS.ErrnoException
    // A full disk or a missing permission is not damage, so recovery must not discard the file.
    if (syscall !== undefined) throw new Error(`${name} cannot be decompressed: ${message}`)
    log('warn', `${name} cannot be read: ${message}`)
  }
}

/** A stream that turns the content of this file into an uncompressed snapshot. */
export function decompressor(file: string): Duplex {
  if (/\.gz$/i.test(file)) return createGunzip()
  if (!/\.snappy$/i.test(file)) return new PassThrough()
  return Duplex.from(async function* (chunks: AsyncIterable<Uint8Array>) {
    yield decompressSnappy(await buffer(chunks))
  })
}

function emptySnapshot(): Uint8Array {
  const serializer = new SnapshotSerializer(new ZKDatabase(), 'file')
  const chunks: Uint8Array[] = []
  for (let chunk = serializer.next(); chunk !== null; chunk = serializer.next()) chunks.push(chunk)
  return Buffer.concat(chunks)
}

function replace(file: string, bytes: Uint8Array): void {
  fs.writeFileSync(`${file}.tmp`, bytes, { flush: true })
  fs.renameSync(`${file}.tmp`, file)
}
