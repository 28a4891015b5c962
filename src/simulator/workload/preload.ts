/**
 * Data that is on every disk before the first start: a tree, and sessions whose clients never
 * return. Some bugs need a large tree, and writing one would make each seed too slow. The data lies
 * below `/zookeeper`, which simulated clients neither write nor list.
 */
import { concatBytes, type Millis, utf8, type Zxid } from '../../kernel/index.ts'
import { SnapshotSerializer } from '../../storage/index.ts'
import { ZKDatabase } from '../../tree/index.ts'
import { OPEN_ACL_UNSAFE, OpCode, type Txn } from '../../wire/index.ts'
import type { SimulatedDisk } from '../world/disk.ts'

/** The size of the preloaded data. */
export interface Planted {
  readonly znodes: number
  /** Bytes of data in each of them. */
  readonly size: number
  readonly sessions: number
  /** How many ephemeral znodes each session has. */
  readonly ephemerals: number
  readonly sessionTimeout: Millis
}

/** The epoch of the preloaded snapshot. */
const EPOCH: Zxid = 0x100000000n
const FOLDER = '/zookeeper/planted'

/** A cache: many seeds use the same snapshot, and building one is slow. */
const made = new Map<string, Uint8Array>()

/** The path of a preloaded znode. They are numbered from 0. */
export function plantedPath(number: number): string {
  return `${FOLDER}/${number}`
}

/** Puts the snapshot and its epoch files on a disk. */
export function plantTree(disk: SimulatedDisk, planted: Planted): void {
  const key = Object.values(planted).join()
  const snapshot = made.get(key) ?? snapshotOf(planted)
  made.set(key, snapshot)
  disk.plant(`snap/snapshot.${EPOCH.toString(16)}`, snapshot)
  for (const file of ['currentEpoch', 'acceptedEpoch']) disk.plant(`snap/${file}`, utf8('1'))
}

function snapshotOf({ znodes, size, sessions, ephemerals, sessionTimeout }: Planted): Uint8Array {
  const database = new ZKDatabase()
  let zxid: Zxid = 0n
  const apply = (clientId: bigint, type: number, txn: Txn) =>
    database.apply(
      { header: { clientId, cxid: 0, zxid: ++zxid, time: 0n, type }, txn, digest: null },
      false,
    )
  const create = (clientId: bigint, path: string, data: Uint8Array | null) =>
    apply(clientId, OpCode.create, {
      kind: 'create',
      path,
      data,
      acl: OPEN_ACL_UNSAFE,
      ephemeral: clientId !== 0n,
      parentCVersion: -1,
    })

  create(0n, FOLDER, null)
  for (let i = 0; i < znodes; i++)
    create(0n, plantedPath(i), new Uint8Array(size).fill(1 + (i % 250)))
  for (let i = 1; i <= sessions; i++) {
    const id = (1n << 56n) + BigInt(i)
    apply(id, OpCode.createSession, { kind: 'createSession', timeOut: sessionTimeout })
    for (let k = 0; k < ephemerals; k++) create(id, `${FOLDER}/of-${i}-${k}`, null)
  }

  database.lastProcessedZxid = EPOCH
  const serializer = new SnapshotSerializer(database, 'file')
  const chunks: Uint8Array[] = []
  for (let chunk = serializer.next(); chunk !== null; chunk = serializer.next()) chunks.push(chunk)
  return concatBytes(chunks)
}
