import { describe, expect, it } from 'vitest'
import { oneSale } from '../../chapters/08-storage/one-sale.ts'
import { ask } from '../../chapters/08-storage/question.ts'
import { demoOf } from './demo.ts'

const { scenes } = demoOf('08-storage')

function lost(scene: string): number {
  return Number(/(\d+)\s+sales\s+are\s+lost/.exec(scene)?.[1])
}

describe('chapter 08', () => {
  it.each([1, 2])(
    'loses sales only without fsync, and catches up in three ways: seed %i',
    async (seed) => {
      const [, main, first = '', rule = '', group = '', , damage = '', snapshots = '', ...ways] =
        await scenes(`--seed ${seed}`)
      expect(main).toMatch(/s3 is started.*Answer: Both.*CONNECTIONLOSS/s)
      expect(lost(first)).toBeGreaterThan(5)
      expect(lost(rule)).toBe(0)
      expect(rule).not.toContain('LOST')
      const syncs = [...group.matchAll(/^ {2}\d+ +(\d+) /gm)].map(([, count]) => Number(count))
      expect(syncs).toHaveLength(4)
      expect(Math.max(...syncs)).toBeLessThan(10)
      expect(damage.match(/REFUSES/g)).toHaveLength(5)
      const databases = [...snapshots.matchAll(/^ {2}s\d .*(\w{12})$/gm)].map(([, hash]) => hash)
      expect(databases).toHaveLength(3)
      expect(new Set(databases).size).toBe(1)
      expect(ways.map((way) => /(DIFF|SNAP) 0x/.exec(way)?.[1])).toEqual(['DIFF', 'DIFF', 'SNAP'])
      expect(ways.map((way) => way.match(/PROPOSAL/g)?.length ?? 0)).toEqual([3, 12, 0])
    },
  )

  it('keeps a confirmed sale, wherever the power fails', async () => {
    const { operations } = await oneSale(7n, true, 'told')
    const cuts = [...operations.map((_, i) => i + 1), 'told' as const]
    for (const cut of cuts) {
      const { acknowledged, kept } = await oneSale(7n, true, cut)
      expect(!acknowledged || kept, `cut ${cut}`).toBe(true)
    }
  })

  it('asks questions whose answer is among the choices, of every kind', () => {
    const questions = Array.from({ length: 40 }, (_, seed) => ask(BigInt(seed)))
    expect(questions.filter(({ choices, answer }) => !choices?.includes(answer))).toEqual([])
    expect(questions.some(({ answer }) => answer.includes('refuses'))).toBe(true)
    expect(questions.some(({ answer }) => answer.includes('ends with'))).toBe(true)
  })
})
