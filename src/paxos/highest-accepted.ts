/** The rule on which the safety of Paxos rests: what a proposer must propose. */
import { compareBallots } from './ballot.ts'
import type { Proposal } from './events.ts'

/**
 * The acceptors of a quorum report what they have accepted (null: nothing). This returns the
 * proposal with the highest ballot. The proposer must propose that proposal's value. It may propose
 * its own value only if all reports are null.
 *
 * The rule does not pick the most frequent value, or the first one reported. If a value was chosen
 * under an earlier ballot, this same rule forced every later proposer to propose that value. So if
 * a value has been chosen, the report with the highest ballot holds it. Source: Lamport, *Paxos
 * Made Simple*, section 2.2, P2c.
 */
export function highestAccepted(reports: Iterable<Proposal | null>): Proposal | null {
  let highest: Proposal | null = null
  for (const report of reports) {
    if (report !== null && compareBallots(report.ballot, highest?.ballot ?? null) > 0)
      highest = report
  }
  return highest
}
