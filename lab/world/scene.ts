/** A scene as plain data and as a URL. The same URL always gives the same run. */
import type { Millis } from '../../src/kernel/index.ts'
import { type Action, formatAction, parseAction } from '../../src/simulator/index.ts'
import { usualVariant } from './catalogue.ts'

export interface Scene {
  /** `ensemble` for the sandbox, a chapter such as `04`, a directed scene, or an exhibit. */
  readonly play: string
  readonly seed: bigint
  /** The number of voters; 0 for the scene's default. */
  readonly servers: number
  /** Another ending of a chapter's run. For an exhibit, `right` runs the unbroken server. */
  readonly variant: string
  /**
   * After `npm run learn -- swap`: the numbers of the servers that run the reader's files; empty:
   * all.
   */
  readonly yours: readonly number[]
  /** What the reader has done. */
  readonly actions: readonly Action[]
}

export const OPENING: Scene = {
  play: 'ensemble',
  seed: 1n,
  servers: 0,
  variant: '',
  yours: [],
  actions: [],
}

/** How long a run continues after the reader's last action. */
const AFTERMATH: Millis = 6000

/** An invalid address. */
export class AddressError extends Error {
  override name = 'AddressError'
}

/** The query of the page's address. Defaults are left out. */
export function addressOf({ play, seed, servers, variant, yours, actions }: Scene): string {
  const parts = new URLSearchParams({ play })
  if (seed !== OPENING.seed) parts.set('seed', String(seed))
  if (servers !== 0) parts.set('servers', String(servers))
  if (variant !== '') parts.set('variant', variant)
  if (yours.length > 0) parts.set('yours', yours.join())
  for (const action of actions) parts.append('do', formatAction(action))
  return parts.toString()
}

/** Reads an address. Throws {@link AddressError} or `ActionError`. */
export function sceneAt(address: string): Scene {
  const parts = new URLSearchParams(address)
  const seed = parts.get('seed') ?? String(OPENING.seed)
  const servers = Number(parts.get('servers') ?? 0)
  const play = parts.get('play') ?? OPENING.play

  if (!/^\d{1,18}$/.test(seed)) throw new AddressError(`seed=${seed}: it must be a whole number`)
  if (![0, 1, 2, 3, 4, 5, 6, 7].includes(servers))
    throw new AddressError(`servers=${parts.get('servers')}: it must be a number from 1 to 7`)
  if (!/^[\w-]+$/.test(play))
    throw new AddressError(`play=${play}: the lab does not know this scene`)
  const yours = parts.get('yours') ?? ''
  if (!/^(\d(,\d)*)?$/.test(yours))
    throw new AddressError(`yours=${yours}: it must be numbers of servers, such as 1,3`)

  return {
    play,
    seed: BigInt(seed),
    servers,
    variant: parts.get('variant') ?? usualVariant(play),
    yours: yours === '' ? [] : yours.split(',').map(Number),
    actions: parts.getAll('do').map(parseAction),
  }
}

/** When the script stops: at the reader's first action, or at `halt`. */
export function takeoverOf({ actions }: Scene, halt?: Millis): Millis | undefined {
  const times = [...actions.map(({ at }) => at), ...(halt === undefined ? [] : [halt])]
  return times.length === 0 ? undefined : Math.min(...times)
}

/** How long an endless scene is recorded, if the page asks for the time up to `until`. */
export function endOf({ actions }: Scene, until: Millis): Millis {
  return Math.max(until, ...actions.map(({ at }) => at + AFTERMATH))
}

export function clientsOf(actions: readonly Action[]): string[] {
  return [...new Set(actions.flatMap((action) => ('client' in action ? [action.client] : [])))]
}
