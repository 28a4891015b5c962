/**
 * Ends this process if a run uses too much CPU time. Only another thread can end an endless loop.
 */
import { Worker } from 'node:worker_threads'

export class Watchdog {
  /** The number of runs begun, and the seed of the last one. Shared with the watchdog's thread. */
  private readonly beats = new BigInt64Array(new SharedArrayBuffer(16))

  /**
   * @param allowance the limit for one run, in ms of CPU time, so a busy machine is not a problem
   */
  constructor(allowance: number) {
    const { beats } = this
    new Worker(new URL('./watchdog.js', import.meta.url), {
      execArgv: [],
      workerData: { beats, allowance },
    }).unref()
  }

  /** Restarts the clock for a run of this seed. */
  begin(seed: bigint): void {
    this.beats[1] = BigInt.asIntN(64, seed)
    Atomics.add(this.beats, 0, 1n)
  }
}
