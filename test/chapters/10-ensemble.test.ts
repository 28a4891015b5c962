import { describe, expect, it } from 'vitest'
import { packetsOfAWrite } from '../../chapters/10-ensemble/packets.ts'
import { ask } from '../../chapters/10-ensemble/question.ts'
import { demoOf } from './demo.ts'

const { scenes } = demoOf('10-ensemble')

/** The last paragraph of a scene, on one line. */
const verdict = (scene = '') => scene.split('\n\n').at(-1)?.replaceAll('\n', ' ')

describe('chapter 10', () => {
  it.each([1, 2, 3])(
    'keeps requests in order, and counts the same packets: seed %i',
    async (seed) => {
      const [, , read, race, cost] = await scenes(`--seed ${seed}`)
      expect(verdict(read)).toBe('The app sees what it has sold.')
      expect(verdict(race)).toMatch(/gets (ok.*BADVERSION|BADVERSION.*ok)\. Now \/sold is 3\.$/)
      expect(cost).toMatch(/3 +0 +6 +7 +1 +3\n/)
    },
  )

  it('does not claim that a reply has waited for the disk of its server', async () => {
    // With this seed, the disk finishes while the reply is on its way.
    const [, sale] = await scenes('--story 1 --seed 2')

    expect(sale?.replaceAll('\n', ' ')).toContain('in its own tree, and its disk has it by now')
  })

  it('breaks one guarantee with --overtaking, and another with --forgetful', async () => {
    expect((await scenes('--overtaking'))[2]).toMatch(
      /error NONODE[\s\S]*sale ends with CONNECTIONLOSS/,
    )
    expect(verdict((await scenes('--forgetful'))[3])).toBe('Two sales were counted as one.')
  })

  it('counts packets as the formula for voters and observers predicts', () => {
    for (const [voters, observers] of [
      [3, 1],
      [4, 0],
      [5, 2],
    ] as const) {
      const { leader, follower } = packetsOfAWrite({ seed: 9n, voters, observers })
      expect(leader.total).toBe(3 * (voters - 1) + observers)
      expect(follower.total).toBe(leader.total + 1)
    }
    expect(Number(ask(4n).answer)).toBe(16)
  })
})
