import { describe, expect, it } from 'vitest'
import { executed } from '../../chapters/02-paxos/log.ts'
import { ask } from '../../chapters/02-paxos/question.ts'
import chapter from '../../chapters/02-paxos.ts'
import { demoOf } from './demo.ts'
import { sceneOf } from './scene.ts'

const { scenes } = demoOf('02-paxos')

describe('the demo of chapter 02', () => {
  it('shows in its scene what each acceptor has accepted', async () => {
    const { logOf, answers } = await sceneOf(chapter)
    expect(['s1', 's2', 's3'].flatMap(logOf)).toEqual(['Ada (1.1)', 'Ada (1.3)', 'Ada (1.3)'])
    expect(answers).toEqual(['Ada'])
  })

  it.each([1, 2])(
    'chooses one value, or two with a mistake, and differs from Zab: seed %i',
    async (seed) => {
      const [, second, , orders, highest, most, strict, multi, one, zab] = await scenes(
        `--seed ${seed}`,
      )
      expect(second).toContain('Chosen: Ada.')
      expect(orders).toMatch(/the code in src\/paxos +\d+ +no: at most one value\n.*TWO VALUES/)
      expect(highest).toContain('Chosen in the whole story: Ben.')
      expect(most).toContain('Chosen in the whole story: Ben AND Ada.')
      expect(strict).toMatch(/only a greater ballot +20 +nothing/)
      expect(multi).toContain('/balcony/seat-1 Ben  IMPOSSIBLE: there is no /balcony')
      expect(one).not.toContain('IMPOSSIBLE')
      expect(zab).toContain('In the end, these znodes exist: /seat-1, /seat-2.')
    },
  )
})

describe('a log of creates', () => {
  it('marks a create whose parent is missing', () => {
    expect(executed(['/a', 'no-op', '/b/c Ada', '/a/b Ben']).map(({ result }) => result)).toEqual([
      'created',
      'nothing',
      'IMPOSSIBLE: there is no /b',
      'created',
    ])
  })
})

describe('the questions of chapter 02', () => {
  const questions = Array.from({ length: 200 }, (_, seed) => ask(BigInt(seed)))

  it('offer several choices, including the answer', () => {
    expect(
      questions.filter(
        ({ choices = [], answer }) => choices.length < 2 || !choices.includes(answer),
      ),
    ).toEqual([])
    for (const answer of ['yes', 'no', 'no-op', 'Finn', 'Ada'])
      expect(questions.map((question) => question.answer)).toContain(answer)
  })
})
