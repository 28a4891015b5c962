/**
 * A bug that is planted by rewriting the events and effects of one of Zab's machines. It keeps no
 * state outside the machine, so it works both in a full server and in the explorer.
 */
import type { Peer } from '../../peer/index.ts'
import { EndOfTurn, type EventOrEffect, onRole, rewriteEffects, rewriteEvents } from './patch.ts'

/** The fields of a `LeaderState` or a `LearnerState`. */
export type MachineInternals = Record<string, unknown>

export interface RoleBug {
  /** Changes a machine that has just been made. */
  readonly begin?: (machine: MachineInternals) => void
  /** The events that the machine receives instead of this one. */
  readonly events?: (machine: MachineInternals, event: EventOrEffect) => readonly EventOrEffect[]
  /** The effects that are carried out instead of those of one step. */
  readonly effects?: (
    machine: MachineInternals,
    effects: readonly EventOrEffect[],
  ) => readonly EventOrEffect[]
}

/** The bugs of the leader's machine and of the learner's. */
export interface RoleBugs {
  readonly leader?: RoleBug
  readonly learner?: RoleBug
}

/** An effect that only bugs use: it delivers `event` to the machine after the current step. */
export function inject(event: EventOrEffect): EventOrEffect {
  return { kind: 'inject', event }
}

/** Plants a bug in the roles that a server will have. */
export function plant(peer: Peer, bugs: RoleBugs): void {
  const afterwards = new EndOfTurn(peer)
  for (const mode of ['leader', 'learner'] as const) {
    const { begin, events, effects } = bugs[mode] ?? {}
    if (bugs[mode] === undefined) continue
    onRole(peer, mode, (role) => {
      begin?.(role.machine)
      if (events !== undefined) rewriteEvents(role, (event) => events(role.machine, event))
      if (effects === undefined) return
      rewriteEffects(role, (wanted) => {
        const done = effects(role.machine, wanted)
        for (const { event } of done)
          if (event !== undefined) afterwards.do((now) => role.step(event, now))
        return done.filter(({ event }) => event === undefined)
      })
    })
  }
}
