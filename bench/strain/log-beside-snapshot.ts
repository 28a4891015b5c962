/**
 * Measures the latency of log writes with and without a running snapshot: `npx tsx
 * bench/strain/log-beside-snapshot.ts [--megabytes 300] [--log <folder>] [--snapshots <folder>]`.
 *
 * With separate devices, a snapshot should at most double the latency. By default the snapshots go
 * to memory (`/dev/shm`). Give both options the same folder to measure a shared device. With few
 * cores, the threads also wait for a processor, which `test/peer/log-beside-snapshot.slow.test.ts`
 * does not model.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Command } from 'commander'
import { z } from 'zod'
import type { Machine } from '../../src/kernel/index.ts'
import { NodeDisk, readClock } from '../../src/node/index.ts'
import {
  type DiskEffect,
  type DiskResult,
  newSnapshotWriter,
  newTxnLog,
  snapshotWriter,
  txnLog,
} from '../../src/storage/index.ts'
import { ZKDatabase } from '../../src/tree/index.ts'
import { OPEN_ACL_UNSAFE } from '../../src/wire/index.ts'
import { checkedOptions } from '../../tools/command-line.ts'

/**
 * How many snapshots are written. An equally long pause follows each one, so that noise affects
 * both cases alike.
 */
const ROUNDS = 5
/** The length of a logged transaction, in bytes. */
const TXN_LENGTH = 200
/** How many times as long a write may take beside a snapshot. */
const LIMIT = 2

const Options = z.object({
  megabytes: z.coerce.number().int().min(1).default(300),
  log: z.string().default(tmpdir()),
  snapshots: z.string().default('/dev/shm'),
})

type Answer = { readonly kind: 'disk'; readonly token: number; readonly result: DiskResult }

await main()

async function main(): Promise<void> {
  const command = new Command('log-beside-snapshot')
    .description('measures how long the log takes beside a running snapshot')
    .option('--megabytes <n>', 'of the snapshot (300)')
    .option('--log <folder>', 'where the log is written (the folder for temporary files)')
    .option('--snapshots <folder>', 'where the snapshots are written (/dev/shm)')
    .parse()
  const options = checkedOptions(command, Options)

  const folders = {
    log: mkdtempSync(join(options.log, 'zk-log-')),
    snap: mkdtempSync(join(options.snapshots, 'zk-snapshots-')),
  }
  const disk = new NodeDisk(folders, true)
  try {
    await measure(disk, databaseOf(options.megabytes), options.megabytes)
  } finally {
    await disk.abandon()
    for (const folder of Object.values(folders)) rmSync(folder, { recursive: true })
  }
}

async function measure(disk: NodeDisk, database: ZKDatabase, megabytes: number): Promise<void> {
  const log = newTxnLog(0n, { preAllocSize: 1 << 26, forceSync: true })
  const write = async () => {
    const begun = performance.now()
    txnLog.step(
      log,
      { kind: 'append', zxid: log.lastZxid + 1n, bytes: new Uint8Array(TXN_LENGTH).fill(1) },
      readClock(),
    )
    await run(disk, txnLog, log, { kind: 'turn' })
    return performance.now() - begun
  }

  const beside: number[] = []
  const alone: number[] = []
  const lengths: number[] = []
  for (let round = 0; round < ROUNDS; round++) {
    database.lastProcessedZxid++
    const begun = performance.now()
    let isOver = false
    const snapshot = run(disk, snapshotWriter, newSnapshotWriter(database, null), {
      kind: 'start',
    }).then(() => {
      isOver = true
    })
    while (!isOver) beside.push(await write())
    await snapshot

    const took = performance.now() - begun
    lengths.push(took)
    for (const end = performance.now() + took; performance.now() < end; ) alone.push(await write())
  }

  console.log(
    `${ROUNDS} snapshots of ${megabytes} MB, ` +
      `each in ${quantile(lengths, 0.5).toFixed(0)} ms (median)`,
  )
  console.log('one write of the log     median        p99    longest   writes')

  const row = (name: string, times: number[]) => {
    const [median, p99, longest] = [0.5, 0.99, 1].map((share) =>
      `${quantile(times, share).toFixed(2)} ms`.padStart(11),
    )
    console.log(`${name.padEnd(20)}${median}${p99}${longest}${String(times.length).padStart(9)}`)
  }
  row('without a snapshot', alone)
  row('beside a snapshot', beside)

  const ratios = [0.5, 0.99].map((share) => quantile(beside, share) / quantile(alone, share))
  const verdict = ratios.every((ratio) => ratio <= LIMIT) ? 'within' : 'ABOVE'
  console.log(
    `${ratios.map((ratio) => ratio.toFixed(2)).join(' and ')} times as long: ` +
      `${verdict} the limit of ${LIMIT}`,
  )
}

/** Steps a machine and performs its disk operations, until it requests no more. */
function run<State, Event, Effect extends { readonly kind: string }>(
  disk: NodeDisk,
  machine: Machine<State, Event | Answer, Effect | DiskEffect>,
  state: State,
  event: Event,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let waiting = 0
    const finish = () => --waiting === 0 && resolve()
    const step = (event: Event | Answer) => {
      waiting++
      for (const effect of machine.step(state, event, readClock())) {
        if (effect.kind !== 'disk') continue
        const { token, operation } = effect as DiskEffect
        waiting++
        disk.perform(operation, (result) => {
          if (result.kind === 'failed') return reject(new Error(result.message))
          if (token !== 0) step({ kind: 'disk', token, result })
          finish()
        })
      }
      finish()
    }
    step(event)
  })
}

function databaseOf(megabytes: number): ZKDatabase {
  const database = new ZKDatabase()
  const data = new Uint8Array(10_000).fill(0x78)
  for (let i = 0; i < megabytes * 100; i++)
    database.tree.createNode(`/n${i}`, data, OPEN_ACL_UNSAFE, 0n, -1, 1n, 0n)
  return database
}

function quantile(times: readonly number[], share: number): number {
  const sorted = times.toSorted((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? Number.NaN
}
