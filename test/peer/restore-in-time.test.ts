/** An operator restores a backup on one running server, which brings it to the others. */
import { expect, test } from 'vitest'
import { utf8 } from '../../src/kernel/index.ts'
import { createPeer, type Peer } from '../../src/peer/index.ts'
import { Ensemble, ensembleOptions, type Member } from '../../src/simulator/index.ts'
import { SnapshotSerializer } from '../../src/storage/index.ts'
import { databaseAt, wholeSnapshot } from '../storage/support.ts'
import { wholeEnsemble } from '../support/hand-client.ts'

/** What the store of a server is doing. */
const activityOf = ({ server }: Member) =>
  (server as unknown as { store: { activity: { kind: string } } } | null)?.store.activity.kind

/** Restores a backup of the znodes /n1 to /n`last` on one server. */
function restore(ensemble: Ensemble, { name }: Member, last: bigint) {
  const serializer = new SnapshotSerializer(databaseAt(last), 'stream', Number.POSITIVE_INFINITY)
  const history = { zxid: last, stream: [serializer.next() as Uint8Array] }
  ensemble.allowDamage()
  ensemble.world.inject(name, { kind: 'administer', action: { kind: 'restore', history } })
}

const statusOf = ({ server }: Member) => (server as Peer).restoreStatus

/** Restores a backup on a server whose disk takes `delay` ms for it. Waits for the result. */
function restoreSlowly(ensemble: Ensemble, member: Member, delay: number, meanwhile = () => {}) {
  const { world } = ensemble
  world.diskOf(member.name).hang('snapshot', world.now + delay)
  restore(ensemble, member, 50n)
  world.runWhile(() => statusOf(member) === null, 1000)
  meanwhile()
  world.runWhile(() => statusOf(member) === 'running', 60_000)
  return statusOf(member)
}

function expectBackupEverywhere(ensemble: Ensemble): void {
  expect(ensemble.world.runWhile(() => !ensemble.isWhole(), 60_000)).toBe(true)
  for (const { server } of ensemble.members)
    expect((server as Peer).database.tree.getNode('/n50')).toBeDefined()
}

test.each(['follower', 'leader'])(
  'a backup that is restored on the %s stays, however long its disk takes',
  (role) => {
    for (let seed = 1n; seed <= 8n; seed++) {
      const ensemble = wholeEnsemble(seed)
      const { world, members } = ensemble
      const member = members.find(({ serving }) => serving?.role === role)!
      const delay = Number(seed - 1n) ** 2 * 100
      expect(restoreSlowly(ensemble, member, delay), `seed ${seed}`).toBe('inForce')
      // From the moment of the report, the other two servers are enough.
      for (const { name } of members) world.crash(name, 'power')
      for (const other of members) if (other !== member) world.start(other.name)
      world.runWhile(() => ensemble.leader() === null, 60_000)
      world.start(member.name)
      expectBackupEverywhere(ensemble)
    }
  },
)

test('a restore without a quorum reports no success, and later overturns no ensemble', () => {
  const ensemble = wholeEnsemble(1n)
  const { world, members } = ensemble
  const member = ensemble.leader()!
  const others = members.filter((other) => other !== member)
  const cutOff = () => {
    for (const { name } of others) world.network.block(member.name, name)
  }
  const log: string[] = []
  world.onStep = ({ effects }) => {
    for (const effect of effects) if (effect.kind === 'log') log.push(effect.message)
  }
  expect(restoreSlowly(ensemble, member, 100, cutOff)).toBe('undecided')
  const serving = others.map(({ serving }) => serving)
  expect(serving).not.toContain(null)
  world.network.heal()
  world.runUntil(world.now + 60_000)
  expect(others.map(({ serving }) => serving)).toEqual(serving)
  expect(member.serving).toBeNull()

  expect(log.join()).toMatch(/To bring it back .* move version-2 .* from a failed restore/)
  world.crash(member.name, 'kill')
  world.diskOf(member.name).wipe()
  world.start(member.name)
  expect(world.runWhile(() => !ensemble.isWhole(), 60_000)).toBe(true)
})

test('of two restores at the same time, only the one that stays reports success', () => {
  const ensemble = wholeEnsemble(1n)
  const [first, second] = ensemble.members as [Member, Member]
  restore(ensemble, first, 50n)
  restore(ensemble, second, 40n)
  ensemble.world.runUntil(ensemble.world.now + 30_000)
  const hasFirst = (first.server as Peer).database.tree.getNode('/n50') !== undefined
  const expected = hasFirst ? ['inForce', 'replaced'] : ['replaced', 'inForce']
  expect([first, second].map(statusOf)).toEqual(expected)
})

test.each(['receiving', 'installing'])(
  'a server that is %s the data of a leader survives a request to restore a backup',
  (activity) => {
    const ensemble = wholeEnsemble(7n, { snapshotChunkLength: 64 })
    const { world, members } = ensemble
    const first = members.find((member) => member !== ensemble.leader()) as Member
    restore(ensemble, first, 50n)
    const next = () => members.find((member) => member !== first && activityOf(member) === activity)
    expect(world.runWhile(() => next() === undefined, 60_000)).toBe(true)
    restore(ensemble, next() as Member, 60n)
    expect(world.runWhile(() => !ensemble.isWhole(), 60_000)).toBe(true)
    for (const { server } of members)
      expect((server as unknown as Peer).database.tree.getNode('/n50')).toBeDefined()
  },
)

// Idle epochs leave no transaction, so the epoch files can be ahead of the last zxid.
test.each([0n, 500n])(
  'a former member of epoch %i restores standalone, and grows again',
  (promised) => {
    const alone = new Ensemble(ensembleOptions(1n, { servers: 1, clients: 0 }), createPeer)
    const [member] = alone.members as [Member]
    const disk = alone.world.diskOf(member.name)
    disk.plant('snap/snapshot.0', wholeSnapshot(databaseAt(0n)))
    disk.plant('snap/currentEpoch', utf8(String(promised)))
    disk.plant('snap/acceptedEpoch', utf8(String(promised)))
    alone.start()
    alone.world.runWhile(() => !alone.isWhole(), 60_000)
    expect(restoreSlowly(alone, member, 0)).toBe('inForce')

    const grown = new Ensemble(ensembleOptions(1n, { clients: 0 }), createPeer)
    grown.allowDamage()
    for (const { name } of grown.members)
      for (const file of disk.list())
        grown.world.diskOf(name).plant(file.name, disk.peek(file.name)!)
    grown.start()

    expectBackupEverywhere(grown)
    expect(grown.leader()!.serving!.epoch).toBeGreaterThan(promised)
  },
)
