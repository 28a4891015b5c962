/** Inside the worker: runs the checks of exercises on the reader's code. */
import type { Checks } from '../../exercises/support/exercise.ts'
import { messageOf, outcomeOf } from '../../exercises/support/outcome.ts'
import { recordPrint } from '../../exercises/support/prints.ts'
import type { Report } from '../../exercises/support/reports.ts'
import { redirectConsole } from './console.ts'
import type { Loader } from './loader.ts'

export async function runChecks(id: string, loader: Loader, post: (report: Report) => void) {
  redirectConsole(recordPrint)
  const lineOf = (error: unknown) => loader.placeOf(error)?.line ?? null

  try {
    const { checks } = loader.load<{ checks: Checks }>(`exercises/${id}/checks.ts`)
    for (const [name, check] of Object.entries(checks)) {
      post({ kind: 'begun', name })
      const outcome = await outcomeOf(() => check(() => post({ kind: 'progress' })), lineOf)
      post({ kind: 'ended', name, outcome })
    }
  } catch (error) {
    post({ kind: 'broken', message: messageOf(error), line: lineOf(error) })
  }
  post({ kind: 'done', value: undefined })
}
