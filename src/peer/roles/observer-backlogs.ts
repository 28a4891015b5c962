import type { ConnectionId, PeerEffect } from '../boundary.ts'

/** Bytes that were sent to one observer and may still be in this server's memory. */
interface Backlog {
  unsent: number
  /** The part of them that a pending `askDrained` covers. */
  asked: number
}

/**
 * Tracks the unsent bytes of each serving observer. An observer acks nothing, so only this shows
 * that it is falling behind. A follower's queue is bounded by its ack timeout.
 */
export class ObserverBacklogs {
  /** An observer with this many unsent bytes is disconnected. */
  limit = 256 << 20
  private readonly out: PeerEffect[]
  private readonly backlogs = new Map<ConnectionId, Backlog>()

  constructor(out: PeerEffect[]) {
    this.out = out
  }

  /**
   * Counts bytes that are about to be sent. Returns null if they fit, otherwise the number of bytes
   * already waiting.
   */
  add(connection: ConnectionId, length: number): number | null {
    const backlog = this.backlogs.get(connection) ?? { unsent: 0, asked: 0 }
    this.backlogs.set(connection, backlog)
    if (backlog.unsent + length > this.limit) return backlog.unsent
    backlog.unsent += length
    if (backlog.asked === 0 && backlog.unsent > this.limit / 16) {
      backlog.asked = backlog.unsent
      this.out.push({ kind: 'askDrained', connection })
    }
    return null
  }

  /** Everything sent before the last `askDrained` has left the host. */
  drained(connection: ConnectionId): void {
    const backlog = this.backlogs.get(connection)
    if (backlog === undefined) return
    backlog.unsent -= backlog.asked
    backlog.asked = 0
  }

  drop(connection: ConnectionId): void {
    this.backlogs.delete(connection)
  }
}
