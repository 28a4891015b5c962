/**
 * The world: hosts with their machines, one network, virtual time. It keeps the contract of
 * `peer/boundary.ts`: one event at a time, then `turn` when nothing more is ready; effects carried
 * out in their order.
 */
import { type Note, Prng } from '../../kernel/index.ts'
import type { DiskResult } from '../../storage/index.ts'
import type { HostEffect, HostEvent } from './boundary.ts'
import { type HostClock, toMicros } from './clock.ts'
import { cpuCostOf } from './cpu-cost.ts'
import type { Outage, SimulatedDisk } from './disk.ts'
import { EventQueue } from './event-queue.ts'
import { endProcess, type Host, type HostSpec, newHost, type WrittenConfiguration } from './host.ts'
import { type NetworkWakeup, SimulatedNetwork } from './network.ts'
import type { WorldOptions } from './world-options.ts'

/**
 * One step of one machine, as the trace records it. The event's bytes are valid during the call
 * only.
 */
export interface WorldStep {
  readonly seq: number
  readonly at: number
  readonly host: string
  readonly machine: string
  readonly event: HostEvent
  readonly effects: readonly HostEffect[]
  readonly notes: readonly Note[]
}

/** An unplanned end of a process: its machine has exited, or has thrown an error. */
export interface ProcessExit {
  readonly at: number
  readonly host: string
  readonly code: number
  readonly message: string
  /** True if the machine threw, which means that an assertion failed. */
  readonly thrown: boolean
}

/** The faults that are in effect. A link is written as `s1>s2`. */
export interface ActiveFaults {
  /** Links that deliver nothing. */
  readonly cuts: ReadonlySet<string>
  readonly paused: ReadonlySet<string>
  /** Slow links, and hosts with slow disks. */
  readonly slow: ReadonlySet<string>
}

type Wakeup =
  | { readonly kind: 'turn'; readonly host: Host; readonly incarnation: number }
  | {
      readonly kind: 'timer'
      readonly host: Host
      readonly incarnation: number
      readonly timer: string
    }
  | {
      readonly kind: 'disk'
      readonly host: Host
      readonly incarnation: number
      readonly token: number
    }
  | {
      readonly kind: 'configured'
      readonly host: Host
      readonly incarnation: number
      readonly written: WrittenConfiguration
    }
  | { readonly kind: 'network'; readonly wakeup: NetworkWakeup }
  | {
      readonly kind: 'worked'
      readonly host: Host
      readonly incarnation: number
      readonly goOn: () => void
    }
  | { readonly kind: 'plan'; readonly action: () => void }

/** How long it takes to persist a configuration on a healthy disk. */
const CONFIGURE = 3

/** A cost below this many ms is carried over to the next step, since most steps are short. */
const MOMENT = 1

/**
 * Hosts with machines, a network, disks and clocks, and one order of events for all of them: the
 * same seed, the same run.
 */
export class World {
  readonly network: SimulatedNetwork
  /** How often each note was made: the coverage marks of the run. */
  readonly marks = new Map<string, number>()
  readonly endings: ProcessExit[] = []
  /** Called after each step, if it is set. */
  onStep: ((step: WorldStep) => void) | null = null
  /** Called when a process has started or ended, in whatever way. */
  onStartOrEnd: ((host: string, change: 'started' | 'ended') => void) | null = null
  /** Called when a process has ended by itself, after {@link onStartOrEnd}. */
  onEnding: ((ending: ProcessExit) => void) | null = null
  /** Called when a machine has thrown, before its process ends. */
  onThrow: ((host: string, error: unknown) => void) | null = null
  /** Called after each event, outside any machine, so that it may end the run by throwing. */
  afterEvent: (() => void) | null = null
  /** Called before time advances, when everything at the current time has happened. */
  onAdvance: (() => void) | null = null
  /** Steps of machines so far. */
  steps = 0
  private at = 0
  private readonly options: WorldOptions
  private readonly queue = new EventQueue<Wakeup>()
  private readonly hosts = new Map<string, Host>()
  private readonly hostRandom: Prng
  private readonly schedulingRandom: Prng

