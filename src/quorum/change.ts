/** The next configuration, made from the present one and the words of an administrator. */
import type { Sid } from '../kernel/index.ts'
import type { EnsembleConfiguration, QuorumServer } from './configuration.ts'
import { ConfigurationError, configurationOf } from './configuration.ts'
import { formatPlace, idOf, parseConfiguration, parseServerLine } from './text.ts'

/** What an administrator asks for: some servers to add or change and some to take out, or else all members anew. */
export interface ConfigurationChange {
  /** Lines such as `server.4=host:2888:3888:participant;2181`, separated by commas. */
  readonly joiningServers: string | null
  /** Server ids, separated by commas. */
  readonly leavingServers: string | null
  /** A whole configuration, its lines separated by commas or line feeds. */
  readonly newMembers: string | null
}

/**
 * The configuration that follows on `current`. Throws {@link ConfigurationError} when the words cannot be read, or when the result
 * makes no sense. Source: `PrepRequestProcessor.pRequest2Txn`, case reconfig.
 */
export function changedConfiguration(
  current: EnsembleConfiguration,
  change: ConfigurationChange,
  version: bigint,
): EnsembleConfiguration {
  const { joiningServers, leavingServers, newMembers } = change
  if (newMembers !== null)
    return { ...parseConfiguration(newMembers.replaceAll(',', '\n')), version }
  if (current.groups !== null)
    throw new ConfigurationError('with groups or weights all members must be named anew')
  const servers = new Map(current.servers)
  for (const sid of wordsOf(leavingServers)) servers.delete(idOf(`server.${sid}`))
  for (const line of wordsOf(joiningServers)) {
    const server = joinerOf(line)
    for (const other of servers.values()) checkPlaces(server, other)
    servers.set(server.id, server)
  }
  return configurationOf(servers.values(), { version })
}

/** What this server is in a configuration: one that is not named in it follows without a vote. Source: `QuorumPeer.updateLearnerType`. */
export function roleIn({ servers }: EnsembleConfiguration, sid: Sid): QuorumServer['type'] {
  return servers.get(sid)?.type ?? 'participant'
}

function wordsOf(text: string | null): string[] {
  return (text ?? '')
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '')
}

function joinerOf(line: string): QuorumServer {
  const [key = '', value, ...more] = line.split('=').map((part) => part.trim())
  if (!key.startsWith('server.') || value === undefined || more.length > 0)
    throw new ConfigurationError(`${line}: expected server.N=…`)
  const server = parseServerLine(key, value)
  if (server.clientAddress === null)
    throw new ConfigurationError(`${line}: a client port is missing: add ;host:port at the end`)
  return server
}

/** Two servers cannot talk to others on one port. Source: `QuorumServer.checkAddressDuplicate`, which looks at fewer ports. */
function checkPlaces(server: QuorumServer, other: QuorumServer): void {
  if (server.id === other.id) return
  const taken = new Set(placesOf(other))
  const shared = placesOf(server).find((place) => taken.has(place))
  if (shared !== undefined)
    throw new ConfigurationError(`server.${server.id}: ${shared} belongs to server ${other.id}`)
}

function placesOf({ addresses }: QuorumServer): string[] {
  return addresses.flatMap(({ host, quorumPort, electionPort }) => [
    formatPlace(host, quorumPort),
    formatPlace(host, electionPort),
  ])
}
