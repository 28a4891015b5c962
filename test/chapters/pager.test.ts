import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import zab from '../../chapters/04-zab.ts'
import { pagesOf, shouldWait } from '../../chapters/support/pager.ts'
import { DEFAULT_CHOICES, type PlayedStory, playStory } from '../../chapters/support/play.ts'
import type { Rendering } from '../../chapters/support/render.ts'
import { renderingsOf } from '../../chapters/support/views.ts'
import { root } from '../../tools/root.ts'

describe('a demo', () => {
  const plain = { view: 'story', story: null, isBrief: false, broken: null } as const
  const terminal = { stdin: { isTTY: true }, stdout: { isTTY: true }, env: {} }

  it('waits in a terminal', () => {
    expect(shouldWait(plain, terminal)).toBe(true)
  })

  it.each([{ stdin: {} }, { stdout: {} }, { env: { CI: 'true' } }])(
    'does not wait without a reader: %j',
    (change) => {
      expect(shouldWait(plain, { ...terminal, ...change })).toBe(false)
    },
  )

  it.each([
    { story: 1 },
    { isBrief: true },
    { broken: { source: 'a.ts', edits: [] } },
    { view: 'json' },
    { view: 'diagram' },
  ] as const)('does not wait with the option %j', (option) => {
    expect(shouldWait({ ...plain, ...option }, terminal)).toBe(false)
  })
})

describe('the pages of a demo', () => {
  let stories: Rendering[]
  beforeAll(async () => {
    const played: PlayedStory[] = []
    for (const story of zab.stories(DEFAULT_CHOICES)) played.push(await playStory(story))
    stories = renderingsOf(zab, played)
  })

  it('end at each question and with each story, however tall the terminal is', () => {
    const pages = pagesOf(stories, 1000)

    expect(pages[0]!.lines.at(-1)).toMatch(/Both\)$/)
    expect(pages.slice(0, -1).map(({ next }) => next)).toEqual([
      'see what happens',
      'story 2 of 3',
      'story 3 of 3',
    ])
  })

  it.each([1, 5, 20])('fit into %i lines besides the titles, and lose no line', (room) => {
    const isContent = (line: string) => stories.every(({ titles }) => line !== titles)
    const pages = pagesOf(stories, room).map(({ lines }) => lines.filter(isContent))

    expect(pages.filter((lines) => lines.length > room)).toEqual([])
    expect(pages.flat()).toEqual(stories.flatMap(({ lines }) => lines.filter(isContent)))
  })

  it('name their columns, and do not end with a heading', () => {
    for (const { lines } of pagesOf(stories, 20)) {
      const firstRow = lines.findIndex((line) => line.includes('│'))

      if (firstRow >= 0) expect(stories.map(({ titles }) => titles)).toContain(lines[firstRow - 1])
      expect(lines.at(-1)).not.toMatch(/^── /)
    }
  })
})

const lacksPython = spawnSync('python3', ['-c', 'import pty']).status !== 0

describe.skipIf(lacksPython)('a demo in a terminal (needs Python)', () => {
  const IN_TERMINAL = 'import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) != 0)'

  /** Presses Enter up to the first question, and there these keys. */
  async function play(keys: string) {
    const demo = [process.execPath, '--import', 'tsx', 'chapters/04-zab.ts']
    const child = spawn('python3', ['-c', IN_TERMINAL, ...demo], {
      cwd: root,
      env: { ...process.env, CI: '' },
    })
    onTestFinished(() => void child.kill())

    let output = ''
    let presses = 0
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text
      const prompts = output.match(/: quit/g) ?? []
      if (prompts.length === presses) return

      presses++
      child.stdin.write(output.includes('Predict:') ? keys : '\r')
    })

    const [status] = await once(child, 'close')
    return { status, afterQuestion: output.split('see what happens')[1] }
  }

  it('ends at Ctrl-C without showing the answer', async () => {
    const { status, afterQuestion } = await play('\u0003')

    expect(status).toBe(0)
    expect(afterQuestion).not.toContain('\n')
  })

  it('takes a q and a space as part of a prediction, and shows it', async () => {
    const { afterQuestion } = await play('quite sure: Bem\u007fn\t')

    expect(afterQuestion).toMatch(/quite sure: Ben\r?\n.*Answer:/s)
  })

  it('plays the rest at Tab', async () => {
    const { status, afterQuestion } = await play('\t')

    expect(status).toBe(0)
    expect(afterQuestion).toMatch(/Answer:.*Add --step/s)
    expect(afterQuestion).not.toContain('Enter:')
  })
})
