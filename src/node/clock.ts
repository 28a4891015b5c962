import type { Now } from '../kernel/index.ts'

const origin = Math.floor(performance.timeOrigin)

/**
 * Reads both clocks. `elapsed` is monotonic. It starts at the wall-clock time of the process's
 * start, not at 0, because session ids are derived from it and must not repeat after a restart.
 */
export function readClock(): Now {
  return { elapsed: origin + Math.floor(performance.now()), wall: Date.now() }
}
