import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const OWN = 'if (votingMembers.has(sid) && sids.has(sid)) weight += weightOf(sid)'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'majority-of-all-weight',
    tempts:
      'Adding up all weights is simpler, and with equal groups it often gives the same answer.',
    caughtBy:
      'a set of servers is not a quorum if it wins fewer than two of the three data centres',
    bodies: {
      'hierarchical.containsQuorum': `
        let all = 0
        let agreed = 0
        for (const sid of votingMembers) {
          all += weightOf(sid)
          if (sids.has(sid)) agreed += weightOf(sid)
        }
        return 2 * agreed > all`,
    },
  },
  {
    name: 'half-wins-a-group',
    tempts: 'In a group of three, half rounded up is the same as more than half.',
    caughtBy: 'exactly half is not enough, either to win a group or to form a quorum',
    edits: [['if (weight > half) won++', 'if (weight >= half && weight > 0) won++']],
  },
  {
    name: 'half-of-the-groups',
    tempts:
      'With two data centres, it seems that one should carry on without the other. ' +
      'But then both could carry on separately.',
    caughtBy: 'exactly half is not enough, either to win a group or to form a quorum',
    edits: [['return won > halfOfGroups', 'return won >= halfOfGroups && won > 0']],
  },
  {
    name: 'heads-instead-of-weights',
    tempts: 'Every weight is 1 unless the configuration says otherwise.',
    caughtBy: 'a group is won by weight, not by the number of servers',
    edits: [[OWN, 'if (votingMembers.has(sid) && sids.has(sid)) weight++']],
  },
  {
    name: 'observers-vote',
    tempts: 'Every server in a group seems to be a voter, but a group may also list observers.',
    caughtBy: 'a server without a vote does not help to win a group',
    edits: [[OWN, 'if (sids.has(sid)) weight += weightOf(sid)']],
  },
  {
    name: 'empty-groups-count',
    tempts: '`groups` holds all the groups, and `counted` looks like much the same list.',
    caughtBy: 'a group whose total weight is 0 does not count',
    edits: [['return won > halfOfGroups', 'return won > Math.floor(groups.size / 2)']],
  },
  {
    name: 'all-groups-have-to-agree',
    tempts:
      '"Every data centre must have it" sounds like the safest way. ' +
      'But it stops as soon as one data centre fails.',
    caughtBy: 'two servers from one data centre and two from another are a quorum',
    edits: [['return won > halfOfGroups', 'return won === counted.length']],
  },
  {
    name: 'one-of-each-group',
    tempts:
      'One copy in most of the data centres sounds safe, ' +
      'so one server seems enough to win a group.',
    caughtBy:
      'a set of servers is not a quorum if it wins fewer than two of the three data centres',
    edits: [['if (weight > half) won++', 'if (weight > 0) won++']],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'filters-and-sums',
    how: 'It filters the groups that are won, and counts them.',
    bodies: {
      'hierarchical.containsQuorum': `
        const votes = (members: readonly Sid[]) =>
          members
            .filter((sid) => sids.has(sid) && votingMembers.has(sid))
            .reduce((sum, sid) => sum + weightOf(sid), 0)
        return counted.filter(({ members, half }) => votes(members) > half).length > halfOfGroups`,
    },
  },
  {
    name: 'score-board',
    how:
      'It keeps a score: plus one for each group that is won, ' +
      'minus one for each group that is not.',
    bodies: {
      'hierarchical.containsQuorum': `
        let score = 0
        for (const { members } of counted) {
          let balance = 0
          for (const sid of members)
            balance += sids.has(sid) && votingMembers.has(sid) ? weightOf(sid) : -weightOf(sid)
          score += balance > 0 ? 1 : -1
        }
        return score > 0`,
    },
  },
]
