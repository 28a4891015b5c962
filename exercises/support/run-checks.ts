/**
 * Inside the worker: runs the checks of an exercise on a file, each time with modules of their own.
 */
import { fileURLToPath } from 'node:url'
import { parentPort } from 'node:worker_threads'
import type { Checks } from './exercise.ts'

/** A job for the worker. */
export interface Job {
  /** The URL of `checks.ts`. */
  readonly checks: string
  /** The URLs of the replaced file and of its replacement. */
  readonly from: string
  readonly to: string
  /** Distinguishes this run's modules from all others'. */
  readonly run: number
  /** Only checks whose names contain this; all, if empty. */
  readonly only: string
  /** Whether to stop at the first check that fails. */
  readonly untilFailure: boolean
}

/** How a check ended. */
export type Outcome =
  | { readonly kind: 'passed' }
  /** The answer is wrong; the picture shows the case. */
  | { readonly kind: 'wrong'; readonly picture: string }
  | { readonly kind: 'unsolved' }
  /** The solution threw. `line` is in the learner's file, if the stack reaches it. */
  | { readonly kind: 'threw'; readonly message: string; readonly line: number | null }
  | { readonly kind: 'endless'; readonly text: string }

/** A message from the worker. */
export type Report =
  | { readonly kind: 'ready' }
  | { readonly kind: 'begun'; readonly name: string }
  | { readonly kind: 'ended'; readonly name: string; readonly outcome: Outcome }
  /** There is nothing to run: the file cannot be loaded, or lacks what it must have. */
  | { readonly kind: 'broken'; readonly message: string; readonly line: number | null }
  | { readonly kind: 'done' }

const port = parentPort
if (port === null) throw new Error('run-checks.ts runs in a worker')
const post = (report: Report) => port.postMessage(report)

port.on('message', (job: Job) => void run(job))
post({ kind: 'ready' })

async function run(job: Job): Promise<void> {
  const checks = await load(job)
  for (const [name, check] of Object.entries(checks ?? {})) {
    if (!name.includes(job.only)) continue
    post({ kind: 'begun', name })
    const outcome = outcomeOf(check, job.to)
    post({ kind: 'ended', name, outcome })
    if (job.untilFailure && outcome.kind !== 'passed') break
  }
  post({ kind: 'done' })
}

async function load({ checks, from, to, run }: Job): Promise<Checks | null> {
  const url = new URL(checks)
  url.searchParams.set('swap', `${from}>${to}`)
  url.searchParams.set('run', String(run))
  try {
    return ((await import(url.href)) as { checks: Checks }).checks
  } catch (error) {
    post({ kind: 'broken', message: messageOf(error), line: lineIn(to, error) })
    return null
  }
}

function outcomeOf(check: () => void, file: string): Outcome {
  try {
    check()
    return { kind: 'passed' }
  } catch (error) {
    if (error instanceof Error && error.name === 'WrongAnswer')
      return { kind: 'wrong', picture: error.message }
    if (error instanceof Error && error.message.startsWith('not solved yet'))
      return { kind: 'unsolved' }
    return { kind: 'threw', message: messageOf(error), line: lineIn(file, error) }
  }
}

function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return `it threw ${String(error)}, which is not an Error`
  const [, name] = /does not provide an export named '(\w+)'/.exec(error.message) ?? []
  if (name !== undefined) return `it no longer exports ${name}`
  const [, syntax] = /ERROR: (.*)/.exec(error.message) ?? []
  return syntax ?? error.message.replace(/\n[\s\S]*/, '').replaceAll(/\?swap=\S*/g, '')
}

/**
 * The line of the file at which an error happened: the innermost of its stack that lies in the
 * file.
 */
function lineIn(file: string, error: unknown): number | null {
  const { stack = '', message = '' } = error instanceof Error ? error : {}
  for (const line of `${stack}\n${message}`.split('\n')) {
    // A stack names a file by its URL, or by its path if it has a source map.
    const name = [file, fileURLToPath(file)].find((each) => line.includes(each))
    if (name === undefined) continue
    const [, number] = /^[^:]*?:(\d+)/.exec(line.slice(line.indexOf(name) + name.length)) ?? []
    if (number !== undefined) return Number(number)
  }
  return null
}
