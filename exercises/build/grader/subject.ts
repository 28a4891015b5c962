/** Puts a program into the simulator, and stops it if it would keep a run from ending. */
import { createPeer } from '../../../src/peer/index.ts'
import type { LoadedProgram } from '../runtime/load.ts'
import { KitMachine, type Tracer } from '../runtime/machine.ts'
import type { Breach, Subject } from './check.ts'

/** A server of the reference takes a few thousand steps in a run. */
const MAX_STEPS = 200_000
/** Per server and simulated second. A leader that sends a whole log stays far below this. */
const MAX_MESSAGES = 20_000
/**
 * Stage 8: the servers that run the program, by seed. The highest id tends to lead first. Every
 * other seed gives server 3 to the program, so that any two consecutive seeds test both roles.
 */
const MIXES = [[3, 5], [1], [2, 3, 4], [1, 2]]

const STORM_RULE =
  'A message must not cause new messages without end. If the servers keep answering each ' +
  'other, the messages multiply. Repeat a message at a tick, and not in reply to another one.'
const LOOP_RULE = 'Each method of your program returns. It cannot wait in a loop.'

export interface SubjectOptions {
  /** An earlier attempt never returned from this step, so the run ends just before it. */
  readonly stuck?: { readonly step: number; readonly frames: readonly string[] } | undefined
  /** Called before each step of the program. */
  readonly onStep?: () => void
}

export function subjectOf(
  program: LoadedProgram,
  stage: number,
  { stuck, onStep }: SubjectOptions = {},
): Subject {
  const run: Subject['run'] = { steps: 0, runaway: null }
  const servers: Subject['servers'] = (seed, recorder, own = MIXES[(seed - 1) % MIXES.length]) => {
    Object.assign(run, { steps: 0, runaway: null })
    const stop = (breach: Breach): never => {
      run.runaway ??= breach
      recorder?.stop()
      throw new Error(run.runaway.seen[0])
    }
    const isReal = (id: bigint) => stage >= 8 && !own?.includes(Number(id))
    return (settings) => {
      for (const id of settings.ensemble?.servers.keys() ?? []) {
        if (isReal(id)) recorder?.real.add(`s${id}`)
      }
      if (isReal(settings.myid)) return createPeer(settings)

      const name = `s${settings.myid}`
      const traced = recorder?.tracerOf(name)
      const traffic = new Traffic()
      const tracer: Tracer = {
        message(to, message) {
          traced?.message(to, message)
          if (traffic.add(message.kind) < MAX_MESSAGES) return
          const [, ...frames] = program.withSourceLines(new Error()).stack?.split('\n') ?? []
          const seen = `${name} has sent ${MAX_MESSAGES} messages within a second, ${traffic}`
          stop({ rule: STORM_RULE, seen: [seen, ...frames] })
        },
        note: (text) => traced?.note(text),
        log: (text) => traced?.log(text),
      }

      const machine = new KitMachine(settings, program, { stage, tracer })
      const step = machine.step.bind(machine)
      let steps = 0
      machine.step = (event, now) => {
        onStep?.()
        traffic.advanceTo(now.elapsed)
        if (run.runaway !== null) stop(run.runaway)
        if (++run.steps === stuck?.step) stop(endlessLoop(stuck.frames, name))
        if (++steps > MAX_STEPS) {
          const seen = `${name} has handled ${MAX_STEPS} events, and sends ${traffic}`
          stop({ rule: STORM_RULE, seen: [seen] })
        }
        return step(event, now)
      }
      return machine
    }
  }
  return { stage, servers, run }
}

export function endlessLoop(frames: readonly string[], server = 'a server'): Breach {
  const seen = `${server} is in a loop that does not end`
  return { rule: LOOP_RULE, seen: [seen, ...frames.map((frame) => `at ${frame}`)] }
}

/** Counts the messages that one server sends. */
class Traffic {
  private second = 0
  private inThisSecond = 0
  private readonly byKind = new Map<string, number>()

  advanceTo(now: number): void {
    if (now - this.second < 1000) return
    this.second = now
    this.inThisSecond = 0
  }

  /** Returns the number of messages in this second. */
  add(kind: string): number {
    this.byKind.set(kind, (this.byKind.get(kind) ?? 0) + 1)
    return ++this.inThisSecond
  }

  toString(): string {
    const [most] = [...this.byKind].sort((a, b) => b[1] - a[1])
    return most === undefined ? 'no messages, but keeps its disk busy' : `mostly ${most[0]}`
  }
}
