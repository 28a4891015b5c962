/** The members of an ensemble, their addresses, and the rule for its quorums. */
import { ascending, type Sid } from '../kernel/index.ts'
import { hierarchical } from './hierarchical.ts'
import { majority } from './majority.ts'
import type { QuorumVerifier } from './verifier.ts'

/** Whether a server votes, or only follows. Source: `QuorumPeer.LearnerType`. */
export type LearnerType = 'participant' | 'observer'

/** The address on which a server accepts clients. */
export interface ClientAddress {
  readonly host: string
  readonly port: number
}

/** One address of a server, with the ports that other servers connect to. */
export interface QuorumAddress {
  readonly host: string
  readonly quorumPort: number
  readonly electionPort: number
}

/** One member. Source: `QuorumPeer.QuorumServer`. */
export interface QuorumServer {
  readonly id: Sid
  /** At least one. */
  readonly addresses: readonly QuorumAddress[]
  readonly type: LearnerType
  /** Null when it is known only from that server's own `clientPort`. */
  readonly clientAddress: ClientAddress | null
  /** The same for clients that use TLS. */
  readonly secureClientAddress: ClientAddress | null
}

/** A configuration of the ensemble, immutable. */
export interface EnsembleConfiguration {
  /** 0 for a static one; otherwise the zxid of the reconfiguration that made it. */
  readonly version: bigint
  /** All members, observers too, by ascending sid. */
  readonly servers: ReadonlyMap<Sid, QuorumServer>
  /** The groups of hierarchical quorums, null for majorities. */
  readonly groups: ReadonlyMap<bigint, readonly Sid[]> | null
  /** Only the explicitly configured weights. {@link QuorumVerifier.weightOf} knows the defaults. */
  readonly weights: ReadonlyMap<Sid, number>
  /** The quorum rule for these servers, groups and weights. */
  readonly verifier: QuorumVerifier
}

/** A configuration that cannot be used; the message says which line or key is wrong and why. */
export class ConfigurationError extends Error {
  override name = 'ConfigurationError'
}

/** Groups or weights make the quorums hierarchical. */
export interface ConfigurationOptions {
  readonly version?: bigint
  readonly groups?: ReadonlyMap<bigint, readonly Sid[]>
  readonly weights?: ReadonlyMap<Sid, number>
}

/**
 * Builds a configuration. Its quorums are hierarchical if there is a group or a weight, and
 * majorities otherwise. Throws {@link ConfigurationError} if it is invalid. Source:
 * `QuorumPeerConfig.parseDynamicConfig`.
 */
export function configurationOf(
  servers: Iterable<QuorumServer>,
  options: ConfigurationOptions = {},
): EnsembleConfiguration {
  const {
    version = 0n,
    groups = new Map<bigint, readonly Sid[]>(),
    weights = new Map<Sid, number>(),
  } = options

  const members = new Map(
    [...servers].sort((a, b) => ascending(a.id, b.id)).map((server) => [server.id, server]),
  )
  const voters = [...members.values()]
    .filter(({ type }) => type === 'participant')
    .map(({ id }) => id)
  if (voters.length === 0)
    throw new ConfigurationError('no server is a participant: there is nobody to elect a leader')

  const isHierarchical = groups.size > 0 || weights.size > 0
  if (isHierarchical) checkGroups(groups, voters)
  return {
    version,
    servers: members,
    groups: isHierarchical ? groups : null,
    weights,
    verifier: isHierarchical ? hierarchical(groups, weights, voters) : majority(voters),
  }
}

/**
 * Whether two configurations mean the same, whatever their versions: the same servers with the same
 * addresses and types, and the same groups and weights. Source: `QuorumMaj.equals`,
 * `QuorumHierarchical.equals` (which skip the comparison when the versions are equal).
 */
export function sameMembers(a: EnsembleConfiguration, b: EnsembleConfiguration): boolean {
  return fingerprint(a) === fingerprint(b)
}

/**
 * Whether two configurations have the same voters, observers, groups and weights, ignoring
 * addresses. If so, they have the same quorums.
 */
export function sameElectorate(a: EnsembleConfiguration, b: EnsembleConfiguration): boolean {
  return JSON.stringify(electorateOf(a)) === JSON.stringify(electorateOf(b))
}

/** Orders addresses by host only, as Java does when it prints them. */
export function compareHosts(a: QuorumAddress, b: QuorumAddress): number {
  return ascending(a.host, b.host)
}

function checkGroups(groups: ReadonlyMap<bigint, readonly Sid[]>, voters: readonly Sid[]): void {
  const groupOf = new Map<Sid, bigint>()
  for (const [gid, members] of groups) {
    for (const sid of members) {
      const other = groupOf.get(sid)
      if (other !== undefined)
        throw new ConfigurationError(`group.${gid}: server ${sid} is in group ${other} already`)
      groupOf.set(sid, gid)
    }
  }
  const outside = voters.find((sid) => !groupOf.has(sid))
  if (outside !== undefined) {
    throw new ConfigurationError(
      `server.${outside}: with groups or weights every participant must be in a group`,
    )
  }
}

function fingerprint(configuration: EnsembleConfiguration): string {
  const places = [...configuration.servers.values()].map((server) => [
    [...server.addresses]
      .map(({ host, quorumPort, electionPort }) => `${host} ${quorumPort} ${electionPort}`)
      .sort(ascending),
    server.clientAddress && [server.clientAddress.host, server.clientAddress.port],
    server.secureClientAddress && [
      server.secureClientAddress.host,
      server.secureClientAddress.port,
    ],
  ])
  return JSON.stringify([electorateOf(configuration), places])
}

function electorateOf({ servers, groups, verifier }: EnsembleConfiguration): unknown {
  const members = [...servers.values()].map(({ id, type }) => [
    String(id),
    type,
    verifier.weightOf(id),
  ])
  const teams = [...(groups ?? [])]
    .sort(([a], [b]) => ascending(a, b))
    .map(([gid, sids]) => [String(gid), [...sids].sort(ascending).map(String)])
  return [verifier.kind, members, teams]
}
