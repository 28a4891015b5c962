import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ask } from '../../chapters/04-zab/question.ts'
import { Demo } from '../../chapters/support/demo.ts'
import { diskLines } from '../../chapters/support/log-table.ts'
import { asked, judged, type Question } from '../../chapters/support/question.ts'
import { diagram, type RenderOptions, renderTrace, story } from '../../chapters/support/render.ts'
import { runtime } from '../../chapters/support/runtime.ts'
import { clipped, keysOf } from '../../chapters/support/step.ts'
import { note, parseTrace } from '../../src/kernel/index.ts'
import { Simulator } from '../../src/simulator/index.ts'
import { root } from '../../tools/root.ts'

const COMMAND = ['--import', 'tsx', 'chapters/04-zab.ts']

function run(options: string, input = '') {
  return spawnSync(process.execPath, [...COMMAND, ...options.split(' ')], {
    cwd: root,
    encoding: 'utf8',
    input,
    maxBuffer: 1 << 28,
  })
}

describe('a story without an ensemble', () => {
  const demo = new Demo(7n, { chapter: 'none' })
  demo.direct({ kind: 'heading' }, 'TWO CASHIERS')
  demo.recordMessage('alice', 'bob', 'QUESTION', 'is seat 1 free?')
  demo.think('bob', 'looks', 'There is nobody in seat 1.')
  demo.direct({ kind: 'fault', cuts: [['bob', 'alice']] }, 'The line goes dead.')
  demo.recordMessage('bob', 'alice', 'ANSWER', 'yes')
  demo.step('bob', 'counter', { kind: 'count' }, [
    { kind: 'send' },
    note('counted', 'One.', 'nowhere'),
    note('untold', 'Two.', 'nowhere'),
  ])
  demo.direct({ kind: 'table', rows: ['  a table'] })
  const trace = parseTrace(demo.lines.join('\n'))
  const renderOptions: RenderOptions = {
    hosts: ['alice', 'bob'],
    shows: () => true,
    notes: new Set(['counted']),
  }

  it('is printed in columns as wide as the names, without times', () => {
    expect(story(trace, renderOptions, false)).toBe(
      [
        `── TWO CASHIERS ${'─'.repeat(64)}`,
        '  alice bob',
        '  ●────►│     is seat 1 free?',
        '  │     ●     There is nobody in seat 1.',
        '⚡ The line goes dead.',
        '  │✗────●     yes',
        '  │     ●     One.',
        '',
        '  a table',
        '',
      ].join('\n'),
    )
  })

  it('is drawn', () => {
    expect(diagram(trace, renderOptions).split('\n').slice(3, -1)).toEqual([
      '  Note over alice,bob: TWO CASHIERS',
      '  alice->>bob: is seat 1 free?',
      '  Note over bob: There is nobody in seat 1.',
      '  Note over alice,bob: The line goes dead.',
      '  bob-xalice: yes',
      '  Note over bob: One.',
    ])
  })
})

