/** A client must `sync` before it decides by a read. Each test fails without one such call. */
import { expect } from 'vitest'
import { Perms } from '../../src/client/index.ts'
import { Barrier, Counter, createOwned, uniqueName } from '../../src/recipes/index.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { aclWithout, childrenOf, exists } from './fixtures.ts'
import { abortable, describeSimulated, settle, stillWaits } from './simulated.ts'

/** ada moves to the other follower, while the write of this call still waits for the disks. */
async function movingDuring<T>(sim: Simulator, start: () => Promise<T>): Promise<T> {
  await settle()
  for (const server of sim.servers) server.slowDisk(200)

  const call = start()
  await sim.sleep(20)
  sim.process('ada').disconnect()
  return call
}

/** ada's server is a follower, and ben's is the leader. `lag` holds back news from ada's server. */
async function onTwoServers(sim: Simulator) {
  const leader = await sim.leader()
  const follower = sim.followers[0]!
  const ada = await sim.client('ada', { servers: [follower] })
  const ben = await sim.client('ben', { servers: [leader] })

  const lag = () => {
    sim.cut(leader, follower)
    sim.after(200, () => sim.heal())
  }
  return { ada, ben, lag }
}

describeSimulated(
  'a client that moves before its write is committed',
  (test) => {
    test('adds to a counter once', async ({ sim }) => {
      const ada = await sim.client('ada', { servers: sim.followers })
      const counter = new Counter(ada, '/visits')
      await counter.add(0n)

      expect(await movingDuring(sim, () => counter.add(1n))).toBe(1n)
    })

    test('does not add again if it may not create a mark', async ({ sim }) => {
      const ada = await sim.client('ada', { servers: sim.followers })
      const counter = new Counter(ada, '/visits')
      await counter.add(0n)
      await ada.setACL('/visits/marks', aclWithout(Perms.CREATE))

      // The refused mark comes first, so the move waits for the plain write.
      const setData = ada.setData.bind(ada)
      ada.setData = (...args) => {
        ada.setData = setData
        return movingDuring(sim, () => setData(...args))
      }

      await expect(counter.add(1n)).rejects.toMatchObject({ code: 'CONNECTIONLOSS' })
      expect(await counter.get()).toBe(1n)
    })

    test('creates one unique name', async ({ sim }) => {
      const ada = await sim.client('ada', { servers: sim.followers })
      await ada.create('/orders')

      await movingDuring(sim, () => uniqueName(ada, '/orders', 'order'))

      expect(await childrenOf(ada, '/orders')).toHaveLength(1)
    })

    test('leaves no znode behind if it aborts the call', async ({ sim }) => {
      const ada = await sim.client('ada', { servers: sim.followers })
      await ada.create('/workers')
      const { abort } = await movingDuring(sim, async () =>
        abortable((options) => createOwned(ada, '/workers/w1', 'ada', options)),
      )

      await expect(abort()).rejects.toThrow('enough')

      // The create and the delete each wait for the slow disks.
      await sim.sleep(5000)
      expect(await childrenOf(ada, '/workers')).toEqual([])
    })

    test('does not remove a barrier that another client has set again', async ({ sim }) => {
      const ada = await sim.client('ada', { servers: sim.followers })
      const ben = await sim.client('ben')
      const doors = new Barrier(ada, '/doors')
      await doors.set()

      await movingDuring(sim, () => {
        const settingAgain = sim.sleep(20).then(() => ben.create('/doors'))
        return Promise.all([doors.remove(), settingAgain])
      })

      expect(await exists(ada, '/doors')).toBe(true)
    })
  },
  { servers: 3 },
)

describeSimulated(
  'a client whose server lags',
  (test) => {
    test('waits at a barrier that another client has just set', async ({ sim }) => {
      const { ada, ben, lag } = await onTwoServers(sim)

      lag()
      await new Barrier(ben, '/doors').set()

      expect(await stillWaits(new Barrier(ada, '/doors').wait())).toBe(true)
    })

    test('fails a check of the czxid if the znode has just been replaced', async ({ sim }) => {
      const { ada, ben, lag } = await onTwoServers(sim)
      await ada.create('/owner')
      const { czxid } = (await ada.getData('/owner')).stat

      lag()
      await ben.delete('/owner')
      await ben.create('/owner')

      const checked = ada.multi([{ op: 'check', path: '/owner', version: 0, czxid }])
      await expect(checked).rejects.toMatchObject({ code: 'NONODE' })
    })
  },
  { servers: 3 },
)
