/** Runs one script. `simulation.ts` describes the methods that a script calls. */
import { expectArgument, withResolvers, type ZooKeeper } from '../../client/index.ts'
import type { Millis, Prng } from '../../kernel/index.ts'
import { createPeer } from '../../peer/index.ts'
import {
  type CreateServer,
  clientAddress,
  Ensemble,
  type EnsembleOptions,
  ensembleOptions,
} from '../ensemble.ts'
import { toMicros, WORLD_BEGINS } from '../world/clock.ts'
import { Clients } from './clients.ts'
import { Controls, expectProcesses, listOf, type ServerControls } from './controls.ts'
import type { Interceptor } from './interceptor.ts'
import { EventLoop, Process } from './processes.ts'
import { Program } from './program.ts'
import type { Context, Runtime } from './runtime.ts'
import type {
  Connect,
  SimulatedClientOptions,
  SimulatedServer,
  Simulation,
  SimulationOptions,
} from './simulation.ts'
import { callSite, never, placeOf, SCRIPT, StuckError, Waits } from './waits.ts'

/** The options that the project's own scripts have beyond the public ones. */
export interface SimulatorOptions extends SimulationOptions {
  readonly settings?: EnsembleOptions['settings']
  /** Any other option of the ensemble, such as its disks or its newcomers. */
  readonly world?: Partial<Omit<EnsembleOptions, 'seed' | 'settings'>>
  /** Creates other servers than the real ones, such as the museum's. */
  readonly createServer?: CreateServer
}

const SCRIPT_TIMEOUT: Millis = 10_000
const MAX_SESSION_TIMEOUT: Millis = 3_600_000
/** The time that `recovered` gives a program to reconnect, and to repair what it has lost. */
const REACTION: Millis = 2000
const NOT_BEGUN =
  'the script has not begun: it waits for the servers to elect their first leader, and to serve'

export class Simulator extends Controls implements Simulation {
  readonly loop: EventLoop
  /** The current process of each client and program, in the order of their first start. */
  readonly processes = new Map<string, Process>()
  readonly programs = new Map<string, Program>()
  readonly clients = new Clients(this)
  readonly waits = new Waits()
  readonly runtime: Runtime
  interceptor: Interceptor | null = null
  timeLimit: Millis
  /** True once the script has called {@link recovered}. */
  awaitsRecovery = false
  private readonly random: Prng
  private readonly script: Context
  /** Each is called after every event, until it removes itself. */
  private readonly checks = new Set<() => void>()
  private hasBegun = false
  private outcome: { readonly value: unknown } | { readonly error: unknown } | null = null

  constructor(runtime: Runtime, options: SimulatorOptions) {
    super(ensembleOf(options))
    const { world, random } = this.ensemble
    this.runtime = runtime
    this.random = random.split()
    this.timeLimit = options.timeLimit ?? 120_000
    this.loop = new EventLoop(world, () => runtime.settle())
    this.script = this.scriptContext()
    const { onStartOrEnd } = world
    world.onStartOrEnd = (host, change) => {
      onStartOrEnd?.(host, change)
      if (change === 'ended') this.onEnded(host)
    }
  }

  /** Starts the servers, and runs the script once they serve. Throws {@link StuckError}. */
  async play<T>(script: (sim: this) => Promise<T>): Promise<T> {
    for (const { name } of this.ensemble.founders) this.ensemble.world.start(name)

    await this.runtime
      .enter(this.script, async () => {
        this.when(() => this.areServing())
          .then(() => {
            this.hasBegun = true
            return script(this)
          })
          .then((value) => {
            this.outcome ??= { value }
          }, this.script.fail)

        const isRunning = () => {
          for (const check of this.checks) check()
          return this.outcome === null
        }
        // An injected fault extends the limit.
        while (isRunning() && this.now < this.timeLimit)
          await this.loop.runWhile(isRunning, this.timeLimit)
      })
      .finally(() => this.runtime.endRun?.())

    if (this.outcome === null) throw new StuckError(this.whoWaits())
    if ('error' in this.outcome) throw this.outcome.error
    return this.outcome.value as T
  }

  /**
   * Ends `play`, and stops the script for good. The world stays as it is: running the `loop`
   * further keeps the sessions and the programs alive.
   */
  abandon(): void {
    this.isAbandoned = true
    this.waits.stopped = SCRIPT
    this.outcome ??= { value: undefined }
  }

  /** The first error decides, also if the script has returned earlier in the same step. */
  fail(error: unknown): void {
    if (this.outcome === null || ('value' in this.outcome && !this.isAbandoned))
      this.outcome = { error }
  }

  async client(name: string, options: SimulatedClientOptions = {}): Promise<ZooKeeper> {
    if (this.isAbandoned) return never()
    const zk = this.newClient(name, options)
    await this.wait(`until ${name} has a session`, zk.connected())
    return zk
  }

