/**
 * A model of processor time. Without it, every step is instantaneous, so a leader that serializes a
 * million znodes in one step looks as responsive as one that works in chunks. With it, a step keeps
 * its process busy in proportion to its work. The costs are options, not measurements, so runs stay
 * deterministic. A high cost stands for a large tree.
 */
import type { Millis } from '../../kernel/index.ts'
import type { ConnectionId } from '../../peer/index.ts'
import type { HostEffect, HostEvent } from './boundary.ts'

/** Costs, in ms of virtual time. */
export interface CpuCostOptions {
  /** For each effect of a step. */
  readonly perEffect: Millis
  /** For each 1000 bytes that come in or go out: requests, packets, contents of files. */
  readonly perKilobyte: Millis
  /** For each reply to a client: the work of serving its request. The default is 0. */
  readonly perReply?: Millis
}

/** The processor time of one step. `isClient` says whether a connection leads to a client. */
export function cpuCostOf(
  event: HostEvent,
  effects: readonly HostEffect[],
  { perEffect, perKilobyte, perReply = 0 }: CpuCostOptions,
  isClient: (connection: ConnectionId) => boolean = () => false,
): Millis {
  let bytes = bytesIn(event)
  for (const effect of effects) {
    if (effect.kind === 'send') bytes += effect.bytes.length
    else if (effect.kind === 'disk' && 'bytes' in effect.operation)
      bytes += effect.operation.bytes.length
  }
  const replies = effects.filter((one) => one.kind === 'send' && isClient(one.connection)).length
  return effects.length * perEffect + (bytes / 1000) * perKilobyte + replies * perReply
}

function lengthOf(bytes: Uint8Array | null): number {
  return bytes?.length ?? 0
}

function bytesIn(event: HostEvent): number {
  if (event.kind === 'data') return event.bytes.length
  if (event.kind === 'disk' && event.result.kind === 'content') return lengthOf(event.result.bytes)
  return 0
}
