/**
 * Exhibits in which each machine is correct, but the peer does too much in one step, or starts two
 * operations that exclude each other. Such bugs only show with hanging disks, holes in files, and
 * work that takes time.
 */
import { concatBytes, type Now, type Zxid } from '../../kernel/index.ts'
import type { Peer } from '../../peer/index.ts'
import {
  type DiskEffect,
  type DiskResult,
  type RecoveryEffect,
  SnapshotSerializer,
  snapshotFile,
} from '../../storage/index.ts'
import { CATCHING_UP, EXPIRING, FLOODED, JOINING, SNAPSHOTTING } from '../faults/benign.ts'
import { type Exhibit, LEADERS_LOST, POWER_CUTS } from './exhibit.ts'
import { onRole, onServing, type RoleInternals, replaceMethod } from './patch.ts'

const THREE = { servers: 3, observers: 0, duration: 30_000 }

export const hastyExhibits: readonly Exhibit[] = [
  {
    name: 'snapshot-beside-a-cut',
    description:
      'A snapshot that is due is written while the log is being cut, and holds what is cut off.',
    ticket: null,
    faults: LEADERS_LOST,
    checkers: ['committed-order', 'durability', 'no-crash', 'reads'],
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
      onRole(peer, 'leader', (role) =>
        replaceMethod<[number], boolean>(
          openSnapshots(role),
          'sendChunk',
          (original) => (connection) => {
            while (openSnapshots(role).serializers.has(connection))
              if (original(connection)) return true
            return false
          },
        ),
      ),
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
      onServing(peer, 'leader', ({ sessions }) => {
        if (sessions === null) return
        replaceMethod<[Now], void>(sessions, 'endExpired', (original) => (now) => {
          while (sessions.expired.length > 0) {
            sessions.lastEnding = 0n
            original(now)
          }
        })
      }),
  },
  {
    name: 'all-answers-at-once',
    description:
      'A server builds all replies for a client in one step, although the client reads none.',
    ticket: null,
    world: { ...THREE, ...FLOODED },
    checkers: ['stability'],
    patch: ({ clients }) => replaceMethod<[], boolean>(clients, 'mustWait', () => () => false),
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
    patch: (peer) =>
      replaceMethod<[readonly RecoveryEffect[], Now], void>(
        peer.store,
        'onRecovery',
        (original) => (effects, now) => {
          if (effects.some((effect) => effect.kind === 'note' && effect.name === 'torn-tail-cut'))
            peer.diskFailed('CRC check failed')
          else original(effects, now)
        },
      ),
  },
]

/** Exposes the leader's private `SnapshotStreams`. */
function openSnapshots(role: RoleInternals): { readonly serializers: ReadonlyMap<number, object> } {
  return (
    role as unknown as { readonly snapshots: { readonly serializers: ReadonlyMap<number, object> } }
  ).snapshots
}

/** Lets a snapshot of the old memory finish after the truncation, and before the reload. */
function snapshotBesideCut(peer: Peer): void {
  const { store, database } = peer
  let begun: DiskEffect | null = null
  replaceMethod<[Zxid, Now], void>(store, 'truncate', (original) => (zxid, now) => {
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
    original(zxid, now)
  })
  replaceMethod<[Now], void>(store, 'recover', (original) => (now) => {
    if (begun !== null) peer.out.push(begun)
    begun = null
    original(now)
  })
}

/** Holds the log's operations back until the disk has finished the snapshot. */
function oneWayToTheDisk({ store }: Peer): void {
  let busy = 0
  let waiting: (() => void)[] = []
  replaceMethod<[string, DiskEffect], void>(store, 'disk', (original) => (task, effect) => {
    if (task === 'snapshot' && effect.token !== 0) busy++
    if (task === 'log' && busy > 0) waiting.push(() => original(task, effect))
    else original(task, effect)
  })
  replaceMethod<[number, DiskResult, Now], void>(
    store,
    'onDisk',
    (original) => (token, result, now) => {
      // The token's last digit identifies the requester: see `disk-tokens.ts`.
      if (token % 10 === 3) busy--
      original(token, result, now)
      if (busy > 0) return
      const next = waiting
      waiting = []
      for (const ask of next) ask()
    },
  )
}

/** A learner's backlog loses each transaction as soon as committedLog does. */
function keepNoBacklog({ committedLog }: Peer, role: RoleInternals): void {
  type Learner = { readonly backlog: { readonly after: Zxid; shift(): void } | null }
  const learners = role.machine['learners'] as ReadonlyMap<number, Learner>
  replaceMethod<[Zxid, Now], void>(role, 'applied', (original) => (zxid, now) => {
    original(zxid, now)
    for (const { backlog } of learners.values())
      while (backlog !== null && backlog.after < (committedLog.min ?? 0n)) backlog.shift()
  })
}
