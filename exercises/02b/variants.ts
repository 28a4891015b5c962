import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const COMPARED = 'compareBallots(report.ballot, highest?.ballot ?? null) > 0'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'what-most-of-them-say',
    tempts:
      'Quorums are majorities, so the value that most of them report seems to be ' +
      'the one that was chosen.',
    caughtBy:
      'the report with the highest ballot wins, even if another value is reported more often',
    bodies: {
      highestAccepted: `
        const all = [...reports].filter((report) => report !== null)
        const votes = (value: string) => all.filter((report) => report.value === value).length
        return (
          all.sort(
            (a, b) => votes(b.value) - votes(a.value) || compareBallots(b.ballot, a.ballot),
          )[0] ?? null
        )`,
    },
  },
  {
    name: 'only-what-a-majority-says',
    tempts:
      'A chosen value needs a majority, so a single report seems too little. ' +
      'But the other acceptors with that value may be down.',
    caughtBy: 'if even one acceptor reports a value, the proposer must not choose its own',
    bodies: {
      highestAccepted: `
        const all = [...reports]
        const candidates = all.filter(
          (one) =>
            one !== null &&
            2 * all.filter((other) => other?.value === one.value).length > all.length,
        )
        return (
          candidates.sort((a, b) => compareBallots(b?.ballot ?? null, a?.ballot ?? null))[0] ??
          null
        )`,
    },
  },
  {
    name: 'one-nothing-is-freedom',
    tempts:
      'If one acceptor has accepted nothing, it seems that nothing was chosen. ' +
      'But a quorum does not need every acceptor.',
    caughtBy: 'if even one acceptor reports a value, the proposer must not choose its own',
    edits: [
      [
        'let highest: Proposal | null = null',
        'let highest: Proposal | null = null\n  if ([...reports].includes(null)) return null',
      ],
    ],
  },
  {
    name: 'the-first-report',
    tempts:
      'Any accepted value seems to be the chosen one, ' +
      'so the first report seems as good as any other.',
    caughtBy:
      'the report with the highest ballot wins, even if another value is reported more often',
    edits: [[COMPARED, 'highest === null']],
  },
  {
    name: 'the-last-report',
    tempts: 'The reply that arrives last seems to be the newest. But it is only the slowest.',
    caughtBy:
      'the report with the highest ballot wins, even if another value is reported more often',
    edits: [[COMPARED, 'true']],
  },
  {
    name: 'the-oldest-proposal',
    tempts: 'First come, first served: the value that was accepted first should win.',
    caughtBy:
      'the report with the highest ballot wins, even if another value is reported more often',
    edits: [[COMPARED, '(highest === null || compareBallots(report.ballot, highest.ballot) < 0)']],
  },
  {
    name: 'by-round-alone',
    tempts:
      'The round looks like the whole ballot number. But two proposers can use the same round.',
    caughtBy: 'in the same round, the ballot with the higher proposer number wins',
    edits: [[COMPARED, 'report.ballot.round > (highest?.ballot.round ?? 0)']],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'sorted',
    how: 'It sorts all reports by their ballots. The last one is the answer.',
    bodies: {
      highestAccepted:
        'return [...reports].sort((a, b) => compareBallots(a?.ballot ?? null, b?.ballot ?? ' +
        'null)).at(-1) ?? null',
    },
  },
  {
    name: 'pairwise',
    how: 'It compares two reports at a time, and keeps the one with the higher ballot.',
    bodies: {
      highestAccepted: `
        const better = (a: Proposal | null, b: Proposal | null): Proposal | null => {
          if (a === null || b === null) return a ?? b
          return compareBallots(a.ballot, b.ballot) < 0 ? b : a
        }
        return [...reports].reduce(better, null)`,
    },
  },
]

export const equivalent = {
  '> → >=': 'Equal ballots carry equal values: a proposer proposes one value under a ballot.',
}
