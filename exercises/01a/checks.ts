import { majority } from '../../src/quorum/majority.ts'
import { same, showBoolean, subsets } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

type Sids = readonly bigint[]

export const checks: Checks = {
  'a set of more than half of the servers is a quorum'() {
    for (const members of ensembles()) {
      for (const agreed of subsets(members).filter((set) => 2 * set.length > members.length)) {
        decides(
          members,
          agreed,
          true,
          'more than half of the servers agree, so the others cannot decide anything on their own',
        )
      }
    }
  },

  'a set of exactly half of the servers is not a quorum'() {
    for (const members of ensembles().filter(({ length }) => length % 2 === 0)) {
      for (const agreed of subsets(members).filter((set) => 2 * set.length === members.length)) {
        decides(
          members,
          agreed,
          false,
          'this is only half of the servers, ' +
            'and the other half could decide something else at the same time',
        )
      }
    }
  },

  'a set of fewer than half of the servers is not a quorum'() {
    for (const members of ensembles()) {
      for (const agreed of subsets(members).filter((set) => 2 * set.length < members.length)) {
        decides(
          members,
          agreed,
          false,
          'the other servers are a majority, and could decide something else on their own',
        )
      }
    }
  },

  'servers without a vote do not count'() {
    const strangers = [7n, 8n, 9n]
    for (const members of ensembles()) {
      for (const voters of subsets(members)) {
        for (const others of subsets(strangers)) {
          decides(
            members,
            [...others, ...voters],
            2 * voters.length > members.length,
            `servers without a vote: ${listed(others)}`,
          )
        }
      }
    }
  },

  'containsQuorum always gives the same answer for the same set, and does not modify the set'() {
    const verifier = majority([1n, 2n, 3n])
    const agreed = new Set([1n, 2n, 7n])
    const answers = [1, 2, 3].map(() => verifier.containsQuorum(agreed))
    same(answers, [true, true, true], {
      given:
        'the voters are servers 1, 2 and 3; containsQuorum is called three times with two ' +
        'voters (1 and 2) and an unknown server (7)',
    })
    same([...agreed], [1n, 2n, 7n], {
      given:
        'containsQuorum was called with the set {1, 2, 7}; ' +
        'which servers are in this set after the call?',
    })
  },
}

function decides(members: Sids, agreed: Sids, expected: boolean, because: string): void {
  const seen = majority(members).containsQuorum(new Set(agreed))
  same(
    seen,
    expected,
    {
      given: `servers with a vote: ${listed(members)}; servers that agree: ${listed(agreed)}`,
      because,
    },
    showBoolean('a quorum', 'no quorum'),
  )
}

/** Ensembles of one to six servers. */
function ensembles(): Sids[] {
  return [1, 2, 3, 4, 5, 6].map((size) => Array.from({ length: size }, (_, i) => BigInt(i + 1)))
}

/** Such as "s1, s7". A bare id would read as a count. */
function listed(sids: Sids): string {
  return sids.length === 0 ? 'none' : sids.map((sid) => `s${sid}`).join(', ')
}
