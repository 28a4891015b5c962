/**
 * What work costs. In a world without this model a step takes no time, however much it does, and a leader that serialises a million
 * znodes in one go seems as quick as one that does it piece by piece. Here a step keeps its process busy in proportion to what it
 * did. The price is set by the world, not measured, so the same seed stays the same run; a high price stands for a large tree.
 */
import type { Millis } from '../../kernel/index.ts'
import type { HostEffect, HostEvent } from './boundary.ts'

/** Prices, in ms of virtual time. */
export interface EffortOptions {
  /** For each effect of a step. */
  readonly perEffect: Millis
  /** For each 1000 bytes that come in or go out: requests, packets, contents of files. */
  readonly perKilobyte: Millis
}

/** What a step has cost. */
export function effortOf(
  event: HostEvent,
  effects: readonly HostEffect[],
  { perEffect, perKilobyte }: EffortOptions,
): Millis {
  let bytes =
    event.kind === 'data'
      ? event.bytes.length
      : event.kind === 'disk' && event.result.kind === 'content'
        ? lengthOf(event.result.bytes)
        : 0
  for (const effect of effects) {
    if (effect.kind === 'send') bytes += effect.bytes.length
    else if (effect.kind === 'disk' && 'bytes' in effect.operation)
      bytes += effect.operation.bytes.length
  }
  return effects.length * perEffect + (bytes / 1000) * perKilobyte
}

function lengthOf(bytes: Uint8Array | null): number {
  return bytes?.length ?? 0
}
