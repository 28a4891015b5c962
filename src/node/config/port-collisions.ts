/** Finds two ports of one server that cannot both be opened. */
import type { PeerSettings } from '../../peer/index.ts'
import type { QuorumServer } from '../../quorum/index.ts'
import { isWildcard } from '../net/port-listener.ts'
import { plainHost } from './client-addresses.ts'
import type { Warn } from './errors.ts'

/** The parts of a `ServerConfiguration` that open ports. */
interface Configuration {
  readonly peer: PeerSettings
  readonly observerMasterPort: number | null
  readonly admin: { address: string; port: number; isRequired: boolean } | null
  readonly prometheus: { host: string; port: number } | null
}

interface Listener {
  /** The setting, as the warning names it. */
  readonly name: string
  readonly host: string
  /** Null if the port is not opened, and 0 if the system chooses a free one. */
  readonly port: number | null
  /** Set if the port is open only while the server has this role. */
  readonly role?: 'leader' | 'follower'
}

/** @param line the server's own line, if it has one */
export function warnAboutPortCollisions(
  configuration: Configuration,
  line: QuorumServer | undefined,
  warn: Warn,
): void {
  const listeners = [
    ...clientListeners(configuration, line),
    ...ensembleListeners(configuration, line),
    ...httpListeners(configuration),
  ]

  // A server with several addresses can have the same collision at each of them.
  const warnings = new Set<string>()
  for (const [index, a] of listeners.entries()) {
    for (const b of listeners.slice(index + 1)) {
      if (collide(a, b))
        warnings.add(`${a.name} and ${b.name} are both ${a.port}: give each a port of its own`)
    }
  }
  for (const warning of warnings) warn(warning)
}

function collide(a: Listener, b: Listener): boolean {
  if (!a.port || a.port !== b.port || a.name === b.name) return false
  if (a.role && b.role && a.role !== b.role) return false

  // No name is looked up, because a slow name server would delay the start.
  const isSameHost = plainHost(a.host.toLowerCase()) === plainHost(b.host.toLowerCase())
  return isSameHost || isWildcard(a.host) || isWildcard(b.host)
}

function clientListeners({ peer }: Configuration, line: QuorumServer | undefined): Listener[] {
  const plain = line?.clientAddress ? `the client port of server.${line.id}` : 'clientPort'
  const secure = line?.secureClientAddress
    ? `the secure client port of server.${line.id}`
    : 'secureClientPort'

  return [
    { name: plain, host: peer.clientPortAddress, port: peer.clientPort },
    { name: secure, host: peer.secureClientPortAddress, port: peer.secureClientPort },
  ]
}

function ensembleListeners(
  { peer, observerMasterPort }: Configuration,
  line: QuorumServer | undefined,
): Listener[] {
  if (peer.ensemble === null || line === undefined) return []

  const listeners: Listener[] = []
  const key = `server.${line.id}`
  for (const [index, address] of line.addresses.entries()) {
    const { electionPort, quorumPort } = address
    const host = peer.quorumListenOnAllIPs ? '' : address.host
    listeners.push({ name: `the election port of ${key}`, host, port: electionPort })
    listeners.push({ name: `the quorum port of ${key}`, host, port: quorumPort, role: 'leader' })

    // A follower accepts observers at its first address only.
    const port = index === 0 ? observerMasterPort : null
    listeners.push({ name: 'observerMasterPort', host, port, role: 'follower' })
  }

  // An observer neither leads nor follows.
  const isVoter = peer.ensemble.verifier.votingMembers.has(line.id)
  return listeners.filter(({ role }) => isVoter || role === undefined)
}

function httpListeners({ admin, prometheus }: Configuration): Listener[] {
  const listeners: Listener[] = []
  if (admin !== null) {
    const name = admin.isRequired ? 'admin.serverPort' : 'the default admin.serverPort'
    listeners.push({ name, host: admin.address, port: admin.port })
  }
  if (prometheus !== null) {
    const { host, port } = prometheus
    listeners.push({ name: 'metricsProvider.httpPort', host, port })
  }
  return listeners
}
