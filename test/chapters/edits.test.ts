/** Makes each edit that a chapter suggests, and looks for the output that the chapter promises. */
import { describe, expect, it } from 'vitest'
import { DEFAULT_CHOICES } from '../../chapters/support/play.ts'
import { narrowed, textOf } from '../../chapters/support/views.ts'
import { EDIT } from '../../scripts/book/audit.ts'
import { chapters, fileAt } from '../../scripts/book/library.ts'
import { playEdited } from './edited.ts'

/** The lines of a terminal window in which a reader looks for the result. */
const SCREEN = 45

/** What `--story 1` prints for a script in which one line is replaced. */
async function printed(file: string, line: string, replacement: string, isBrief = false) {
  const lines = fileAt(file).split('\n')
  expect(lines.filter((one) => one.trim() === line)).toHaveLength(1)
  const source = lines.map((one) => (one.trim() === line ? replacement : one)).join('\n')
  const { chapter, played } = await playEdited({ source })
  const shown = narrowed({ ...chapter, stories: () => [played.story] }, { story: 1, isBrief })
  return textOf(shown, [{ ...played, story: shown.stories(DEFAULT_CHOICES)[0]! }])
}

const played = (file: string, line: string, replacement: string) =>
  printed(file, line, replacement).then(squeezed)

const squeezed = (text: string) => text.replace(/\s+/g, ' ').trim()

describe.each(chapters('.ts'))('chapter %s', (name) => {
  const text = fileAt(`chapters/${name}.md`)
  const edits = [...text.matchAll(EDIT)].map(
    ([, file = '', line = '', replacement = '', output = '']) => ({
      file,
      line,
      replacement,
      promised: output.split('\n').map(squeezed),
    }),
  )

  it('has well-formed edits, and two if it is about a layer', () => {
    if (!/^(00|13|15)/.test(name)) expect(edits.length).toBeGreaterThanOrEqual(2)
    expect(edits).toHaveLength(text.split('<!-- edit').length - 1)
  })

  it.each(edits)(
    'has what it promises on the screen after a change of $line',
    async ({ file, line, replacement, promised }) => {
      const [given, brief] = / --story 1( --brief)?`/.exec(text) ?? []
      expect(given).toBeDefined()
      const before = await played(file, line, line)
      const after = await printed(file, line, replacement, brief !== undefined)
      const screen = squeezed(after.split('\n').slice(-SCREEN).join('\n'))
      for (const output of promised) expect(screen).toContain(output)
      expect(promised.filter((output) => !before.includes(output))).not.toEqual([])
    },
  )
})

describe('an edited story that cannot go on', () => {
  const file = 'chapters/04-zab.ts'
  const numberOf = (code: string) =>
    fileAt(file)
      .split('\n')
      .findIndex((line) => line.includes(code)) + 1

  it('says at which line it waits, and in what state the servers are', async () => {
    const output = await played(file, 'old.powerOff()', 'heir.powerOff()')
    expect(output).toContain('s1 loses power')
    expect(output).toContain('waits for a leader that a quorum follows')
    expect(output).toContain(`.mts:${numberOf('leader = await stableLeader')} the servers: s1 down`)
  })

  it('says at which line a request has failed', async () => {
    const output = await played(file, 'sim.heal()', "await app.create('/seat-1')")
    expect(output).toContain(`.mts:${numberOf('sim.heal()')}: KeeperErrorCode = NodeExists`)
  })

  it('names a promise in place of a server', async () => {
    const line = 'const old = await sim.leader()'
    expect(await played(file, line, line.replace('await ', ''))).toMatch(/Promise|await/)
  })
})

describe('the narration follows the run', () => {
  it.each([
    ['04-zab', 'sim.cut(old, ...others)', '', '/seat-3 belongs to Cleo'],
    [
      '04-zab',
      'old.powerOff()',
      'old.powerOff(); heir.powerOff(); sim.heal(); old.start()',
      '/seat-3 belongs to Cleo',
    ],
    ['00-first-steps', 'old.powerOff()', 'servers[0]!.powerOff()', 'Answer: Yes, after a pause.'],
    ['03-election', 's3.start()', '', 'No server can reach a quorum'],
    ['04-zab', 'sim.heal()', 'say(6 * 7); sim.heal()', ' 42 '],
    [
      '06-sessions',
      "const { path } = await quietly(() => app.create('/hold-7', { mode: 'EPHEMERAL', data: 'app' }))",
      "const { path } = await app.create('/hold-7', { data: 'app' })",
      'Not at all. The session has ended',
    ],
    ['06-sessions', 'const timeout = 4000', 'const timeout = 500', 'session timeout is 1.0 s'],
    ['07-watches', "await sell('Ben')", "await read(); await sell('Ben')", 'Answer: 1.'],
    ['07-watches', 'sim.followers[0]!.kill()', 'sim.followers[0]!.powerOff()', 'and shows Dan'],
    [
      '09-recipes',
      "sim.process('p1').pause()",
      "sim.process('p1').partition()",
      'p1 has sent its second ticket already',
    ],
  ])('in %s, with another line for %s', async (name, line, replacement, sentence) => {
    expect(await played(`chapters/${name}.ts`, line, replacement)).toContain(sentence)
  })

  it('in 07-watches, if the story does not await its sales', async () => {
    const source = fileAt('chapters/07-watches.ts').replace(/await (?=sell\('(Ben|Cleo))/g, '')
    const run = await playEdited({ source })

    expect(textOf(run.chapter, [run.played])).toContain('No sale has been confirmed yet.')
  })
})
