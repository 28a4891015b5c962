/**
 * A focused scene tests one rule in a situation that takes some work to reach. That work is its
 * set-up, so the student reads the rule only if a step inside `s.test` fails.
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
