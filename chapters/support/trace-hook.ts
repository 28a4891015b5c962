/** Who films what happens on a stage, besides the trace: nobody in a terminal, the lab in a page. */

import type { Millis, TraceRecord } from '../../src/kernel/index.ts'
import type { Ensemble } from '../../src/simulator/index.ts'

export interface StageCamera {
  /** An ensemble opens on this stage, at this time of its story. `runUntil` lets its world go on, with the programs that live in it. */
  opened(
    stage: object,
    ensemble: Ensemble,
    openedAt: Millis,
    runUntil: (at: Millis) => void | Promise<void>,
  ): void
  /** A step is recorded, and its line of the trace. */
  recorded(stage: object, step: TraceRecord, line: string): void
}

/** The camera of this process. */
export const traceHook: { by: StageCamera | null } = { by: null }
