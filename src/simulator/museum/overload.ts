/**
 * Exhibits in which each machine is correct, but the peer does too much in one step, or starts two
 * operations that exclude each other. Such bugs only show with hanging disks, holes in files, and
 * work that takes time.
 */
import { concatBytes } from '../../kernel/index.ts'
import type { Leading, Peer } from '../../peer/index.ts'
import { type DiskEffect, SnapshotSerializer, snapshotFile } from '../../storage/index.ts'
import { CATCHING_UP, EXPIRING, FLOODED, JOINING, SNAPSHOTTING } from '../faults/benign.ts'
import { type Exhibit, LEADERS_LOST, POWER_CUTS } from './exhibit.ts'
import { onRole, onServing } from './patch.ts'

const THREE = { servers: 3, observers: 0, duration: 30_000 }

export const hastyExhibits: readonly Exhibit[] = [
  {
    name: 'snapshot-beside-a-cut',
    description:
      'A snapshot that is due is written while the log is being cut, and holds what is cut off.',
    ticket: null,
    faults: LEADERS_LOST,
    checkers: ['committed-order', 'durability', 'no-crash', 'specification'],
    patch: snapshotBesideCut,
  },
  {
    name: 'log-waits-for-a-snapshot',
    description:
      'The log and snapshots share one disk queue, so writes wait while a snapshot is synced.',
    ticket: null,
    world: { ...THREE, ...SNAPSHOTTING },
    checkers: ['stability'],
    patch: oneWayToTheDisk,
  },
  {
    name: 'database-in-one-piece',
    description: 'A leader serializes a whole snapshot in one step, and sends no pings meanwhile.',
    ticket: null,
    world: { ...THREE, ...JOINING },
    checkers: ['stability'],
    patch: (peer) =>
      onRole(peer, 'leader', (role) => {
        const snapshots = role['snapshots']
        const sendChunk = snapshots.sendChunk.bind(snapshots)
        snapshots.sendChunk = (connection) => {
          while (snapshots['serializers'].has(connection)) if (sendChunk(connection)) return true
          return false
        }
      }),
  },
  {
    name: 'follower-chases-the-log',
    description:
      'A leader keeps no commits for a follower that is catching up, ' +
      'so it has to read its log again and again. The follower joins only when clients pause.',
    ticket: null,
    world: { ...THREE, ...CATCHING_UP, duration: 45_000 },
    checkers: ['stability'],
    patch: (peer) => onRole(peer, 'leader', (role) => keepNoBacklog(peer, role)),
  },
  {
    name: 'all-sessions-end-at-once',
    description: 'Sessions that expire together all end in one step of the leader.',
    ticket: null,
    world: { ...THREE, ...EXPIRING },
    checkers: ['stability'],
    patch: (peer) =>
      onServing(peer, 'leader', (role) => {
        const sessions = role['sessions']!
        const endExpired = sessions.endExpired.bind(sessions)
        sessions.endExpired = (now) => {
          while (sessions['expired'].length > 0) {
            sessions['lastEnding'] = 0n
            endExpired(now)
          }
        }
      }),
  },
  {
    name: 'all-answers-at-once',
    description:
      'A server builds all replies for a client in one step, although the client reads none.',
    ticket: null,
    world: { ...THREE, ...FLOODED },
    checkers: ['stability'],
    patch({ clients }) {
      clients['mustWait'] = () => false
    },
  },
  {
    name: 'a-hole-is-damage',
    description:
      'A record that a power cut has torn counts as corrupt, so the server does not start.',
    ticket: null,
    faults: POWER_CUTS,
    world: {
      disk: {
        accessMin: 0.02,
        accessMax: 0.2,
        syncMin: 0.5,
        syncMax: 300,
        throughput: 200_000,
        lieFor: 0,
        holes: 1,
      },
      dataMax: 12_000,
    },
    checkers: ['no-crash', 'liveness'],
    patch(peer) {
      const onRecovery = peer.store['onRecovery'].bind(peer.store)
      peer.store['onRecovery'] = (effects, now) => {
        if (effects.some((effect) => effect.kind === 'note' && effect.name === 'torn-tail-cut'))
          peer.diskFailed('CRC check failed')
        else onRecovery(effects, now)
      }
    },
  },
]

/** Lets a snapshot of the old memory finish after the truncation, and before the reload. */
function snapshotBesideCut(peer: Peer): void {
  const { store, database } = peer
  let begun: DiskEffect | null = null

  const truncate = store.truncate.bind(store)
  store.truncate = (zxid, now) => {
    const serializer = new SnapshotSerializer(database, 'file')
    const chunks: Uint8Array[] = []
    for (let chunk = serializer.next(); chunk !== null; chunk = serializer.next())
      chunks.push(chunk)
    const file = snapshotFile(database.lastProcessedZxid)
    begun = {
      kind: 'disk',
      token: 0,
      operation: { kind: 'replace', file, bytes: concatBytes(chunks) },
    }
    truncate(zxid, now)
  }

  const recover = store.recover.bind(store)
  store.recover = (now) => {
    if (begun !== null) peer.out.push(begun)
    begun = null
    recover(now)
  }
}

/** Holds the log's operations back until the disk has finished the snapshot. */
function oneWayToTheDisk({ store }: Peer): void {
  let busy = 0
  let waiting: (() => void)[] = []

  const disk = store['disk'].bind(store)
  store['disk'] = (task, effect) => {
    if (task === 'snapshot' && effect.token !== 0) busy++
    if (task === 'log' && busy > 0) waiting.push(() => disk(task, effect))
    else disk(task, effect)
  }

  const onDisk = store.onDisk.bind(store)
  store.onDisk = (token, result, now) => {
    if (store['tokens'].inward(token).task === 'snapshot') busy--
    onDisk(token, result, now)
    if (busy > 0) return
    const next = waiting
    waiting = []
    for (const ask of next) ask()
  }
}

/** A learner's backlog loses each transaction as soon as committedLog does. */
function keepNoBacklog({ committedLog }: Peer, role: Leading): void {
  const applied = role.applied.bind(role)
  role.applied = (zxid, now) => {
    applied(zxid, now)
    for (const { backlog } of role.machine.learners.values())
      while (backlog !== null && backlog.after < (committedLog.min ?? 0n)) backlog['shift']()
  }
}
