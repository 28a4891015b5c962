import { listOf } from '../../src/kernel/index.ts'
import { majority } from '../../src/quorum/majority.ts'
import { SyncedLearnerTracker } from '../../src/quorum/tracker.ts'
import { same, showBoolean, subsets } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

const OLD = majority([1n, 2n, 3n])
const NEW = majority([3n, 4n, 5n])
const ONE = 'servers 1, 2 and 3 have a vote'
const CHANGE =
  'the old configuration has servers 1, 2 and 3, and the new one has servers 3, 4 and 5'

export const checks: Checks = {
  'if there is only one configuration, a majority of its servers decides'() {
    for (const agreed of subsets([1n, 2n, 3n])) {
      const tracker = new SyncedLearnerTracker([OLD])
      for (const sid of agreed) tracker.ack(sid)
      same(
        tracker.hasAllQuorums(),
        agreed.length >= 2,
        { given: `${ONE}; ${listed(agreed)}` },
        formatAnswer,
      )
    }
  },

  'during a change, a decision needs a majority in both configurations'() {
    for (const agreed of subsets([1n, 2n, 3n, 4n, 5n])) {
      const tracker = new SyncedLearnerTracker([OLD, NEW])
      for (const sid of agreed) tracker.ack(sid)
      const count = (voters: readonly bigint[]) =>
        voters.filter((sid) => agreed.includes(sid)).length
      const old = count([1n, 2n, 3n])
      const next = count([3n, 4n, 5n])
      const because =
        `each configuration needs 2 of its 3 votes; the old configuration has ${old}, ` +
        `and the new one has ${next}`
      same(
        tracker.hasAllQuorums(),
        old >= 2 && next >= 2,
        { given: `${CHANGE}; ${listed(agreed)}`, because },
        formatAnswer,
      )
    }
  },

  'if a server has a vote in at least one configuration, ack counts it and returns true'() {
    const tracker = new SyncedLearnerTracker([OLD, NEW])
    for (const sid of [1n, 3n, 5n]) {
      same(
        tracker.ack(sid),
        true,
        {
          given: `${CHANGE}; server ${sid} agrees`,
          because: 'this server has a vote in at least one of the two configurations',
        },
        explainAnswer,
      )
    }
    same([...tracker.acks], [1n, 3n, 5n], {
      given: `${CHANGE}; servers 1, 3 and 5 have agreed; which servers are in acks?`,
    })
  },

  'if a server has no vote in any configuration, ack ignores it and returns false'() {
    const tracker = new SyncedLearnerTracker([OLD, NEW])
    for (const sid of [6n, 7n, 0n])
      same(tracker.ack(sid), false, { given: `${CHANGE}; observer ${sid} agrees` }, explainAnswer)
    same([...tracker.acks], [], {
      given: `${CHANGE}; observers 6, 7 and 0 have agreed; which servers are in acks?`,
      because:
        'acks must contain only voters, ' +
        'because operators can see this set and other code counts its members',
    })
  },

  'if a server agrees more than once, ack returns true each time, but counts the server only once'() {
    const tracker = new SyncedLearnerTracker([OLD])
    for (const sid of [1n, 1n, 1n])
      same(tracker.ack(sid), true, { given: `${ONE}; server 1 agrees three times` }, explainAnswer)
    same([...tracker.acks], [1n], {
      given: `${ONE}; server 1 has agreed three times; which servers are in acks?`,
    })
    same(
      tracker.hasAllQuorums(),
      false,
      { given: `${ONE}; server 1 has agreed three times` },
      formatAnswer,
    )
  },
}

function listed(agreed: readonly bigint[]): string {
  if (agreed.length === 0) return 'no server has agreed'
  if (agreed.length === 1) return `server ${agreed[0]} has agreed`
  return `servers ${listOf(agreed)} have agreed`
}

const formatAnswer = showBoolean('decided', 'not decided')
const explainAnswer = showBoolean('counted (true)', 'not counted (false)')
