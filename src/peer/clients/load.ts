import { JuteError } from '../../jute/index.ts'
import { isWrite } from '../../pipeline/index.ts'
import type { Counter } from '../report/metrics.ts'
import type { ClientSettings } from './client-settings.ts'

/**
 * So many reads of one connection may wait behind a write of the same client. They are answered in one go as soon as the write
 * is, since the client must not see what it writes after them; so their number bounds what is made then.
 */
export const MAX_WAITING_READS = 32

/** What one connection has under way. */
export interface ConnectionLoad {
  /** Requests without an answer so far. */
  outstanding: number
  /** Those of them that change nothing. */
  reads: number
  /** Bytes of those that are large. */
  largeBytes: number
}

/**
 * How much clients have asked that is not answered yet. Requests wait in memory, and clients may send without waiting; so when
 * too much is under way the server stops reading from those that have an unanswered request. TCP then makes them wait, memory
 * stays bounded, and everybody may still have one request under way, so nobody is shut out.
 * Source: `ZooKeeperServer.shouldThrottle`, `ServerCnxn.incrOutstandingAndCheckThrottle`.
 */
export class Load {
  private readonly settings: ClientSettings
  private readonly rejected: Counter
  private requests = 0
  private largeBytes = 0

  /** @param rejected counts the requests that are refused for their size */
  constructor(settings: ClientSettings, rejected: Counter) {
    this.settings = settings
    this.rejected = rejected
  }

  /** A request has come. Throws `JuteError`, which costs the connection, when there is no room for one so large. */
  begin(connection: ConnectionLoad, type: number, length: number): void {
    if (this.isLarge(length)) {
      const bytes = this.largeBytes + length
      if (bytes > this.settings.largeRequestMaxBytes) {
        this.rejected.add()
        throw new JuteError(`large requests of ${bytes} bytes would be under way`)
      }
      this.largeBytes = bytes
      connection.largeBytes += length
    }
    this.requests++
    connection.outstanding++
    if (!isWrite(type)) connection.reads++
  }

  /** A request was answered. */
  end(connection: ConnectionLoad, type: number, length: number): void {
    this.requests--
    connection.outstanding--
    if (!isWrite(type)) connection.reads--
    if (!this.isLarge(length)) return
    this.largeBytes -= length
    connection.largeBytes -= length
  }

  /** The connection is gone, and nobody waits for its answers any more. */
  forget(connection: ConnectionLoad): void {
    this.requests -= connection.outstanding
    this.largeBytes -= connection.largeBytes
  }

  /** How many requests of connected clients have no answer yet. */
  get unanswered(): number {
    return this.requests
  }

  /** Whether the connection is not to be read from for now. */
  isTooMuch({ outstanding, reads }: ConnectionLoad): boolean {
    return (
      reads >= MAX_WAITING_READS ||
      (outstanding > 0 && this.requests > this.settings.globalOutstandingLimit)
    )
  }

  private isLarge(length: number): boolean {
    const { largeRequestThreshold } = this.settings
    return largeRequestThreshold !== -1 && length > largeRequestThreshold
  }
}
