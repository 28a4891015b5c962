import { expect, it } from 'vitest'
import { createProtected } from '../../src/index.ts'
import { type Simulation, withEachFault } from '../../src/testing.ts'

const LOST_MESSAGES = { servers: 1, faults: ['lost-request', 'lost-reply'], runs: 15 } as const

function createWorker(sim: Simulation, parents: boolean) {
  const options = { mode: 'PERSISTENT_SEQUENTIAL', parents } as const
  return sim.run('ben', (connect) => {
    const zk = connect({ timeout: 10_000 })
    return createProtected(zk, '/workers/w-', 'mark', options).catch((error) => error.code)
  })
}

it('createProtected creates its parents and one child, whichever message is lost', async () => {
  await withEachFault(async (sim) => {
    const admin = await sim.client('admin')
    await createWorker(sim, true)
    expect((await admin.getChildren('/workers')).children).toHaveLength(1)
  }, LOST_MESSAGES)
})

it('createProtected without `parents` rejects if the parent is missing', async () => {
  await withEachFault(async (sim) => {
    expect(await createWorker(sim, false)).toBe('NONODE')
  }, LOST_MESSAGES)
})
