import { Queue, type Zxid } from '../kernel/index.ts'
import type { EncodedTxn } from './events.ts'

/** The default limit of a backlog, in bytes. Several learners share the same transactions. */
const MAX_BACKLOG = 128 << 20
/** With each chunk, a backlog shrinks by this many bytes. */
const CHUNK_LENGTH = 1 << 20
/** Roughly what a transaction costs in memory besides its bytes. */
const OVERHEAD = 200

/**
 * The committed transactions that the leader keeps for a learner that is catching up. committedLog
 * cannot do this job: under load, it moves on faster than a snapshot or a log can be sent.
 */
export class Backlog {
  /** The backlog has every committed transaction after this zxid. */
  after: Zxid
  private readonly txns = new Queue<EncodedTxn>()
  private readonly limit: number
  private size = 0
  /** The size after the last chunk. */
  private sizeLeft = Number.POSITIVE_INFINITY

  constructor(after: Zxid, limit = MAX_BACKLOG) {
    this.after = after
    this.limit = limit
  }

  get isEmpty(): boolean {
    return this.txns.size === 0
  }

  add(txn: EncodedTxn): void {
    this.txns.push(txn)
    this.size += txn.bytes.length + OVERHEAD
  }

  /**
   * Empties a backlog that exceeds its limit. The learner will get that part from the log files.
   */
  enforceLimit(): void {
    if (this.size <= this.limit) return
    while (!this.isEmpty) this.shift()
    this.sizeLeft = Number.POSITIVE_INFINITY
  }

  /**
   * Removes the next chunk: as much as was added since the last chunk, and CHUNK_LENGTH more. So
   * the backlog shrinks with every chunk, however fast clients write.
   */
  takeChunk(): EncodedTxn[] {
    const target = Math.min(this.size, this.sizeLeft) - CHUNK_LENGTH
    const chunk: EncodedTxn[] = []
    while (!this.isEmpty && this.size > target) chunk.push(this.shift())
    this.sizeLeft = this.size
    return chunk
  }

  private shift(): EncodedTxn {
    const txn = this.txns.shift() as EncodedTxn
    this.size -= txn.bytes.length + OVERHEAD
    this.after = txn.zxid
    return txn
  }
}
