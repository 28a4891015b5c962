/** The worker, the guard and the grading that the stages share with the exercises. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { gradeStages } from '../../exercises/build/commands/grade.ts'
import { runOf, Submission } from '../../exercises/build/commands/judge.ts'
import { allStages, referenceOf } from '../../exercises/build/commands/stages.ts'
import { flatten } from '../../exercises/build/commands/workspace.ts'
import { loadProgram } from '../../exercises/build/runtime/load.ts'
import { grade } from '../../exercises/support/grade.ts'
import { formatGrades } from '../../exercises/support/grade-formats.ts'
import type { Grade } from '../../exercises/support/points.ts'
import type { Job } from '../../exercises/support/reports.ts'
import { Interrupted, type JobOptions, Runner } from '../../exercises/support/runner.ts'
import { isPassed } from '../../exercises/support/verdict.ts'
import { root } from '../../tools/root.ts'
import {
  fileAt,
  git,
  HAS_HISTORY,
  RELEASES,
  skipWithoutHistory,
  VERSIONS,
} from '../support/releases.ts'
import { failureOf, summaryOf } from './support.ts'

/** Waits only one second for an endless loop. */
class QuickRunner extends Runner {
  override runJob(job: Job, options?: JobOptions) {
    return super.runJob(job, { timeout: 1000, ...options })
  }
}

const runner = new Runner()
const scratch = mkdtempSync(join(tmpdir(), 'zk-hand-ins-'))
afterAll(async () => {
  rmSync(scratch, { recursive: true, force: true })
  await runner.close()
})

/** Returns the hand-in's `build` folder. */
function handIn(name: string, files: Iterable<readonly [string, string]>): string {
  const folder = join(scratch, name, 'build')
  mkdirSync(folder, { recursive: true })
  for (const [file, text] of files) writeFileSync(join(folder, file), text)
  return folder
}

const LOOPING = [
  [
    'main.ts',
    "import { drain } from './queue.ts'\nexport const start = () => ({ onRequest: drain })",
  ],
  ['queue.ts', 'export function drain(client) {\n  while (client) {}\n}'],
] as const

describe('the worker', () => {
  it('names the file and line of an endless loop, and draws the run up to it', async () => {
    const submission = await Submission.load(handIn('loop', LOOPING), 1, runner)
    const { results } = await submission.check({ untilFailure: false, timeout: 1000 })
    expect(results).toHaveLength(1)
    const replayed = await submission.replay(runOf(results[0]!), true)
    expect(replayed?.report.join('\n')).toMatch(
      /does not end\n +at .*queue\.ts:[12]\n[\s\S]*opens a session/,
    )
    expect(replayed?.recording?.breach?.at).toBe(replayed?.recording?.until)
  })

  it('draws the round of the sweep in which a loop does not end', async () => {
    const files = flatten(referenceOf(7))
    const loop = 'while (this.kit.disk.acceptedEpoch > this.kit.disk.currentEpoch) {}'
    files.set('follower.ts', files.get('follower.ts')!.replace('stop(): void {', `$& ${loop}`))
    const submission = await Submission.load(handIn('late-loop', files), 7, runner)

    const options = { only: 'at any moment', untilFailure: true, timeout: 1000 }
    const { results } = await submission.check(options)
    const replayed = await submission.replay(runOf(results[0]!))

    // Only a round that interrupts a recovery reaches the loop.
    expect(replayed?.report.join('\n')).toMatch(
      /does not end\n +at .*follower\.ts:\d+\n[\s\S]*LEADERINFO epoch 2[\s\S]*partition: /,
    )
  })

  it('can be interrupted in an endless loop', async () => {
    const submission = await Submission.load(handIn('loop', LOOPING), 1, runner)
    const checking = submission.check({ untilFailure: true, timeout: 600_000 })
    await Promise.all([expect(checking).rejects.toThrow(Interrupted), runner.close()])
  })

  it('does not pass a program that ends the thread', async () => {
    const main = "export const start = () => (() => {}).constructor('process.exit(0)')()"
    const submission = await Submission.load(handIn('exit', [['main.ts', main]]), 1, runner)
    expect(isPassed(await submission.check({ untilFailure: true }))).toBe(false)
  })
})

describe('the guard', () => {
  const reference = relative(join(scratch, 'a/build'), join(root, referenceOf(4), 'main.ts'))

  it.each([
    [`export { start } from '${reference.replaceAll('\\', '/')}'`, /main\.ts:1: cannot import/],
    ["export { start } from '../../cy/build/main.ts'", /main\.ts:1: cannot import/],
    ['export function start() {\n  globalThis.process.exit(0)\n}', /main\.ts:2: globalThis is not/],
  ])('refuses %j', async (main, message) => {
    handIn('cy', flatten(referenceOf(1)))
    const folder = handIn('a', [['main.ts', main]])
    await expect(Submission.load(folder, 1, runner)).rejects.toThrow(message)
  })

  it.skipIf(process.platform === 'win32')("refuses a link to a classmate's file", async () => {
    const folder = handIn('link', [['main.ts', "export { start } from './theirs.ts'"]])
    symlinkSync(join(handIn('cy', flatten(referenceOf(1))), 'main.ts'), join(folder, 'theirs.ts'))
    await expect(Submission.load(folder, 1, runner)).rejects.toThrow("outside the program's folder")
  })

  it('refuses a folder without a program', async () => {
    await expect(Submission.load('nowhere', 1, runner)).rejects.toThrow(/main\.ts does not exist/)
  })

  it("accepts the student's own names, and loose types", async () => {
    const main = 'function process(done: Function, x: any) {}\nexport const start = () => process()'
    await expect(
      Submission.load(handIn('b', [['main.ts', main]]), 1, runner),
    ).resolves.toBeDefined()
  })
})

