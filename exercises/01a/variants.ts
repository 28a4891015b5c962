import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const FAST_NO = 'if (sids.size <= half) return false'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'half-is-enough',
    tempts:
      'For three and five servers "at least half, rounded up" gives the right number; ' +
      'four servers are rarely tried.',
    caughtBy: 'a set of exactly half of the servers is not a quorum',
    bodies: {
      'majority.containsQuorum': `
        let count = 0
        for (const sid of sids) if (votingMembers.has(sid)) count++
        return 2 * count >= votingMembers.size`,
    },
    visibleIn: 'own worlds',
  },
  {
    name: 'half-rounded-down-is-enough',
    tempts:
      'Articles say that an ensemble of N survives N/2 + 1 failures; turned around, ' +
      'N/2 servers are enough.',
    caughtBy: 'a set of fewer than half of the servers is not a quorum',
    bodies: {
      'majority.containsQuorum': `
        let count = 0
        for (const sid of sids) if (votingMembers.has(sid)) count++
        return count >= half`,
    },
    visibleIn: 'random worlds',
  },
  {
    name: 'counts-everybody',
    tempts:
      'The size of the set is easy to get, ' +
      'and without observers it equals the number of votes (ZOOKEEPER-769).',
    caughtBy: 'servers without a vote do not count',
    bodies: { 'majority.containsQuorum': 'return sids.size > half' },
  },
  {
    name: 'strangers-shrink-the-ensemble',
    tempts: 'If most of the servers that agree are voters, that looks like a majority.',
    caughtBy: 'a set of fewer than half of the servers is not a quorum',
    bodies: {
      'majority.containsQuorum': `
        let count = 0
        for (const sid of sids) if (votingMembers.has(sid)) count++
        return count > sids.size / 2`,
    },
    visibleIn: 'random worlds',
  },
  {
    name: 'one-more-than-needed',
    tempts: 'It is easy to read N/2 + 1 as the number that must be exceeded.',
    caughtBy: 'a set of more than half of the servers is a quorum',
    edits: [[FAST_NO, 'if (sids.size <= half + 1) return false']],
  },
  {
    name: 'all-have-to-agree',
    tempts:
      'That is how a two-phase commit counts. ' +
      'It is safe, but it stops as soon as one server fails.',
    caughtBy: 'a set of more than half of the servers is a quorum',
    bodies: {
      'majority.containsQuorum':
        'for (const member of votingMembers) if (!sids.has(member)) return false\nreturn true',
    },
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'counts-the-members',
    how:
      'It goes through all voters instead of the servers that agree, ' +
      'and checks whether more than half of them agree.',
    bodies: {
      'majority.containsQuorum':
        'return 2 * [...votingMembers].filter((sid) => sids.has(sid)).length > votingMembers.size',
    },
  },
  {
    name: 'counts-who-is-missing',
    how: 'It counts the voters that have not agreed. They must be fewer than half.',
    bodies: {
      'majority.containsQuorum': `
        let missing = 0
        for (const sid of votingMembers) missing += sids.has(sid) ? 0 : 1
        return missing < votingMembers.size - missing`,
    },
  },
]

const SHORTCUT = 'This is only a shortcut: counting the votes gives the same answer.'

export const equivalent = {
  'sids.size <= half → false': SHORTCUT,
  '<= → <': SHORTCUT,
}
