/** The report of a run that has failed, and the text that repeats the run. */
import { expectArgument } from '../../client/index.ts'
import type { Millis } from '../../kernel/index.ts'
import type { ProgramEvent, Request } from './injector.ts'
import { type FaultName, PROGRAM_FAULTS, type ProgramFault } from './program-faults.ts'
import { StuckError } from './waits.ts'

/** With the script and its options, a plan determines a run. */
export interface Plan {
  readonly seed: bigint
  readonly faults: readonly ProgramFault[]
}

/** One finished run. Its `faults` are those of the plan that really happened. */
export interface Attempt extends Plan {
  readonly requests: readonly Request[]
  readonly events: readonly ProgramEvent[]
  readonly duration: Millis
  readonly failure: { readonly error: unknown } | null
  /** True if the script gave its verdict on a running program while a fault still lasted. */
  readonly hasEndedEarly: boolean
  /** True if the script used a client of another library, and a fault hit the servers. */
  readonly hasExposedScript: boolean
}

/**
 * How many lines the report shows before a fault, after it, and at the end of the run. `recovery`
 * and `events` count the next requests and events of the program that was hit, which may come much
 * later.
 */
const SHOWN = { before: 3, after: 6, recovery: 2, events: 3, last: 4 }

export const AWAIT_RECOVERY =
  'To judge a service, first await sim.recovered(), and again after each change that you make.'

export const KEPT_STATE =
  'something keeps state from one run to the next, such as a client or a queue in a module. ' +
  'A simulated crash does not reset a module either. Create such objects, or load their library ' +
  'afresh, inside the function that you give to sim.run (see "State in modules" in docs/testing.md).'

const USE_SIM_CLIENT =
  "The fault may also have hit the script's own client, which is from another library. " +
  'Check the result with sim.client, which is spared.'

/** The reasons why a failure may not be the work of its faults. */
const DOUBTS = {
  passesAgain:
    'The same run passed at a second attempt. Does the script keep state ' +
    'from one run to the next, or use a clock or random numbers that are not simulated?',
  firstRunFails: `The first run had passed, but it fails when it is repeated now. So ${KEPT_STATE}`,
}

/** A script has failed in the search. `cause` is its own error. */
export class SearchFailure extends Error {
  override name = 'SearchFailure'
  /** The value for the option `repeat`. */
  readonly repeat: string
  /** One sentence for each fault that has happened. */
  readonly faults: readonly string[]
  /** The report's lines about the requests around the faults. */
  readonly excerpt: readonly string[]

  /** @param doubt null if the plan alone determines the failure */
  constructor(run: Attempt, doubt: keyof typeof DOUBTS | null) {
    const cause = run.failure?.error
    const { message = String(cause), stack = '' } = Object(cause) as Partial<Error>
    const faults = run.requests.flatMap(({ fault }) => fault?.sentence ?? [])
    const story = faults.length === 0 ? 'Without any fault' : `${faults.join('; ')}, and then`
    const excerpt = excerptOf(run)
    const paragraphs = [
      `${story}: ${message.trimEnd()}`,
      excerpt.join('\n'),
      doubt === null ? adviceOn(run) : DOUBTS[doubt],
    ]
    super(paragraphs.filter((text) => text !== '').join('\n\n'), { cause })

    this.repeat = formatPlan(run)
    this.faults = faults
    this.excerpt = excerpt

    // The frames of the search would hide the line that has failed.
    const frames = cause instanceof StuckError ? [] : (stack.match(/^ +at .*$/gm) ?? [])
    this.stack = [`${this.name}: ${this.message}`, ...frames].join('\n')
  }
}

function adviceOn(run: Attempt): string {
  const lines = [`To repeat this run, add the option { repeat: '${formatPlan(run)}' }`]
  if (run.hasEndedEarly) lines.push(`The fault was not over yet. ${AWAIT_RECOVERY}`)
  if (run.hasExposedScript) lines.push(USE_SIM_CLIENT)
  return lines.join('\n')
}

function excerptOf({ requests, events }: Attempt): string[] {
  const all = [...requests, ...events].sort((a, b) => a.at - b.at)
  const shown = new Set(all.slice(-SHOWN.last))
  for (const hit of requests.filter(({ fault }) => fault)) {
    const index = all.indexOf(hit)
    const later = all.slice(index + 1).filter(({ program }) => program === hit.program)
    const around = [
      ...all.slice(Math.max(0, index - SHOWN.before), index + SHOWN.after + 1),
      ...later.filter((one) => 'number' in one).slice(0, SHOWN.recovery),
      ...later.filter((one) => 'sentence' in one).slice(0, SHOWN.events),
    ]
    for (const one of around) shown.add(one)
  }
  return all.flatMap((one, i) => {
    if (!shown.has(one)) return shown.has(all[i + 1]!) ? '        …' : []
    const time = (one.at / 1000).toFixed(3).padStart(9)
    return `${time} s  ${'sentence' in one ? one.sentence : lineOf(one)}`
  })
}

function lineOf({ program, server, text, reply, fault }: Request): string {
  const clipped = (words: string) => words.replace(/\p{Cc}/gu, '?').replace(/^(.{120}).+/, '$1…')
  const line = `${program} → ${server}  ${clipped(text)}: ${clipped(reply?.text ?? 'no reply')}`
  return fault ? `${line}   ⚡ ${fault.name}` : line
}

function formatPlan({ seed, faults }: Plan): string {
  const parts = faults.map(({ program, request, name, ms, variant }) =>
    [`${program}#${request}`, name, ms, variant].filter(Boolean).join(' '),
  )
  return [`seed ${seed}`, ...parts].join(', ')
}

export function parsePlan(text: string): Plan {
  const expected = "the text from a failure's report, such as 'seed 1, ben#2 lost-reply',"
  const [first = '', ...parts] = String(text)
    .trim()
    .split(/\s*,\s*/)
  const [, seed] = /^seed (-?\d+)$/.exec(first) ?? []
  expectArgument(seed !== undefined, 'repeat', expected, text)
  const faults = parts.map((part) => {
    const [, program = '', request, name = '', ms = 0, variant] =
      /^(\S+)#(\d+) (\S+)(?: (\d{1,9}))?(?: (\S+))?$/.exec(part) ?? []
    expectArgument(Object.hasOwn(PROGRAM_FAULTS, name), 'repeat', expected, text)
    const kind = PROGRAM_FAULTS[name as FaultName]
    expectArgument(variant === undefined || variant === kind.variant, 'repeat', expected, text)
    return { name: name as FaultName, program, request: Number(request), ms: Number(ms), variant }
  })
  return { seed: BigInt(seed), faults }
}
