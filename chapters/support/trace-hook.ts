/** Lets the lab and the view `--step` observe a demo while it runs. */

import type { Millis, TraceRecord } from '../../src/kernel/index.ts'
import type { Ensemble } from '../../src/simulator/index.ts'

export interface TraceObserver {
  /**
   * Called when a demo opens an ensemble, at `openedAt` on the demo's clock. `runUntil` advances
   * the ensemble's world and its programs.
   */
  opened(
    demo: object,
    ensemble: Ensemble,
    openedAt: Millis,
    runUntil: (at: Millis) => void | Promise<void>,
  ): void
  /** Called for each recorded step, with its line in the trace. */
  recorded(demo: object, step: TraceRecord, line: string): void
}

/** The observer of this process, if any. */
export const traceHook: { by: TraceObserver | null } = { by: null }
