import { type Ballot, formatBallot } from '../../src/paxos/ballot.ts'
import type { Proposal } from '../../src/paxos/events.ts'
import { highestAccepted } from '../../src/paxos/highest-accepted.ts'
import { combinations, permutations, same, subsets } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

const ACCEPTORS = [1, 2, 3]

export const checks: Checks = {
  'a proposer may propose its own value if no acceptor has accepted anything'() {
    finds([], null, 'there are no reports')
    finds([null], null, 'no acceptor has accepted anything')
    finds([null, null, null], null, 'no acceptor has accepted anything')
  },

  'if even one acceptor reports a value, the proposer must not choose its own'() {
    for (const reports of permutations([null, null, proposal(1, 1n, 'Ada')])) {
      finds(
        reports,
        'Ada under 1.1',
        'Ada may have been chosen: if there are five acceptors, ' +
          'the other two may also have accepted Ada',
      )
    }
  },

  'the report with the highest ballot wins, even if another value is reported more often'() {
    for (const reports of permutations([
      proposal(1, 1n, 'Ada'),
      proposal(1, 1n, 'Ada'),
      proposal(2, 1n, 'Ben'),
    ])) {
      finds(
        reports,
        'Ben under 2.1',
        'if Ada had been chosen, the later proposer would have heard about her from its quorum ' +
          'and could not have proposed Ben',
      )
    }
    for (const reports of permutations([proposal(2, 1n, 'Ben'), proposal(1, 1n, 'Ada'), null]))
      finds(reports, 'Ben under 2.1', '2.1 is the highest ballot')
  },

  'in the same round, the ballot with the higher proposer number wins'() {
    for (const reports of permutations([
      proposal(1, 1n, 'Ada'),
      proposal(1, 3n, 'Cleo'),
      proposal(1, 2n, 'Ben'),
    ])) {
      finds(
        reports,
        'Cleo under 1.3',
        'all three ballots are in round 1, so the proposer number decides: 1.1 < 1.2 < 1.3',
      )
    }
    for (const reports of permutations([proposal(1, 3n, 'Cleo'), proposal(2, 1n, 'Ada')]))
      finds(reports, 'Ada under 2.1', 'the rounds are compared first, and then the proposers')
  },

  'when three proposers compete, a chosen value is never replaced'() {
    for (const schedule of combinations(ATTEMPTS, ATTEMPTS, ATTEMPTS)) play(schedule)
  },
}

/** One proposer's attempt: the acceptors that promise, and those that receive its proposal. */
interface Attempt {
  readonly quorum: readonly number[]
  readonly reached: readonly number[]
}

const ATTEMPTS: readonly Attempt[] = Array.from(
  combinations(
    subsets(ACCEPTORS).filter(({ length }) => length >= 2),
    subsets(ACCEPTORS),
  ),
  ([quorum, reached]) => ({ quorum, reached }),
)

/**
 * Runs three proposers in turn, each with its own value. The first value that a quorum accepts is
 * the decree.
 */
function play(schedule: readonly Attempt[]): void {
  const accepted = new Map<number, Proposal>()
  const lines: string[] = []
  let decree: string | null = null
  for (const [i, { quorum, reached }] of schedule.entries()) {
    const ballot: Ballot = { round: i + 1, proposer: BigInt(i + 1) }
    const reports = quorum.map((one) => accepted.get(one) ?? null)
    const value: string = highestAccepted(reports)?.value ?? (['Ada', 'Ben', 'Cleo'][i] as string)
    lines.push(
      `${i + 1}. acceptors ${quorum.join(' ')} promise ballot ${formatBallot(ballot)} and ` +
        `report ${reports.map(formatReport).join(', ')}; the proposal reaches these acceptors: ` +
        `${reached.join(' ') || 'none'}`,
    )
    if (decree !== null) {
      same(value, decree, {
        given: ['acceptors 1 2 3', ...lines, `what does proposer ${i + 1} propose?`],
        because:
          `a quorum has accepted ${decree} under the same ballot, ` +
          `so ${decree} has been chosen`,
      })
    }
    for (const one of reached) accepted.set(one, { ballot, value })
    if (reached.length >= 2) decree ??= value
  }
}

function proposal(round: number, proposer: bigint, value: string): Proposal {
  return { ballot: { round, proposer }, value }
}

function finds(
  reports: readonly (Proposal | null)[],
  expected: string | null,
  because: string,
): void {
  const given =
    reports.length === 0 ? 'no reports' : [`reports  ${reports.map(formatReport).join(', ')}`]
  const found = highestAccepted(reports)
  const answer = found === null || found === undefined ? found : formatReport(found)
  same<unknown>(answer, expected, { given, because }, (one) =>
    one === null ? 'the proposer may choose its own value' : String(one),
  )
}

function formatReport(report: Proposal | null): string {
  return report === null ? 'nothing' : `${report.value} under ${formatBallot(report.ballot)}`
}