  constructor(options: WorldOptions) {
    this.options = options
    const random = new Prng(options.seed)
    this.hostRandom = random.split()
    this.schedulingRandom = random.split()
    this.network = new SimulatedNetwork(random.split(), options.network, {
      now: () => this.at,
      wake: (at, wakeup) => this.queue.add(at, { kind: 'network', wakeup }),
      deliver: (host, event) => this.deliver(this.host(host), event),
    })
  }

  /** True time in milliseconds since the world began. */
  get now(): number {
    return this.at
  }

  /** When the next thing will happen; undefined: nothing ever will. */
  get nextAt(): number | undefined {
    return this.queue.nextAt
  }

  get faults(): ActiveFaults {
    const { cuts, slow } = this.network.faults
    const paused = new Set<string>()
    for (const [name, host] of this.hosts) {
      if (host.paused && host.machine !== null) paused.add(name)
      if (host.disk.slowness > 1) slow.push(name)
    }
    return { cuts: new Set(cuts), paused, slow: new Set(slow) }
  }

  /** Adds a host. Its process does not run before {@link start}. */
  add(spec: HostSpec): void {
    const host = newHost(spec, this.hostRandom.split(), this.options, (at, timer) => {
      this.queue.add(at, { kind: 'timer', host, incarnation: host.incarnation, timer })
    })
    this.hosts.set(spec.name, host)
    this.network.attach(spec.name, spec.address)
  }

  has(name: string): boolean {
    return this.hosts.has(name)
  }

  /** Starts the process on a host; nothing happens when it runs already. */
  start(name: string): void {
    const host = this.host(name)
    if (host.machine !== null) return
    host.incarnation++
    host.machine = host.spec.boot(host.incarnation)
    this.network.boot(name)
    this.onStartOrEnd?.(name, 'started')
    this.deliver(host, { kind: 'start' })
  }

  /** Ends the process on a host at once; nothing happens when it does not run. */
  crash(name: string, outage: Outage): void {
    const host = this.host(name)
    if (host.machine === null) return
    endProcess(host)
    host.disk.crash(outage, this.at)
    this.network.kill(name, outage === 'power' ? 'dark' : 'down')
    this.onStartOrEnd?.(name, 'ended')
  }

  /**
   * Crashes a host when it has finished `operations` more disk operations, before it learns that
   * the last one is done.
   */
  crashAtDisk(name: string, operations: number, outage: Outage, then: () => void): void {
    this.host(name).crashAfter = { operations, outage, then }
  }

  /** Takes back {@link crashAtDisk}. */
  cancelCrash(name: string): void {
    this.host(name).crashAfter = null
  }

  /**
   * Holds a process (SIGSTOP, a long garbage collection): nothing reaches it until {@link resume}.
   */
  pause(name: string): void {
    this.host(name).paused = true
    this.network.freeze(name)
  }

  /** Resumes a paused process, which then receives all pending events. */
  resume(name: string): void {
    const host = this.host(name)
    this.network.thaw(name)
    if (!host.paused) return
    host.paused = false
    const { interrupted } = host
    host.interrupted = null
    interrupted?.()
    this.planTurn(host)
  }

  /** Delivers an event from outside the world, such as `stop`. */
  inject(name: string, event: HostEvent): void {
    this.deliver(this.host(name), event)
  }

  /** Whether the host's process runs, paused or not. */
  isUp(name: string): boolean {
    return this.host(name).machine !== null
  }

  isPaused(name: string): boolean {
    return this.host(name).paused
  }

  diskOf(name: string): SimulatedDisk {
    return this.host(name).disk
  }

  /** The clock of a host, which may be wrong. */
  clockOf(name: string): HostClock {
    return this.host(name).clock
  }

  /** Schedules an action. */
  plan(at: number, action: () => void): void {
    this.queue.add(Math.max(at, this.at), { kind: 'plan', action })
  }

  /** Runs the next event. Returns false if there is none. */
  next(): boolean {
    const { nextAt } = this.queue
    const wakeup = this.queue.take()
    if (nextAt === undefined || wakeup === undefined) return false
    this.advance(nextAt)
    this.wake(wakeup)
    this.afterEvent?.()
    return true
  }

  /** Runs all events up to and including this time. */
  runUntil(at: number): void {
    while ((this.queue.nextAt ?? Number.POSITIVE_INFINITY) <= at) this.next()
    this.advance(Math.max(this.at, at))
  }

