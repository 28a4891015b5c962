import { describe, expect, it } from 'vitest'
import { scenesOf } from '../../chapters/support/quotations.ts'
import { fileAt } from '../../scripts/book/library.ts'
import { parseTrace } from '../../src/kernel/index.ts'
import { DEMO_TIMEOUT, demoOf } from './demo.ts'

const SEEDS = ['1', '2', '3', '-7']

describe('the demo of chapter 04', { timeout: DEMO_TIMEOUT }, () => {
  const { run, printed } = demoOf('04-zab')

  it('has other delays with another seed', async () => {
    const stories = await Promise.all(SEEDS.map((seed) => printed(`--seed ${seed}`)))
    expect(stories[0]).toBe(await printed())
    expect(new Set(stories).size).toBe(SEEDS.length)
  })

  it.each([...SEEDS.map((seed) => `--seed ${seed}`), '--servers 5', '--servers 5 --seed 3'])(
    'keeps the sale that reached a follower, and truncates the other: %s',
    async (options) => {
      const story = await printed(options)
      const [, old, epoch, end] = /s(\d) truncates its log after (0x\d)0+(\d):/.exec(story) ?? []
      expect([epoch, end]).toEqual(['0x1', '3'])
      expect(story).toContain(`THE OLD LEADER s${old} RETURNS`)
      expect(story).toContain('/seat-2 belongs to Ben, and /seat-3 is free.')
      expect(new Set(lastTable(story))).toEqual(new Set(['■■■■']))
    },
  )

  it('ends with a snapshot when the new epoch has a transaction already', async () => {
    const late = await printed('--late')
    expect(late).toMatch(/●.* SNAP 0x200000001/)
    expect(late).not.toMatch(/●.* TRUNC/)
    expect(lastTable(late)).toEqual(['■■■■', '■■■■', '■■■■'])
  })

  it('sends that snapshot although the zxids show where the histories part', async () => {
    const late = await printed('--late')
    // The leader's log goes from 0x100000003 straight to epoch 2, and the old leader has one more.
    expect(late).toMatch(
      /ACKEPOCH currentEpoch 1, last zxid 0x100000004[\s\S]*0x100000003 +0x200000001\n/,
    )
    expect(fileAt('chapters/04-zab.md')).toContain('when a zxid lies between two entries')
  })

  it('goes through all phases in both epochs', async () => {
    const { header, records } = parseTrace(await printed('--json'))
    expect(header.options).toEqual({ chapter: '04-zab', servers: 3, late: false })
    const notes = records.flatMap((record) => record.notes.map(({ name }) => name))
    const inOrder = [
      'leader-serves',
      'committed',
      'leader-serves',
      'trunc-received',
      'log-truncated',
      'learner-serves',
      'committed',
    ]
    expect(positions(notes, inOrder)).not.toContain(-1)
  })

  it('plays one story, with or without its messages', async () => {
    const [all, second] = [await printed(), await printed('--story 2')]
    expect(scenesOf(second).slice(1)).toEqual(scenesOf(all).slice(-2, -1))
    const brief = await printed('--story 1 --brief')
    expect(brief).toContain('Seat 3 is sold to Dan.')
    expect(brief).not.toMatch(/●|For comparison/)
  })

  it('refuses an older leader because of the line that keeps the promise', async () => {
    expect(await printed('--story 3')).toContain('s2 refuses: epoch 1 is below 2')

    const broken = await printed('--story 3 --broken no-promise')
    expect(broken).toMatch(/NEWLEADER epoch 1\n.*An assertion stops s2/)
    expect(broken).not.toContain('refuses')
  })

  it('shows one REQUEST for the sale to Dan, and no SYNC', async () => {
    const sale = scenesOf(await printed('--story 1')).at(-1)
    expect(sale?.match(/REQUEST|SYNC/g)).toEqual(['REQUEST'])
  })

  it.each([
    ['--story 4', /there is no story 4.*\n +1 +A leader dies/],
    ['--story x', /the number of a story/],
    ['--story 1 --ask', /cannot be used with/],
    ['--servers 4', /--servers/],
    ['--seed x', /--seed: a whole number/],
    ['--diagram --json --ask', /choose one of them/],
    ['--nonsense', /unknown option/],
  ])('says what is wrong with %s', async (options, message) => {
    expect((await run(options)).stderr).toMatch(message)
  })
})

/** The index of each wanted name, searching from the previous match. */
function positions(names: readonly string[], wanted: readonly string[]): number[] {
  let from = 0
  return wanted.map((name) => {
    const at = names.indexOf(name, from)
    from = at + 1
    return at
  })
}

/** The rows of the last table of a story, without blanks: one mark for each transaction. */
function lastTable(story: string): string[] {
  const scene = scenesOf(story).at(-3) ?? ''
  return scene
    .split('\n')
    .flatMap((line) => /^ {2}s\d +(.*) 2$/.exec(line)?.[1]?.replaceAll(' ', '') ?? [])
}
