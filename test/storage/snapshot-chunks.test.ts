import { expect, it } from 'vitest'
import { newSnapshotWriter, snapshotWriter } from '../../src/storage/index.ts'
import { OPEN_ACL_UNSAFE } from '../../src/wire/index.ts'
import { newDatabase } from './support.ts'

/**
 * The length of the second chunk of a snapshot, in whole KiB, when this many transactions were
 * applied after the first chunk.
 */
function secondPiece(transactions: bigint, replacesHistory: boolean) {
  const database = newDatabase()
  for (let i = 0; i < 2000; i++)
    database.tree.createNode(`/${i}`, new Uint8Array(100), OPEN_ACL_UNSAFE, 0n, -1, 1n, 0n)
  const [writer, now] = [newSnapshotWriter(database, replacesHistory), { elapsed: 0, wall: 0 }]
  snapshotWriter.step(writer, { kind: 'start' }, now)
  const first = writer.position
  database.lastProcessedZxid += transactions
  snapshotWriter.step(writer, { kind: 'disk', token: writer.token, result: { kind: 'done' } }, now)
  return (writer.position - first) >> 10
}

it('beside requests, the chunks of a snapshot are short, and grow with the writes up to their full length', () => {
  expect([0n, 64n, 100_000n].map((transactions) => secondPiece(transactions, false))).toEqual([
    16, 32, 64,
  ])
})

it('a snapshot from the leader is written in full chunks, because no request is waiting', () => {
  expect(secondPiece(0n, true)).toBe(64)
})
