/**
 * The world: hosts with their machines, one network, virtual time. It keeps the contract of `peer/boundary.ts`: one event at a
 * time, then `turn` when nothing more is ready; effects carried out in their order.
 */
import { type Note, Prng } from '../../kernel/index.ts'
import type { DiskResult } from '../../storage/index.ts'
import type { HostEffect, HostEvent } from './boundary.ts'
import { type HostClock, toMicros } from './clock.ts'
import { effortOf } from './cpu-cost.ts'
import type { Outage, SimulatedDisk } from './disk.ts'
import { EventQueue } from './event-queue.ts'
import { endLife, type Host, type HostSpec, newHost, type WrittenConfiguration } from './host.ts'
import { type NetworkWakeup, SimulatedNetwork } from './network.ts'
import type { WorldOptions } from './world-options.ts'

/** One step of one machine, as the trace records it. The event's bytes are valid during the call only. */
export interface WorldStep {
  readonly seq: number
  readonly at: number
  readonly host: string
  readonly machine: string
  readonly event: HostEvent
  readonly effects: readonly HostEffect[]
  readonly notes: readonly Note[]
}

/** The end of a process that nobody had ordered: an `exit` of its own, or an error thrown by its machine. */
export interface ProcessExit {
  readonly at: number
  readonly host: string
  readonly code: number
  readonly message: string
  /** The machine threw: a broken assumption of our own. */
  readonly thrown: boolean
}

type Wakeup =
  | { readonly kind: 'turn'; readonly host: Host; readonly life: number }
  | { readonly kind: 'timer'; readonly host: Host; readonly life: number; readonly timer: string }
  | { readonly kind: 'disk'; readonly host: Host; readonly life: number; readonly token: number }
  | {
      readonly kind: 'configured'
      readonly host: Host
      readonly life: number
      readonly written: WrittenConfiguration
    }
  | { readonly kind: 'network'; readonly wakeup: NetworkWakeup }
  | {
      readonly kind: 'worked'
      readonly host: Host
      readonly life: number
      readonly goOn: () => void
    }
  | { readonly kind: 'plan'; readonly action: () => void }

/** How long it takes to write down a configuration, on a disk that is not slow. */
const CONFIGURE = 3

/** Less work than this, in ms, is put on the bill of the next step: most steps are short. */
const MOMENT = 1

/** Hosts with machines, a network, disks and clocks, and one order of events for all of them: the same seed, the same run. */
export class World {
  readonly network: SimulatedNetwork
  /** How often each note was made: the coverage marks of the run. */
  readonly marks = new Map<string, number>()
  readonly endings: ProcessExit[] = []
  /** Called after each step; null: nobody listens, and it costs nothing. */
  onStep: ((step: WorldStep) => void) | null = null
  /** Called when a process has started or ended, in whatever way. */
  onLife: ((host: string, change: 'started' | 'ended') => void) | null = null
  /** Called when a process has ended by itself, after {@link onLife}. */
  onEnding: ((ending: ProcessExit) => void) | null = null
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

  /** Settles an inhabitant; it does not run before {@link start}. */
  add(inhabitant: HostSpec): void {
    const host = newHost(inhabitant, this.hostRandom.split(), this.options, (at, timer) => {
      this.queue.add(at, { kind: 'timer', host, life: host.life, timer })
    })
    this.hosts.set(inhabitant.name, host)
    this.network.attach(inhabitant.name, inhabitant.address)
  }

  /** Whether there is a host of this name. */
  has(name: string): boolean {
    return this.hosts.has(name)
  }

  /** Starts the process on a host; nothing happens when it runs already. */
  start(name: string): void {
    const host = this.host(name)
    if (host.machine !== null) return
    host.life++
    host.machine = host.inhabitant.boot(host.life)
    this.network.boot(name)
    this.onLife?.(name, 'started')
    this.deliver(host, { kind: 'start' })
  }

