/** The invariants of an election, checked after every step of every server. */
import { ElectionWorld, type WorldOptions } from '../../chapters/support/election-world.ts'
import {
  countVotes,
  type ElectionEvent,
  type ElectionState,
  supersedes,
} from '../../src/election/index.ts'
import { DATA_LOST } from './server.ts'

interface Step {
  readonly before: ElectionState
  readonly event: ElectionEvent
  readonly after: ElectionState
  /** True if the server has joined an ensemble that already had a leader. */
  readonly joined: boolean
}

/** A world that throws as soon as a step violates an invariant. */
export function checkedWorld(options: WorldOptions): ElectionWorld {
  const world = new ElectionWorld(options)
  world.onElectionStep = ({ sid, election }, before, event, effects) => {
    const joined = effects.some(
      (effect) => effect.kind === 'note' && effect.name === 'ensemble-found',
    )
    const step = { before, event, after: election, joined }

    const violation = violationInVoting(step) ?? violationInDeciding(step)
    if (violation !== null)
      throw new Error(`seed ${options.seed}, at ${world.now} ms: s${sid} ${violation}`)
  }
  return world
}

function violationInVoting({ before, event, after, joined }: Step): string | null {
  // Within a round, a vote only gets better.
  const isSameRound = event.kind !== 'lookForLeader' && before.round === after.round
  if (isSameRound && supersedes(before.proposal, after.proposal, after.configuration.verifier))
    return `changed to a worse vote within round ${after.round}`

  // Rounds only go up, except that a server takes the round of the ensemble that it joins.
  if (after.round < before.round && !joined) return 'went back to an earlier round'
  return null
}

function violationInDeciding({ before, after, joined }: Step): string | null {
  const { myid, role, currentVote: vote, votes, settledVotes } = after
  const { verifier } = after.configuration
  const hasDecided = before.role === 'LOOKING' && role !== 'LOOKING'
  if (!hasDecided || vote === null) return null

  // A server that finishes a round has seen a quorum of equal votes.
  if (!joined && !countVotes(votes, { ...vote, state: 'LOOKING' }, [verifier]).hasAllQuorums())
    return 'decided without a quorum'

  // A server that joins an ensemble has a vote from the leader itself.
  const isConfirmed = [votes, settledVotes].some(
    (received) => received.get(vote.leader)?.state === 'LEADING',
  )
  if (joined && vote.leader !== myid && !isConfirmed)
    return `follows s${vote.leader}, which has not said that it leads`

  if (role === 'LEADING' && verifier.weightOf(myid) === 0) return 'leads with weight 0'
  if (role === 'LEADING' && after.initial.zxid === DATA_LOST) return 'leads without data'
  return null
}
