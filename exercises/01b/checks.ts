import { hierarchical } from '../../src/quorum/hierarchical.ts'
import type { QuorumVerifier } from '../../src/quorum/verifier.ts'
import { same, showBoolean, subsets, WrongAnswer } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

type Groups = ReadonlyMap<bigint, readonly bigint[]>
type Weights = ReadonlyMap<bigint, number>

const CENTRES = groups([1, 2, 3], [4, 5, 6], [7, 8, 9])
const EQUAL: Weights = new Map()

export const checks: Checks = {
  'two servers from one data centre and two from another are a quorum'() {
    decides(
      CENTRES,
      EQUAL,
      [1, 2, 4, 5],
      true,
      'this set has a majority in the first two data centres, ' +
        'and two data centres out of three are enough',
    )
    decides(
      CENTRES,
      EQUAL,
      [2, 3, 7, 9],
      true,
      'this set wins the first and third data centres, and any two data centres are enough',
    )
  },

  'a set of servers is not a quorum if it wins fewer than two of the three data centres'() {
    decides(
      CENTRES,
      EQUAL,
      [1, 2, 3],
      false,
      'these servers win only one of the three data centres',
    )
    decides(
      CENTRES,
      EQUAL,
      [1, 2, 3, 4, 7],
      false,
      'these five servers have a majority in only one data centre, ' +
        'so the remaining four could form a majority in each of the other two',
    )
    decides(
      CENTRES,
      EQUAL,
      [1, 4, 7],
      false,
      'this set has only one of the three servers in each data centre, ' +
        'so it does not win any data centre',
    )
  },

  'exactly half is not enough, either to win a group or to form a quorum'() {
    const four = groups([1, 2, 3, 4], [5, 6, 7, 8])
    decides(
      four,
      EQUAL,
      [1, 2, 5, 6],
      false,
      'only half of the servers in each group agree, ' +
        'and the other half could decide something else',
    )
    decides(
      four,
      EQUAL,
      [1, 2, 3, 4],
      false,
      'this set wins only one of the two groups, and half of the groups is not enough',
    )
    decides(
      four,
      EQUAL,
      [1, 2, 3, 5, 6, 7],
      true,
      'three of the four servers in a group are enough to win it, so this set wins both groups',
    )
  },

  'a group is won by weight, not by the number of servers'() {
    const weights: Weights = new Map([
      [1n, 5],
      [2n, 1],
      [3n, 1],
      [4n, 0],
    ])
    decides(groups([1, 2, 3]), weights, [1], true, 'server 1 has a weight of 5 out of a total of 7')
    decides(
      groups([1, 2, 3]),
      weights,
      [2, 3],
      false,
      'servers 2 and 3 have a combined weight of only 2 out of a total of 7',
    )
    decides(
      groups([1, 2], [3], [4]),
      weights,
      [2, 3],
      false,
      'server 2 has too little weight to win group 1 (only 1 out of 6), ' +
        'so this set wins just one of the two groups that count',
    )
  },

  'a group whose total weight is 0 does not count'() {
    const weights: Weights = new Map([
      [4n, 0],
      [5n, 0],
    ])
    decides(
      groups([1, 2, 3], [4], [5]),
      weights,
      [1, 2],
      true,
      'this set wins group 1, and the other two groups do not count because their weight is 0',
    )
    decides(
      groups([1, 2, 3], [4], [5]),
      weights,
      [1, 4, 5],
      false,
      'servers 4 and 5 have a weight of 0, and server 1 cannot win group 1 alone',
    )
  },

  'a server without a vote does not help to win a group'() {
    const observers = hierarchical(
      groups([1, 2, 3]),
      new Map([
        [1n, 1],
        [2n, 1],
        [3n, 1],
      ]),
      [1n, 2n],
    )
    const given =
      'the only group contains servers 1, 2 and 3; server 3 is an observer; servers 1 and 3 agree'
    const because = 'an observer has no vote, even if the configuration gives it a weight'
    same(observers.containsQuorum(new Set([1n, 3n])), false, { given, because }, formatAnswer)
    decides(
      CENTRES,
      EQUAL,
      [1, 2, 10, 11, 12],
      false,
      'servers 10, 11 and 12 are not in the configuration, so they do not count',
    )
  },

  'any two quorums share a server'() {
    for (const [grouped, weights] of SMALL) {
      const verifier = hierarchical(grouped, weights)
      const quorums = subsets([...verifier.votingMembers]).filter((set) =>
        verifier.containsQuorum(new Set(set)),
      )
      for (const a of quorums) {
        const b = quorums.find((other) => !other.some((sid) => a.includes(sid)))
        if (b === undefined) continue
        throw new WrongAnswer(
          'any two quorums have a server in common',
          `quorums {${a.join(' ')}} and {${b.join(' ')}} have no server in common`,
          {
            given: verifier.describe(),
            because: 'two quorums with no server in common could make two different decisions',
          },
        )
      }
    }
  },

  'all the servers together form a quorum, and a quorum is still a quorum if you add a server'() {
    for (const [grouped, weights] of SMALL) {
      const verifier = hierarchical(grouped, weights)
      const all = [...verifier.votingMembers]
      same(
        verifier.containsQuorum(new Set(all)),
        true,
        { given: `${verifier.describe()}; all the servers agree` },
        formatAnswer,
      )
      for (const set of subsets(all).filter((one) => verifier.containsQuorum(new Set(one))))
        for (const sid of all) grows(verifier, set, sid)
    }
  },
}

const SMALL: readonly (readonly [Groups, Weights])[] = [
  [groups([1, 2, 3]), EQUAL],
  [groups([1, 2], [3, 4], [5, 6]), EQUAL],
  [groups([1, 2, 3], [4, 5]), EQUAL],
  [
    groups([1, 2, 3], [4], [5]),
    new Map([
      [1n, 2],
      [4n, 3],
      [5n, 1],
    ]),
  ],
  [
    groups([1, 2], [3, 4], [5]),
    new Map([
      [1n, 3],
      [3n, 0],
      [5n, 0],
    ]),
  ],
]

function grows(verifier: QuorumVerifier, set: readonly bigint[], sid: bigint): void {
  const given =
    `${verifier.describe()}; the set ${set.join(' ')} is a quorum; ` +
    `then server ${sid} agrees as well`
  same(verifier.containsQuorum(new Set([...set, sid])), true, { given }, formatAnswer)
}

function decides(
  grouped: Groups,
  weights: Weights,
  agreed: readonly number[],
  expected: boolean,
  because: string,
): void {
  const verifier = hierarchical(grouped, weights)
  const rows = [...grouped].map(([gid, members]) => {
    const cells = members.map(
      (sid) =>
        `${agreed.includes(Number(sid)) ? '■' : '·'} ` +
        `${sid}${verifier.weightOf(sid) === 1 ? '' : `×${verifier.weightOf(sid)}`}`,
    )
    return `group ${gid}   ${cells.join('   ')}`
  })
  same(
    verifier.containsQuorum(new Set(agreed.map(BigInt))),
    expected,
    { given: [`■ agrees: ${agreed.join(' ')}`, ...rows], because },
    formatAnswer,
  )
}

const formatAnswer = showBoolean('a quorum', 'no quorum')

function groups(...members: readonly (readonly number[])[]): Groups {
  return new Map(members.map((sids, i) => [BigInt(i + 1), sids.map(BigInt)]))
}
