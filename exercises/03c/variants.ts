import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const OWN = 'return checker.mayLead && checker.logicalclock === electionEpoch'
const OTHER = "return votes.get(leader)?.state === 'LEADING'"

export const wrong: readonly WrongSolution[] = [
  {
    name: 'a-quorum-is-enough',
    tempts:
      'A quorum decides everything else, so its report seems enough. ' +
      'But the leader may be dead (ZOOKEEPER-569).',
    caughtBy: 'reports from followers are not enough to prove that another server is the leader',
    edits: [[OTHER, 'return votes.size > 0']],
  },
  {
    name: 'has-been-heard-of',
    tempts: 'Any vote from the leader seems to prove that it is alive. But it may not be leading.',
    caughtBy: 'a server is not accepted as the leader if it reports a role other than LEADING',
    edits: [[OTHER, 'return votes.has(leader)']],
  },
  {
    name: 'not-looking-is-leading',
    tempts:
      'A server that a quorum names, and that is not LOOKING, seems to be leading. ' +
      'But it may follow another server by now.',
    caughtBy: 'a server is not accepted as the leader if it reports a role other than LEADING',
    edits: [
      [
        OTHER,
        "const state = votes.get(leader)?.state\n  return state !== undefined && state !== 'LOOKING'",
      ],
    ],
  },
  {
    name: 'somebody-leads',
    tempts:
      'One of the votes says LEADING, so it seems to come from the leader that the quorum ' +
      'names. But it may come from another server.',
    caughtBy: 'the LEADING vote must come from the proposed leader, not from some other server',
    edits: [[OTHER, "return [...votes.values()].some(({ state }) => state === 'LEADING')"]],
  },
  {
    name: 'leads-by-hearsay',
    tempts:
      'A server that a quorum names as leader seems to be the leader. ' +
      'But the quorum may refer to the time before its restart (ZOOKEEPER-975).',
    caughtBy: 'this server does not lead if it was elected in a round other than its current one',
    edits: [[OWN, 'return checker.mayLead']],
  },
  {
    name: 'any-earlier-round',
    tempts:
      'An election of an earlier round seems even more settled than one of the current round.',
    caughtBy: 'this server does not lead if it was elected in a round other than its current one',
    edits: [[OWN, 'return checker.mayLead && checker.logicalclock >= electionEpoch']],
  },
  {
    name: 'may-lead-forgotten',
    tempts:
      'Java has no such condition. ' +
      'But then a server with a wiped disk can become leader if its round happens to match.',
    caughtBy: 'if a server is not allowed to lead, it never accepts itself as the leader',
    edits: [[OWN, 'return checker.logicalclock === electionEpoch']],
  },
  {
    name: 'own-round-for-everybody',
    tempts:
      'It is simpler to check the round for every leader. ' +
      'But a new server is always in a different round, and never joins (ZOOKEEPER-1514).',
    caughtBy: 'another server is accepted as the leader if it reports that it is LEADING',
    edits: [
      [
        OTHER,
        "return checker.logicalclock === electionEpoch && votes.get(leader)?.state === 'LEADING'",
      ],
    ],
    visibleIn: 'random worlds',
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'one-conditional',
    how: 'It handles both cases in one expression.',
    bodies: {
      leaderCheck:
        'const { myid, mayLead, logicalclock } = checker\nreturn leader !== myid ? ' +
        "votes.get(leader)?.state === 'LEADING' : mayLead && electionEpoch === logicalclock",
    },
  },
  {
    name: 'searches',
    how: 'It searches for a vote that the leader itself has sent.',
    bodies: {
      leaderCheck: `
        const self = checker.myid === leader
        if (self && !checker.mayLead) return false
        if (self) return checker.logicalclock - electionEpoch === 0n
        for (const [sid, { state }] of votes) if (sid === leader) return state === 'LEADING'
        return false`,
    },
  },
]
