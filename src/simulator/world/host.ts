/** A simulated host: its clock, its disk, and the process that currently runs on it. */
import type { Prng } from '../../kernel/index.ts'
import type { HostEffect, HostEvent, HostedMachine } from './boundary.ts'
import { HostClock } from './clock.ts'
import { type Outage, SimulatedDisk } from './disk.ts'
import { Timers } from './timers.ts'
import type { WorldOptions } from './world-options.ts'

/** The configuration that a server has persisted; see `configure` in `peer/boundary.ts`. */
export type WrittenConfiguration = Extract<HostEffect, { kind: 'configure' }>

/** Describes what runs on a host. */
export interface HostSpec {
  /** Unique in the world; it is what the trace calls this host. */
  readonly name: string
  /** What others connect to. */
  readonly address: string
  /** What kind of machine it is, for the trace. */
  readonly machine: string
  /** Creates the machine each time the process starts. `incarnation` counts the starts, from 1. */
  boot(incarnation: number): HostedMachine
  /** Stores the persisted configuration for the next start. */
  configure?(written: WrittenConfiguration): void
}

/**
 * A host outlives its processes. `machine` and the fields below it belong to the current process.
 */
export interface Host {
  readonly spec: HostSpec
  readonly clock: HostClock
  readonly disk: SimulatedDisk
  readonly timers: Timers
  /** How many processes have run here. */
  incarnation: number
  /** Null: no process runs. */
  machine: HostedMachine | null
  paused: boolean
  /** A crash that is scheduled after this many more disk operations, or null. */
  crashAfter: { operations: number; readonly outage: Outage; readonly then: () => void } | null
  inbox: HostEvent[]
  /** Processor time that is still to be spent, and whether the process is busy spending it. */
  owed: number
  busy: boolean
  /** Work that a pause has stopped in the middle. */
  interrupted: (() => void) | null
  turnPlanned: boolean
}

const IDLE = { turnPlanned: false, owed: 0, busy: false, interrupted: null }

/**
 * Creates an idle host with a random clock error. `wake` schedules a check of a timer, in true
 * time.
 */
export function newHost(
  spec: HostSpec,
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
    spec,
    clock,
    disk,
    timers,
    incarnation: 0,
    machine: null,
    paused: false,
    crashAfter: null,
    ...IDLE,
    inbox: [],
  }
}

/** Discards the process and all its pending events. */
export function endProcess(host: Host): void {
  Object.assign(host, { machine: null, paused: false, crashAfter: null, ...IDLE, inbox: [] })
  host.timers.clear()
}
