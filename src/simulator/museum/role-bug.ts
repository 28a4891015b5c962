/**
 * A bug that is planted by rewriting the events and effects of one of Zab's machines. It keeps no
 * state outside the machine, so it works both in a full server and in the explorer.
 */
import type { Now } from '../../kernel/index.ts'
import type { Following, Leading, Peer } from '../../peer/index.ts'
import type {
  LeaderEffect,
  LeaderEvent,
  LeaderState,
  LearnerEffect,
  LearnerEvent,
  LearnerState,
} from '../../zab/index.ts'
import { EndOfTurn, onRole } from './patch.ts'

export interface RoleBug<State, Event, Effect> {
  /** Changes a machine that has just been made. */
  readonly begin?: (state: State) => void
  /** The events that the machine receives instead of this one. */
  readonly events?: (state: State, event: Event) => readonly Event[]
  /** The effects that are carried out instead of those of one step. */
  readonly effects?: (
    state: State,
    effects: readonly Effect[],
  ) => readonly (Effect | Injection<Event>)[]
}

/** The bugs of the leader's machine and of the learner's. */
export interface RoleBugs {
  readonly leader?: RoleBug<LeaderState, LeaderEvent, LeaderEffect>
  readonly learner?: RoleBug<LearnerState, LearnerEvent, LearnerEffect>
}

/** An effect that only bugs use: it delivers `event` to the machine after the current step. */
export interface Injection<Event> {
  readonly kind: 'inject'
  readonly event: Event
}

export function inject<const Event>(event: Event): Injection<Event> {
  return { kind: 'inject', event }
}

export function isInjection<Event>(
  effect: { readonly kind: string } | Injection<Event>,
): effect is Injection<Event> {
  return effect.kind === 'inject'
}

/** What `Leading` and `Following` do with their machines, in private members. */
interface Driver<State, Event, Effect> {
  readonly machine: State
  readonly over: boolean
  step: (event: Event, now: Now) => void
  carryOut: (effect: Effect, now: Now) => void
}

/** A role with these members made public. The compiler checks their names and their types. */
interface PublicLeading {
  readonly machine: Leading['machine']
  readonly over: Leading['over']
  step: Leading['step']
  carryOut: Leading['carryOut']
}
interface PublicFollowing {
  readonly machine: Following['machine']
  readonly over: Following['over']
  step: Following['step']
  carryOut: Following['carryOut']
}

/** Plants a bug in the roles that a server will have. */
export function plant(peer: Peer, { leader, learner }: RoleBugs): void {
  const afterwards = new EndOfTurn(peer)
  if (leader !== undefined)
    onRole(peer, 'leader', (role) => plantIn(role as unknown as PublicLeading, leader, afterwards))
  if (learner !== undefined) {
    onRole(peer, 'learner', (role) =>
      plantIn(role as unknown as PublicFollowing, learner, afterwards),
    )
  }
}

function plantIn<State, Event, Effect extends { readonly kind: string }>(
  role: Driver<State, Event, Effect>,
  { begin, events, effects }: RoleBug<State, Event, Effect>,
  afterwards: EndOfTurn,
): void {
  begin?.(role.machine)
  if (events !== undefined) {
    const step = role.step.bind(role)
    role.step = (event, now) => {
      for (const other of events(role.machine, event)) step(other, now)
    }
  }
  if (effects === undefined) return
  rewriteEffects(role, (wanted) =>
    effects(role.machine, wanted).filter((effect): effect is Effect => {
      if (!isInjection(effect)) return true
      afterwards.do((now) => role.step(effect.event, now))
      return false
    }),
  )
}

/** Replaces the effects of each step of the role's machine with those that `rewrite` returns. */
function rewriteEffects<Event, Effect>(
  role: Driver<unknown, Event, Effect>,
  rewrite: (effects: readonly Effect[]) => readonly Effect[],
): void {
  const step = role.step.bind(role)
  const carryOut = role.carryOut.bind(role)
  let collected: Effect[] | null = null

  role.carryOut = (effect, now) => {
    if (collected === null) carryOut(effect, now)
    else collected.push(effect)
  }

  role.step = (event, now) => {
    const effects: Effect[] = []
    collected = effects
    step(event, now)
    collected = null

    for (const effect of rewrite(effects)) {
      if (role.over) return
      carryOut(effect, now)
    }
  }
}