describe('the grades of a class', () => {
  const statusesOf = (grades: readonly Grade[]) => grades.map(({ status }) => status).join(' ')

  it('keep the points of finished stages, and say why a hand-in has none', async () => {
    const folders = [
      handIn('ada', flatten(referenceOf(1))),
      handIn('dee', [['main.ts', "import 'node:fs'"]]),
      handIn('eve', []),
    ].map(dirname)
    const report = await grade(folders, undefined, { stage: 5, firstSeed: 5000 })
    const [ada, dee] = report.folders.map(({ stages }) => stages.slice(0, 6))
    expect(statusesOf(ada!)).toBe('passed failed failed failed failed missing')
    expect(ada![1]?.checks[0]).toMatchObject({ seed: 5000, seen: expect.stringMatching(/NONODE/) })
    expect(dee!.map(({ promises }) => promises)).toEqual(ada!.map(({ promises }) => promises))
    expect(formatGrades(report).slice(1)).toEqual(
      [
        /ada +✔ (\d+)\/\1 +✗ .* 1 of 8, \d+ points$/,
        /are also in the reference solutions/,
        /dee .* 0 points$/,
        /no points: .*main\.ts:1: cannot import node:fs/,
        /eve .* 0 points$/,
        /no points: the hand-in has no build\/main\.ts/,
      ].map((line) => expect.stringMatching(line)),
    )
  })

  it.each(allStages())('give the starter no point up to stage $number', async ({ number }) => {
    const folder = dirname(handIn(`starter-${number}`, flatten('exercises/build/starter')))

    const report = await grade([folder], undefined, { stage: number })

    expect(report.folders[0]?.stages.filter(({ kept }) => kept > 0)).toEqual([])
    expect(formatGrades(report).join('\n')).toContain('no points: every check fails')
  })

  it('do not punish a program that is ahead, and no longer runs on one server', async () => {
    const files = flatten(referenceOf(5))
    files.set('main.ts', files.get('main.ts')!.replace(/function start.*/, '$& kit.servers[2].x;'))
    const grades = await gradeStages(dirname(handIn('fay', files)), runner, { stage: 2 })
    expect(statusesOf(grades.slice(0, 3))).toBe('passed passed missing')
    expect(grades[1]).toMatchObject({ ranAtStage: 5 })
  })

  it('lose only the checks that reach an endless loop', async () => {
    const files = flatten(referenceOf(1))
    const loop = "again: while (request.op === 'create' && request.sequential) continue again\n"
    files.set('main.ts', files.get('main.ts')!.replace('const change', `${loop}$&`))
    const quick = new QuickRunner()
    onTestFinished(() => quick.close())
    const grades = await gradeStages(dirname(handIn('ben', files)), quick, {})
    expect(statusesOf(grades.slice(0, 2))).toBe('failed missing')
    expect(grades[0]?.checks.filter(({ status }) => status !== 'passed')).toMatchObject(
      [
        'a sequence number is never used twice',
        'each parent numbers its own children',
        'generated requests: znodes',
      ].map((name) => ({ name, seen: expect.stringContaining('a loop does not end') })),
    )
  })
})

const WITH_STAGES = VERSIONS.slice(VERSIONS.indexOf('0.2.0'))
/** Most programs are the same in several releases, and need to run only once. */
const passed = new Set<string>()

/** Needs the Git history. The references of stages 4, 7 and 8 use all of the kit. */
describe.each(WITH_STAGES)('a my/build/ that was saved with %s', (version) => {
  const commit = RELEASES[version]
  const release = join(scratch, commit)

  skipWithoutHistory()
  beforeAll(() => {
    if (!HAS_HISTORY) return

    const folders = ['exercises/build/reference', 'exercises/build/stages']
    const listing = git('ls-tree', '-r', '--name-only', commit, ...folders)
    for (const file of listing.trim().split('\n')) {
      mkdirSync(dirname(join(release, file)), { recursive: true })
      writeFileSync(join(release, file), fileAt(version, file))
    }
  })

  it.each([4, 7, 8])('passes stage %i', async (stage) => {
    const files = flatten(relative(root, join(release, referenceOf(stage))))
    const text = [...files.values()].join('')
    if (passed.has(text)) return

    const saved = handIn(`saved-${commit}-${stage}`, files)
    await expect(Submission.load(saved, stage, runner)).resolves.toBeDefined()
    expect(summaryOf(failureOf(await loadProgram(saved), stage, { seeds: 1 }))).toBe('passed')
    passed.add(text)
  })
})
