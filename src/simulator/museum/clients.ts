/**
 * Exhibits that keep Zab's guarantees but break those to clients: order, reads, sessions, names.
 */
import { OpCode } from '../../wire/index.ts'
import { type Exhibit, LAGGING, LEADERS_LOST } from './exhibit.ts'
import { committerOf, EndOfTurn, onServing, prepOf } from './patch.ts'

const READS: ReadonlySet<number> = new Set([
  OpCode.exists,
  OpCode.getData,
  OpCode.getChildren,
  OpCode.getChildren2,
])

export const clientExhibits: readonly Exhibit[] = [
  {
    name: 'sync-answered-by-the-follower',
    description: 'A follower answers sync by itself, without asking the leader.',
    ticket: 'ZOOKEEPER-108',
    faults: LAGGING,
    checkers: ['synced-reads'],
    patch(peer) {
      const afterwards = new EndOfTurn(peer)
      onServing(peer, 'learner', (role) => {
        const forward = role.forward.bind(role)
        role.forward = (request, now) => {
          if (request.type !== OpCode.sync) return forward(request, now)
          const pipeline = role['pipeline']
          afterwards.do((later) => pipeline?.syncAnswered(later))
        }
      })
    },
  },
  {
    name: 'read-overtakes-write',
    description: "A read does not wait behind its own session's writes.",
    ticket: 'ZOOKEEPER-1863',
    checkers: ['client-order'],
    patch(peer) {
      for (const mode of ['leader', 'learner'] as const) {
        onServing(peer, mode, (role) => {
          const committer = committerOf(role)
          const process = committer.process.bind(committer)
          committer.process = (request) => {
            if (READS.has(request.type)) committer['next'].answer(request)
            else process(request)
          }
        })
      }
    },
  },
  {
    name: 'forwarded-write-not-queued',
    description: 'A session that moves to the leader does not wait for its own forwarded write.',
    ticket: null,
    faults: ['move'],
    checkers: ['session-order'],
    patch: (peer) =>
      onServing(peer, 'leader', (role) => {
        const committer = committerOf(role)
        const process = committer.process.bind(committer)
        committer.process = (request) => {
          if (!role['learners'].has(request.owner)) process(request)
        }
      }),
  },
  {
    name: 'owner-not-checked',
    description: 'The leader accepts a late write from the server that its session has left.',
    ticket: null,
    faults: ['move'],
    checkers: ['session-order'],
    patch: (peer) =>
      onServing(peer, 'leader', (role) => {
        const tracker = role.tracker!
        const check = tracker.checkGlobalSession.bind(tracker)
        tracker.checkGlobalSession = (id, owner) =>
          check(id, owner) === 'SESSIONEXPIRED' ? 'SESSIONEXPIRED' : 'ok'
      }),
  },
  {
    name: 'moved-session-not-synced',
    description: 'A follower answers a renumbered request with the result of an older write.',
    ticket: null,
    faults: ['move'],
    world: { libraries: ['kazoo'] },
    checkers: ['specification'],
    patch: (peer) =>
      onServing(peer, 'learner', (role) => {
        role['resumed'].add = () => {}
      }),
  },
  {
    name: 'missed-change-not-reported',
    description: 'A client that moves gets no event for a change that it has missed.',
    ticket: null,
    faults: LEADERS_LOST,
    checkers: ['watches'],
    patch(peer) {
      for (const mode of ['leader', 'learner'] as const) {
        onServing(peer, mode, (role) => {
          const final = committerOf(role)['next']
          const notify = final.notify.bind(final)
          // Only an event that is sent for `setWatches` has no zxid.
          final.notify = (connection, type, path, zxid) => {
            if (zxid !== -1n) notify(connection, type, path, zxid)
          }
        })
      }
    },
  },
  {
    name: 'client-ahead-is-welcome',
    description: 'A server accepts a client that has seen a later zxid than its own.',
    ticket: null,
    // A follower has caught up before it accepts a session, because the leader's reply follows all
    // COMMITs. So the bug only shows on a paused leader, which accepts clients before it learns
    // that it was replaced.
    world: {
      servers: 3,
      observers: 0,
      clients: 5,
      sessionTimeout: 6000,
      faults: { kinds: ['pause', 'break'], interval: 400 },
    },
    checkers: ['client-order', 'ephemerals'],
    patch({ clients }) {
      const lastZxidSeen = { from: 4, to: 12 }
      const onConnectRequest = clients['onConnectRequest'].bind(clients)
      clients['onConnectRequest'] = (cnxn, frame, now) =>
        onConnectRequest(cnxn, frame.slice().fill(0, lastZxidSeen.from, lastZxidSeen.to), now)
    },
  },
  {
    name: 'session-expires-early',
    description: 'Sessions are given a quarter of their timeout.',
    ticket: null,
    checkers: ['expiry', 'ephemerals'],
    patch: (peer) =>
      onServing(peer, 'leader', (role) => {
        const tracker = role.tracker!
        const touchSession = tracker.touchSession.bind(tracker)
        tracker.touchSession = (id, timeout, now) => touchSession(id, timeout / 4, now)
      }),
  },
  {
    name: 'session-never-expires',
    description: 'The sessions of dead clients never expire.',
    ticket: null,
    checkers: ['ephemerals'],
    patch: (peer) =>
      onServing(peer, 'leader', (role) => {
        role.tracker!.expired = () => []
      }),
  },
  {
    name: 'owner-not-set',
    description: 'A session that has moved still belongs to the server it came from.',
    ticket: null,
    faults: LEADERS_LOST,
    checkers: ['liveness', 'client-order'],
    patch: (peer) =>
      onServing(peer, 'leader', (role) => {
        role.tracker!.setOwner = () => true
      }),
  },
  {
    name: 'ephemerals-left-over',
    description: 'The end of a session does not delete its ephemeral znodes.',
    ticket: null,
    checkers: ['ephemerals'],
    patch({ database }) {
      database['onCloseSession'] = ({ clientId }) => {
        database.sessions.delete(clientId)
        return { kind: 'closeSession', err: 0, path: null, stat: null, changes: [], results: null }
      }
    },
  },
  {
    name: 'sequence-from-child-count',
    description:
      'The leader numbers a sequential znode, and sets its parent’s cversion, by counting siblings.',
    ticket: null,
    checkers: ['specification', 'client-order'],
    patch: (peer) =>
      onServing(peer, 'leader', (role) => {
        const { changes } = prepOf(role)
        const get = changes.get.bind(changes)
        changes.get = (path): ReturnType<typeof get> => {
          const record = get(path)
          return record && { ...record, cversion: record.childCount }
        }
      }),
  },
  {
    name: 'session-ids-again',
    description: 'After each restart, a server numbers its sessions from the same id.',
    ticket: null,
    checkers: ['client-order', 'liveness', 'ephemerals'],
    patch(peer) {
      const onStart = peer['onStart'].bind(peer)
      peer['onStart'] = (now) => {
        onStart(now)
        peer['nextSessionId'] = peer.settings.myid << 56n
      }
    },
  },
]
