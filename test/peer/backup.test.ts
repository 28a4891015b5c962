/** A backup shows the database at one zxid, while the database keeps changing. */
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { JuteReader } from '../../src/jute/index.ts'
import { adler32, concatBytes } from '../../src/kernel/index.ts'
import { Backup } from '../../src/peer/backup.ts'
import { SnapshotReader } from '../../src/storage/index.ts'
import { ZKDatabase } from '../../src/tree/index.ts'
import { LoneServer } from '../support/lone-server.ts'
import { command, Leader } from '../tree/history.ts'

function bytesOf(backup: Backup): Uint8Array {
  const chunks: Uint8Array[] = []
  for (let chunk = backup.next(); chunk !== null; chunk = backup.next()) chunks.push(chunk)
  return concatBytes(chunks)
}

it('ends with its zxid behind an empty digest, where ZooKeeper 3.9 looks for it', () => {
  const server = new LoneServer()
  server.create(server.connect().connection, 1, '/a')
  const bytes = bytesOf(server.peer.backUp())
  const tail = new JuteReader(bytes, bytes.length - 54)
  const isSealed = () => {
    const checksum = BigInt(adler32(bytes.subarray(0, tail.position)))
    return tail.long() === checksum && tail.ustring() === '/'
  }
  expect([tail.long(), tail.int(), tail.long(), isSealed()]).toEqual([0n, 2, 0n, true])
  expect([tail.long(), isSealed()]).toEqual([2n, true])
})

it('contains nothing that is written after it began', () => {
  const history = fc.array(command, { minLength: 20, maxLength: 60, size: 'max' })
  const property = fc.property(history, history, (before, during) => {
    const leader = new Leader()
    for (const request of before) leader.propose(request)
    const expected = leader.database.clone()
    const backup = new Backup(leader.database, Number.POSITIVE_INFINITY)
    for (const request of during) leader.propose(request)
    const restored = new ZKDatabase()
    const reader = new SnapshotReader(restored, 'file')
    reader.push(bytesOf(backup))
    expect(reader.finish().kind).toBe('done')
    expect([backup.zxid, restored.hash()]).toEqual([expected.lastProcessedZxid, expected.hash()])
  })
  fc.assert(property, { numRuns: 200 })
})

it('fails when the database is replaced, so that the old one can be freed', () => {
  const { peer } = new LoneServer()
  const backup = peer.backUp()
  peer.database.clear()
  expect(() => backup.next()).toThrow('the database was replaced')
})

it('fails when the old versions that it keeps take too much memory', () => {
  const server = new LoneServer()
  const { connection } = server.connect()
  server.create(connection, 1, '/a', 0, 'x'.repeat(20_000))
  const [closed, backup] = [1, 2].map(() => new Backup(server.peer.database, 10_000)) as [
    Backup,
    Backup,
  ]
  closed.close()
  server.create(connection, 2, '/a/b')
  expect(() => backup.next()).toThrow('too many znodes have changed')
  expect(() => closed.next()).toThrow('closed')
})
