/** After a rebuild, the checkers forget the former history, and check the new one. */
import { expect, it } from 'vitest'
import { makeZxid, utf8 } from '../../src/kernel/index.ts'
import { type Checker, CommittedOrder, Epochs, type Observed } from '../../src/simulator/index.ts'

function observe(checker: Checker, host: string, ...facts: Observed['fact'][]): void {
  for (const fact of facts) checker.observe!({ at: 0, host, fact })
}

it('a leader may lack the writes from before a rebuild, but not those after it', () => {
  const order = new CommittedOrder()
  const backup = makeZxid(1n, 7n)
  const lead = (host: string, epoch: bigint, loaded: bigint) => {
    observe(order, host, { kind: 'restored', from: 'disk', zxid: loaded })
    observe(order, host, { kind: 'serving', role: 'leader', epoch, zxid: makeZxid(epoch, 0n) })
  }
  const commit = (host: string, zxid: bigint) =>
    observe(order, host, { kind: 'applied', zxid, bytes: utf8('write') })

  lead('s1', 2n, 0n)
  commit('s1', makeZxid(2n, 1n))
  for (const host of ['s1', 's2']) observe(order, host, { kind: 'rebuilt', hasEpochFiles: true })
  lead('s1', 3n, backup)
  commit('s1', makeZxid(3n, 1n))
  expect(order.violation).toBeNull()

  lead('s2', 4n, backup)
  expect(order.violation?.sentence).toContain('leads without 1 committed transaction')
})

it.each([true, false])(
  'an epoch may recur only without epoch files (files: %s)',
  (hasEpochFiles) => {
    const epochs = new Epochs()

    observe(epochs, 's1', { kind: 'established', epoch: 1n })
    observe(epochs, 's1', { kind: 'rebuilt', hasEpochFiles })
    observe(epochs, 's1', { kind: 'established', epoch: 1n })

    expect(epochs.violation !== null).toBe(hasEpochFiles)
  },
)
