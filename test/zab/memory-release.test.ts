/** A transaction may be a megabyte, so a queue must release each one as soon as it is removed. */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { Queue } from '../../src/kernel/index.ts'
import { CommittedLog, type EncodedTxn } from '../../src/zab/index.ts'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

/**
 * Makes this many transactions, hands each over, and returns how many are still in memory
 * afterwards.
 */
async function countKept(count: number, take: (txn: EncodedTxn) => void): Promise<number> {
  const made: WeakRef<EncodedTxn>[] = []
  for (let zxid = 1n; zxid <= count; zxid++) {
    const txn = { zxid, bytes: new Uint8Array(1) }
    made.push(new WeakRef(txn))
    take(txn)
  }
  // The target of a new WeakRef stays alive until the code returns to the event loop.
  await new Promise(setImmediate)
  collectGarbage()
  return made.filter((txn) => txn.deref() !== undefined).length
}

test('a queue keeps nothing that has left it', async () => {
  const queue = new Queue<EncodedTxn>()
  const kept = await countKept(1000, (txn) => {
    queue.push(txn)
    if (queue.size > 50) queue.shift()
  })
  expect(kept).toBe(50)
  expect(queue.toArray().map(({ zxid }) => zxid)).toEqual(
    Array.from({ length: 50 }, (_, i) => BigInt(951 + i)),
  )
})

test('committedLog keeps no more transactions than its limit', async () => {
  const log = new CommittedLog(50)
  expect(await countKept(99, (txn) => log.add(txn))).toBe(50)
  expect(log.size).toBe(50)
})
