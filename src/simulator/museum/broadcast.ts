/** Exhibits that commit, apply, lead or elect by a wrong rule. */
import { counterOf, type Epoch, epochOf, makeZxid } from '../../kernel/index.ts'
import type { Peer } from '../../peer/index.ts'
import type { QuorumVerifier } from '../../quorum/index.ts'
import { type Notification, quorumPacket } from '../../wire/index.ts'
import type { LearnerEffect, LearnerState } from '../../zab/index.ts'
import { type Exhibit, LEADERS_LOST } from './exhibit.ts'
import { onServing, overwrite, prepOf } from './patch.ts'
import { inject } from './role-bug.ts'

const DIVERGED = ['committed-order', 'durability', 'no-crash', 'liveness']

export const broadcastExhibits: readonly Exhibit[] = [
  {
    name: 'half-is-a-majority',
    description:
      'The leader commits when half of the voters, rounded down, have a proposal: off by one.',
    ticket: null,
    checkers: [...DIVERGED, 'write-order', 'client-order'],
    bugs: {
      leader: {
        begin({ newLeaderAcks }) {
          const verifiers = newLeaderAcks.verifiers.map(
            (verifier): QuorumVerifier => ({
              ...verifier,
              containsQuorum: (sids) => 2 * sids.size + 1 >= verifier.votingMembers.size,
            }),
          )
          overwrite(newLeaderAcks, { verifiers })
        },
      },
    },
  },
  {
    name: 'proposal-served-at-once',
    description: 'A follower applies a proposal when it is logged, without waiting for COMMIT.',
    ticket: null,
    checkers: [...DIVERGED, 'client-order'],
    bugs: {
      learner: {
        // A transaction that was applied early is not applied again when its COMMIT arrives.
        events({ stage, pendingTxns }, event) {
          if (stage !== 'SERVING' || event.kind !== 'packet' || event.packet.kind !== 'COMMIT')
            return [event]
          return pendingTxns.peek()?.zxid === event.packet.zxid ? [event] : []
        },
        effects({ stage }, effects) {
          if (stage !== 'SERVING') return effects
          const logged = effects.filter((effect) => effect.kind === 'append')
          return [
            ...effects,
            ...logged.map(({ txn }) =>
              inject({ kind: 'packet', packet: quorumPacket('COMMIT', txn.zxid) }),
            ),
          ]
        },
      },
    },
  },
  {
    name: 'commit-out-of-order',
    description: 'Of every five commits a follower applies the fourth after the fifth.',
    ticket: null,
    checkers: [...DIVERGED, 'client-order'],
    bugs: {
      learner: {
        // The state holds the late commit, so that the explorer copies it with the state.
        effects: (state: LearnerState & { held?: LearnerEffect[] }, effects) =>
          effects.flatMap((effect) => {
            if (effect.kind !== 'commit') return [effect]
            const late = state.held ?? []
            const isFourth = effect.txn.zxid % 5n === 3n
            state.held = isFourth ? [effect] : []
            return isFourth ? late : [effect, ...late]
          }),
      },
    },
  },
  {
    name: 'learner-ahead-accepted',
    description:
      'Neither the election nor discovery checks whether a follower has a longer history.',
    ticket: null,
    checkers: [...DIVERGED, 'epochs'],
    bugs: {
      leader: {
        events(state, event) {
          if (event.kind === 'packet' && event.packet.kind === 'ACKEPOCH')
            state.currentEpoch = 0x7fffffffn
          return [event]
        },
      },
    },
    patch: voteBySidAlone,
  },
  {
    name: 'vote-by-sid-alone',
    description:
      'Votes ignore the zxid, so the highest id keeps winning and its followers reject it.',
    ticket: null,
    checkers: [...DIVERGED],
    patch: voteBySidAlone,
  },
  {
    name: 'settled-server-is-silent',
    description:
      'A server that has found its leader does not answer servers that are still looking.',
    ticket: null,
    checkers: ['liveness'],
    patch: (peer) => dropNotifications(peer, ({ state }) => state !== 'LOOKING'),
  },
  {
    name: 'vote-not-sent-again',
    description: 'A server that adopts a better vote does not send it to the others.',
    ticket: null,
    checkers: ['liveness'],
    patch: (peer) =>
      dropNotifications(
        peer,
        ({ leader }) =>
          peer['electionPort']?.election.role === 'LOOKING' && leader !== peer.settings.myid,
      ),
  },
  {
    name: 'leader-without-followers',
    description: 'The leader does not count its followers, and never steps down.',
    ticket: null,
    checkers: ['liveness', 'synced-reads'],
    bugs: {
      leader: {
        begin(state) {
          const { settings } = state
          const { configuration } = settings
          const verifier: QuorumVerifier = { ...configuration.verifier, containsQuorum: () => true }
          state.settings = { ...settings, configuration: { ...configuration, verifier } }
        },
      },
    },
  },
  {
    name: 'leader-forgets-its-promise',
    description:
      'The leader chooses its epoch without regard to the epochs that were accepted before.',
    ticket: null,
    checkers: [...DIVERGED, 'epochs'],
    bugs: {
      leader: {
        events(_, event) {
          if (event.kind === 'lead')
            return [{ ...event, acceptedEpoch: lower(event.acceptedEpoch) }]
          if (event.kind !== 'packet') return [event]
          const { packet } = event
          if (packet.kind !== 'FOLLOWERINFO' && packet.kind !== 'OBSERVERINFO') return [event]
          const zxid = makeZxid(lower(epochOf(packet.zxid)), 0n)
          return [{ ...event, packet: { ...packet, zxid } }]
        },
      },
    },
  },
  {
    name: 'ack-counted-twice-as-far',
    description: 'The leader counts each ACK for the next transaction too.',
    ticket: null,
    faults: LEADERS_LOST,
    checkers: DIVERGED,
    bugs: {
      leader: {
        events(_, event) {
          if (event.kind !== 'packet') return [event]
          const { packet } = event
          const isOfProposal = packet.kind === 'ACK' && counterOf(packet.zxid) > 0n
          return isOfProposal
            ? [event, { ...event, packet: { ...packet, zxid: packet.zxid + 1n } }]
            : [event]
        },
      },
    },
  },
  {
    name: 'outstanding-changes-ignored',
    description: 'A request is checked against the tree alone, without the outstanding proposals.',
    ticket: null,
    checkers: ['specification', 'client-order', 'durability', 'no-crash'],
    patch: (peer) =>
      onServing(peer, 'leader', (role) => {
        prepOf(role).changes.add = () => {}
      }),
  },
]

function lower(epoch: Epoch): Epoch {
  return epoch > 0n ? epoch - 1n : epoch
}

/** The server does not send the notifications for which `isDropped` holds. */
function dropNotifications(peer: Peer, isDropped: (notification: Notification) => boolean): void {
  const port = peer['electionPort']
  if (port === null) return
  const carryOut = port['onElectionEffect'].bind(port)
  port['onElectionEffect'] = (effect, now) => {
    if (effect.kind !== 'sendNotification' || !isDropped(effect.notification)) carryOut(effect, now)
  }
}

function voteBySidAlone(peer: Peer): void {
  const port = peer['electionPort']
  if (port === null) return
  const look = port.look.bind(port)
  port.look = (leader, zxid, epoch, now) => {
    if (zxid < 0n) look(leader, zxid, epoch, now)
    else look(leader, 0n, 0n, now)
  }
}
