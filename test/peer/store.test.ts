import { describe, expect, it } from 'vitest'
import { Prng } from '../../src/kernel/index.ts'
import { Store, type StoreListener } from '../../src/peer/disk/store.ts'
import { type Activity, type Job, transitionFor } from '../../src/peer/disk/store-transitions.ts'
import type { PeerEffect, PeerSettings } from '../../src/peer/index.ts'
import { Metrics } from '../../src/peer/report/metrics.ts'
import {
  type DiskEffect,
  type Lane,
  laneOf,
  type Recovered,
  SnapshotSerializer,
} from '../../src/storage/index.ts'
import { ZKDatabase } from '../../src/tree/index.ts'
import { decodeTransaction } from '../../src/wire/index.ts'
import { numbered } from '../storage/support.ts'
import { settings } from '../support/lone-server.ts'
import { MemoryDisk } from '../support/memory-disk.ts'

const now = { elapsed: 1000, wall: 0 }

/** A store on a disk whose lanes advance only when the test says so. */
class SlowStore {
  readonly disk: MemoryDisk
  readonly database = new ZKDatabase()
  readonly store: Store
  recovered: Recovered | null = null
  /** The zxids that the store has reported as durable. */
  readonly flushed: bigint[] = []
  private readonly out: PeerEffect[] = []
  private readonly lanes: Record<Lane, DiskEffect[]> = {
    log: [],
    snapshot: [],
    epoch: [],
    reading: [],
  }

  constructor(snapCount: number, more: Partial<PeerSettings> = {}, disk = new MemoryDisk()) {
    this.disk = disk
    const ignore = () => undefined
    const listener: StoreListener = {
      observe: ignore,
      flushed: (upTo) => void this.flushed.push(upTo),
      epochWritten: ignore,
      snapshotTaken: ignore,
      logReadOver: ignore,
      recoveryRefused: ignore,
      logRead: () => false,
      recovered: (result) => {
        this.recovered = result
      },
      truncateFailed: fail,
      diskFailed: fail,
    }
    this.store = new Store(
      { ...settings, snapCount, preAllocSize: 0, ...more },
      this.database,
      listener,
      new Prng(1n),
      new Metrics(),
      this.out,
    )
  }

  /** Lets the next operation of a lane happen; false when there is none. */
  advance(lane: Lane): boolean {
    for (const effect of this.out.splice(0))
      if (effect.kind === 'disk') this.lanes[laneOf(effect.operation)].push(effect)
    const effect = this.lanes[lane].shift()
    if (effect === undefined) return false
    const result = this.disk.perform(effect.operation)
    if (effect.token !== 0 || result.kind === 'failed') this.store.onDisk(effect.token, result, now)
    this.store.turn(now)
    return true
  }

  /** Runs these lanes until they are idle. */
  settle(...lanes: Lane[]): void {
    while (lanes.some((lane) => this.advance(lane)));
  }

  /** Takes the database that a leader sends, and begins to write it. */
  receive(zxid: bigint): void {
    const serializer = new SnapshotSerializer(new ZKDatabase(), 'stream')
    this.store.beginSnapshotStream(zxid)
    for (let chunk = serializer.next(); chunk !== null; chunk = serializer.next())
      this.store.readSnapshotStream(chunk)
    this.store.installSnapshot(now)
  }

  logAndApply(zxid: bigint): void {
    const bytes = numbered(zxid)
    this.store.append({ zxid, bytes }, now)
    this.database.apply(decodeTransaction(bytes), false)
    this.store.turn(now)
  }
}

function fail(message: string): never {
  throw new Error(message)
}

