/** A demo on one simulated ensemble. It records every step of every machine. */

import type { Millis, TraceRecord } from '../../src/kernel/index.ts'
import type { Ensemble, Observed } from '../../src/simulator/index.ts'
import { Demo, type Link } from './demo.ts'
import { traceHook } from './trace-hook.ts'

/** The longest wait for a condition. */
const WAIT_TIMEOUT: Millis = 60_000

export class EnsembleDemo extends Demo {
  readonly ensemble: Ensemble
  /** Called with each fact that a server reports, at the moment when it becomes true. */
  readonly observers: ((observed: Observed) => void)[] = []
  private onStep: ((step: TraceRecord) => void) | null = null

  constructor(ensemble: Ensemble, options: Readonly<Record<string, unknown>>) {
    super(ensemble.options.seed, options, () => ensemble.world.now)
    this.ensemble = ensemble
    ensemble.world.onStep = (step) => {
      this.onStep?.(step)
      this.record(step)
    }
    ensemble.onObserved = (observed) => {
      for (const observer of this.observers) observer(observed)
    }
    traceHook.by?.opened(this, ensemble, 0, (at) => ensemble.world.runUntil(at))
  }

  /** Silently drops everything that is sent along these links. */
  override cut(links: readonly Link[], name: string, text: string): void {
    for (const [from, to] of links) this.ensemble.world.network.block(from, to)
    super.cut(links, name, text)
  }

  /** All links work again. */
  override heal(name: string, text: string): void {
    this.ensemble.world.network.heal()
    super.heal(name, text)
  }

  /** Runs the world until the condition holds. Throws on a timeout. */
  until(what: string, condition: () => boolean): void {
    const { world, options } = this.ensemble
    if (world.runWhile(() => !condition(), WAIT_TIMEOUT)) return
    const endings = world.endings.map(({ host, message }) => `\n${host} ended: ${message}`)
    throw new Error(`seed ${options.seed}: gave up waiting until ${what}${endings.join('')}`)
  }

  /** Lets some time pass, in milliseconds. */
  wait(time: Millis): void {
    this.ensemble.world.runUntil(this.ensemble.world.now + time)
  }

  /** Lets the world run until a machine takes a step of this kind. */
  untilStep(what: string, matches: (step: TraceRecord) => boolean): void {
    let seen = false
    this.onStep = (step) => {
      seen ||= matches(step)
    }
    this.until(what, () => seen)
    this.onStep = null
  }
}
