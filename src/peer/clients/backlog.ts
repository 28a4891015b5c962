import type { ConnectionId, PeerEffect } from '../boundary.ts'

/** With so many bytes for a client on their way, the host is asked whether they have left. */
const ASKED_FROM = 1 << 20
/** With so many, the client's requests wait until they have: reads, too, for it is they that make the most. */
export const MAX_UNSENT_BYTES = 4 << 20
/** With so many, a client that is sent still more, as events of watches, is disconnected: it does not read at all. */
export const MAX_BACKLOG_BYTES = 64 << 20
/** While its requests wait, so many bytes of them are taken in, since its pings come behind them. Then TCP makes the client wait. */
export const MAX_UNREAD_BYTES = 1 << 20

/** What has been made for one client and may still be in this server's memory. */
export interface Unsent {
  /** Counted since the host last said that everything had left. */
  unsentBytes: number
  /** Whether the host has been asked, and has not answered. */
  isDraining: boolean
  /** For how many half ticks the client has had to wait; 0 while it need not. */
  fullFor: number
}

/** Counts bytes that go out to a client, and asks the host in time. */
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

/** Whether the client has to take what there is before anything more is made for it. */
export function isFull({ unsentBytes }: Unsent): boolean {
  return unsentBytes >= MAX_UNSENT_BYTES
}

/** Half a tick has passed. Returns whether it is time to tell the operator that the client is too slow. */
export function isSlow(cnxn: Unsent): boolean {
  if (!isFull(cnxn)) return false
  cnxn.fullFor++
  return cnxn.fullFor === 2
}

/** Everything that was made for the client has left. */
export function forgetUnsent(cnxn: Unsent): void {
  cnxn.unsentBytes = 0
  cnxn.isDraining = false
  cnxn.fullFor = 0
}
