/** Virtual time stands still during an event, and then jumps to the next event. */
import type { Now } from '../../kernel/index.ts'

/** How far the clocks of a world may deviate from true time. */
export interface ClockOptions {
  /** The maximum drift: 0.01 means that a clock gains or loses up to 1 %. */
  readonly driftMax: number
  /** The times of day of two servers differ by up to this many milliseconds. */
  readonly skewMax: number
}

/** The time of day at which every world begins: 2024-01-01T00:00:00Z. */
export const WORLD_BEGINS = 1_704_067_200_000

/** Rounds to whole microseconds, the grain of virtual time. */
export function toMicros(time: number): number {
  return Math.round(time * 1000) / 1000
}

/**
 * The monotonic clock and the wall clock of a host. They keep running while its process is down.
 */
export class HostClock {
  private readonly rate: number
  private readonly bootedAt: number
  private wallOffset: number

  /**
   * @param rate milliseconds that this clock counts per true millisecond
   * @param bootedAt what `elapsed` showed when the world began
   * @param wallOffset what `wall` is ahead of the truth
   */
  constructor(rate: number, bootedAt: number, wallOffset: number) {
    this.rate = rate
    this.bootedAt = bootedAt
    this.wallOffset = wallOffset
  }

  /** Both clocks at true time `at`, in whole milliseconds. */
  now(at: number): Now {
    const elapsed = Math.floor(this.exact(at))
    return { elapsed, wall: WORLD_BEGINS + Math.floor(at * this.rate + this.wallOffset) }
  }

  /** The true time at which `elapsed` will have grown by `delay` since `at`. Never early. */
  after(at: number, delay: number): number {
    const due = Math.ceil((at + delay / this.rate) * 1000) / 1000
    return Math.floor(this.exact(due)) >= Math.floor(this.exact(at)) + delay
      ? due
      : toMicros(due + 0.001)
  }

  /** Sets the wall clock forward or back. `elapsed` is not affected. */
  stepWall(by: number): void {
    this.wallOffset += by
  }

  private exact(at: number): number {
    return this.bootedAt + at * this.rate
  }
}
