/**
 * A focused scene tests one rule in a situation that takes some work to reach. That work is its
 * set-up. The step that provokes the mistake goes inside `s.test`, and so do those that look for
 * it. A wait for an election stays outside, because it can time out for many other reasons.
 */
import type { Check } from '../../check.ts'
import type { Scene, SceneOptions } from '../../scene.ts'
import { sweep } from '../../sweep.ts'
import { ALL } from '../steps.ts'

type Script = (scene: Scene) => void

/** Each script is one case of the rule, and begins with new servers. */
export function focused(options: SceneOptions, ...scripts: Script[]): Check {
  const rounds = scripts.map((script) => (scene: Scene) => scene.setUp(() => script(scene)))
  return sweep({ own: ALL, ...options }, rounds)
}
