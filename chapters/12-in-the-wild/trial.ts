/**
 * A trial runs a protocol's processes in one ensemble, and makes one of them fail after a given
 * step. Many trials share one world, each with its own names and paths.
 */
import type { ZooKeeper } from '../../src/client/index.ts'
import type { Millis } from '../../src/kernel/index.ts'
import { ensurePath } from '../../src/recipes/index.ts'
import type { AsyncDemo } from '../support/async-demo.ts'

/** A crash is final. A paused process resumes without noticing the pause. */
export type Failure = 'crash' | 'pause'

/** Which process fails, after which step, and how. */
export interface FailurePlan {
  readonly step: string
  readonly failure: Failure
}

export interface Outcome {
  readonly text: string
  /** True if the protocol's guarantee held. */
  readonly holds: boolean
}

/** The session timeout. */
const TIMEOUT: Millis = 2000
/** How often a trial polls for a condition. */
const POLL_INTERVAL: Millis = 20
const WAIT_TIMEOUT: Millis = 20_000

/** The program of a process. It reports each step that it completes by name. */
export type Role = (
  zk: ZooKeeper,
  step: (name: string) => Promise<void>,
  connect: () => ZooKeeper,
) => Promise<void>

/** Thrown when a trial times out. */
class TrialTimeout extends Error {}

export class Trial {
  /** The parent of the trial's znodes. */
  readonly root: string
  /** The process that has failed as planned. */
  failed: string | null = null
  private readonly demo: AsyncDemo
  private readonly tag: string
  private readonly plan: FailurePlan | null
  private director: ZooKeeper | null = null
  private readonly standing = new Set<string>()

  /** @param tag makes the trial's names unique; empty for the trial whose steps are shown */
  constructor(demo: AsyncDemo, tag: string, plan: FailurePlan | null) {
    this.demo = demo
    this.tag = tag
    this.plan = plan
    this.root = `/${tag || 'story'}`
  }

  /**
   * Starts the trial's script as a process, so that time passes while it waits. The outcome is set
   * once the world has run long enough.
   */
  play(direct: (trial: Trial, zk: ZooKeeper) => Promise<Outcome>): { outcome: Outcome | null } {
    const result: { outcome: Outcome | null } = { outcome: null }
    this.demo.run(this.hostOf('director'), async (connect) => {
      this.director = connect()
      await ensurePath(this.director, this.root)
      result.outcome = await direct(this, this.director).catch((error: unknown) => {
        if (!(error instanceof TrialTimeout)) throw error
        return { text: error.message, holds: false }
      })
    })
    return result
  }

  /** Starts a process. With `mayFail`, it fails after the planned step. */
  start(name: string, role: Role, mayFail = false): void {
    this.demo.run(this.hostOf(name), async (connect) => {
      const client = () => connect({ timeout: TIMEOUT })
      const zk = client()
      await zk.connected()
      await role(zk, async (step) => (mayFail ? this.step(name, step, zk) : undefined), client)
    })
  }

  /** Waits until the condition holds. */
  async until(what: string, condition: () => boolean): Promise<void> {
    for (let waited = 0; !condition(); waited += POLL_INTERVAL) {
      if (waited > WAIT_TIMEOUT) throw new TrialTimeout(`IN VAIN: waited until ${what}`)
      await this.wait(POLL_INTERVAL)
    }
  }

  wait(time: Millis): Promise<void> {
    return (this.director as ZooKeeper).sleep(time)
  }

  /** Ends a process at once, as `kill -9` does. */
  crash(name: string): void {
    this.notify(`${name} is killed with kill -9.`)
    this.standing.delete(name)
    this.demo.ensemble.world.crash(this.hostOf(name), 'kill')
  }

  /** Pauses a process, as SIGSTOP does. */
  pause(name: string): void {
    this.notify(`${name} freezes.`)
    this.standing.add(name)
    this.demo.ensemble.world.pause(this.hostOf(name))
  }

  resume(name: string): void {
    if (!this.standing.delete(name)) return
    this.notify(`${name} goes on.`)
    this.demo.ensemble.world.resume(this.hostOf(name))
  }

  /** True if the process is neither crashed nor paused. */
  isRunning(name: string): boolean {
    return !this.standing.has(name) && this.demo.ensemble.world.isUp(this.hostOf(name))
  }

  /** Called after each step of a process. Injects the failure if this is the planned step. */
  private async step(name: string, step: string, zk: ZooKeeper): Promise<void> {
    if (this.failed !== null || this.plan?.step !== step) return
    this.failed = name
    if (this.plan.failure === 'crash') this.crash(name)
    else this.pause(name)
    await zk.sleep(1)
  }

  /** Prints a sentence, unless the trial has a tag. */
  private notify(text: string): void {
    if (this.tag === '') this.demo.say('fault', 'fault', text)
  }

  private hostOf(name: string): string {
    return this.tag === '' ? name : `${name}.${this.tag}`
  }
}

/** The script of a trial. */
export type Direct = (trial: Trial, zk: ZooKeeper) => Promise<Outcome>

/** All failure plans: no failure, a crash after each step, and a pause after each step. */
export function allFailurePlans(steps: readonly string[]): (FailurePlan | null)[] {
  return [
    null,
    ...steps.flatMap((step) => (['crash', 'pause'] as const).map((failure) => ({ step, failure }))),
  ]
}
