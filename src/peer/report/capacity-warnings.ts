import { type DataTree, MAX_ZNODES } from '../../tree/index.ts'
import type { PeerEffect } from '../boundary.ts'

/** The first warning comes at this fraction of a limit. */
const NEARLY_FULL = 0.8
/** A warning is repeated only after the usage has fallen this far below its threshold. */
const HYSTERESIS = 0.05

/** Warns when the database nears its memory budget or the maximum number of znodes. */
export class CapacityWarnings {
  private readonly maxBytes: number
  /** The highest threshold that has been warned about, or 0. */
  private warnedAt = 0

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes
  }

  /** Called every half tick. */
  tick(
    { nodeCount, footprint }: Pick<DataTree, 'nodeCount' | 'footprint'>,
    out: PeerEffect[],
  ): void {
    const ofMemory = footprint / this.maxBytes
    const ofZnodes = nodeCount / MAX_ZNODES
    const usage = Math.max(ofMemory, ofZnodes)

    const threshold = thresholdReachedBy(usage)
    if (usage < this.warnedAt - HYSTERESIS) this.warnedAt = threshold
    if (threshold <= this.warnedAt) return
    this.warnedAt = threshold

    const state = threshold === 1 ? 'full' : 'nearly full'
    const size =
      ofZnodes > ofMemory
        ? `it has ${nodeCount} of at most ${MAX_ZNODES} znodes. Delete znodes`
        : `its ${nodeCount} znodes take ${megabytes(footprint)} of the ` +
          `${megabytes(this.maxBytes)} that this heap allows. Delete znodes, ` +
          'or restart with a larger ZK_SERVER_HEAP'
    const consequence =
      'A leader with a full database refuses writes that add data with QUOTAEXCEEDED'
    out.push({
      kind: 'log',
      level: 'warn',
      message: `The database is ${state}: ${size}. ${consequence}`,
    })
  }
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 2 ** 20)} MB`
}

function thresholdReachedBy(usage: number): number {
  if (usage >= 1) return 1
  return usage >= NEARLY_FULL ? NEARLY_FULL : 0
}
