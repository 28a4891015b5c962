/** Runs the reader's code: it answers the lab like `lab/world/worker.ts`, and runs checks. */
import type { Edits } from '../../lab/world/edits.ts'
import type { Question } from '../../lab/world/questions.ts'
import { runChecks } from './checks.ts'
import { Loader, type Sources } from './loader.ts'
import { replyTo } from './scenes.ts'

/** Defined in `scripts/site/editing-worker.ts`. */
declare const SOURCES: Sources

type Request =
  | { readonly id: number; readonly question: Question; readonly edits: Edits }
  | { readonly exercise: string; readonly edits: Edits }

// One request at a time, so that the page's time limit measures only that request.
let last = Promise.resolve()

addEventListener('message', ({ data }: MessageEvent<Request>) => {
  last = last.then(() => serve(data))
})

/** Each module that is loaded restarts the page's time limit, so compiling does not count. */
async function serve(request: Request): Promise<void> {
  if ('exercise' in request) {
    const loader = new Loader(SOURCES, request.edits, () => postMessage({ kind: 'progress' }))
    return runChecks(request.exercise, loader, (report) => postMessage(report))
  }

  const { id, question, edits } = request
  const loader = new Loader(SOURCES, edits, () => postMessage({ id, hasStarted: true }))
  try {
    postMessage({ id, answer: await replyTo(question, loader) })
  } catch (error) {
    postMessage({ id, error: loader.messageOf(error) })
  }
}