describe('going through a story', () => {
  it('steps forwards, back, and to both ends', () => {
    const { stdout, stderr, status } = run('--step', 'n\n\nn\nb\nG\nn\nx\ng\nq\nn\n')
    expect([stderr, status]).toEqual(['', 0])
    expect(stdout).toMatch(/reach s2\.\n.*reach s3\.\n\(event 3 of \d+\)\n\n.*reach s2\./)
    expect(stdout.match(/^\(event (\d+) of \1\)$/gm)).toHaveLength(2)
    expect(stdout.match(/^n, space, Enter: next/gm)).toHaveLength(1)
    expect(stdout.match(/^A message is sent/gm)).toHaveLength(2)
  })

  it('loses no key when several arrive together', () => {
    expect(keysOf('nn\u001b[Bq')).toEqual(['n', 'n', '\u001b[B', 'q'])
    expect(keysOf('\u001b[5~\u001bOF\u001b')).toEqual(['\u001b[5~', '\u001bOF', '\u001b'])
  })

  it('cuts lines to the width of the terminal, and colours take no room', () => {
    expect(clipped('\u001b[1mabc\u001b[0mdef', 4)).toBe('\u001b[1mabc\u001b[0md')
  })

  it('has the same events in a narrow terminal', () => {
    const trace = parseTrace(run('--json').stdout)
    const renderOptions: RenderOptions = {
      hosts: ['app', 's1', 's2', 's3'],
      shows: () => true,
      notes: new Set(['elected', 'committed']),
    }
    const [wide, narrow] = [
      renderTrace(trace, renderOptions, false),
      renderTrace(trace, renderOptions, false, 60),
    ]
    expect(narrow.steps).toEqual(wide.steps)
    expect(narrow.lines.length).toBeGreaterThan(wide.lines.length)
  })

  it('shows what is on the disks, and what a power failure may still take away', () =>
    new Simulator(runtime, {}).play(async (sim) => {
      const seen = new Set<string | undefined>()
      void sim.client('app')
      await sim.until(() => seen.add(diskLines(sim)[0]).size === 3)
      expect([...seen]).toEqual(
        ['·', '(session)', 'session'].map((log) => `  s1  currentEpoch 1  ${log}`),
      )
    }))

  it('prints the whole story step by step, and stops at the end of its input', () => {
    const forward = run('--step', 'n\n'.repeat(200)).stdout.replace(/^\(event .*\n/gm, '')
    expect(forward).toBe(run('--seed 1').stdout)
  })
})

describe('a question', () => {
  const question: Question = {
    situation: 'A table:\n\n  1   2',
    question: 'Which?',
    choices: ['One seat', 'two'],
    answer: 'two',
    because: 'It is.',
  }

  it('shows what there is to choose from', () => {
    expect(asked(question)).toBe('A table:\n\n  1   2\n\nWhich?\n\n  a) One seat\n  b) two')
  })

  it.each([
    ['two', true],
    [' B ', true],
    ['one  SEAT', false],
    ['a', false],
  ])('judges %j', (given, right) => {
    expect(judged(question, given)).toEqual({
      right,
      text: right ? 'Right: two. It is.' : 'No. The answer is: two. It is.',
    })
  })

  it('accepts only one of the choices, if there are any', () => {
    expect(judged(question, 'c')).toBeNull()
    const { choices: _, ...open } = question
    expect([judged(open, 'Two')?.right, judged(open, 'c')?.right]).toEqual([true, false])
  })

  it('each choice of chapter 04’s question is right for some seed', () => {
    const questions = Array.from({ length: 200 }, (_, seed) => ask(BigInt(seed)))
    expect(questions.filter(({ choices, answer }) => !choices?.includes(answer))).toEqual([])
    expect(new Set(questions.map(({ answer }) => answer))).toEqual(
      new Set(['s1', 's2', 's3', 'yes', 'no', 'DIFF', 'TRUNC', 'SNAP']),
    )
    expect(new Set(questions.map(asked)).size).toBeGreaterThan(100)
  })

  it('never offers the same answer twice, in whatever order it lists things', async () => {
    const files = readdirSync(join(root, 'chapters')).map((folder) =>
      join(root, 'chapters', folder, 'question.ts'),
    )
    const questions = files.filter((file) => existsSync(file) && !file.includes('support'))
    expect(questions.length).toBeGreaterThan(12)
    for (const file of questions) {
      const chapter: { ask: (seed: bigint) => Question } = await import(file)
      for (let seed = 1n; seed <= 60n; seed++) {
        const { choices = [] } = chapter.ask(seed)
        const contents = choices.map((choice) =>
          choice
            .split(/, | and /)
            .sort((a, b) => (a < b ? -1 : 1))
            .join(),
        )
        expect(new Set(contents).size, `${file}, question ${seed}: ${choices.join(' | ')}`).toBe(
          choices.length,
        )
      }
    }
  })
})
