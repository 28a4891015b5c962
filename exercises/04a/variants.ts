import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const RAISE = 'if (acceptedEpoch >= state.epoch) state.epoch = acceptedEpoch + 1n'
const COUNT = 'if (voter !== null) connectingFollowers.ack(voter)'
const QUORUM =
  'if (!connectingFollowers.has(settings.myid) || !connectingFollowers.hasAllQuorums()) ' +
  'return\n  state.epochDecided'
const DECIDED = '  if (state.epochDecided) return\n  const { connectingFollowers'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'greater-than',
    tempts:
      'It seems enough to raise the epoch if a server has promised a higher one. ' +
      'But a server may have promised exactly this epoch (ZOOKEEPER-1343).',
    caughtBy: 'the new epoch is the highest reported epoch plus one',
    edits: [[RAISE, RAISE.replace('>=', '>')]],
    visibleIn: 'random worlds',
  },
  {
    name: 'the-highest-itself',
    tempts:
      'The highest reported epoch seems to be the new one. ' +
      'But it was promised to another leader.',
    caughtBy: 'the new epoch is the highest reported epoch plus one',
    edits: [[RAISE, 'if (acceptedEpoch >= state.epoch) state.epoch = acceptedEpoch']],
    visibleIn: 'random worlds',
  },
  {
    name: 'counts-the-reports',
    tempts: 'The leader knows its own promise, so adding one to it seems to be enough.',
    caughtBy: 'the new epoch is the highest reported epoch plus one',
    edits: [[RAISE, 'if (voter === settings.myid) state.epoch = acceptedEpoch + 1n']],
  },
  {
    name: 'leader-not-asked',
    tempts:
      'Any quorum seems good enough, with or without the leader. ' +
      "But the leader's own promise may be the highest.",
    caughtBy: 'the epoch is not decided before the leader itself has reported',
    edits: [[QUORUM, 'if (!connectingFollowers.hasAllQuorums()) return\n  state.epochDecided']],
  },
  {
    name: 'observers-vote',
    tempts: 'It is easy to count every server that reports, including observers (ZOOKEEPER-2959).',
    caughtBy:
      'a report from an observer can raise the new epoch, but does not count towards the quorum',
    edits: [[COUNT, 'connectingFollowers.ack(voter ?? 2n)']],
  },
  {
    name: 'observers-ignored',
    tempts:
      'Observers have no vote, so their reports seem irrelevant. ' +
      'But an observer that has promised a higher epoch can then never join.',
    caughtBy:
      'a report from an observer can raise the new epoch, but does not count towards the quorum',
    edits: [[RAISE, RAISE.replace('if (acceptedEpoch', 'if (voter !== null && acceptedEpoch')]],
  },
  {
    name: 'raised-afterwards',
    tempts:
      'A late server has promised a higher epoch, so raising the epoch seems right. ' +
      'But a quorum has already received the first one.',
    caughtBy: 'once the epoch is decided, it never changes',
    edits: [
      [
        DECIDED,
        '  if (acceptedEpoch >= state.epoch) state.epoch = acceptedEpoch + 1n\n  if (state.epochDecided) return\n  const { connectingFollowers',
      ],
    ],
  },
  {
    name: 'decided-again-and-again',
    tempts: 'The quorum is still complete at the next report, so the epoch is announced again.',
    caughtBy: 'when the epoch is decided, the leader writes its own promise to disk exactly once',
    edits: [
      [
        'if (state.epochDecided) return\n  const { connectingFollowers',
        'const { connectingFollowers',
      ],
    ],
  },
  {
    name: 'not-written-down',
    tempts:
      'It is easy to forget that the leader, like every follower, ' +
      'must persist its promise (ZOOKEEPER-1291).',
    caughtBy: 'when the epoch is decided, the leader writes its own promise to disk exactly once',
    edits: [["out.push({ kind: 'writeEpoch', file: 'acceptedEpoch', epoch: state.epoch })\n", '']],
    visibleIn: 'random worlds',
  },
  {
    name: 'recent-by-either',
    tempts:
      '"A later epoch or a higher zxid" sounds right. ' +
      'But then a longer log of an older epoch beats a newer epoch.',
    caughtBy: 'histories are compared by epoch first, and then by last zxid',
    bodies: { isMoreRecent: 'return a.currentEpoch > b.currentEpoch || a.lastZxid > b.lastZxid' },
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'highest-plus-one',
    how:
      'The proposed epoch is the larger of itself and the report plus one. ' +
      'The decision and its effects are in one `if`.',
    bodies: {
      isMoreRecent:
        'return a.currentEpoch === b.currentEpoch ? ' +
        'a.lastZxid > b.lastZxid : a.currentEpoch > b.currentEpoch',
      reportAcceptedEpoch: `
        if (!state.epochDecided) {
          const above = acceptedEpoch + 1n
          state.epoch = above > state.epoch ? above : state.epoch
          const { connectingFollowers: heard } = state
          if (voter !== null) heard.ack(voter)
          if (heard.has(state.settings.myid) && heard.hasAllQuorums()) {
            state.epochDecided = true
            out.push({ kind: 'writeEpoch', file: 'acceptedEpoch', epoch: state.epoch })
            restartInitLimit(state, out)
          }
        }`,
    },
  },
  {
    name: 'counts-first',
    how: 'It first counts the vote, and then raises the proposed epoch.',
    bodies: {
      isMoreRecent:
        'if (a.currentEpoch < b.currentEpoch) return false\n' +
        'return a.currentEpoch > b.currentEpoch || a.lastZxid > b.lastZxid',
      reportAcceptedEpoch: `
        if (state.epochDecided) return
        const { acks } = state.connectingFollowers
        if (voter !== null) state.connectingFollowers.ack(voter)
        while (state.epoch <= acceptedEpoch) state.epoch = acceptedEpoch + 1n
        if (!acks.has(state.settings.myid)) return
        if (!state.connectingFollowers.hasAllQuorums()) return
        state.epochDecided = true
        out.push({ kind: 'writeEpoch', file: 'acceptedEpoch', epoch: state.epoch })
        restartInitLimit(state, out)`,
    },
  },
]

export const equivalent = {
  'voter !== null → true': 'null votes nowhere, so the tracker forgets it.',
}
