/** A program of a script, over all its starts, and the supervisor that starts it again. */
import { isKeeperError } from '../../client/index.ts'
import type { Millis } from '../../kernel/index.ts'
import { KeeperErrorCode } from '../../wire/index.ts'
import type { Clients, ClientsOwner } from './clients.ts'
import type { Process } from './processes.ts'
import type { Context } from './runtime.ts'
import type { Connect } from './simulation.ts'
import { callSite, placeOf } from './waits.ts'

/** What a program needs of the simulator. */
interface Owner extends ClientsOwner {
  readonly clients: Clients
  after(delay: Millis, action: () => void): void
}

const SESSION_TIMEOUT: Millis = 2000
/** How long a supervisor takes to start a program again. */
export const RESTART_DELAY: Millis = 100

export class Program {
  readonly name: string
  readonly restarts: boolean
  /** True once the promise of `sim.run` has its result. */
  hasFinished = false
  /** How many clients it has created. */
  sessions = 0
  /** Why the supervisor has had to start it again, for each time. */
  readonly failures: string[] = []
  private readonly sim: Owner
  private readonly main: (connect: Connect, process: Process) => Promise<void>
  private readonly giveUp: () => void
  private hasStarted = false

  /** @param giveUp is called if the program ends for good before `main` has returned */
  constructor(
    sim: Owner,
    { name, restarts }: Pick<Program, 'name' | 'restarts'>,
    main: Program['main'],
    giveUp: () => void,
  ) {
    this.sim = sim
    this.name = name
    this.restarts = restarts
    this.main = main
    this.giveUp = giveUp
  }

  /** Runs the program from its first line, in a new process. */
  start(process: Process): void {
    const { runtime, clients, interceptor } = this.sim
    if (this.hasStarted) interceptor?.record(this.name, `${this.name} starts again`)
    this.hasStarted = true
    const context = this.contextOf(process)
    process.enter = (task) =>
      runtime.enter(context, () => {
        try {
          task()
        } catch (error) {
          context.fail(error)
        }
      })

    const connect: Connect = (options) =>
      clients.connect(process, { timeout: SESSION_TIMEOUT, ...options })
    process.post(() =>
      this.main(connect, process).then(() => {
        this.hasFinished = true
      }, context.fail),
    )
  }

  /** Called when its process has ended, in whatever way. */
  onEnded(): void {
    if (!this.restarts) this.finish()
  }

  private finish(): void {
    if (!this.hasFinished) this.giveUp()
    this.hasFinished = true
  }

  private restart(reason: string): void {
    const { sim, name } = this
    const { world } = sim.ensemble
    this.failures.push(reason)
    sim.interceptor?.record(name, `${name} ends with ${reason}`)
    world.crash(name, 'kill')
    sim.after(RESTART_DELAY, () => world.start(name))
  }

  private contextOf(process: Process): Context {
    const { sim, name } = this
    return {
      name,
      now: () => process.now(),
      random: () => process.random(),
      post: (task) => process.post(task),
      setTimer: (delay, fire) => process.setTimer(delay, fire),
      createClient: (options) => sim.clients.create(process, options),
      dial: (...args) => sim.clients.dial(process, ...args),
      fail: (error) => {
        if (process.hasEnded) return
        if (this.restarts && isExpiry(error)) this.restart('an uncaught SESSIONEXPIRED')
        else sim.fail(error)
      },
      // Like systemd's Restart=on-failure.
      exit: (code) => {
        if (process.hasEnded) return
        const call = `process.exit(${code})`
        if (code !== 0 && this.restarts) return this.restart(call)
        if (code !== 0) sim.fail(new Error(`${name} ended with ${call}${placeOf(callSite())}`))
        else sim.interceptor?.record(name, `${name} ends for good with ${call}`)
        this.finish()
        sim.ensemble.world.crash(name, 'kill')
      },
    }
  }
}

/** The errors of node-zookeeper-client have ZooKeeper's numbers as their codes. */
function isExpiry(error: unknown): boolean {
  const { code } = Object(error)
  return isKeeperError(error, 'SESSIONEXPIRED') || code === KeeperErrorCode.SESSIONEXPIRED
}
