/**
 * After the faults have ended, the ensemble serves again within a bounded time: all servers are in
 * one epoch, a write is acknowledged, and every client can finish its work. An idle ensemble must
 * serve even before that write.
 */
import { type Checker, type FinishedRun, holds, type Verdict, violated } from './verdict.ts'

export class Liveness implements Checker {
  readonly name = 'liveness'

  judge(run: FinishedRun): Verdict {
    const { healedAt, stuck = [], servedAgainAt, loadEnded, servedAfterRestartAt } = run
    if (stuck.length > 0) {
      return violated(this.name, 'Healed, some servers did not serve while no client wrote.', [
        `healed at ${healedAt} ms; not serving: ${stuck.join(', ')}`,
      ])
    }
    if (servedAgainAt === null) {
      return violated(this.name, 'Healed, the ensemble did not serve again in time.', [
        `healed at ${healedAt} ms`,
      ])
    }
    if (!loadEnded) {
      return violated(
        this.name,
        'Healed, the ensemble left a client waiting for the end of its work.',
        [],
      )
    }
    if (servedAfterRestartAt === null) {
      return violated(
        this.name,
        'Restarted from its disks, the healed ensemble did not serve again in time.',
        [],
      )
    }
    return holds(
      this.name,
      `Served again ${((servedAgainAt - healedAt) / 1000).toFixed(1)} s after ` +
        'everything was healed.',
    )
  }
}
