import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const BY_EPOCH =
  'if (candidate.peerEpoch !== current.peerEpoch) return candidate.peerEpoch > current.peerEpoch'
const BY_ZXID = 'if (candidate.zxid !== current.zxid) return candidate.zxid > current.zxid'
const BY_SID = 'return candidate.leader > current.leader'
const WEIGHT = 'if (verifier.weightOf(candidate.leader) === 0) return false'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'zxid-alone',
    tempts:
      'A zxid has the epoch in its upper half, so comparing zxids seems to compare epochs too. ' +
      'But a server enters an epoch before its first transaction.',
    caughtBy: 'a vote with a later epoch wins, even against a vote with a longer log',
    edits: [[BY_EPOCH, '']],
  },
  {
    name: 'counter-before-epoch',
    tempts:
      'The rule is often summarized as "the longest log wins". ' +
      'But a later epoch beats a longer log.',
    caughtBy: 'a vote with a later epoch wins, even against a vote with a longer log',
    edits: [
      [BY_EPOCH, ''],
      [
        BY_ZXID,
        'if (candidate.zxid % 0x100000000n !== current.zxid % 0x100000000n) return candidate.zxid % 0x100000000n > current.zxid % 0x100000000n',
      ],
    ],
  },
  {
    name: 'each-part-may-win',
    tempts:
      'Three conditions joined by "or" read like the rule. ' +
      'But then a larger sid beats a longer log.',
    caughtBy: 'a vote with a later epoch wins, even against a vote with a longer log',
    bodies: {
      supersedes: `
        if (verifier.weightOf(candidate.leader) === 0) return false
        return (
          candidate.peerEpoch > current.peerEpoch ||
          candidate.zxid > current.zxid ||
          candidate.leader > current.leader
        )`,
    },
    visibleIn: 'random worlds',
  },
  {
    name: 'sid-before-zxid',
    tempts: 'The sid looks like a priority that picks a preferred leader. But it only breaks ties.',
    caughtBy: 'in the same epoch, the vote with the longer log wins',
    edits: [
      [
        BY_ZXID,
        'if (candidate.leader !== current.leader) return candidate.leader > current.leader',
      ],
    ],
  },
  {
    name: 'equal-is-better',
    tempts:
      '"At least as good" sounds harmless. ' +
      'Each equal vote is then adopted and sent to everybody again, for ever.',
    caughtBy: 'if two votes are equal, neither is better',
    edits: [[BY_SID, 'return candidate.leader >= current.leader']],
    visibleIn: 'random worlds',
  },
  {
    name: 'smaller-sid',
    tempts:
      'Recipes with sequential znodes choose the smallest number. ' +
      'But the election chooses the largest.',
    caughtBy: 'if two votes have the same epoch and zxid, the higher server number wins',
    edits: [[BY_SID, 'return candidate.leader < current.leader']],
  },
  {
    name: 'weight-forgotten',
    tempts:
      'With majorities every weight is 1, so ignoring the weight makes no visible difference.',
    caughtBy: 'a server with weight 0 never wins',
    edits: [[WEIGHT, '']],
  },
  {
    name: 'no-tie-break',
    tempts:
      'With equal logs, it does not matter which server leads. ' +
      'But without a tie-break, each server keeps its own vote.',
    caughtBy: 'if two votes have the same epoch and zxid, the higher server number wins',
    edits: [[BY_SID, 'return false']],
    visibleIn: 'random worlds',
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'one-expression',
    how:
      'The three comparisons are one expression. ' +
      'Each one matters only if the one before it was a tie.',
    bodies: {
      supersedes: `
        const { peerEpoch, zxid, leader } = candidate
        const later = peerEpoch > current.peerEpoch
        const longer = peerEpoch === current.peerEpoch && zxid > current.zxid
        const larger =
          peerEpoch === current.peerEpoch && zxid === current.zxid && leader > current.leader
        return verifier.weightOf(leader) > 0 && (later || longer || larger)`,
    },
  },
  {
    name: 'first-difference',
    how: 'It turns both votes into lists, and compares them at the first place where they differ.',
    bodies: {
      supersedes: `
        if (verifier.weightOf(candidate.leader) <= 0) return false
        const mine = [candidate.peerEpoch, candidate.zxid, candidate.leader]
        const theirs = [current.peerEpoch, current.zxid, current.leader]
        const at = mine.findIndex((value, i) => value !== theirs[i])
        return at >= 0 && (mine[at] ?? 0n) > (theirs[at] ?? 0n)`,
    },
  },
]

const NEVER_EQUAL = 'The two are not equal at this place.'

export const equivalent = {
  '> → >=': NEVER_EQUAL,
  '> → >= #2': NEVER_EQUAL,
}