  /** Like `client`, but does not wait for the session. */
  newClient(name: string, options: SimulatedClientOptions = {}): ZooKeeper {
    // The session must outlast the outages that the search injects.
    const timeout = this.interceptor === null ? SCRIPT_TIMEOUT : MAX_SESSION_TIMEOUT / 30
    return this.clients.connect(this.addHost(name), { timeout, ...options })
  }

  run<T>(
    name: string,
    main: (connect: Connect) => Promise<T>,
    { restart = false }: { readonly restart?: boolean | undefined } = {},
  ): Promise<T | undefined> {
    expectArgument(typeof main === 'function', 'program', 'an async function', main)
    if (this.isAbandoned) return never()

    const { promise, resolve } = withResolvers<T | undefined>()
    const program = new Program(
      this,
      { name, restarts: restart },
      async (connect, process) => {
        const result = await main(connect)
        // A simulated `process.exit` throws, so a program that catches it can return after its end.
        return process.hasEnded ? never() : resolve(result)
      },
      () => this.script.post(() => resolve(undefined)),
    )

    this.addHost(name, (process) => program.start(process))
    this.programs.set(name, program)
    return promise
  }

  async expireSession(sessionId: bigint): Promise<void> {
    const expected = "the bigint of the client's state().sessionId"
    expectArgument(typeof sessionId === 'bigint', 'sessionId', expected, sessionId)
    const { name } = await this.leader()
    if (this.isAbandoned) return
    this.ensemble.world.inject(name, {
      kind: 'administer',
      action: { kind: 'terminateSession', sessionId },
    })
    this.onFault(`${name} is told to end a session.`)
    const knows = (server: ServerControls) =>
      server.mode !== null && server.peer.database.sessions.has(sessionId)
    await this.until(() => !this.servers.some(knows), 'until the session has ended')
  }

  async leader(): Promise<ServerControls> {
    while (this.currentLeader === undefined)
      await this.until(() => this.currentLeader !== undefined, 'for a leader')
    return this.currentLeader
  }

  async serving(...servers: SimulatedServer[]): Promise<ServerControls> {
    expectProcesses('serving', servers)
    const named = servers.length > 0 ? servers : undefined
    await this.until(
      () => this.areServing(named),
      `for ${named ? listOf(named) : 'all running servers'} to serve`,
    )
    return this.leader()
  }

  recovered(): Promise<void> {
    const { tickTime } = this.server(1).member.settings
    // A session that a program has lost keeps its ephemeral znodes until the leader expires it.
    const quietTime = () =>
      Math.max(this.clients.longestTimeout, 2 * tickTime) + 2 * tickTime + REACTION

    let quietSince = this.now
    this.awaitsRecovery = true
    return this.until(() => {
      const { faultsEnd = 0 } = this.interceptor ?? {}
      if (faultsEnd > quietSince) {
        quietSince = faultsEnd
        this.timeLimit += quietTime()
      }

      const isWhole =
        this.currentLeader !== undefined &&
        this.servers.every(({ isRunning, mode }) => !isRunning || mode !== null)
      if (!isWhole) quietSince = Math.max(quietSince, this.now)
      return this.now >= quietSince + quietTime()
    }, 'until the faults are over and the ensemble has recovered')
  }

  override until(condition: () => boolean, what = 'until its condition holds'): Promise<void> {
    expectArgument(typeof condition === 'function', 'until', 'a function', condition)
    return this.wait(what, this.when(condition))
  }

  sleep(ms: Millis): Promise<void> {
    expectArgument(Number.isFinite(ms) && ms >= 0, 'sleep', 'a number of milliseconds', ms)
    return this.wait(`for ${ms} ms`, new Promise((resolve) => this.caller.setTimer(ms, resolve)))
  }

  /** Like `until`, but does not appear in the report of a stuck run. */
  when(condition: () => boolean): Promise<void> {
    const { caller } = this
    return new Promise((resolve, reject) => {
      const end = (task: () => void) => {
        this.checks.delete(check)
        caller.post(task)
      }
      const check = () => {
        try {
          const holds: unknown = condition()
          if (holds instanceof Promise)
            throw new TypeError('until: the condition must not be async. Use a loop with sleep.')
          if (holds) end(resolve)
        } catch (error) {
          end(() => reject(error))
        }
      }
      this.checks.add(check)
    })
  }

  /** Schedules an action of the world, which no process owns. */
  after(delay: Millis, action: () => void): void {
    this.ensemble.world.plan(toMicros(this.now + delay), action)
  }

  private get caller(): Context {
    return this.runtime.current() ?? this.script
  }

