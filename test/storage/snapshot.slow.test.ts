import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { JuteWriter } from '../../src/jute/index.ts'
import { concatBytes } from '../../src/kernel/index.ts'
import { SnapshotReader, SnapshotSerializer } from '../../src/storage/index.ts'
import { parentPath, type ZKDatabase } from '../../src/tree/index.ts'
import {
  type ACL,
  decodeTransaction,
  encodeTransaction,
  OPEN_ACL_UNSAFE,
  OpCode,
  type Transaction,
  type Txn,
} from '../../src/wire/index.ts'
import { newDatabase } from './support.ts'

const SESSIONS = [0x10n, 0x20n]
const ACLS: readonly (readonly ACL[])[] = [
  OPEN_ACL_UNSAFE,
  [{ perms: 1, id: { scheme: 'ip', id: '10.0.0.1' } }],
  [{ perms: 3, id: { scheme: 'digest', id: 'bob:x' } }],
]

/**
 * One client request, as small numbers. {@link prepare} turns it into a transaction, or into an
 * error transaction.
 */
interface ClientRequest {
  readonly kind: 'create' | 'delete' | 'setData' | 'setACL' | 'open' | 'close' | 'multi'
  readonly path: string
  readonly session: bigint
  readonly acl: readonly ACL[]
  readonly ephemeral: boolean
}

const request: fc.Arbitrary<ClientRequest> = fc.record({
  kind: fc.constantFrom(
    'create',
    'create',
    'create',
    'delete',
    'setData',
    'setACL',
    'open',
    'close',
    'multi',
  ),
  path: fc.constantFrom('/a', '/b', '/a/x', '/a/y', '/b/x', '/a/x/z'),
  session: fc.constantFrom(...SESSIONS),
  acl: fc.constantFrom(...ACLS),
  ephemeral: fc.boolean(),
})

/** Prepares a request as a leader does: an idempotent transaction with absolute values. */
function prepare(
  database: ZKDatabase,
  { kind, path, session, acl, ephemeral }: ClientRequest,
): Transaction {
  const zxid = database.lastProcessedZxid + 1n
  const txn = (): Txn => {
    const node = database.tree.getNode(path)
    const parent = database.tree.getNode(parentPath(path))
    switch (kind) {
      case 'open':
        return { kind: 'createSession', timeOut: 4000 }
      case 'close':
        return { kind: 'closeSession', paths2Delete: [...database.tree.ephemeralsOf(session)] }
      case 'create':
      case 'multi': {
        if (
          node !== undefined ||
          parent === undefined ||
          parent.ephemeralOwner !== 0n ||
          !database.sessions.has(session)
        )
          return { kind: 'error', err: -110 }
        const create = {
          path,
          data: new Uint8Array([Number(zxid)]),
          acl,
          ephemeral,
          parentCVersion: parent.cversion + 1,
        }
        if (kind === 'create') return { kind, ...create }
        const write = { kind: 'setData', path, data: new Uint8Array([7]), version: 1 } as const
        return { kind: 'multi', txns: [{ kind: 'create', ...create }, write] }
      }
      case 'delete':
        return node === undefined || node.children?.size
          ? { kind: 'error', err: -101 }
          : { kind, path }
      case 'setData':
        return node === undefined
          ? { kind: 'error', err: -101 }
          : { kind, path, data: new Uint8Array([Number(zxid)]), version: node.version + 1 }
      case 'setACL':
        return node === undefined
          ? { kind: 'error', err: -101 }
          : { kind, path, acl, version: node.aversion + 1 }
    }
  }
  const made = txn()
  return {
    header: { clientId: session, cxid: 1, zxid, time: 1000n + zxid, type: OpCode[made.kind] },
    txn: made,
    digest: null,
  }
}

/** Applies the requests to a new database. */
function grant(requests: readonly ClientRequest[]): {
  database: ZKDatabase
  history: Uint8Array[]
} {
  const database = newDatabase()
  const history: Uint8Array[] = []
  for (const each of requests) {
    const transaction = prepare(database, each)
    history.push(encodeTransaction(transaction))
    database.apply(transaction)
  }
  return { database, history }
}

