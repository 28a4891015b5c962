import type { ConnectionId, PeerEffect } from '../boundary.ts'

/** Once this many bytes are unsent, the server asks the host to report when they have drained. */
const ASKED_FROM = 1 << 20
/**
 * From this many unsent bytes on, the client's requests wait. Reads wait too: their replies are the
 * largest.
 */
export const MAX_UNSENT_BYTES = 4 << 20
/** A client with this many unsent bytes is disconnected when another watch event is due. */
export const MAX_BACKLOG_BYTES = 64 << 20
/**
 * While a client's requests wait, the server still reads this many bytes of them, because the
 * client's pings come after them. Then TCP's flow control stops the client.
 */
export const MAX_UNREAD_BYTES = 1 << 20

/** The replies and events for one client that may still be in this server's memory. */
export interface Unsent {
  /** Counted since the last `drained` event. */
  unsentBytes: number
  /** True between `askDrained` and `drained`. */
  isDraining: boolean
  /** For how many half ticks the buffer has been full. */
  fullFor: number
}

/** Counts bytes sent to a client, and asks for a `drained` event when they add up. */
export function countUnsent(
  cnxn: Unsent & { readonly id: ConnectionId },
  length: number,
  out: PeerEffect[],
): void {
  cnxn.unsentBytes += length
  if (cnxn.unsentBytes < ASKED_FROM || cnxn.isDraining) return
  cnxn.isDraining = true
  out.push({ kind: 'askDrained', connection: cnxn.id })
}

/**
 * Makes the client's next request wait until the host has sent this turn's replies. The other
 * clients are served in between.
 */
export function yieldTurn(cnxn: Unsent & { readonly id: ConnectionId }, out: PeerEffect[]): void {
  countUnsent(cnxn, Math.max(0, MAX_UNSENT_BYTES - cnxn.unsentBytes), out)
}

/** True if the client must read its replies before the server handles more of its requests. */
export function isFull({ unsentBytes }: Unsent): boolean {
  return unsentBytes >= MAX_UNSENT_BYTES
}

/** Called every half tick. Returns true once, when it is time to warn about a slow client. */
export function isSlow(cnxn: Unsent): boolean {
  if (!isFull(cnxn)) return false
  cnxn.fullFor++
  return cnxn.fullFor === 2
}

/** Called when the connection has drained. */
export function forgetUnsent(cnxn: Unsent): void {
  cnxn.unsentBytes = 0
  cnxn.isDraining = false
  cnxn.fullFor = 0
}
