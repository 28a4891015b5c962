/** Writes a large database into the data folders of servers that have not started yet. */
import { closeSync, fsyncSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import type { Zxid } from '../../src/kernel/index.ts'
import { SnapshotSerializer } from '../../src/storage/index.ts'
import { ZKDatabase } from '../../src/tree/index.ts'
import { OPEN_ACL_UNSAFE, OpCode, type Txn } from '../../src/wire/index.ts'
import type { Server } from '../../tools/servers.ts'

/** What the database contains. Sizes are in bytes. The sessions' clients never connect. */
export interface Content {
  readonly znodes: number
  readonly size: number
  readonly sessions: number
  readonly ephemerals: number
}

/** Where the sessions have their znodes. */
export const MEMBERS = '/members'
/**
 * How long a session may be silent, in ms: on a busy machine it takes a while until the load runs.
 */
const SESSION_TIMEOUT = 30_000
/** Children per parent. A parent with millions of children would be a different problem. */
const FAMILY = 1000

/**
 * Writes a snapshot and the epoch files into each server's folder. It syncs the snapshots and
 * collects its garbage, so that neither disturbs the measurement.
 */
export function fill(servers: readonly Server[], content: Content): void {
  write(servers, content)
  setFlagsFromString('--expose-gc')
  ;(runInNewContext('gc') as () => void)()
}

function write(servers: readonly Server[], content: Content): void {
  const { database, lastZxid } = databaseOf(content)
  const folders = servers.map(({ dataDir }) => join(dataDir, 'version-2'))
  for (const folder of folders) {
    mkdirSync(folder, { recursive: true })
    for (const file of ['currentEpoch', 'acceptedEpoch']) writeFileSync(join(folder, file), '1')
  }

  const files = folders.map((folder) =>
    openSync(join(folder, `snapshot.${lastZxid.toString(16)}`), 'w'),
  )
  const serializer = new SnapshotSerializer(database, 'file')
  for (let chunk = serializer.next(); chunk !== null; chunk = serializer.next())
    for (const file of files) writeSync(file, chunk)

  for (const file of files) {
    fsyncSync(file)
    closeSync(file)
  }
}

function databaseOf({ znodes, size, sessions, ephemerals }: Content): {
  database: ZKDatabase
  lastZxid: Zxid
} {
  const database = new ZKDatabase()
  const data = new Uint8Array(size).fill(120)
  let lastZxid: Zxid = 0x100000000n

  const apply = (clientId: bigint, type: number, txn: Txn) =>
    database.apply(
      {
        header: { clientId, cxid: 0, zxid: ++lastZxid, time: 1_700_000_000_000n, type },
        txn,
        digest: null,
      },
      false,
    )
  const create = (clientId: bigint, path: string, bytes: Uint8Array | null) =>
    apply(clientId, OpCode.create, {
      kind: 'create',
      path,
      data: bytes,
      acl: OPEN_ACL_UNSAFE,
      ephemeral: clientId !== 0n,
      parentCVersion: -1,
    })

  create(0n, '/beats', null)
  create(0n, MEMBERS, null)
  for (let i = 0; i < znodes; i++) {
    const family = `/tree-${Math.floor(i / FAMILY)}`
    create(0n, i % FAMILY === 0 ? family : `${family}/${i % FAMILY}`, data)
  }

  for (let i = 1; i <= sessions; i++) {
    const id = (1n << 56n) + BigInt(i)
    apply(id, OpCode.createSession, { kind: 'createSession', timeOut: SESSION_TIMEOUT })
    for (let k = 0; k < ephemerals; k++) create(id, `${MEMBERS}/${i}-${k}`, null)
  }
  return { database, lastZxid }
}