function restore(
  chunks: readonly Uint8Array[],
  form: 'file' | 'stream',
): { database: ZKDatabase; reader: SnapshotReader } {
  const database = newDatabase()
  const reader = new SnapshotReader(database, form)
  let reading = reader.push(new Uint8Array(0))
  for (const chunk of chunks) if (reading.kind === 'more') reading = reader.push(chunk)
  if (reading.kind === 'more' && form === 'file') reading = reader.finish()
  if (reading.kind !== 'done') throw new Error(JSON.stringify(reading))
  return { database, reader }
}

/**
 * Begins a snapshot after `start` transactions and applies one more before the chunks that
 * `schedule` names.
 */
function fuzzy(
  history: readonly Uint8Array[],
  start: number,
  schedule: readonly number[],
  form: 'file' | 'stream',
) {
  const database = newDatabase()
  for (const bytes of history.slice(0, start)) database.apply(decodeTransaction(bytes))
  const serializer = new SnapshotSerializer(database, form, 1)
  const chunks: Uint8Array[] = []
  let next = start
  for (let chunk = serializer.next(), i = 0; chunk !== null; chunk = serializer.next(), i++) {
    chunks.push(chunk)
    for (const at of schedule)
      if (at === i && next < history.length)
        database.apply(decodeTransaction(history[next++] as Uint8Array))
  }
  return chunks
}

function replayed(
  chunks: readonly Uint8Array[],
  form: 'file' | 'stream',
  history: readonly Uint8Array[],
  start: number,
): string {
  const { database, reader } = restore(chunks, form)
  for (const bytes of history.slice(start)) {
    const transaction = decodeTransaction(bytes)
    database.apply(transaction)
    // The file states the digest that its tree must have when this transaction has been replayed.
    if (reader.digest?.zxid === transaction.header.zxid)
      expect(database.tree.digest).toBe(reader.digest.digest)
  }
  return database.hash()
}

