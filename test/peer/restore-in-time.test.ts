/**
 * An operator restores a backup on one server after the other, and the first one already brings its
 * data to the others.
 */
import { expect, test } from 'vitest'
import { createPeer, type Peer } from '../../src/peer/index.ts'
import { Ensemble, ensembleOptions, type Member } from '../../src/simulator/index.ts'
import { SnapshotSerializer } from '../../src/storage/index.ts'
import { databaseAt } from '../storage/support.ts'

/** What the store of a server is doing. */
const activityOf = ({ server }: Member) =>
  (server as unknown as { store: { activity: { kind: string } } } | null)?.store.activity.kind

/** Restores a backup of the znodes /n1 to /n`last` on one server. */
function restore({ world }: Ensemble, { name }: Member, last: bigint) {
  const serializer = new SnapshotSerializer(databaseAt(last), 'stream', Number.POSITIVE_INFINITY)
  const history = { zxid: last, stream: [serializer.next() as Uint8Array] }
  world.inject(name, { kind: 'administer', action: { kind: 'restore', history } })
}

test('a backup that is restored on one follower reaches all servers', () => {
  for (let seed = 1n; seed <= 20n; seed++) {
    const ensemble = new Ensemble(ensembleOptions(seed, { clients: 0 }), createPeer)
    const { world, members } = ensemble
    ensemble.start()
    world.runWhile(() => !ensemble.isWhole(), 60_000)
    restore(ensemble, members.find((member) => member !== ensemble.leader()) as Member, 50n)
    world.runWhile(() => ensemble.isWhole(), 60_000)
    expect(world.runWhile(() => !ensemble.isWhole(), 60_000)).toBe(true)
    for (const { server } of members)
      expect(
        (server as unknown as Peer).database.tree.getNode('/n50'),
        `seed ${seed}`,
      ).toBeDefined()
  }
})

test.each(['receiving', 'installing'])(
  'a server that is %s the data of a leader survives a request to restore a backup',
  (activity) => {
    const ensemble = new Ensemble(
      ensembleOptions(7n, { clients: 0, settings: { snapshotPiece: 64 } }),
      createPeer,
    )
    const { world, members } = ensemble
    ensemble.start()
    world.runWhile(() => !ensemble.isWhole(), 60_000)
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
