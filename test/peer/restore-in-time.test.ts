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

test.each(['receiving', 'installing'])(
  'a server that is %s the data of a leader lives on when it is told to restore a backup',
  (activity) => {
    const ensemble = new Ensemble(
      ensembleOptions(7n, { clients: 0, settings: { snapshotPiece: 64 } }),
      createPeer,
    )
    const { world, members } = ensemble
    const restore = ({ name }: Member, last: bigint) => {
      const stream = [
        new SnapshotSerializer(
          databaseAt(last),
          'stream',
          Number.POSITIVE_INFINITY,
        ).next() as Uint8Array,
      ]
      world.inject(name, {
        kind: 'administer',
        action: { kind: 'restore', history: { zxid: last, stream } },
      })
    }
    ensemble.start()
    world.runWhile(() => !ensemble.isWhole(), 60_000)
    const first = members.find((member) => member !== ensemble.leader()) as Member
    restore(first, 50n)
    const next = () => members.find((member) => member !== first && activityOf(member) === activity)
    expect(world.runWhile(() => next() === undefined, 60_000)).toBe(true)
    restore(next() as Member, 60n)
    expect(world.runWhile(() => !ensemble.isWhole(), 60_000)).toBe(true)
    for (const { server } of members)
      expect((server as unknown as Peer).database.tree.getNode('/n50')).toBeDefined()
  },
)