  /**
   * Runs while the condition holds, checking it after each event. Returns false if it still holds
   * after `limit` ms.
   */
  runWhile(condition: () => boolean, limit: number): boolean {
    const end = this.at + limit
    while (condition()) {
      if ((this.queue.nextAt ?? Number.POSITIVE_INFINITY) > end) {
        this.advance(end)
        return !condition()
      }
      this.next()
    }
    return true
  }

  private advance(to: number): void {
    if (to > this.at) this.onAdvance?.()
    this.at = to
  }

  private wake(wakeup: Wakeup): void {
    switch (wakeup.kind) {
      case 'network':
        return this.network.wake(wakeup.wakeup)
      case 'plan':
        return wakeup.action()
      case 'worked':
        if (!isForCurrentProcess(wakeup)) return
        if (wakeup.host.paused) wakeup.host.interrupted = wakeup.goOn
        else wakeup.goOn()
        return
      case 'configured':
        if (!isForCurrentProcess(wakeup)) return
        wakeup.host.spec.configure?.(wakeup.written)
        return this.deliver(wakeup.host, { kind: 'configured' })
      case 'turn':
        if (isForCurrentProcess(wakeup)) this.turn(wakeup.host)
        return
      case 'timer':
        if (isForCurrentProcess(wakeup)) this.onTimer(wakeup.host, wakeup.timer)
        return
      case 'disk':
        if (isForCurrentProcess(wakeup)) this.onDisk(wakeup.host, wakeup.token)
        return
    }
  }

  private deliver(host: Host, event: HostEvent): void {
    if (host.machine === null) return
    host.inbox.push(event)
    this.planTurn(host)
  }

  private planTurn(host: Host): void {
    if (
      host.turnPlanned ||
      host.busy ||
      host.paused ||
      host.machine === null ||
      host.inbox.length === 0
    ) {
      return
    }
    host.turnPlanned = true
    const wait = this.schedulingRandom.float() * this.options.schedulingMax
    this.queue.add(toMicros(this.at + wait), { kind: 'turn', host, incarnation: host.incarnation })
  }

  /** Delivers all ready events, and then `turn`. */
  private turn(host: Host): void {
    host.turnPlanned = false
    if (host.paused || host.busy) return
    const ready = host.inbox
    host.inbox = []
    // After long work, a process finds both packets and expired timers. The packets come first, so
    // that a timeout never ignores unread data.
    if (this.options.effort !== null)
      ready.sort((a, b) => Number(a.kind === 'timeout') - Number(b.kind === 'timeout'))
    ready.push({ kind: 'turn' })
    this.work(host, ready, 0)
  }

  /** Runs the steps of one turn from index `from`. An expensive step delays the steps after it. */
  private work(host: Host, ready: readonly HostEvent[], from: number): void {
    for (let i = from; i < ready.length; i++) {
      const event = ready[i]!
      const effects = this.step(host, event)
      if (effects === null) return
      const took = this.spend(host, event, effects)
      if (took > 0) {
        return this.keepBusy(
          host,
          took,
          () => this.finish(host, event, effects) && this.work(host, ready, i + 1),
        )
      }
      if (!this.finish(host, event, effects)) return
    }
    this.network.flush(host.spec.name)
    this.planTurn(host)
  }

  /**
   * Charges a step to its process. Returns how long the process is now busy, in ms; 0 if the cost
   * is carried over.
   */
  private spend(host: Host, event: HostEvent, effects: readonly HostEffect[]): number {
    const { effort } = this.options
    if (effort === null) return 0
    const isClient = (id: number) => this.network.isClient(host.spec.name, id)
    const owed = host.owed + cpuCostOf(event, effects, effort, isClient)
    host.owed = owed < MOMENT ? owed : 0
    return owed < MOMENT ? 0 : owed
  }

  private keepBusy(host: Host, took: number, then: () => void): void {
    host.busy = true
    const goOn = () => {
      host.busy = false
      then()
    }
    this.queue.add(toMicros(this.at + took), {
      kind: 'worked',
      host,
      incarnation: host.incarnation,
      goOn,
    })
  }

