/** Inside the worker: plays a scene on the reader's code, with its prints and its errors. */
import type { EditedRun } from '../../lab/world/edits.ts'
import type * as questions from '../../lab/world/questions.ts'
import type * as recording from '../../lab/world/record.ts'
import type { RunData } from '../../lab/world/run-data.ts'
import type * as errors from '../../src/client/errors.ts'
import { redirectConsole } from './console.ts'
import type { Loader } from './loader.ts'

/** A server's code may print for each message. */
const MAX_PRINTS = 200

export async function replyTo(question: questions.Question, loader: Loader) {
  const printed: string[] = []
  redirectConsole((text) => {
    if (printed.length === MAX_PRINTS) printed.push(`Only ${MAX_PRINTS} prints are shown.`)
    if (printed.length < MAX_PRINTS) printed.push(text)
  })

  const rejections: unknown[] = []
  self.onunhandledrejection = (event) => {
    event.preventDefault()
    rejections.push(event.reason)
  }

  const { resultOf } = loader.load<typeof questions>('lab/world/questions.ts')
  const { record } = loader.load<typeof recording>('lab/world/record.ts')
  const result = await resultOf(question, record)
  // After this task, the browser queues another one that reports the rejections.
  await nextTask()
  await nextTask()
  if (question.kind !== 'run') return result

  // As in the terminal, a story may let a request fail. Any other error is a mistake.
  const { isKeeperError } = loader.load<typeof errors>('src/client/errors.ts')
  const requests = rejections.filter((error) => isKeeperError(error))
  const mistake = rejections.find((error) => !isKeeperError(error))
  const run = result as RunData
  return {
    ...run,
    failure: run.failure || (mistake === undefined ? '' : loader.messageOf(mistake)),
    edited: loader.edited,
    printed: [
      ...printed,
      ...requests.map(({ message }) => `A call without await failed: ${message}`),
    ],
  } satisfies RunData & EditedRun
}

function nextTask(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve))
}
