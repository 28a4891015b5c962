import { formatId, type Millis, type Now } from '../../kernel/index.ts'
import type { QuorumPacket } from '../../wire/index.ts'
import type { ConnectionId, PeerEffect } from '../boundary.ts'

interface Message {
  readonly at: Millis
  readonly text: string
}

/**
 * Keeps the last packets of each connection between a leader and a learner, and logs them when the
 * connection breaks. They often show the cause. Off unless `zookeeper.messageTracker.Enabled` is
 * set. Source: `MessageTracker`.
 */
export class MessageTracker {
  private readonly size: number
  private readonly messages = new Map<ConnectionId, Message[]>()

  /** @param size how many packets to keep of each connection; 0 for none */
  constructor(size: number) {
    this.size = size
  }

  sent(connection: ConnectionId, packet: QuorumPacket, now: Now): void {
    if (this.size > 0) this.keep(connection, 'sent', packet, now)
  }

  received(connection: ConnectionId, packet: QuorumPacket, now: Now): void {
    if (this.size > 0) this.keep(connection, 'received', packet, now)
  }

  /** Logs the last packets of a connection that has broken. */
  logMessages(connection: ConnectionId, now: Now, out: PeerEffect[]): void {
    const messages = this.messages.get(connection)
    if (messages === undefined) return
    this.messages.delete(connection)
    const list = messages.map(({ at, text }) => `${text} ${now.elapsed - at} ms ago`).join(', ')
    out.push({
      kind: 'log',
      level: 'warn',
      message: `The last packets of this connection, the oldest first: ${list}`,
    })
  }

  private keep(
    connection: ConnectionId,
    direction: string,
    { kind, zxid }: QuorumPacket,
    { elapsed }: Now,
  ): void {
    const messages = this.messages.get(connection) ?? []
    this.messages.set(connection, messages)
    messages.push({ at: elapsed, text: `${direction} ${kind} ${formatId(zxid)}` })
    if (messages.length > this.size) messages.shift()
  }
}
