/** The page's side of the worker that runs the simulator. */
import { EDITING_WORKER, type Edits } from '../world/edits.ts'
import type { Question, Reply, Results } from '../world/questions.ts'
import { ACCEPTS_EDITS, IS_TRIAL } from './mode.ts'
import { editsToRun } from './stored-edits.ts'

interface Waiting {
  readonly resolve: (answer: never) => void
  readonly reject: (error: Error) => void
}

/** In ms. Servers with a bug may exchange messages for ever. */
const RUN_TIMEOUT = 60_000
/** In ms. A reader who has written an endless loop should not wait for a minute. */
const EDITED_RUN_TIMEOUT = 15_000

let edits: Edits = ACCEPTS_EDITS ? editsToRun() : {}
let worker: Worker | null = null
const waiting = new Map<number, Waiting>()
let asked = 0

/** The paths of the files whose edits are sent with each request. */
export function editedPaths(): string[] {
  return Object.keys(edits)
}

/** The path in `my/` of the solution that runs in the place of a file, if there is one. */
export function solutionPath(): string | undefined {
  return Object.values(edits)[0]?.solution
}

/** Sends these edits with all later requests. Returns whether the scene must run again. */
export function chooseEdits(next: Edits): boolean {
  const isNew = ACCEPTS_EDITS && JSON.stringify(next) !== JSON.stringify(edits)
  if (!isNew && !IS_TRIAL) return false
  const wasEditing = needsEditingWorker()
  edits = next
  // A run of the earlier edits may be in an endless loop, and its result is no longer wanted.
  if (waiting.size > 0 || needsEditingWorker() !== wasEditing) stop()
  return true
}

/** Sends a request to the worker. Rejects with a message for the reader. */
export function ask<Kind extends Question['kind']>(
  question: Extract<Question, { kind: Kind }>,
  withEdits = edits,
): Promise<Results[Kind]> {
  const id = ++asked
  worker ??= newWorker()
  worker.postMessage({ id, question, edits: withEdits })
  if (!needsEditingWorker()) limit(id, RUN_TIMEOUT)
  return new Promise((resolve, reject) => waiting.set(id, { resolve, reject }))
}

function needsEditingWorker(): boolean {
  return IS_TRIAL || editedPaths().length > 0
}

function newWorker(): Worker {
  const made = needsEditingWorker()
    ? new Worker(EDITING_WORKER, { type: 'module' })
    : new Worker(new URL('../world/worker.ts', import.meta.url), { type: 'module' })

  type Message = { id: number } & (Reply | { hasStarted: true })
  let timer: number | undefined
  made.addEventListener('message', ({ data }: MessageEvent<Message>) => {
    // The editing worker is large, and the time to download and compile must not count.
    if ('hasStarted' in data) {
      clearTimeout(timer)
      timer = limit(data.id, EDITED_RUN_TIMEOUT)
      return
    }

    const one = waiting.get(data.id)
    waiting.delete(data.id)
    if ('error' in data) one?.reject(new Error(data.error))
    else one?.resolve(data.answer as never)
  })

  made.addEventListener('error', (event) => {
    if (!(event instanceof ErrorEvent))
      stop('The simulator cannot be loaded. Check your connection, and try again.')
  })
  return made
}

function limit(id: number, timeout: number): number {
  const advice = editedPaths().length > 0 ? ' Look for an endless loop in your changes.' : ''
  const reason = `This run does not end. It was stopped after ${timeout / 1000} s.${advice}`
  return window.setTimeout(() => waiting.has(id) && stop(reason), timeout)
}

/** Ends the worker. Pending requests are rejected with the reason, or else never settle. */
function stop(reason?: string): void {
  worker?.terminate()
  worker = null
  if (reason !== undefined) for (const one of waiting.values()) one.reject(new Error(reason))
  waiting.clear()
}
