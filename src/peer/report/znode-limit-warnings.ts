import { MAX_ZNODES } from '../../tree/index.ts'
import type { PeerEffect } from '../boundary.ts'

/**
 * Tells the operator that the tree is getting full, at nine tenths and at the end, once each until
 * there is room again.
 */
export class ZnodeLimitWarnings {
  private told: 0 | 1 | 2 = 0

  /** Half a tick has passed. */
  tick(znodes: number, out: PeerEffect[]): void {
    const state = znodes >= MAX_ZNODES ? 2 : znodes >= 0.9 * MAX_ZNODES ? 1 : 0
    if (state > this.told) {
      const then =
        state === 2
          ? 'creates are refused with QUOTAEXCEEDED until some are deleted'
          : `at ${MAX_ZNODES} creates will be refused`
      out.push({ kind: 'log', level: 'warn', message: `The tree has ${znodes} znodes: ${then}` })
    }
    this.told = state
  }
}
