/**
 * A server's boundary, but with arbitrary timer names, so that any machine can run in the world:
 * servers, clients, and the small machines of tests and chapters.
 */
import type { Now } from '../../kernel/index.ts'
import type { PeerEffect, PeerEvent } from '../../peer/index.ts'

/** An event that the world delivers to a machine. */
export type HostEvent =
  | Exclude<PeerEvent, { kind: 'timeout' }>
  | { readonly kind: 'timeout'; readonly timer: string }

/** An effect that the world carries out for a machine. */
export type HostEffect =
  | Exclude<PeerEffect, { kind: 'setTimer' } | { kind: 'cancelTimer' }>
  | { readonly kind: 'setTimer'; readonly timer: string; readonly delay: number }
  | { readonly kind: 'cancelTimer'; readonly timer: string }

/** A machine that a world can drive. `Peer` implements this interface. */
export interface HostedMachine {
  /** Handles one event. Returns the effects that the world must carry out, in order. */
  step(event: HostEvent, now: Now): readonly HostEffect[]
}
