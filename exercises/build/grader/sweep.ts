/**
 * A sweep plays a script again and again, and moves its fault one moment further each time. Each
 * round begins with new servers and the same seed. So the rounds are equal up to their faults, and
 * a report, the lab and the debugger need only the round that has failed.
 */
import type { Check, RoundName, Subject } from './check.ts'
import { Recorder } from './recorder.ts'
import { playScene, type Scene, type SceneOptions } from './scene.ts'

/** The reference needs fewer than ten. The limit ends the sweep of a program that never rests. */
const MAX_MOMENTS = 30

export interface Round {
  /** The fault strikes at this moment of the servers' work. The first one is 1. */
  readonly moment: number
  /** The script sets this if the work goes on after its moment. Then another round follows. */
  hasNext: boolean
  /** What the script has done so far. A failure ends with these lines. */
  readonly context: string[]
}

export type RoundScript = (scene: Scene, round: Round) => void

export function sweep(options: SceneOptions, scripts: readonly RoundScript[]): Check {
  function play(subject: Subject, seed: number, name: RoundName, recorder?: Recorder) {
    const round: Round = { moment: name.moment, hasNext: false, context: [] }
    const script = (scene: Scene) => scripts[name.script]!(scene, round)
    const found = playScene(options, script, countingFrom(name.firstStep, subject), seed, recorder)

    const breach = found && { ...found, seen: [...found.seen, ...round.context] }
    return { breach, round }
  }

  /** Returns the first round that fails. */
  function search(subject: Subject, seed: number) {
    let firstStep = 0
    for (const script of scripts.keys()) {
      for (let moment = 1; moment <= MAX_MOMENTS; moment++) {
        const name = { script, moment, firstStep }
        const { breach, round } = play(subject, seed, name)
        if (breach !== null) return { name, breach, round }

        firstStep = subject.run.steps
        if (!round.hasNext) break
      }
    }
    return null
  }

  return {
    seeds: 1,
    ...options,
    replay(subject, seed, recorder, small) {
      // If no round has failed, the seed chooses one to look at.
      const example = { script: seed % scripts.length, moment: 1, firstStep: 0 }
      return play(subject, seed, small?.round ?? example, recorder).breach
    },
    run(subject, seed) {
      const failed = search(subject, seed)
      if (failed === null) return null

      const { name, breach, round } = failed
      const small = { lines: [], round: name }
      const explain = (recorder = new Recorder()) => {
        play(subject, seed, name, recorder)
        return { ...breach, small, recorder }
      }
      return { summary: [breach.seen[0], ...round.context].join('; '), small, explain }
    },
  }
}

/** The number of a step names the place of an endless loop, so no two rounds may share one. */
function countingFrom(firstStep: number, subject: Subject): Subject {
  const servers: Subject['servers'] = (...args) => {
    const createServer = subject.servers(...args)
    subject.run.steps = firstStep
    return createServer
  }
  return { ...subject, servers }
}
