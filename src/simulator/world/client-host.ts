/**
 * The client's host in the simulator. Async programs, such as recipes, run on simulated hosts as if
 * they were processes.
 *
 *     const programs = new Programs(ensemble)
 *     programs.add('app', async (host) => {
 *       await using zk = createClient(host, { servers: ensemble.connectString })
 *       await zk.create('/seat-1')
 *     })
 *     await programs.runUntil(10_000)
 *
 * The world itself is synchronous, and stops whenever a program has an event. {@link Programs}
 * delivers the events one by one, as an event loop does, and lets the resulting promises settle
 * before anything else happens. Virtual time stands still meanwhile. Such a run is deterministic,
 * provided that the programs await only their client's calls and its `sleep`.
 *
 * Such a process can be crashed, restarted and partitioned like any other. {@link World.pause}
 * stops it as SIGSTOP does, and its timers fire only after it resumes.
 */
import type { ClientConnection, ClientHost, ConnectionHandlers } from '../../client/index.ts'
import type { Millis, Note, Now, Prng } from '../../kernel/index.ts'
import { clientAddress, type Ensemble } from '../ensemble.ts'
import type { HostEffect, HostEvent, HostedMachine } from './boundary.ts'
import type { World } from './world.ts'

/**
 * The code of a process. It creates its clients on `host`, and awaits only their calls and their
 * `sleep`. If it rejects, the process ends (`World.endings` has the reason). If it resolves, its
 * background work continues. `incarnation` counts the starts of the process, from 1.
 */
export type Program = (host: ClientHost, incarnation: number) => Promise<void>

/**
 * After this many rounds of microtasks without a call to a host, all programs count as idle. A
 * longer chain of promises continues with the next event, like a process that was not scheduled.
 */
const QUIET_TURNS = 64

/** Effectively infinite, because the client has its own connect timer. */
const CONNECT_TIMEOUT: Millis = 60_000

/** The programs of a world. A world with programs must be driven through this class. */
export class Programs {
  private readonly world: World
  private readonly random: Prng
  private readonly queues: Queues = { arrived: [], asking: new Set(), asked: 0 }

  constructor({ world, random }: Ensemble) {
    this.world = world
    this.random = random.split()
  }

  /** Starts a program on a new host. Each later `World.start` runs it again from the beginning. */
  add(name: string, program: Program): void {
    const { world, queues } = this
    const random = this.random.split()
    world.add({
      name,
      address: clientAddress(name),
      machine: 'client',
      boot: (incarnation) =>
        new Process(
          program,
          incarnation,
          queues,
          random,
          () => world.clockOf(name).now(world.now),
          name,
        ),
    })
    world.start(name)
  }

  /** Lets everything happen up to and including this time. */
  async runUntil(at: Millis): Promise<void> {
    await this.runWhile(() => true, at - this.world.now)
  }

  /**
   * Runs while the condition holds, checking it after each event. Returns false if it still holds
   * after `limit` ms.
   */
  async runWhile(condition: () => boolean, limit: Millis): Promise<boolean> {
    const { world, queues } = this
    const end = world.now + limit
    await this.settle()
    while (condition()) {
      const inTime = world.runWhile(
        () => condition() && queues.arrived.length === 0,
        end - world.now,
      )
      if (!inTime) return !condition()
      await this.settle()
    }
    return true
  }

  /** Delivers the pending events one at a time, and lets the promises settle after each. */
  private async settle(): Promise<void> {
    const { world, queues } = this
    do {
      queues.arrived.shift()?.()
      await this.untilQuiet()
      // Effects that were requested outside a step are collected by the next step.
      for (const name of queues.asking) world.inject(name, { kind: 'turn' })
      queues.asking.clear()
    } while (queues.arrived.length > 0)
  }

  private async untilQuiet(): Promise<void> {
    const { queues } = this
    for (let quiet = 0, { asked } = queues; quiet < QUIET_TURNS; quiet++) {
      await null
      if (queues.asked !== asked) quiet = 0
      asked = queues.asked
    }
  }
}

/** The queues between the processes and their driver. */
interface Queues {
  /** The pending events, in order. */
  readonly arrived: (() => void)[]
  /** The processes that have uncollected effects. */
  readonly asking: Set<string>
  /** The total number of effects that were requested. */
  asked: number
}

/** One run of a program, from its start to its exit. */
class Process implements HostedMachine, ClientHost {
  private readonly program: Program
  private readonly incarnation: number
  private readonly queues: Queues
  private readonly prng: Prng
  private readonly clock: () => Now
  private readonly name: string
  private effects: HostEffect[] = []
  private readonly connections = new Map<number, ConnectionHandlers>()
  private readonly timers = new Map<string, () => void>()
  private count = 0

  constructor(
    program: Program,
    incarnation: number,
    queues: Queues,
    random: Prng,
    clock: () => Now,
    name: string,
  ) {
    this.program = program
    this.incarnation = incarnation
    this.queues = queues
    this.prng = random
    this.clock = clock
    this.name = name
  }

  /** Queues the event, and returns the effects that were requested since the last step. */
  step(event: HostEvent): readonly HostEffect[] {
    const { effects } = this
    this.effects = []
    if (event.kind !== 'turn') {
      const kept = event.kind === 'data' ? { ...event, bytes: event.bytes.slice() } : event
      this.queues.arrived.push(() => this.handle(kept))
    }
    return effects
  }

  private handle(event: HostEvent): void {
    switch (event.kind) {
      case 'start':
        void this.program(this, this.incarnation).catch((error: unknown) =>
          this.ask({ kind: 'exit', code: 1, message: formatError(error) }),
        )
        return
      case 'connected':
        return this.connections.get(event.connection)?.connected()
      case 'data':
        return this.connections.get(event.connection)?.data(event.bytes)
      case 'closed': {
        const handlers = this.connections.get(event.connection)
        this.connections.delete(event.connection)
        return handlers?.closed(event.reason)
      }
      case 'timeout': {
        const fire = this.timers.get(event.timer)
        this.timers.delete(event.timer)
        return fire?.()
      }
      default:
        return
    }
  }

  connect(host: string, port: number, handlers: ConnectionHandlers): ClientConnection {
    const connection = -++this.count
    this.connections.set(connection, handlers)
    this.ask({ kind: 'connect', connection, host, port, timeout: CONNECT_TIMEOUT })
    return {
      send: (bytes) => this.ask({ kind: 'send', connection, bytes }),
      close: () => {
        this.connections.delete(connection)
        this.ask({ kind: 'close', connection, reason: 'the client leaves' })
      },
    }
  }

  now(): Now {
    return this.clock()
  }

  setTimer(delay: Millis, fire: () => void): () => void {
    const timer = `timer ${++this.count}`
    this.timers.set(timer, fire)
    this.ask({ kind: 'setTimer', timer, delay })
    return () => {
      if (this.timers.delete(timer)) this.ask({ kind: 'cancelTimer', timer })
    }
  }

  random(): number {
    return this.prng.next()
  }

  note(note: Note): void {
    this.ask(note)
  }

  private ask(effect: HostEffect): void {
    this.effects.push(effect)
    this.queues.asking.add(this.name)
    this.queues.asked++
  }
}

function formatError(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error)
}
