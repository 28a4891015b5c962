/** Why a server syncs before it answers, and why that costs little. */
import type { Narration } from '../support/narration.ts'
import { plainStory, story } from '../support/story.ts'
import { oneSale } from './one-sale.ts'

export const withoutSync = plainStory('A FIRST VERSION: answer, and save later', powerCuts(false))
export const withSync = plainStory('THE RULE: sync to disk, and only then answer', powerCuts(true))

/** Repeats one sale, with a power failure after each of its disk operations. */
function powerCuts(forceSync: boolean) {
  return async ({ seed, table, remark }: Narration) => {
    const rows = [['the power fails after', 'the app was told', 'after the restart', '']]
    const cutAfter = async (label: string, cut: number | 'told') => {
      const { acknowledged, kept } = await oneSale(seed, forceSync, cut)
      const verdict = acknowledged && !kept ? '✗ LOST' : ''
      rows.push([label, acknowledged ? 'sold' : '·', kept ? 'sold' : '·', verdict])
    }
    const { operations } = await oneSale(seed, forceSync, 'told')
    for (const [i, { kind }] of operations.entries()) await cutAfter(`the call of ${kind}`, i + 1)
    await cutAfter('the answer', 'told')
    table(rows)

    let lost = 0
    for (let i = 1n; i <= 20n; i++)
      if (!(await oneSale(seed + 1000n * i, forceSync, 'told')).kept) lost++
    remark(`In 20 other runs, the power fails right after the answer: ${lost} sales are lost.`)
  }
}

export const groupCommit = story(
  'MANY SALES AT ONCE: one sync for all the waiting writes',
  { servers: 1, messages: [] },
  async (sim, { table, quietly }) => {
    const app = await quietly(() => sim.client('app'))
    let syncs = 0
    sim.ensemble.listeners.push(({ fact }) => {
      if (fact.kind === 'flushed') syncs++
    })

    const rows: unknown[][] = [['sales at once', 'syncs', 'all answered after', 'sales a second']]
    for (const length of [1, 10, 100, 1000]) {
      const begin = sim.now
      syncs = 0
      await Promise.all(Array.from({ length }, (_, i) => app.create(`/seat-${length + i}`)))
      const time = sim.now - begin
      rows.push([length, syncs, `${time.toFixed(1)} ms`, Math.round((1000 * length) / time)])
    }
    table(rows)
  },
)
