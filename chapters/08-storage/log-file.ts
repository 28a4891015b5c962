/** Builds, damages and reads the bytes of a log file. */
import { concatBytes, utf8, type Zxid } from '../../src/kernel/index.ts'
import {
  type DiskOperation,
  type DiskResult,
  encodeLogRecord,
  LOG_HEADER_LENGTH,
  logFile,
  newRecovery,
  putLogHeader,
  recovery,
  SnapshotSerializer,
  snapshotFile,
  ZKDatabase,
} from '../../src/storage/index.ts'
import { encodeTransaction, OPEN_ACL_UNSAFE, OpCode } from '../../src/wire/index.ts'

/** The number of zeros after the last record. A real file is padded to 64 MiB. */
const ZEROS = 32
const NOON = Date.UTC(2026, 0, 1, 12)

/**
 * A log file with one sale per owner, and the offsets of its records. The last offset is the end.
 */
export function logOf(owners: readonly string[]): {
  readonly bytes: Uint8Array
  readonly starts: readonly number[]
} {
  const header = new Uint8Array(LOG_HEADER_LENGTH)
  putLogHeader(new DataView(header.buffer))
  const records = owners.map((owner, i) => encodeLogRecord(sale(BigInt(i + 1), owner)))
  const starts = [LOG_HEADER_LENGTH]
  for (const record of records) starts.push((starts.at(-1) as number) + record.length)
  return { bytes: concatBytes([header, ...records, new Uint8Array(ZEROS)]), starts }
}

/** Runs the server's recovery on a disk with an empty snapshot and this log file. */
export function verdictOn(log: Uint8Array): {
  readonly last: Zxid
  readonly damage: string | null
} {
  const snapshot = new SnapshotSerializer(new ZKDatabase(), 'file').next() as Uint8Array
  const files = new Map([
    [snapshotFile(0n), snapshot],
    [logFile(1n), log],
  ])

  const state = newRecovery(new ZKDatabase(), 0)
  const now = { elapsed: 0, wall: NOON }
  const effects = [...recovery.step(state, { kind: 'start' }, now)]
  for (const effect of effects) {
    if (effect.kind === 'recovered') return { last: effect.lastZxid, damage: null }
    if (effect.kind === 'failed') return { last: 0n, damage: effect.message }
    if (effect.kind !== 'disk' || effect.token === 0) continue
    const result = resultOf(effect.operation, files)
    effects.push(...recovery.step(state, { kind: 'disk', token: effect.token, result }, now))
  }
  throw new Error('the recovery has ended without a result')
}

/** A disk that answers reads, and ignores writes. */
function resultOf(operation: DiskOperation, files: ReadonlyMap<string, Uint8Array>): DiskResult {
  if (operation.kind === 'list')
    return {
      kind: 'listing',
      files: [...files].map(([name, { length }]) => ({ name, size: length })),
    }
  if (operation.kind !== 'read') return { kind: 'done' }
  const { file, offset = 0, length = Number.POSITIVE_INFINITY } = operation
  return { kind: 'content', bytes: files.get(file)?.slice(offset, offset + length) ?? null }
}

/** A copy with some bytes replaced. */
export function withBytes(
  bytes: Uint8Array,
  at: number,
  replacement: readonly number[],
): Uint8Array {
  const copy = bytes.slice()
  copy.set(replacement, at)
  return copy
}

function sale(zxid: Zxid, owner: string): Uint8Array {
  const header = {
    clientId: 1n,
    cxid: Number(zxid),
    zxid,
    time: BigInt(NOON),
    type: OpCode.create2,
  }
  const txn = {
    kind: 'create2',
    path: `/seat-${zxid}`,
    data: utf8(owner),
    acl: OPEN_ACL_UNSAFE,
    ephemeral: false,
    parentCVersion: Number(zxid),
  } as const
  return encodeTransaction({ header, txn, digest: null })
}
