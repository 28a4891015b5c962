/** A host of the world: who lives on it, its clock and disk, and the life that the process there leads at the moment. */
import type { Prng } from '../../kernel/index.ts'
import type { HostEffect, HostEvent, HostedMachine } from './boundary.ts'
import { HostClock } from './clock.ts'
import { type Outage, SimulatedDisk } from './disk.ts'
import { Timers } from './timers.ts'
import type { WorldOptions } from './world-options.ts'

/** What a server has written down of its ensemble; see `configure` in `peer/boundary.ts`. */
export type WrittenConfiguration = Extract<HostEffect, { kind: 'configure' }>

/** What can be put on a host. */
export interface HostSpec {
  /** Unique in the world; it is what the trace calls this host. */
  readonly name: string
  /** What others connect to. */
  readonly address: string
  /** What kind of machine it is, for the trace. */
  readonly machine: string
  /** Makes the machine for a new life of the process; `life` counts from 1. */
  boot(life: number): HostedMachine
  /** Keeps the configuration that its server has written down, for the next life. */
  configure?(written: WrittenConfiguration): void
}

/** A place in the world that outlives the processes on it. `machine` and all below it are of the process that runs now. */
export interface Host {
  readonly inhabitant: HostSpec
  readonly clock: HostClock
  readonly disk: SimulatedDisk
  readonly timers: Timers
  /** How many processes have run here. */
  life: number
  /** Null: no process runs. */
  machine: HostedMachine | null
  paused: boolean
  /** Crash after this many more disk operations; null: do not. */
  crashAfter: { operations: number; readonly outage: Outage; readonly then: () => void } | null
  inbox: HostEvent[]
  /** What its last steps have cost and it has not spent yet, and whether it is at work at the moment: nothing else gets its turn. */
  owed: number
  busy: boolean
  /** Work that a pause has stopped in the middle. */
  interrupted: (() => void) | null
  turnPlanned: boolean
}

const IDLE = { turnPlanned: false, owed: 0, busy: false, interrupted: null }

/** A host on which nothing runs yet, with a clock that is as wrong as the options allow. `wake` plans a look at a timer, in true time. */
export function newHost(
  inhabitant: HostSpec,
  random: Prng,
  options: WorldOptions,
  wake: (at: number, timer: string) => void,
): Host {
  const { driftMax, skewMax } = options.clock
  const around = (max: number) => (2 * random.float() - 1) * max
  const clock = new HostClock(
    1 + around(driftMax),
    1_000_000 + random.below(1_000_000_000),
    Math.round(around(skewMax)),
  )
  const disk = new SimulatedDisk(random, options.disk)
  const timers = new Timers(clock, wake)
  return {
    inhabitant,
    clock,
    disk,
    timers,
    life: 0,
    machine: null,
    paused: false,
    crashAfter: null,
    ...IDLE,
    inbox: [],
  }
}

/** The process is gone, and with it all that was meant for it. */
export function endLife(host: Host): void {
  Object.assign(host, { machine: null, paused: false, crashAfter: null, ...IDLE, inbox: [] })
  host.timers.clear()
}
