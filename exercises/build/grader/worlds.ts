/**
 * A world is a random run: busy clients, and faults that the seed draws. The simulator's checkers
 * judge it. Each world is made for the mistakes of its stage.
 */
import {
  drawFaults,
  Ensemble,
  type EnsembleOptions,
  FAULT_KINDS,
  type Fault,
  type FaultKind,
  formatFault,
  QUIET,
  type RunResult,
  runEnsemble,
  shrinkRun,
  type Verdict,
  variedOptions,
  violations,
} from '../../../src/simulator/index.ts'
import type { Breach, Check, Shrunk, Subject } from './check.ts'
import { checkersOf, ruleOf } from './invariants.ts'
import { Recorder } from './recorder.ts'

/** How many steps the search for the smallest run may take in all. This takes a few seconds. */
const SHRINK_STEPS = 600_000

interface WorldOptions extends Pick<Check, 'name' | 'stage' | 'except' | 'seeds'> {
  readonly servers: number
  readonly kinds: readonly FaultKind[]
  /** The mean time between two faults, in ms. */
  readonly interval: number
  readonly changes?: Partial<EnsembleOptions>
  /** Replaces each fault that was drawn. */
  readonly aim?: (fault: Fault) => Fault
}

function world({ servers, kinds, interval, changes, aim, ...check }: WorldOptions): Check {
  const optionsOf = (seed: number) =>
    variedOptions(BigInt(seed), {
      servers,
      duration: 20_000,
      faults: { kinds, interval },
      pace: { thinkMax: 20, restMax: 2500, burstMax: 12 },
      ...changes,
    })
  const faultsOf = (subject: Subject, seed: number) => {
    const drawn = drawFaults(new Ensemble(optionsOf(seed), subject.servers(seed)))
    return aim ? drawn.map(aim) : drawn
  }
  const replay: Check['replay'] = (subject, seed, recorder, small) => {
    const { clients, pace, duration } = small?.world ?? optionsOf(seed)
    const options = { ...optionsOf(seed), clients, pace, duration }
    return record(subject, seed, recorder, options, small?.world?.faults ?? faultsOf(subject, seed))
  }
  return {
    ...check,
    isRandom: true,
    replay,
    run(subject, seed) {
      const result = runEnsemble(optionsOf(seed), subject.servers(seed), {
        faults: faultsOf(subject, seed),
        checkers: checkersOf(subject.stage, servers),
      })
      const [verdict] = violations(result)
      if (verdict === undefined) return null
      const explain = (recorder = new Recorder()) => {
        const small = shrink(subject, seed, result, verdict.checker)
        return { ...(replay(subject, seed, recorder, small) ?? breachOf(verdict)), small, recorder }
      }
      return { summary: verdict.sentence, explain }
    },
  }
}

/** Drops clients and faults for as long as this checker still objects. */
function shrink(subject: Subject, seed: number, result: RunResult, name: string): Shrunk {
  const budget = Math.max(4, Math.min(80, Math.floor(SHRINK_STEPS / result.steps)))
  const stillFails = (run: RunResult) => violations(run).some(({ checker }) => checker === name)
  const checkers = () => checkersOf(subject.stage, result.options.servers)
  const servers = subject.servers(seed)
  const small = shrinkRun(result.options, result, servers, stillFails, budget, checkers)
  const clients = small.clients === 1 ? 'one client' : `${small.clients} clients`
  const load = `${clients} for ${(small.duration / 1000).toFixed(1)} s`
  return { world: small, lines: [load, ...small.faults.map(formatFault)] }
}

/** The recording ends at the first exception or violation, if a checker can tell when that is. */
function record(
  subject: Subject,
  seed: number,
  recorder: Recorder,
  options: EnsembleOptions,
  faults: readonly Fault[],
): Breach | null {
  const checkers = checkersOf(subject.stage, options.servers)
  let first: string | undefined

  const onOpen = (ensemble: Ensemble) => {
    const { world } = ensemble
    const stopIfBroken = () => {
      first ??= world.endings.some(({ thrown }) => thrown)
        ? 'no-crash'
        : checkers.find(({ violation }) => violation)?.name
      if (first !== undefined) recorder.stop()
    }

    recorder.attach(ensemble)
    // The world notes an exception only after it has reported the end of the process.
    ensemble.listeners.push(() => first === undefined && world.plan(world.now, stopIfBroken))
    for (const fault of faults) {
      world.plan(fault.at, () => recorder.narrate(formatFault(fault).replace(/^\S+ s: /, '')))
    }
    const ending = 'the faults end; when the clients are done, all servers lose power'
    world.plan(options.duration, () => recorder.narrate(ending))
  }

  const run = runEnsemble(options, subject.servers(seed, recorder), { faults, checkers, onOpen })
  recorder.stop()
  const verdict = violations(run).find(({ checker }) => checker === (first ?? checker))
  return verdict === undefined ? null : breachOf(verdict)
}

function breachOf({ checker, sentence, evidence, subject: about }: Verdict): Breach {
  const seen =
    checker === 'no-crash' ? (evidence[0] ?? '').split('\n') : [sentence, ...evidence.slice(0, 3)]
  return { rule: ruleOf(checker), seen, about }
}

function at(victim: string): (fault: Fault) => Fault {
  return (fault) => {
    if (fault.kind === 'partition') return { ...fault, servers: [victim] }
    return 'server' in fault ? { ...fault, server: victim } : fault
  }
}

/** `corruptTail` damages only the log files of a real server. */
const ALL_KINDS = FAULT_KINDS.filter((kind) => kind !== 'corruptTail' && kind !== 'move')

export const WORLDS: readonly Check[] = [
  world({
    stage: 2,
    except: [5, 6, 7, 8],
    name: 'random runs: the server crashes under load',
    seeds: 12,
    servers: 1,
    kinds: ['crash', 'crashAtDisk', 'crashAtDisk', 'break', 'slowDisk'],
    interval: 2500,
  }),
  world({
    stage: 5,
    except: [7, 8],
    name: 'random runs: a follower fails under load',
    seeds: 6,
    servers: 3,
    kinds: ['crash', 'partition', 'break', 'clog', 'pause'],
    interval: 2000,
    aim: at('follower'),
    // These disks are faster than the network. So the leader has all that a follower has, and the
    // power cut at the end of the run does not need stage 7.
    changes: {
      disk: { ...QUIET.disk, accessMin: 0.001, accessMax: 0.002, syncMin: 0.01, syncMax: 0.02 },
      schedulingMax: 0.02,
    },
  }),
  world({
    stage: 7,
    name: 'random runs: the leader fails again and again',
    seeds: 6,
    servers: 3,
    kinds: ['crash', 'crashAtDisk', 'partition', 'partition', 'pause', 'blackout'],
    interval: 1500,
    aim: at('leader'),
    changes: { pace: { thinkMax: 30, restMax: 600, burstMax: 8 } },
  }),
  world({
    stage: 7,
    name: 'random runs: all faults, three servers',
    seeds: 8,
    servers: 3,
    kinds: ALL_KINDS,
    interval: 1200,
  }),
  world({
    stage: 7,
    name: 'random runs: all faults, five servers',
    seeds: 3,
    servers: 5,
    kinds: ALL_KINDS,
    interval: 800,
  }),
]