  /** Ends the process on a host at once; nothing happens when it does not run. */
  crash(name: string, outage: Outage): void {
    const host = this.host(name)
    if (host.machine === null) return
    endLife(host)
    host.disk.crash(outage, this.at)
    this.network.kill(name, outage === 'power' ? 'dark' : 'down')
    this.onLife?.(name, 'ended')
  }

  /** Crashes a host when it has finished `operations` more disk operations, before it learns that the last one is done. */
  crashAtDisk(name: string, operations: number, outage: Outage, then: () => void): void {
    this.host(name).crashAfter = { operations, outage, then }
  }

  /** Takes back {@link crashAtDisk}. */
  cancelCrash(name: string): void {
    this.host(name).crashAfter = null
  }

  /** Holds a process (SIGSTOP, a long garbage collection): nothing reaches it until {@link resume}. */
  pause(name: string): void {
    this.host(name).paused = true
  }

  /** Lets a paused process go on with all that has come meanwhile. */
  resume(name: string): void {
    const host = this.host(name)
    if (!host.paused) return
    host.paused = false
    const { interrupted } = host
    host.interrupted = null
    interrupted?.()
    this.planTurn(host)
  }

  /** Gives a machine an event that comes from outside its boundary's traffic, such as `stop`. */
  tell(name: string, event: HostEvent): void {
    this.deliver(this.host(name), event)
  }

  /** Whether the host's process runs, paused or not. */
  isUp(name: string): boolean {
    return this.host(name).machine !== null
  }

  /** The disk of a host. */
  diskOf(name: string): SimulatedDisk {
    return this.host(name).disk
  }

  /** The clock of a host, which may be wrong. */
  clockOf(name: string): HostClock {
    return this.host(name).clock
  }

  /** Does something at a time to come. */
  plan(at: number, action: () => void): void {
    this.queue.add(Math.max(at, this.at), { kind: 'plan', action })
  }

  /** Jumps to the next thing that happens and lets it happen. False: nothing will ever happen again. */
  next(): boolean {
    const { nextAt } = this.queue
    const wakeup = this.queue.take()
    if (nextAt === undefined || wakeup === undefined) return false
    this.at = nextAt
    this.wake(wakeup)
    return true
  }

  /** Lets everything happen up to and including this time. */
  runUntil(at: number): void {
    while ((this.queue.nextAt ?? Number.POSITIVE_INFINITY) <= at) this.next()
    this.at = Math.max(this.at, at)
  }

  /** Runs until the condition holds, which is looked at after each happening. False: it did not hold within `limit` ms. */
  runWhile(condition: () => boolean, limit: number): boolean {
    const end = this.at + limit
    while (condition()) {
      if ((this.queue.nextAt ?? Number.POSITIVE_INFINITY) > end) {
        this.at = end
        return !condition()
      }
      this.next()
    }
    return true
  }

  private wake(wakeup: Wakeup): void {
    switch (wakeup.kind) {
      case 'network':
        return this.network.wake(wakeup.wakeup)
      case 'plan':
        return wakeup.action()
      case 'worked':
        if (!isOfThisLife(wakeup)) return
        if (wakeup.host.paused) wakeup.host.interrupted = wakeup.goOn
        else wakeup.goOn()
        return
      case 'configured':
        if (!isOfThisLife(wakeup)) return
        wakeup.host.inhabitant.configure?.(wakeup.written)
        return this.deliver(wakeup.host, { kind: 'configured' })
      case 'turn':
        if (isOfThisLife(wakeup)) this.turn(wakeup.host)
        return
      case 'timer':
        if (isOfThisLife(wakeup)) this.onTimer(wakeup.host, wakeup.timer)
        return
      case 'disk':
        if (isOfThisLife(wakeup)) this.onDisk(wakeup.host, wakeup.token)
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
    )
      return
    host.turnPlanned = true
    const wait = this.schedulingRandom.float() * this.options.schedulingMax
    this.queue.add(toMicros(this.at + wait), { kind: 'turn', host, life: host.life })
  }

