import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { allStages, referenceOf } from '../../exercises/build/commands/stages.ts'
import { flatten } from '../../exercises/build/commands/workspace.ts'
import { checksOf } from '../../exercises/build/grader/grade.ts'
import { FOCUSED_SCENES } from '../../exercises/build/grader/scenes/focused/index.ts'
import { loadProgram } from '../../exercises/build/runtime/load.ts'
import { failureOf, loadFiles, loadReference, summaryOf } from './support.ts'
import { UNUSUAL_DESIGNS } from './unusual-designs.ts'

describe.each(allStages())('stage $number', ({ number, title, hours, task, hints }) => {
  it('has a page with a task and three hints', () => {
    expect([title, task]).not.toContain('')
    expect(hours).toBeGreaterThan(0)
    expect(hints).toHaveLength(3)
  })

  it('is passed by its reference', async () => {
    // These three references have most of the code of the others, so they get every seed.
    const options = [4, 7, 8].includes(number) ? {} : { seeds: 1 }
    expect(summaryOf(failureOf(await loadReference(number), number, options))).toBe('passed')
  })

  it('is failed by the previous stage, in its first scene', async () => {
    const previous = number === 1 ? 'exercises/build/starter' : referenceOf(number - 1)
    const failure = failureOf(await loadFiles(flatten(previous)), number)
    expect(failure?.check.name).toBe(checksOf(number)[0]?.name)
  })
})

it('a stranded proposal reaches no follower, whichever seeds an instructor chooses', async () => {
  const options = { only: 'truncates a real follower', seeds: 40 }
  expect(summaryOf(failureOf(await loadReference(8), 8, options))).toBe('passed')
})

it('what a real follower has saved in a snapshot counts towards a quorum', async () => {
  const options = { only: 'all faults, three servers', firstSeed: 63, seeds: 1 }
  expect(summaryOf(failureOf(await loadReference(8), 8, options))).toBe('passed')
})

it('a leader may make way for a promise that is not synced yet', async () => {
  const raft = await loadProgram(join(import.meta.dirname, '../../chapters/16-raft/server'))
  const options = { only: 'a long life of five', firstSeed: 1070, seeds: 1 }
  expect(summaryOf(failureOf(raft, 7, options))).toBe('passed')
})

it('a follower may serve before it has set currentEpoch', async () => {
  const later = 'disk.sync(() => { if (this.stopped) return; this.waits = false; '
  const program = await loadReference(7, [
    [
      'follower.ts',
      'disk.currentEpoch = epoch',
      `this.waits = true; ${later} disk.currentEpoch = epoch; this.ack() })`,
    ],
    ['follower.ts', 'private ack(): void {', 'ack() { if (this.waits) return'],
    ['follower.ts', 'stop(): void {', 'stop() { this.stopped = true'],
  ])
  const options = { only: 'the leader fails again', seeds: 2 }
  expect(summaryOf(failureOf(program, 7, options))).toBe('passed')
})

it.each(Object.entries(UNUSUAL_DESIGNS))(
  'a program that %s may end its roles',
  async (_, edits) => {
    const program = await loadReference(7, edits)
    const focused = FOCUSED_SCENES.map(({ name }) => name)

    for (const only of ['at any moment', ...focused]) {
      expect(summaryOf(failureOf(program, 7, { only }))).toBe('passed')
    }
  },
)

it('the rounds of an election may last 2 s', async () => {
  const program = await loadReference(6, [['election.ts', 'TIMEOUT = 1000', 'TIMEOUT = 2000']])
  expect(summaryOf(failureOf(program, 6, { seeds: 1 }))).toBe('passed')
})

it('the reference of stage 7 has at most 975 lines', () => {
  const lines = [...flatten(referenceOf(7)).values()].join('').split('\n')
  expect(lines.length).toBeLessThanOrEqual(975)
})

it('a solution written from the pages alone passes stage 7', async () => {
  const program = await loadProgram(join(import.meta.dirname, 'second-solution'))
  expect(summaryOf(failureOf(program, 7, { seeds: 1 }))).toBe('passed')
})