  /** Runs one step and returns its effects, or null if the process has ended. */
  private step(host: Host, event: HostEvent): readonly HostEffect[] | null {
    if (host.machine === null) return null

    let effects: readonly HostEffect[]
    try {
      effects = host.machine.step(event, host.clock.now(this.at))
    } catch (error) {
      this.onThrow?.(host.spec.name, error)
      this.end(
        host,
        1,
        error instanceof Error ? (error.stack ?? error.message) : String(error),
        true,
      )
      return null
    }

    this.steps++
    if (this.onStep !== null) this.record(host, event, effects)
    return effects
  }

  /** Carries out the effects of a step. Returns false if the process has ended. */
  private finish(host: Host, event: HostEvent, effects: readonly HostEffect[]): boolean {
    const { incarnation } = host
    for (const effect of effects) {
      this.carryOut(host, effect)
      if (host.machine === null || host.incarnation !== incarnation) return false
    }
    // The bytes belong to the machine only during the step. Overwriting them exposes a machine that
    // keeps them.
    if (event.kind === 'data' && this.options.reusesBuffers) event.bytes.fill(0xdd)
    return true
  }

  private carryOut(host: Host, effect: HostEffect): void {
    const { name } = host.spec
    switch (effect.kind) {
      case 'listen':
        return this.network.listen(name, effect.port, effect.number)
      case 'unlisten':
        return this.network.unlisten(name, effect.port)
      case 'connect':
        return this.network.connect(
          name,
          effect.connection,
          effect.host,
          effect.port,
          effect.timeout,
        )
      case 'send':
        return this.network.send(name, effect.connection, effect.bytes)
      case 'askDrained':
        return this.network.askDrained(name, effect.connection)
      case 'close':
      case 'adminCommand':
        return this.network.close(name, effect.connection)
      case 'pause':
      case 'resume':
        return this.network.setPaused(name, effect.connection, effect.kind === 'pause')
      case 'setTimer':
        return host.timers.set(effect.timer, this.at, effect.delay)
      case 'cancelTimer':
        return host.timers.cancel(effect.timer)
      case 'disk': {
        const doneAt = toMicros(host.disk.submit(effect.operation, effect.token, this.at) + 0.001)
        return this.queue.add(doneAt, {
          kind: 'disk',
          host,
          incarnation: host.incarnation,
          token: effect.token,
        })
      }
      case 'configure':
        return this.queue.add(toMicros(this.at + CONFIGURE * host.disk.slowness), {
          kind: 'configured',
          host,
          incarnation: host.incarnation,
          written: effect,
        })
      case 'exit':
        return this.end(host, effect.code, effect.message, false)
      case 'note':
        this.marks.set(effect.name, (this.marks.get(effect.name) ?? 0) + 1)
        return
      case 'log':
        return
    }
  }

  private onTimer(host: Host, timer: string): void {
    if (host.timers.look(timer, this.at)) this.deliver(host, { kind: 'timeout', timer })
  }

  private onDisk(host: Host, token: number): void {
    const result: DiskResult = host.disk.finish(token, this.at)
    const { crashAfter } = host
    if (crashAfter !== null && --crashAfter.operations <= 0) {
      this.crash(host.spec.name, crashAfter.outage)
      return crashAfter.then()
    }
    if (token !== 0 || result.kind === 'failed') this.deliver(host, { kind: 'disk', token, result })
  }

  /** A process has ended by itself. */
  private end(host: Host, code: number, message: string, thrown: boolean): void {
    const { name } = host.spec
    this.network.flush(name)
    this.crash(name, 'kill')
    const ending = { at: this.at, host: name, code, message, thrown }
    this.endings.push(ending)
    this.onEnding?.(ending)
  }

  private record(host: Host, event: HostEvent, all: readonly HostEffect[]): void {
    const effects = all.filter(({ kind }) => kind !== 'note')
    const notes = all.filter((effect) => effect.kind === 'note')
    const { name, machine } = host.spec
    this.onStep?.({ seq: this.steps, at: this.at, host: name, machine, event, effects, notes })
  }

  private host(name: string): Host {
    return this.hosts.get(name)!
  }
}

/** Events that were scheduled for one process must not reach the next one. */
function isForCurrentProcess({
  host,
  incarnation,
}: {
  readonly host: Host
  readonly incarnation: number
}): boolean {
  return host.machine !== null && host.incarnation === incarnation
}
