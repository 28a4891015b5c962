import { describe, expect, it } from 'vitest'
import { ask } from '../../chapters/11-operations/question.ts'
import { demoOf } from './demo.ts'

const { printed, scenes } = demoOf('11-operations')

/** The last paragraph of a scene, on one line. */
const verdict = (scene = '') => scene.split('\n\n').at(-1)?.replaceAll('\n', ' ')

describe('chapter 11', () => {
  it('does not excuse a leader that serves without a quorum after its timeout', async () => {
    expect(await printed('--story 1 --broken leads-on')).toContain('Answer: B.')
  })

  it.each([1, 2, 3])(
    'keeps one history through partitions, restarts and reconfiguration: seed %i',
    async (seed) => {
      const [, four, seat, restart, alone, replaced, torn] = await scenes(`--seed ${seed}`)
      expect(four?.match(/^ {2}s\d {6}nothing$/gm)).toHaveLength(4)
      expect(seat).toContain('The app was told CONNECTIONLOSS, and the web shop was told ok.')
      expect(verdict(seat)).toBe('The servers say that seat 1 belongs to Ben.')
      const elections = [...(restart ?? '').matchAll(/(each time|last) +(\d) +/g)].map(
        ([, , count]) => Number(count),
      )
      expect(elections[1]).toBe(1)
      expect(elections[0]).toBeGreaterThan(1)
      expect(verdict(alone)).toMatch(
        /seat 1 belongs to Ada.* Selling seat 2 ends with NOTREADONLY\.$/,
      )
      expect(verdict(replaced)).toMatch(/told ok\. After \d\d ms without a leader, s\d leads\.$/)
      expect(replaced).not.toContain('LOOKING')
      expect(torn).toMatch(/^ {2}old +s1 s2 s3 +s\d\n {2}new +s\d s\d s4 +s\d s4$/m)
      expect(verdict(torn)).toMatch(
        /^The app was told CONNECTIONLOSS, the web shop was told ok, .* Seat 1 was sold once\.$/,
      )
    },
  )

  it('asks about data centres with and without a quorum', () => {
    const questions = Array.from({ length: 60 }, (_, seed) => ask(BigInt(seed)))
    expect(questions.every(({ choices, answer }) => choices?.includes(answer))).toBe(true)
    expect(new Set(questions.map(({ answer }) => answer)).size).toBeGreaterThan(2)
  })
})
