/**
 * Breaks a rule of a server from outside, so that the server needs no switch for it. Three kinds of
 * patch are enough: replace a method of one instance, rewrite the effects of a role's machine, or
 * rewrite its events. Patches name methods as the source does, including private ones. If a method
 * no longer exists, the patch throws.
 */
import { assert, type Epoch, type Now, type Zxid } from '../../kernel/index.ts'
import type { Peer } from '../../peer/index.ts'
import type { QuorumPacket } from '../../wire/index.ts'

/** A transaction as it is logged and sent. */
export interface EncodedTxn {
  readonly zxid: Zxid
  readonly bytes: Uint8Array
}

/** An event or an effect of a leader or a learner, with the fields that exhibits look at. */
export interface EventOrEffect {
  readonly kind: string
  readonly packet?: QuorumPacket
  readonly connection?: number
  readonly connections?: readonly number[]
  readonly txn?: EncodedTxn
  readonly zxid?: Zxid
  readonly upTo?: Zxid
  readonly file?: string
  readonly epoch?: Epoch
  readonly acceptedEpoch?: Epoch
  readonly timer?: string
  readonly logged?: readonly EncodedTxn[]
  readonly reload?: boolean
  readonly reason?: string
  readonly event?: EventOrEffect
}

/** The private members of a role (`Leading` or `Following`). */
export interface RoleInternals {
  readonly mode: string
  readonly machine: Record<string, unknown>
  readonly over: boolean
  readonly pipeline: { readonly pipeline: PipelineInternals } | null
  readonly sessions: SessionExpirerInternals | null
  step(event: EventOrEffect, now: Now): void
  carryOut(effect: EventOrEffect, now: Now): void
}

/** The private members of the leader's `SessionExpirer`. */
export interface SessionExpirerInternals {
  readonly tracker: object
  readonly expired: readonly bigint[]
  lastEnding: bigint
}

/** The private members of a pipeline. Only servers that prepare transactions have `prep`. */
export interface PipelineInternals {
  readonly committer: { readonly next: object }
  readonly prep?: { readonly changes: object }
}

/** Replaces a method of `target`. `make` receives the original method, bound to `target`. */
export function replaceMethod<Args extends readonly unknown[], Result>(
  target: object,
  name: string,
  make: (original: (...args: Args) => Result) => (...args: Args) => Result,
): void {
  const methods = target as Record<string, ((...args: Args) => Result) | undefined>
  const original = methods[name]
  assert(original !== undefined, `${target.constructor.name} has no method ${name}`)
  methods[name] = make(original.bind(target))
}

/** Calls `patch` with each new role of a server, before the role begins. Patches can be stacked. */
export function onRole(
  peer: Peer,
  mode: 'leader' | 'learner',
  patch: (role: RoleInternals) => void,
): void {
  let role = peer.role
  const earlier = Object.getOwnPropertyDescriptor(peer, 'role')?.set
  Object.defineProperty(peer, 'role', {
    get: () => role,
    set(next: Peer['role']) {
      earlier?.(next)
      role = next
      if (next === null || next.mode === 'standalone') return
      if ((next.mode === 'leader') === (mode === 'leader')) patch(next as unknown as RoleInternals)
    },
  })
}

/** Calls `patch` with each role as soon as the role has a pipeline. */
export function onServing(
  peer: Peer,
  mode: 'leader' | 'learner',
  patch: (role: RoleInternals & { readonly pipeline: object }) => void,
): void {
  onRole(peer, mode, (role) => {
    replaceMethod<[Epoch, Now], void>(role, 'serve', (original) => (epoch, now) => {
      original(epoch, now)
      if (role.pipeline !== null) patch(role as RoleInternals & { readonly pipeline: object })
    })
  })
}

/** Replaces each event of the role's machine with the events that `rewrite` returns. */
export function rewriteEvents(
  role: RoleInternals,
  rewrite: (event: EventOrEffect, now: Now) => readonly EventOrEffect[],
): void {
  replaceMethod<[EventOrEffect, Now], void>(role, 'step', (original) => (event, now) => {
    for (const other of rewrite(event, now)) original(other, now)
  })
}

/** Replaces the effects of each step of the role's machine with those that `rewrite` returns. */
export function rewriteEffects(
  role: RoleInternals,
  rewrite: (effects: readonly EventOrEffect[], now: Now) => readonly EventOrEffect[],
): void {
  let collected: EventOrEffect[] | null = null
  let carryOut: RoleInternals['carryOut'] = () => {}
  replaceMethod<[EventOrEffect, Now], void>(role, 'carryOut', (original) => {
    carryOut = original
    return (effect, now) => {
      if (collected === null) original(effect, now)
      else collected.push(effect)
    }
  })
  replaceMethod<[EventOrEffect, Now], void>(role, 'step', (original) => (event, now) => {
    const effects: EventOrEffect[] = []
    collected = effects
    original(event, now)
    collected = null
    for (const effect of rewrite(effects, now)) {
      if (role.over) return
      carryOut(effect, now)
    }
  })
}

/** Defers an action to the end of the current turn. */
export class EndOfTurn {
  private readonly actions: ((now: Now) => void)[] = []

  constructor(peer: Peer) {
    replaceMethod<[Now], void>(peer, 'onTurn', (original) => (now) => {
      for (const action of this.actions.splice(0)) action(now)
      original(now)
    })
  }

  do(action: (now: Now) => void): void {
    this.actions.push(action)
  }
}
