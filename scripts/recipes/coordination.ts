/** Trials of barriers, groups, service discovery and two-phase commit. */
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import {
  Barrier,
  DoubleBarrier,
  Group,
  type Lease,
  ServiceRegistry,
  TwoPhaseCommit,
} from '../../src/recipes/index.ts'
import { CROWD, programs, SETTLE, services, type Trial } from './trial.ts'

const untilLost = async ({ lost }: Lease) => lost.aborted || once(lost, 'abort')

export const barrier: Trial = {
  name: 'barrier',
  guarantee: 'No client passes before the barrier is open, and then all do.',
  async script(sim) {
    // The programs share this variable, so they know it sooner than a lagging follower does.
    let phase: 'closing' | 'closed' | 'opening' = 'closing'
    const passed = programs(sim, CROWD, async (zk, name) => {
      await sim.until(() => phase !== 'closing')
      await new Barrier(zk, '/barrier').wait()
      assert.equal(phase, 'opening', `${name} has passed a closed barrier`)
    })
    const opened = programs(sim, ['opener'], async (zk) => {
      await sim.until(() => phase !== 'closing')
      await zk.sleep(randomInt(500))
      phase = 'opening'
      await new Barrier(zk, '/barrier').remove()
    })

    await programs(sim, ['closer'], (zk) => new Barrier(zk, '/barrier').set())
    phase = 'closed'
    await Promise.all([passed, opened])
  },
}

export const doubleBarrier: Trial = {
  name: 'double barrier',
  guarantee: 'No member begins before all are there, and all can leave in the end.',
  async script(sim) {
    const arrived = new Set<string>()
    const done = new Set<string>()
    let sessions = 0
    let leftEarly = false

    await programs(sim, CROWD, async (zk, name) => {
      sessions++
      const gate = new DoubleBarrier(zk, '/barrier', CROWD.length, name)
      await zk.sleep(randomInt(300))
      arrived.add(name)
      await gate.enter()
      assert.equal(arrived.size, CROWD.length, `${name} has begun before all were there`)

      await zk.sleep(randomInt(300))
      done.add(name)
      await gate.leave()
      leftEarly ||= done.size < CROWD.length
    })

    // A member whose session has ended counts as having left.
    assert.ok(!leftEarly || sessions > CROWD.length, 'a member has left too early')
  },
}

export const group: Trial = {
  name: 'group',
  guarantee:
    'In the end all clients see exactly the present members, even if a member has restarted.',
  async script(sim) {
    let seen: readonly string[] = []
    services(sim, ['watcher'], async (zk) => {
      for await (const names of new Group(zk, '/group').members()) seen = names
    })
    services(sim, ['ada', 'ben'], async (zk, name) =>
      untilLost(await new Group(zk, '/group').join(name)),
    )
    await programs(sim, ['cleo'], async (zk) =>
      (await new Group(zk, '/group').join('cleo')).release(),
    )
    await sim.sleep(SETTLE)
    await sim.until(() => seen.join() === 'ada,ben')
  },
}

export const sharedName: Trial = {
  name: 'shared-name',
  guarantee: 'A member that leaves never deletes the znode of the next member with the same name.',
  faults: ['lost-reply', 'lost-request', 'delay', 'lag', 'disconnect-in-flight'],
  script: (sim) =>
    programs(sim, CROWD, async (zk, name) => {
      await using lease = await new Group(zk, '/group').join('owner')
      const { lost } = lease
      await zk.sleep(1500)
      if (zk.state().session === 'CONNECTED')
        assert.ok(!lost.aborted, `another client has deleted the znode of ${name}`)
    }),
}

export const discovery: Trial = {
  name: 'discovery',
  guarantee: 'In the end all know the latest address of each instance.',
  async script(sim) {
    const latest: Record<string, string> = { ada: '', ben: '' }
    let seen = ''
    services(sim, Object.keys(latest), async (zk, name) => {
      latest[name] = `${name}:${randomInt(65_536)}`
      await untilLost(
        await new ServiceRegistry(zk, '/services').register('tickets', name, latest[name]),
      )
    })

    services(sim, ['watcher'], async (zk) => {
      for await (const instances of new ServiceRegistry(zk, '/services').instances('tickets'))
        seen = instances.map(({ data }) => String(data)).join()
    })

    await sim.sleep(SETTLE)
    await sim.until(() => seen === Object.values(latest).join())
  },
}

export const twoPhaseCommit: Trial = {
  name: 'two-phase commit',
  guarantee: 'Either all participants commit or none does, and none commits after a vote against.',
  async script(sim) {
    const votes = new Set<string>()
    const decisions = new Set<string>()
    const voters = CROWD.slice(0, 2)
    // Two coordinators decide, as after a fail-over in which the first one did not die.
    await programs(sim, [...voters, 'c1', 'c2'], async (zk, name) => {
      const txn = new TwoPhaseCommit(zk, '/txn', voters)
      await zk.sleep(randomInt(100))
      if (!voters.includes(name)) return decisions.add(await txn.decide(randomInt(3) === 0))
      votes.add(await txn.vote(name, randomInt(5) === 0 ? 'no' : 'yes'))
      return decisions.add(await txn.decision())
    })
    assert.equal(decisions.size, 1, 'the transaction is both committed and aborted')
    if (decisions.has('commit')) assert.deepEqual([...votes], ['yes'], 'committed against a vote')
  },
}
