import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const PAIRS = 'for (const [a, b] of combinations(all, all)) {'
const TOTAL =
  "if (a !== b && beats(a, b) === beats(b, a)) return 'two different votes beat each other, " +
  "or neither of them wins'"
const CIRCLE = 'beats(a, b) && beats(b, c) && beats(c, a)'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'a-log-ends-in-its-epoch',
    tempts:
      'It is natural to give each vote a zxid of its own epoch. ' +
      'But then comparing zxids also compares epochs, and the bug stays hidden.',
    caughtBy: 'your test catches a comparison that does not look at the epoch first',
    bodies: {
      proposals: `
        const all: Proposal[] = []
        for (const leader of [1n, 2n, 3n])
          for (const epoch of [1n, 2n])
            for (const counter of [1n, 5n])
              all.push({ leader, peerEpoch: epoch, zxid: makeZxid(epoch, counter) })
        return all`,
    },
  },
  {
    name: 'only-that-the-better-one-wins',
    tempts:
      'The rule says that the better vote wins. ' +
      'It seems obvious that the other vote loses, so the test does not check that.',
    caughtBy:
      'your test catches a comparison that lets a vote win if any one of its fields is higher',
    edits: [
      [TOTAL, "if (a !== b && !beats(a, b) && !beats(b, a)) return 'none supersedes the other'"],
      [CIRCLE, 'false'],
      [
        'if (a.peerEpoch > b.peerEpoch && beats(b, a))',
        'if (a.peerEpoch > b.peerEpoch && !beats(a, b))',
      ],
      ['a.zxid > b.zxid && beats(b, a))', 'a.zxid > b.zxid && !beats(a, b))'],
    ],
  },
  {
    name: 'only-that-not-both-win',
    tempts:
      'Two votes that supersede each other are the obvious danger. ' +
      'But two different votes of which neither wins are just as bad.',
    caughtBy: 'your test catches a comparison that does not break ties',
    edits: [[TOTAL, "if (a !== b && beats(a, b) && beats(b, a)) return 'both supersede'"]],
  },
  {
    name: 'never-asked-about-itself',
    tempts:
      'Comparing two equal votes seems unnecessary. ' +
      'But it is the most frequent case in an election.',
    caughtBy: 'your test catches a comparison that lets a vote beat an identical vote',
    edits: [[CIRCLE, `a !== b && b !== c && c !== a && ${CIRCLE}`]],
  },
  {
    name: 'pairs-are-enough',
    tempts:
      'If each pair has a winner, there seems to be an overall winner. ' +
      'But rock, paper and scissors also have a winner in each pair.',
    caughtBy:
      'your test catches a comparison whose tie-breaking rule is circular (a beats b, b beats c, and c beats a)',
    edits: [[CIRCLE, 'false']],
  },
  {
    name: 'everybody-has-weight',
    tempts: 'Most ensembles use majorities, so weights seem to belong in a different test.',
    caughtBy: 'your test catches a comparison that ignores the weights',
    edits: [
      ["if (order({ ...a, leader: 4n }, b, WEIGHTED)) return 'a server with weight 0 wins'", ''],
    ],
  },
  {
    name: 'the-larger-sid-must-win',
    tempts:
      'ZooKeeper and exercise 03a prefer the larger sid. ' +
      'But any consistent tie-break is correct.',
    caughtBy: 'your test accepts every correct comparison function',
    edits: [
      [
        PAIRS,
        `${PAIRS}\n    if (a.peerEpoch === b.peerEpoch && a.zxid === b.zxid && a.leader > b.leader && !beats(a, b)) return 'the smaller sid wins'`,
      ],
    ],
  },
  {
    name: 'one-example-each',
    tempts: 'One example for each of the three parts of the rule seems to be a complete test.',
    caughtBy:
      'your test catches a comparison whose tie-breaking rule is circular (a beats b, b beats c, and c beats a)',
    bodies: {
      faultIn: `
        const [old, late] = [makeZxid(1n, 5n), makeZxid(2n, 1n)]
        if (
          !order(
            { leader: 1n, peerEpoch: 2n, zxid: late },
            { leader: 2n, peerEpoch: 1n, zxid: old },
            EQUALS,
          )
        )
          return 'an earlier epoch wins'
        if (
          !order(
            { leader: 1n, peerEpoch: 2n, zxid: late },
            { leader: 2n, peerEpoch: 2n, zxid: old },
            EQUALS,
          )
        )
          return 'a shorter log wins'
        const [a, b] = [
          { leader: 1n, peerEpoch: 1n, zxid: old },
          { leader: 2n, peerEpoch: 1n, zxid: old },
        ]
        return order(a, b, EQUALS) === order(b, a, EQUALS) ? 'a tie has no winner' : null`,
    },
  },
  {
    name: 'one-zxid-for-all',
    tempts: 'Epochs decide first, so the test varies only the epochs.',
    caughtBy: 'your test catches a comparison that looks at the server number before the zxid',
    edits: [['[makeZxid(1n, 5n), makeZxid(2n, 1n)]', '[makeZxid(1n, 5n)]']],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'all-orders-of-arrival',
    how:
      'It tests the promise directly: any three votes, in any order, ' +
      'must end with the same vote, and no other vote may be better.',
    bodies: {
      faultIn: `
        const all = proposals()
        const history = (a: Proposal, b: Proposal) =>
          Number(a.peerEpoch - b.peerEpoch) || Number(a.zxid - b.zxid)
        const pick = (votes: readonly Proposal[]) =>
          votes.reduce((best, vote) => (order(vote, best, EQUALS) ? vote : best))
        for (const vote of all) {
          if (order(vote, { ...vote }, EQUALS)) return 'it supersedes itself'
          for (const other of all)
            if (order({ ...vote, leader: 4n }, other, WEIGHTED)) return 'weight 0 wins'
        }
        for (const [a, b, c] of combinations(all, all, all)) {
          if (history(pick([a, b]), a) < 0 || history(pick([a, b]), b) < 0)
            return 'the worse history wins'
          const ends = [
            [a, b, c],
            [a, c, b],
            [b, a, c],
            [b, c, a],
            [c, a, b],
            [c, b, a],
          ]
            .map(pick)
            .map(({ leader, peerEpoch, zxid }) => [leader, peerEpoch, zxid].join())
          if (new Set(ends).size > 1) return 'it depends on the order of arrival'
        }
        return null`,
    },
  },
  {
    name: 'sorts-them',
    how:
      'It counts for each vote how many others it beats. ' +
      'In a right order, all these numbers are different.',
    bodies: {
      proposals: `
        const all: Proposal[] = []
        for (const leader of [1n, 2n, 3n]) {
          for (const peerEpoch of [0n, 1n, 3n])
            for (const zxid of [0n, makeZxid(1n, 1n), makeZxid(1n, 7n), makeZxid(3n, 0n)])
              all.push({ leader, peerEpoch, zxid })
        }
        return all`,
      faultIn: `
        const all = proposals()
        const wins = (a: Proposal) => all.filter((b) => order(a, b, EQUALS)).length
        const ranks = all.map(wins)
        if (all.some((a) => order(a, { ...a }, EQUALS))) return 'an equal vote is better'
        if (new Set(ranks).size !== all.length) return 'two votes beat as many'
        const sorted = [...all].sort((a, b) => wins(a) - wins(b))
        for (const [i, vote] of sorted.entries()) {
          const next = sorted[i + 1]
          if (
            next !== undefined &&
            (next.peerEpoch < vote.peerEpoch ||
              (next.peerEpoch === vote.peerEpoch && next.zxid < vote.zxid))
          )
            return 'a worse history is above'
        }
        return all.some((a) => all.some((b) => order({ ...a, leader: 4n }, b, WEIGHTED)))
          ? 'a server without weight wins'
          : null`,
    },
  },
]

const OTHER_VOTES = 'Other votes, on which the same faults show.'

export const equivalent = {
  '2n → 3n #2': OTHER_VOTES,
  '1n → 2n #3': OTHER_VOTES,
  '5n → 6n': OTHER_VOTES,
  '2n → 3n #3': OTHER_VOTES,
  '1n → 2n #4': OTHER_VOTES,
  '4n → 5n': 'Nobody knows server 5, which has weight 0 as well.',
}
