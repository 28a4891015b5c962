/** Explains a story that cannot finish: it has lost its quorum, or a client its connection. */
import { isKeeperError } from '../../src/client/index.ts'
import { Peer } from '../../src/peer/index.ts'
import type { QuorumVerifier } from '../../src/quorum/index.ts'
import { settingsAsWritten } from '../../src/simulator/ensemble.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { StuckError } from '../../src/simulator/script/waits.ts'
import { awake, names, peersOf, type Server } from './servers.ts'

export interface Quorum {
  /** How many voters it takes. */
  readonly size: number
  readonly voters: readonly Server[]
  /** True if no voter can reach that many, counting itself. */
  readonly isLost: boolean
}

const LOST_CONNECTION =
  'The client has lost its connection, and the script does not handle that error. A write that ' +
  'was in flight may or may not take effect. Chapter 06 shows how to find out before you retry.'

/** The paragraph below the error that has ended a story. Empty if there is nothing to add. */
export function causeOf(error: unknown, sim: Simulator): string {
  const isConnectionLoss = isKeeperError(error, 'CONNECTIONLOSS')
  // A client that finds no server for a whole timeout gives up its session.
  const isExpiry = isKeeperError(error, 'SESSIONEXPIRED')
  if (!isConnectionLoss && !isExpiry && !(error instanceof StuckError)) return ''

  const quorum = quorumOf(sim)
  const sentences: string[] = []
  if (quorum?.isLost) sentences.push(lostQuorum(sim, quorum))
  else if (quorum !== null && isConnectionLoss) sentences.push('A quorum is left.')

  if (isConnectionLoss) sentences.push(LOST_CONNECTION)
  return sentences.join(' ')
}

/** We cannot see what a script's own condition waits for, so this does not say "because". */
function lostQuorum(sim: Simulator, { size, voters }: Quorum): string {
  return (
    'When the story ends, no server can reach a quorum, ' +
    `which is ${size} of the ${voters.length} voters: ${faultsOf(sim, voters)}. ` +
    'A leader needs a quorum, and so does every write (chapter 01).'
  )
}

/**
 * The ensemble's quorum now. Null if a count of voters does not describe it: with a standalone
 * server, with weights, during a reconfiguration, or if the reader has broken the quorum rule.
 */
export function quorumOf(sim: Simulator): Quorum | null {
  const verifier = sharedVerifier(sim)
  if (verifier?.kind !== 'majority') return null

  const voters = sim.servers.filter((server) => verifier.votingMembers.has(sidOf(server)))
  const size = Math.floor(verifier.votingMembers.size / 2) + 1
  const groups = awake(sim)
    .filter((server) => voters.includes(server))
    .map((server) => peersOf(sim, server).filter((peer) => voters.includes(peer)))

  const hasMajority = groups.some((group) => group.length >= size)
  const isAccepted = groups.some((group) => verifier.containsQuorum(new Set(group.map(sidOf))))
  return hasMajority === isAccepted ? { size, voters, isLost: !hasMajority } : null
}

/** Such as "s1 is down, and cut links divide s2 and s3". */
export function faultsOf(sim: Simulator, voters: readonly Server[]): string {
  const down = voters.filter(({ isRunning }) => !isRunning)
  const active = voters.filter((voter) => awake(sim).includes(voter))
  const frozen = voters.filter((voter) => voter.isRunning && !active.includes(voter))
  const isDivided = active.some((one) => active.some((other) => !peersOf(sim, one).includes(other)))

  const faults: string[] = []
  if (down.length > 0) faults.push(`${withVerb(down)} down`)
  if (frozen.length > 0) faults.push(`${withVerb(frozen)} frozen`)
  if (isDivided) faults.push(`cut links divide ${names(active)}`)
  return faults.join(', and ')
}

/** The quorum rule, if the servers agree on one. */
function sharedVerifier(sim: Simulator): QuorumVerifier | undefined {
  // A server that is down may have missed a reconfiguration.
  const running = sim.servers.filter(({ isRunning }) => isRunning)
  const verifiers = (running.length > 0 ? running : sim.servers).flatMap(verifiersOf)

  const rules = new Set(verifiers.map((verifier) => verifier.describe()))
  return rules.size === 1 ? verifiers[0] : undefined
}

/** The rules of a server's active and proposed configuration. A standalone server has neither. */
function verifiersOf({ member }: Server): QuorumVerifier[] {
  const { ensemble, reconfiguration } = settingsAsWritten(member)
  const membership = member.server instanceof Peer ? member.server.membership : null
  const configurations = membership
    ? [membership.configuration, membership.next]
    : [ensemble, reconfiguration?.next]
  return configurations.flatMap((configuration) => configuration?.verifier ?? [])
}

function sidOf({ id }: Server): bigint {
  return BigInt(id)
}

function withVerb(servers: readonly Server[]): string {
  return `${names(servers)} ${servers.length === 1 ? 'is' : 'are'}`
}