describe('the store', () => {
  it('never brings back truncated transactions, whichever lane is slow', () => {
    for (let seed = 1n; seed <= 60n; seed++) {
      const random = new Prng(seed)
      const slow = new SlowStore(4)
      slow.store.recover(now)
      slow.settle('log', 'snapshot', 'reading')
      for (let zxid = 1n; zxid <= 10n; zxid++) {
        slow.logAndApply(zxid)
        slow.settle('log')
      }
      slow.recovered = null
      slow.store.truncate(8n, now)
      slow.store.turn(now)
      for (let idle = 0; idle < 50 && slow.recovered === null; )
        idle = slow.advance(random.pick(['log', 'snapshot', 'reading'])) ? 0 : idle + 1
      expect(slow.recovered, `seed ${seed}`).toMatchObject({ lastZxid: 8n })
      expect(slow.database.tree.getNode('/n9'), `seed ${seed}`).toBeUndefined()
    }
  })

  it.each([
    ['snapCount', 10, 0],
    [
      'snapSizeLimit',
      1000,
      Array.from({ length: 30 }, (_, i) => numbered(BigInt(i + 1)).length).reduce((a, b) => a + b) /
        3,
    ],
  ])('counts the log of earlier starts towards %s', (_, snapCount, snapSizeLimit) => {
    const disk = new MemoryDisk()
    let snapshots = 0
    for (let zxid = 1n; zxid <= 30n; zxid++) {
      const slow = new SlowStore(snapCount, { snapSizeLimit, countsReplayed: true }, disk)
      slow.store.recover(now)
      slow.settle('log', 'snapshot', 'reading')
      expect(slow.store.lastSnapshot).toBeNull()
      slow.logAndApply(zxid)
      slow.settle('log', 'snapshot')
      if (slow.store.lastSnapshot !== null) snapshots++
    }
    expect(snapshots).toBeGreaterThanOrEqual(3)
    expect(snapshots).toBeLessThanOrEqual(6)
  })

  it('logs and writes epochs while a snapshot hangs, and a role may begin', () => {
    const slow = new SlowStore(4)
    slow.store.recover(now)
    slow.settle('log', 'snapshot', 'reading')
    for (let zxid = 1n; zxid <= 10n; zxid++) slow.logAndApply(zxid)
    slow.store.writeEpoch('currentEpoch', 7n)
    slow.settle('log', 'epoch')
    expect(slow.store.settled).toBe(true)
    expect(slow.store.currentEpoch).toBe(7n)
    expect(slow.store.lastSnapshot).toBeNull()
    slow.settle('snapshot')
    expect(slow.store.lastSnapshot).not.toBeNull()
  })

  it('is not settled while a leader’s snapshot replaces the former history', () => {
    for (let operations = 0; operations < 12; operations++) {
      const slow = new SlowStore(100)
      slow.store.recover(now)
      slow.settle('log', 'snapshot', 'reading')
      for (let zxid = 1n; zxid <= 3n; zxid++) slow.logAndApply(zxid)
      slow.settle('log')
      slow.receive(0x200000000n)
      // The role ends at some point on the way, and its successor reads the disk as soon as it may.
      for (let i = 0; i < operations; i++) slow.advance('snapshot') || slow.advance('log')
      slow.recovered = null
      while (!slow.store.settled) slow.advance('snapshot') || slow.advance('log')
      slow.store.recover(now)
      while (slow.recovered === null)
        slow.advance('reading') || slow.advance('snapshot') || slow.advance('log')
      slow.settle('log', 'snapshot', 'reading')
      const isNew = slow.disk.names().includes('snap/snapshot.200000000')
      expect(slow.recovered, `after ${operations} operations`).toMatchObject({
        lastZxid: isNew ? 0x200000000n : 3n,
      })
      expect(slow.disk.names().filter((name) => slow.disk.get(name)?.length === 0)).toEqual([])
    }
  })

  it('begins no other job while it recovers or truncates', () => {
    const slow = new SlowStore(100)
    slow.store.recover(now)
    expect(() => slow.store.takeSnapshot(now)).toThrow('snapshot while recovering')
    expect(() => slow.store.truncate(0n, now)).toThrow('truncate while recovering')
    const busy: readonly Activity[] = ['recovering', 'truncating']
    const jobs: readonly Job[] = ['recover', 'truncate', 'receive', 'install', 'snapshot']
    for (const activity of busy)
      for (const job of jobs) expect(['never', 'later']).toContain(transitionFor(job, activity))
  })
})

describe('a batch of the log that has become durable', () => {
  function withBatches(count: bigint): SlowStore {
    const slow = new SlowStore(1000)
    slow.store.recover(now)
    slow.settle('reading', 'snapshot', 'epoch', 'log')
    for (let zxid = 1n; zxid <= count; zxid++) slow.logAndApply(zxid)
    // The first batch: delete, write, sync.
    for (let i = 0; i < 3; i++) slow.advance('log')
    return slow
  }

  it('is reported at once if no other batch waits', () => {
    expect(withBatches(1n).flushed).toEqual([1n])
  })

  it('is reported once, in a later step, if the next batch can go to the disk first', () => {
    const { store, flushed } = withBatches(2n)
    expect(flushed).toEqual([])
    expect(store.settled).toBe(false)
    store.notifyFlushed(now)
    store.notifyFlushed(now)
    expect(flushed).toEqual([1n])
  })

  it('is never reported after a later one', () => {
    const slow = withBatches(2n)
    slow.settle('log')
    slow.store.notifyFlushed(now)
    expect(slow.flushed).toEqual([2n])
  })
})
