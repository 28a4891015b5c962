import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const ALL =
  'for (const verifier of this.verifiers) if (!verifier.containsQuorum(this.acks)) return ' +
  'false\n    return true'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'any-configuration-will-do',
    tempts:
      '"A quorum has agreed" seems true once one configuration has a quorum. ' +
      'The other may then decide differently (ZOOKEEPER-1699).',
    caughtBy: 'during a change, a decision needs a majority in both configurations',
    edits: [[ALL, 'return this.verifiers.some((verifier) => verifier.containsQuorum(this.acks))']],
  },
  {
    name: 'only-the-newest-counts',
    tempts:
      'The new configuration is where the ensemble is going; the old one seems to be history.',
    caughtBy: 'during a change, a decision needs a majority in both configurations',
    edits: [[ALL, 'return this.verifiers.at(-1)?.containsQuorum(this.acks) ?? true']],
  },
  {
    name: 'only-the-oldest-counts',
    tempts:
      'Until the change is committed the old configuration is the valid one, ' +
      'so it alone seems to decide.',
    caughtBy: 'during a change, a decision needs a majority in both configurations',
    edits: [[ALL, 'return this.verifiers[0]?.containsQuorum(this.acks) ?? true']],
  },
  {
    name: 'majority-of-the-union',
    tempts: 'Five servers are involved, so three of them are a majority.',
    caughtBy: 'during a change, a decision needs a majority in both configurations',
    edits: [
      [
        ALL,
        'const all = new Set(this.verifiers.flatMap((verifier) => [...verifier.votingMembers]))\n    return 2 * this.acks.size > all.size',
      ],
    ],
  },
  {
    name: 'must-vote-in-both',
    tempts: 'A decision needs both configurations, so it seems that a server needs a vote in both.',
    caughtBy:
      'if a server has a vote in at least one configuration, ack counts it and returns true',
    edits: [
      [
        '!this.verifiers.some((verifier) => verifier.votingMembers.has(sid))',
        '!this.verifiers.every((verifier) => verifier.votingMembers.has(sid))',
      ],
    ],
  },
  {
    name: 'strangers-are-remembered',
    tempts:
      'containsQuorum ignores servers without a vote, so the decision stays right. ' +
      'But other code reads the set (ZOOKEEPER-2959).',
    caughtBy: 'if a server has no vote in any configuration, ack ignores it and returns false',
    bodies: {
      'SyncedLearnerTracker.ack':
        'this.acks.add(sid)\nreturn this.verifiers.some((verifier) => ' +
        'verifier.votingMembers.has(sid))',
    },
  },
  {
    name: 'twice-is-refused',
    tempts:
      'The result seems to mean "was new", as it does when you add to a set in other languages.',
    caughtBy:
      'if a server agrees more than once, ack returns true each time, but counts the server only once',
    edits: [
      [
        'this.acks.add(sid)\n    return true',
        'const isNew = !this.acks.has(sid)\n    this.acks.add(sid)\n    return isNew',
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'every-and-some',
    how:
      'It uses `some` to find out whether a server counts, ' +
      'and `every` to find out whether all configurations have a quorum.',
    bodies: {
      'SyncedLearnerTracker.ack':
        'const votes = this.verifiers.some(({ votingMembers }) => votingMembers.has(sid))\n' +
        'if (votes) this.acks.add(sid)\nreturn votes',
      'SyncedLearnerTracker.hasAllQuorums':
        'return this.verifiers.every((verifier) => verifier.containsQuorum(this.acks))',
    },
  },
  {
    name: 'loops',
    how:
      'It uses plain loops. The second one counts the configurations that do ' +
      'not have a quorum yet.',
    bodies: {
      'SyncedLearnerTracker.ack': `
        for (const { votingMembers } of this.verifiers) {
          if (!votingMembers.has(sid)) continue
          this.acks.add(sid)
          return true
        }
        return false`,
      'SyncedLearnerTracker.hasAllQuorums': `
        let missing = this.verifiers.length
        for (const verifier of this.verifiers) if (verifier.containsQuorum(this.acks)) missing--
        return missing === 0`,
    },
  },
]
