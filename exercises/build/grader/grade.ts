/** Grades a program for one stage: runs the checks in order, and stops at the first failure. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { runInNewContext } from 'node:vm'
import { createPeer } from '../../../src/peer/index.ts'
import type { LoadedProgram } from '../runtime/load.ts'
import { KitMachine } from '../runtime/machine.ts'
import type { Check, Explanation, Finding, Subject } from './check.ts'
import { ENSEMBLE_SCENES } from './ensemble-scenes.ts'
import { Recorder } from './recorder.ts'
import { SERVER_SCENES } from './server-scenes.ts'
import { WORLDS } from './worlds.ts'

/** A run takes a fraction of a second. One that takes this many ms is in an endless loop. */
const RUN_TIMEOUT = 20_000
/** A server of the reference takes a few thousand steps in a run. */
const MAX_STEPS = 200_000
/** Stage 8: the servers that run the program, by seed. The highest id tends to lead first. */
const MIXES = [[3, 5], [1], [1, 2], [2, 3, 4]]

/** The checks of a stage. Its own scenes come first, and the slow random runs last. */
export function checksOf(stage: number): Check[] {
  const applies = (check: Check) => check.stage <= stage && !check.except?.includes(stage)
  const scenes = [...SERVER_SCENES, ...ENSEMBLE_SCENES]
    .filter(applies)
    // In stage 8, the program plays each earlier scene both as the leader and as a follower.
    .map((check) => (stage === 8 && check.stage < 8 ? { ...check, seeds: 2 } : check))
  return [
    ...scenes.filter((check) => check.stage === stage),
    ...scenes.filter((check) => check.stage < stage),
    ...WORLDS.filter(applies),
  ]
}

export function subjectOf(program: LoadedProgram, stage: number): Subject {
  const servers: Subject['servers'] = (seed, recorder, own = MIXES[(seed - 1) % MIXES.length]) => {
    return (settings) => {
      if (stage >= 8 && !own?.includes(Number(settings.myid))) return createPeer(settings)
      const tracer = recorder?.tracerOf(`s${settings.myid}`)
      const machine = new KitMachine(settings, program, { stage, tracer })
      const step = machine.step.bind(machine)
      let steps = 0
      machine.step = (event, now) => {
        if (++steps <= MAX_STEPS) return step(event, now)
        throw program.withSourceLines('the servers keep answering each other, and never rest')
      }
      return machine
    }
  }
  return { stage, servers }
}

export interface GradeOptions {
  /** Only the checks whose names contain this text. */
  readonly only?: string | undefined
  /** Only this seed. */
  readonly seed?: number | undefined
  /** This many seeds for each check, instead of its usual number. */
  readonly seeds?: number | undefined
  readonly runTimeout?: number
  readonly signal?: AbortSignal
  readonly onPassed?: (check: Check) => void
}

export interface Failure extends Finding {
  readonly check: Check
  readonly seed: number
}

/** Returns the first failure, or null. Rejects if the signal aborts. */
export async function grade(subject: Subject, options: GradeOptions = {}): Promise<Failure | null> {
  const { only = '', signal, onPassed, runTimeout = RUN_TIMEOUT } = options
  for (const check of checksOf(subject.stage).filter(({ name }) => name.includes(only))) {
    const [first, last] = [options.seed ?? 1, options.seed ?? options.seeds ?? check.seeds]
    for (let seed = first; seed <= last; seed++) {
      await nextTurn()
      signal?.throwIfAborted()
      const finding = within(runTimeout, () => check.run(subject, seed))
      if (finding === null) continue
      if (finding === undefined) return { ...ENDLESS, check, seed }
      const explain = () => within(5 * runTimeout, finding.explain) ?? ENDLESS.explain()
      return { summary: finding.summary, explain, check, seed }
    }
    onPassed?.(check)
  }
  return null
}

const ENDLESS_SUMMARY = 'the run did not end: look for a loop whose condition never changes'
const ENDLESS: Finding = {
  summary: ENDLESS_SUMMARY,
  explain: (): Explanation => ({
    rule: 'Each method of your program returns. It cannot wait in a loop.',
    seen: [ENDLESS_SUMMARY],
    needs: [],
    recorder: new Recorder(),
  }),
}

/** Returns undefined if the work had to be stopped. Only `vm` can interrupt a running loop. */
function within<T>(timeout: number, work: () => T): T | undefined {
  try {
    return runInNewContext('work()', { work }, { timeout }) as T
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined
    throw error
  }
}
