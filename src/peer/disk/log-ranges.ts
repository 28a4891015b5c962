import type { Now } from '../../kernel/index.ts'
import {
  type DiskEffect,
  type DiskResult,
  type LogRangeEffect,
  type LogRangeState,
  logRange,
} from '../../storage/index.ts'
import type { EncodedTxn, LearnerConnection } from '../../zab/index.ts'

/** Who wants to have the log read. */
export interface LogReader {
  /** A piece of what was asked for. Returns whether more is wanted: at once, after `LogRanges.readOn`, or not at all. */
  logRead(
    connection: LearnerConnection,
    txns: readonly EncodedTxn[],
    now: Now,
  ): 'now' | 'later' | 'never'
  /** There is no more: it has been read, or cannot be, for this reason. */
  logReadOver(connection: LearnerConnection, reason: string | null, now: Now): void
}

/** What the readings of the log need of the disk. */
export interface RangeDisk {
  /** Another machine begins to ask. */
  begin(): void
  ask(effect: DiskEffect): void
}

interface Reading {
  readonly connection: LearnerConnection
  readonly range: LogRangeState
  isBegun: boolean
}

/**
 * Parts of the log that are read for learners, one after the other, while the log goes on being written. A learner that has enough
 * for now does not hold up the others.
 */
export class LogRanges {
  /** The first is being read. */
  private queue: Reading[] = []
  private readonly resting = new Map<LearnerConnection, Reading>()
  private readonly reader: LogReader
  private readonly disk: RangeDisk

  constructor(reader: LogReader, disk: RangeDisk) {
    this.reader = reader
    this.disk = disk
  }

  read(connection: LearnerConnection, range: LogRangeState, now: Now): void {
    this.enqueue({ connection, range, isBegun: false }, now)
  }

  /** Who wanted more `later` wants it now. */
  readOn(connection: LearnerConnection, now: Now): void {
    const reading = this.resting.get(connection)
    if (reading === undefined) return
    this.resting.delete(connection)
    this.enqueue(reading, now)
  }

  /** Whoever has asked is no longer there. */
  forget(connection: LearnerConnection): void {
    this.resting.delete(connection)
  }

  /** Nobody who has asked is there any more. */
  clear(): void {
    this.queue = []
    this.resting.clear()
  }

  /** The answer to what the present reading has asked of the disk. */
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
      // What is told to the reader may end the role, and with it all reading.
      if (head === undefined || this.queue[0] !== head) return
      if (effect.kind === 'disk') this.disk.ask(effect)
      else if (effect.kind !== 'txns')
        this.end(effect.kind === 'unusable' ? effect.reason : null, now)
      else this.hand(head, effect.txns, now)
    }
  }

  private hand(head: Reading, txns: readonly EncodedTxn[], now: Now): void {
    const wants = this.reader.logRead(head.connection, txns, now)
    if (this.queue[0] !== head) return
    if (wants === 'never') return this.end(null, now)
    // Of a range that is over the end is still to be told.
    if (head.range.phase === 'over') return
    if (wants === 'now')
      return this.carryOut(logRange.step(head.range, { kind: 'continue' }, now), now)
    this.queue.shift()
    this.resting.set(head.connection, head)
    this.start(now)
  }

  private end(reason: string | null, now: Now): void {
    const head = this.queue.shift()
    this.start(now)
    if (head !== undefined) this.reader.logReadOver(head.connection, reason, now)
  }
}