  private wait<T>(what: string, promise: Promise<T>): Promise<T> {
    return this.waits.track(this.caller.name, what, promise)
  }

  private addHost(name: string, onStart?: (process: Process) => void): Process {
    const { world } = this.ensemble
    const isName = typeof name === 'string' && /^[\p{L}\p{N}_.-]+$/u.test(name)
    expectArgument(isName, 'name', "a word such as 'worker-1'", name)
    if (world.has(name))
      throw new RangeError(`the name ${name} is taken: each process needs its own`)

    const random = this.random.split()
    const boot = () => {
      const process = new Process(name, this.loop, random)
      this.processes.set(name, process)
      onStart?.(process)
      return process
    }

    world.add({ name, address: clientAddress(name), machine: 'client', boot })
    world.start(name)
    return this.processes.get(name)!
  }

  private onEnded(name: string): void {
    const process = this.processes.get(name)
    if (process !== undefined) process.hasEnded = true
    this.waits.forget(name)
    this.programs.get(name)?.onEnded()
  }

  private scriptContext(): Context {
    const random = this.random.split()
    const post = (task: () => void) => void this.loop.tasks.push(task)
    const newHost = () => this.addHost(`client.${this.processes.size + 1}`)
    let socketHost: Process | undefined

    return {
      name: SCRIPT,
      now: () => ({ elapsed: this.now, wall: WORLD_BEGINS + Math.floor(this.now) }),
      random: () => random.next(),
      post,
      setTimer: (delay, fire) => {
        let isCancelled = false
        // Even a delay of 0 takes time, so that a loop around it cannot stop the clock.
        this.after(delay || 1, () => post(() => isCancelled || fire()))
        return () => {
          isCancelled = true
        }
      },
      createClient: (options) => this.clients.create(newHost(), options),
      dial: (...args) => {
        socketHost ??= newHost()
        return this.clients.dial(socketHost, ...args)
      },
      fail: (error) => this.fail(error),
      exit: (code) =>
        this.fail(new Error(`the script called process.exit(${code})${placeOf(callSite())}`)),
    }
  }

  private whoWaits(): string {
    const { waits } = this
    const { world } = this.ensemble
    const unfinished = [...this.programs.values()].filter(({ hasFinished }) => !hasFinished)
    const programs = unfinished.flatMap(({ name }) => {
      if (!world.isUp(name)) return `${name} is not running`
      if (world.isPaused(name)) return `${name} is paused`
      return waits.pendingOf(name).at(-1) ?? waits.lastOf(name)
    })
    const crashLoops = unfinished
      .filter(({ failures }) => failures.length > 1)
      .map(
        ({ name, failures: all }) =>
          `${name} has ended ${all.length} times, last with ${all.at(-1)}`,
      )
    const lines = [...waits.pendingOf(SCRIPT), ...programs, ...crashLoops]
    if (lines.length === 0) lines.push(this.hasBegun ? waits.lastOf(SCRIPT) : NOT_BEGUN)

    const stateOf = ({ name, mode, isRunning }: ServerControls) => {
      if (!isRunning) return `${name} down`
      if (world.isPaused(name)) return `${name} paused`
      return `${name} ${mode ?? 'not serving'}`
    }
    return [
      `still waiting after ${Math.round(this.now / 1000)} simulated seconds (the option timeLimit)`,
      ...lines,
      `the servers: ${this.servers.map(stateOf).join(', ')}`,
      ...world.endings
        .filter(({ code }) => code !== 0)
        .map(({ host, message }) => `${host} ended: ${message.split('\n')[0]}`),
    ].join('\n  ')
  }
}

function ensembleOf(options: SimulatorOptions): Ensemble {
  const { servers = 3, observers = 0, tickTime = 500, seed = 1, timeLimit = 1 } = options
  expectCount('servers', servers, 1, 9)
  expectCount('observers', observers, 0, servers === 1 ? 0 : 9 - servers)
  expectCount('tickTime', tickTime, 10, 60_000)
  expectCount('timeLimit', timeLimit, 1, 2 ** 31)
  expectArgument(
    typeof seed === 'bigint' || Number.isSafeInteger(seed),
    'seed',
    'a whole number',
    seed,
  )

  const settings = {
    tickTime,
    minSessionTimeout: 2 * tickTime,
    maxSessionTimeout: MAX_SESSION_TIMEOUT,
    ...options.settings,
  }
  const all = ensembleOptions(BigInt(seed), {
    servers,
    observers,
    clients: 0,
    settings,
    ...options.world,
  })
  return new Ensemble(all, options.createServer ?? createPeer)
}

export function expectCount(name: string, value: number, least: number, most: number): void {
  const fits = Number.isInteger(value) && value >= least && value <= most
  expectArgument(fits, name, `a whole number from ${least} to ${most}`, value)
}
