/** Runs that begin alike: each change of the past makes another one, so that they can be compared. */
import type { Action } from '../../src/simulator/index.ts'
import { formatAction } from '../../src/simulator/replay/action.ts'
import type { Scene } from '../world/scene.ts'
import type { Playback } from './playback.ts'

export interface Branch {
  readonly scene: Scene
  readonly show: Playback
  /** How far it was played. */
  readonly until: number
}

/** What becomes of a scene when somebody does something at this moment. `forks`: what was done later is another run's. */
export function withActions(
  scene: Scene,
  actions: readonly Action[],
): { readonly scene: Scene; readonly forks: boolean } {
  const earlier = scene.actions.filter(({ at }) => at <= (actions[0]?.at ?? 0))
  const forks = scene.actions.length === 0 || earlier.length < scene.actions.length
  return { scene: { ...scene, actions: [...earlier, ...actions] }, forks }
}

/** What is special about a run, in a few words. */
export function nameOf({ scene }: Branch): string {
  const [first, ...more] = scene.actions
  if (first === undefined) return 'undisturbed'
  return `${actionLabel(first)}${more.length > 0 ? ` and ${more.length} more` : ''}`
}

/** An action in a few words, with its time. */
export function actionLabel(action: Action): string {
  const [, ...words] = formatAction(action).split(' ')
  return `${words.join(' ')} at ${(action.at / 1000).toFixed(2)} s`
}

export interface ActiveFaults {
  /** Directions in which nothing arrives, such as `s1>s2`. */
  readonly cuts: ReadonlySet<string>
  readonly paused: ReadonlySet<string>
  /** Servers with slow disks, and slow directions. */
  readonly slow: ReadonlySet<string>
}

/** What is out of order at this moment, by what was done and by what the story has cut. */
export function troubles({ scene, show }: Branch, at: number): ActiveFaults {
  const [cuts, paused, slow] = [new Set<string>(), new Set<string>(), new Set<string>()]
  for (const cut of show.reel.cuts)
    if (cut.at <= at) cuts[cut.ends ? 'delete' : 'add'](`${cut.from}>${cut.to}`)
  for (const action of scene.actions) {
    if (action.at > at) break
    if (action.do === 'cut') cuts.add(`${action.from}>${action.to}`)
    if (action.do === 'mend') cuts.delete(`${action.from}>${action.to}`)
    if (action.do === 'delay')
      slow[action.times > 1 ? 'add' : 'delete'](`${action.from}>${action.to}`)
    if (action.do === 'disk') slow[action.times > 1 ? 'add' : 'delete'](action.server)
    if (action.do === 'pause') paused.add(action.server)
    if (action.do === 'resume' || action.do === 'kill' || action.do === 'power')
      paused.delete(action.server)
  }
  return { cuts, paused, slow }
}
