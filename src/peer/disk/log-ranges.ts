import type { Now } from '../../kernel/index.ts'
import {
  type DiskEffect,
  type DiskResult,
  type LogRangeEffect,
  type LogRangeState,
  logRange,
} from '../../storage/index.ts'
import type { EncodedTxn, LearnerConnection } from '../../zab/index.ts'

/** Receives the transactions that are read from the log. */
export interface LogReader {
  /**
   * Delivers a chunk. Returns when to read the next one: now, after `LogRanges.resume`, or never.
   */
  logRead(
    connection: LearnerConnection,
    txns: readonly EncodedTxn[],
    now: Now,
  ): 'now' | 'later' | 'never'
  /** The range has ended. `reason` is null on success. */
  logReadOver(connection: LearnerConnection, reason: string | null, now: Now): void
}

export interface RangeDisk {
  /** A different machine uses the disk from now on. */
  begin(): void
  ask(effect: DiskEffect): void
}

interface Reading {
  readonly connection: LearnerConnection
  readonly range: LogRangeState
  isBegun: boolean
}

/**
 * Reads ranges of the log for learners, one at a time, while the log is being written. A learner
 * whose socket is full does not delay the others.
 */
export class LogRanges {
  /** The first is being read. */
  private queue: Reading[] = []
  private readonly paused = new Map<LearnerConnection, Reading>()
  private readonly reader: LogReader
  private readonly disk: RangeDisk

  constructor(reader: LogReader, disk: RangeDisk) {
    this.reader = reader
    this.disk = disk
  }

  read(connection: LearnerConnection, range: LogRangeState, now: Now): void {
    this.enqueue({ connection, range, isBegun: false }, now)
  }

  /** Continues a range whose reader returned `later`. */
  resume(connection: LearnerConnection, now: Now): void {
    const reading = this.paused.get(connection)
    if (reading === undefined) return
    this.paused.delete(connection)
    this.enqueue(reading, now)
  }

  /** Drops a learner's paused range. */
  forget(connection: LearnerConnection): void {
    this.paused.delete(connection)
  }

  clear(): void {
    this.queue = []
    this.paused.clear()
  }

  /** Passes a disk result to the range that is being read. */
  onDisk(token: number, result: DiskResult, now: Now): void {
    const [head] = this.queue
    if (head !== undefined)
      this.carryOut(logRange.step(head.range, { kind: 'disk', token, result }, now), now)
  }

  private enqueue(reading: Reading, now: Now): void {
    this.queue.push(reading)
    if (this.queue.length === 1) this.start(now)
  }

  private start(now: Now): void {
    const [head] = this.queue
    if (head === undefined) return
    const kind = head.isBegun ? 'continue' : 'start'
    head.isBegun = true
    this.disk.begin()
    this.carryOut(logRange.step(head.range, { kind }, now), now)
  }

  private carryOut(effects: readonly LogRangeEffect[], now: Now): void {
    const [head] = this.queue
    for (const effect of effects) {
      // The reader's callback may end the role, which clears the queue.
      if (head === undefined || this.queue[0] !== head) return
      if (effect.kind === 'disk') this.disk.ask(effect)
      else if (effect.kind !== 'txns')
        this.end(effect.kind === 'unusable' ? effect.reason : null, now)
      else this.deliver(head, effect.txns, now)
    }
  }

  private deliver(head: Reading, txns: readonly EncodedTxn[], now: Now): void {
    const wants = this.reader.logRead(head.connection, txns, now)
    if (this.queue[0] !== head) return
    if (wants === 'never') return this.end(null, now)
    // The effect that ends the range comes next.
    if (head.range.phase === 'over') return
    if (wants === 'now')
      return this.carryOut(logRange.step(head.range, { kind: 'continue' }, now), now)
    this.queue.shift()
    this.paused.set(head.connection, head)
    this.start(now)
  }

  private end(reason: string | null, now: Now): void {
    const head = this.queue.shift()
    this.start(now)
    if (head !== undefined) this.reader.logReadOver(head.connection, reason, now)
  }
}
