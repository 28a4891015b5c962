/** The way to the worker in which the world lives. */
import type { Answers, Question, Reply } from '../world/worker.ts'

type Waiting = {
  readonly resolve: (answer: never) => void
  readonly reject: (error: Error) => void
}

/** A run that is not played after so long, in ms, will never be: servers with a mistake in them may talk for ever. */
const PATIENCE = 60_000

let worker = newWorker()
const waiting = new Map<number, Waiting>()
let asked = 0

/** Asks the world something. Rejects with a sentence for the reader. */
export function ask<Kind extends Question['kind']>(
  question: Extract<Question, { kind: Kind }>,
): Promise<Answers[Kind]> {
  const id = ++asked
  const answer = new Promise<Answers[Kind]>((resolve, reject) => {
    waiting.set(id, { resolve, reject })
    worker.postMessage({ id, question })
  })
  const timer = setTimeout(() => giveUp(id), PATIENCE)
  return answer.finally(() => clearTimeout(timer))
}

function newWorker(): Worker {
  const made = new Worker(new URL('../world/worker.ts', import.meta.url), { type: 'module' })
  made.addEventListener('message', ({ data }: MessageEvent<Reply>) => {
    const one = waiting.get(data.id)
    waiting.delete(data.id)
    if ('error' in data) one?.reject(new Error(data.error))
    else one?.resolve(data.answer as never)
  })
  return made
}

/** Ends the worker with all that it was asked, and begins with a new one. */
function giveUp(id: number): void {
  if (!waiting.has(id)) return
  worker.terminate()
  worker = newWorker()
  for (const one of waiting.values())
    one.reject(
      new Error(`This run does not come to an end: it was stopped after ${PATIENCE / 1000} s.`),
    )
  waiting.clear()
}
