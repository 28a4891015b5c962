import { JuteError } from '../../jute/index.ts'
import { isWrite } from '../../pipeline/index.ts'
import type { Counter } from '../report/metrics.ts'
import type { ClientSettings } from './client-settings.ts'

/**
 * The most reads of one connection that may wait behind its write. They are all answered in the
 * step that commits the write, before the client's next write is applied. So this number bounds the
 * size of that burst of replies.
 */
export const MAX_WAITING_READS = 32

/** The requests that one connection has in flight. */
export interface ConnectionLoad {
  /** The number of unanswered requests. */
  outstanding: number
  /** The number of unanswered reads. */
  reads: number
  /** The total size of the unanswered requests. */
  requestBytes: number
  /** The total size of the unanswered requests that exceed `largeRequestThreshold`. */
  largeBytes: number
}

/**
 * Counts the requests in flight. Clients may pipeline requests, and these wait in memory. So above
 * a limit, the server stops reading from every client that has a request in flight, and TCP's flow
 * control stops the client. A client can always send one request, so none is locked out. Source:
 * `ZooKeeperServer.shouldThrottle`, `ServerCnxn.incrOutstandingAndCheckThrottle`.
 */
export class Load {
  private readonly settings: ClientSettings
  private readonly rejected: Counter
  private readonly maxRequestBytes: number
  private requests = 0
  private requestBytes = 0
  private largeBytes = 0

  /** @param rejected counts the requests that are refused for their size */
  constructor(settings: ClientSettings, maxRequestBytes: number, rejected: Counter) {
    this.maxRequestBytes = maxRequestBytes
    this.settings = settings
    this.rejected = rejected
  }

  /**
   * Counts a new request. Throws `JuteError`, which closes the connection, if it is too large to
   * fit.
   */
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
    this.requestBytes += length
    connection.requestBytes += length
    if (!isWrite(type)) connection.reads++
  }

  /** A request was answered. */
  end(connection: ConnectionLoad, type: number, length: number): void {
    this.requests--
    connection.outstanding--
    this.requestBytes -= length
    connection.requestBytes -= length
    if (!isWrite(type)) connection.reads--
    if (!this.isLarge(length)) return
    this.largeBytes -= length
    connection.largeBytes -= length
  }

  /** Stops counting the requests of a closed connection. */
  forget(connection: ConnectionLoad): void {
    this.requests -= connection.outstanding
    this.requestBytes -= connection.requestBytes
    this.largeBytes -= connection.largeBytes
  }

  /** How many requests of connected clients have no answer yet. */
  get unanswered(): number {
    return this.requests
  }

  /** True if the connection must be paused. */
  isTooMuch({ outstanding, reads }: ConnectionLoad): boolean {
    const isBusy =
      this.requests > this.settings.globalOutstandingLimit ||
      this.requestBytes > this.maxRequestBytes
    return reads >= MAX_WAITING_READS || (outstanding > 0 && isBusy)
  }

  private isLarge(length: number): boolean {
    const { largeRequestThreshold } = this.settings
    return largeRequestThreshold !== -1 && length > largeRequestThreshold
  }
}
