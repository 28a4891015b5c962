/** `npm run learn -- build lab`: serves the lab with the runs of a student's own program. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runOf, Submission, summaryOf } from '../exercises/build/commands/judge.ts'
import { checksOf } from '../exercises/build/grader/grade.ts'
import { OWN_PLAY, OWN_RUNS, type OwnRunReply, toJson } from '../exercises/build/grader/own-run.ts'
import type { RunName } from '../exercises/build/grader/run-stage.ts'
import { LoadError } from '../exercises/build/runtime/bundle.ts'
import { Runner } from '../exercises/support/runner.ts'
import { buildLab } from './lab/build.ts'
import { labPages } from './lab/pages.ts'
import { type Pages, type SlowPages, serve } from './lab/server.ts'

export async function openLab(folder: string, stage: number, run: RunName): Promise<void> {
  const built = mkdtempSync(join(tmpdir(), 'zookeeper-lab-'))
  await buildLab(built)
  const pages = withOwnRuns(labPages(built), folder, stage, new Runner())
  const server = await serve(pages, { port: 8090, home: 'lab/' })
  const query = new URLSearchParams({ play: OWN_PLAY, seed: String(run.seed), variant: run.check })
  console.log(`\nThe lab is open: ${server.address}?${query}`)
  console.log('After a change to the program, reload the page. Ctrl-C closes the lab.')
  const close = () => {
    rmSync(built, { recursive: true, force: true })
    process.exit(0)
  }
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, close)
}

/** Records each run when the page asks for it, from the program as it is saved at that moment. */
export function withOwnRuns(
  pages: Pages,
  folder: string,
  stage: number,
  runner: Runner,
): SlowPages {
  const checks = checksOf(stage).map((check) => ({ name: check.name, stage: check.stage }))
  const record = async (name: string, seed: number): Promise<OwnRunReply> => {
    if (!checks.some((check) => check.name === name)) {
      return { error: `Stage ${stage} has no check called "${name}".` }
    }

    const submission = await Submission.load(folder, stage, runner)
    const seeds = { firstSeed: seed, seeds: 1 }
    const { results, broken } = await submission.check({ only: name, ...seeds, untilFailure: true })
    const [result] = results
    if (result === undefined) return { error: broken?.message ?? '' }

    const recording = (await submission.replay(runOf(result, seed), true))?.recording
    return recording ? { stage, checks, recording } : { error: summaryOf(result) }
  }

  const explain = (error: unknown) => {
    if (!(error instanceof LoadError)) throw error
    return { error: `The program cannot be loaded. ${error.message}` }
  }

  // The runner takes one job at a time.
  let last = Promise.resolve('')
  return (path) => {
    const [, seed, name] = new RegExp(`^lab/${OWN_RUNS}/(\\d{1,10})/(.*)$`).exec(path) ?? []
    if (name === undefined) return pages(path)
    last = last.then(() => record(name, Number(seed)).catch(explain).then(toJson))
    return last
  }
}