describe('snapshots', () => {
  it('are read back as they were, from a file and from a stream, in chunks of any length', () => {
    fc.assert(
      fc.property(
        fc.array(request, { maxLength: 30 }),
        fc.constantFrom('file' as const, 'stream' as const),
        fc.integer({ min: 1, max: 100 }),
        (requests, form, length) => {
          const { database } = grant(requests)
          const whole = concatBytes(fuzzy(grant(requests).history, requests.length, [], form))
          const chunks = Array.from({ length: Math.ceil(whole.length / length) }, (_, i) =>
            whole.slice(i * length, (i + 1) * length),
          )
          const again = restore(chunks, form)
          expect(again.database.hash()).toBe(database.hash())
          if (form === 'file' && requests.length > 0)
            expect(again.reader.digest).toEqual({
              zxid: database.lastProcessedZxid,
              digest: database.tree.digest,
            })
        },
      ),
      { numRuns: 60 },
    )
  })

  it('a fuzzy snapshot and the replay of the log give the original database', () => {
    fc.assert(
      fc.property(
        fc.array(request, { minLength: 5, maxLength: 25 }),
        fc.nat(),
        fc.array(fc.nat(12), { maxLength: 12 }),
        fc.constantFrom('file' as const, 'stream' as const),
        (requests, begin, schedule, form) => {
          const open = SESSIONS.map(
            (session): ClientRequest => ({
              kind: 'open',
              path: '/',
              session,
              acl: [],
              ephemeral: false,
            }),
          )
          const { database, history } = grant([...open, ...requests])
          const start = begin % (history.length + 1)
          const chunks = fuzzy(
            history,
            start,
            schedule.sort((a, b) => a - b),
            form,
          )
          expect(replayed(chunks, form, history, start)).toBe(database.hash())
        },
      ),
      { numRuns: 1500 },
    )
  })

  it('ZOOKEEPER-3125, -3145, -3249, -3306: every moment of every short history', () => {
    const of = (
      kind: ClientRequest['kind'],
      path: string,
      ephemeral = false,
      acl = 0,
    ): ClientRequest => ({
      kind,
      path,
      session: 0x10n,
      acl: ACLS[acl] as readonly ACL[],
      ephemeral,
    })
    const { database, history } = grant([
      of('open', '/'),
      of('create', '/a'),
      of('create', '/a/x'),
      of('delete', '/a/x'),
      of('create', '/a/x', true, 1),
      of('setACL', '/a', false, 2),
      of('multi', '/a/y', true),
      of('close', '/'),
      of('create', '/b'),
    ])
    expect(database.hash()).not.toBe(newDatabase().hash())
    const expected = database.hash()
    for (let start = 0; start <= history.length; start++) {
      for (let first = 0; first < 8; first++) {
        for (let second = first; second < 8; second++) {
          for (let third = second; third < 8; third++) {
            const schedule = [first, first, second, second, third, third]
            expect(
              replayed(fuzzy(history, start, schedule, 'file'), 'file', history, start),
              `${start}: ${schedule}`,
            ).toBe(expected)
          }
        }
      }
    }
  })

  it('a stream ends right after its signature, and later bytes are left over', () => {
    const { database } = grant([
      { kind: 'open', path: '/', session: 0x10n, acl: [], ephemeral: false },
    ])
    const stream = new SnapshotSerializer(database, 'stream').next() as Uint8Array
    expect(new TextDecoder().decode(stream.slice(-19))).toBe('\0\0\0\x01/\0\0\0\nBenWasHere')
    const reader = new SnapshotReader(newDatabase(), 'stream')
    expect(reader.push(stream.slice(0, 50))).toEqual({ kind: 'more' })
    expect(reader.push(concatBytes([stream.slice(50), new Uint8Array(33)]))).toEqual({
      kind: 'done',
      leftover: 33,
    })
  })

  it('an invalid stream fails without an exception', () => {
    const stream = new SnapshotSerializer(newDatabase(), 'stream').next() as Uint8Array
    const signature = stream.slice()
    signature.set([0x42, 0x43], stream.length - 10)
    expect(new SnapshotReader(newDatabase(), 'stream').push(signature)).toEqual({
      kind: 'failed',
      message: 'the stream ends with "BCnWasHere" instead of "BenWasHere"',
      isBadLength: false,
    })
    fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 200 }),
        fc.constantFrom('file' as const, 'stream' as const),
        (bytes, form) => {
          expect(['more', 'failed', 'done']).toContain(
            new SnapshotReader(newDatabase(), form).push(bytes).kind,
          )
        },
      ),
    )
    const orphan = new JuteWriter()
    for (const count of [0, 0]) orphan.int(count)
    orphan.ustring('/no/parent')
    orphan.buffer(null)
    orphan.raw(new Uint8Array(8 + 68))
    expect(new SnapshotReader(newDatabase(), 'stream').push(orphan.finish()).kind).toBe('failed')
  })
})

describe('a snapshot of a tree that grows fast', () => {
  it('has all znodes that existed at its start, and only the first 1000 later ones', () => {
    const [database, copy] = [newDatabase(), newDatabase()]
    const create = (path: string, zxid: bigint) =>
      database.tree.createNode(path, null, OPEN_ACL_UNSAFE, 0n, -1, zxid, 0n)
    create('/a', 1n << 40n)
    const serializer = new SnapshotSerializer(database, 'stream', 1)
    const reader = new SnapshotReader(copy, 'stream')
    for (let i = 0; i < 2; i++) reader.push(serializer.next() as Uint8Array)
    for (let i = 0; i < 3000; i++) create(`/a/${i}`, BigInt(i))
    for (let chunk = serializer.next(); chunk !== null; chunk = serializer.next())
      reader.push(chunk)
    expect(copy.tree.getNode('/a')?.children?.size).toBe(1000)
  })
})