  /** Everything that is ready, and then the turn. */
  private turn(host: Host): void {
    host.turnPlanned = false
    if (host.paused || host.busy) return
    const ready = host.inbox
    host.inbox = []
    // After much work a process finds packets and timers that have run out: what has come goes before the conclusion that nothing has.
    if (this.options.effort !== null)
      ready.sort((a, b) => Number(a.kind === 'timeout') - Number(b.kind === 'timeout'))
    ready.push({ kind: 'turn' })
    this.work(host, ready, 0)
  }

  /** The steps of one turn, from this one on. One that is much work ends later, and the others wait for it. */
  private work(host: Host, ready: readonly HostEvent[], from: number): void {
    for (let i = from; i < ready.length; i++) {
      const event = ready[i] as HostEvent
      const effects = this.step(host, event)
      if (effects === null) return
      const took = this.spend(host, event, effects)
      if (took > 0)
        return this.keepBusy(
          host,
          took,
          () => this.finish(host, event, effects) && this.work(host, ready, i + 1),
        )
      if (!this.finish(host, event, effects)) return
    }
    this.network.flush(host.inhabitant.name)
    this.planTurn(host)
  }

  /** Puts a step on the bill of its process. Returns how long that is at work now, in ms; 0: not worth a pause. */
  private spend(host: Host, event: HostEvent, effects: readonly HostEffect[]): number {
    const { effort } = this.options
    if (effort === null) return 0
    const owed = host.owed + effortOf(event, effects, effort)
    host.owed = owed < MOMENT ? owed : 0
    return owed < MOMENT ? 0 : owed
  }

  private keepBusy(host: Host, took: number, then: () => void): void {
    host.busy = true
    const goOn = () => {
      host.busy = false
      then()
    }
    this.queue.add(toMicros(this.at + took), { kind: 'worked', host, life: host.life, goOn })
  }

  /** One step of a machine: what it wants done. Null: the process has ended. */
  private step(host: Host, event: HostEvent): readonly HostEffect[] | null {
    if (host.machine === null) return null
    let effects: readonly HostEffect[]
    try {
      effects = host.machine.step(event, host.clock.now(this.at))
    } catch (error) {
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

  /** Does what a step wants done. False: the process has ended. */
  private finish(host: Host, event: HostEvent, effects: readonly HostEffect[]): boolean {
    const { life } = host
    for (const effect of effects) {
      this.carryOut(host, effect)
      if (host.machine === null || host.life !== life) return false
    }
    // The bytes were the machine's only during the step: if it kept them, it finds rubbish.
    if (event.kind === 'data' && this.options.reusesBuffers) event.bytes.fill(0xdd)
    return true
  }

  private carryOut(host: Host, effect: HostEffect): void {
    const { name } = host.inhabitant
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
        return this.queue.add(doneAt, { kind: 'disk', host, life: host.life, token: effect.token })
      }
      case 'configure':
        return this.queue.add(toMicros(this.at + CONFIGURE * host.disk.slowness), {
          kind: 'configured',
          host,
          life: host.life,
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
      this.crash(host.inhabitant.name, crashAfter.outage)
      return crashAfter.then()
    }
    if (token !== 0 || result.kind === 'failed') this.deliver(host, { kind: 'disk', token, result })
  }

  /** A process has ended by itself. */
  private end(host: Host, code: number, message: string, thrown: boolean): void {
    const { name } = host.inhabitant
    this.network.flush(name)
    this.crash(name, 'kill')
    const ending = { at: this.at, host: name, code, message, thrown }
    this.endings.push(ending)
    this.onEnding?.(ending)
  }

  private record(host: Host, event: HostEvent, all: readonly HostEffect[]): void {
    const effects = all.filter(({ kind }) => kind !== 'note')
    const notes = all.filter((effect) => effect.kind === 'note')
    const { name, machine } = host.inhabitant
    this.onStep?.({ seq: this.steps, at: this.at, host: name, machine, event, effects, notes })
  }

  private host(name: string): Host {
    return this.hosts.get(name) as Host
  }
}

/** What was planned for a process does not concern the next one. */
function isOfThisLife({ host, life }: { readonly host: Host; readonly life: number }): boolean {
  return host.machine !== null && host.life === life
}
