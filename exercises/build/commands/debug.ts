/**
 * `build debug`: plays one run in this thread, without a time limit. The grader has found and
 * shrunk that run with a copy of the program that has no source map. So a breakpoint is hit only in
 * the run that the report shows.
 */
import { open, url } from 'node:inspector'
import { setTimeout as sleep } from 'node:timers/promises'
import { say } from '../../support/say.ts'
import type { Shrunk } from '../grader/check.ts'
import { selectChecks, subjectOf } from '../grader/grade.ts'
import { Recorder } from '../grader/recorder.ts'
import { formatHeading, formatLine } from '../grader/report.ts'
import type { RunName } from '../grader/run-stage.ts'
import { bundleProgram } from '../runtime/bundle.ts'
import { compile } from '../runtime/load.ts'

/** The port on which editors and browsers look for Node. */
const INSPECTOR_PORT = 9229
/** A debugger reads the source map, and binds its breakpoints, after the script has loaded. */
const BINDING_TIME = 1000

export async function debugRun(
  folder: string,
  stage: number,
  { check: name, seed }: RunName,
  small: Shrunk | undefined,
): Promise<void> {
  if (url() === undefined) {
    say([
      '',
      '  Waiting for a debugger. In VS Code, run "Attach to build debug". In Chrome, open',
      '  chrome://inspect, and write `debugger` where you want to stop. Ctrl-C quits.',
    ])
    open(INSPECTOR_PORT, '127.0.0.1', true)
  }

  const subject = subjectOf(compile(await bundleProgram(folder, true)), stage)
  await sleep(BINDING_TIME)

  say(['', `  Playing "${name}" with seed ${seed}. Simulated time stops at a breakpoint.`, ''])
  const recorder = new Recorder()
  // At a breakpoint, the last line of the diagram shows what has led there.
  recorder.onLine = (line) => {
    if (recorder.lines.length === 1) console.log(formatHeading(recorder.servers))
    console.log(formatLine(line, recorder.servers))
  }

  const breach = selectChecks(stage, { only: name })[0]?.replay(subject, seed, recorder, small)
  const seen = (subject.run.runaway ?? breach)?.seen
  say(['', ...(seen?.map((line) => `  ✗ ${line}`) ?? ['  ✔ this run passes'])])
}
