/** `quorum.auth.*`: whether servers log in to each other. */
import type { PeerSettings } from '../../peer/index.ts'
import type { QuorumAuth } from '../security/quorum-auth.ts'
import type { ConfigErrors } from './errors.ts'
import { quorumLogins } from './jaas.ts'
import type { StaticKeys } from './schema.ts'
import type { SystemProperties } from './system-properties.ts'

/** Null when servers need not log in, or there is no other server. Source: `QuorumPeer.initialize`. */
export function quorumAuthSettings(
  keys: StaticKeys,
  peer: PeerSettings,
  properties: SystemProperties,
  faults: ConfigErrors,
): QuorumAuth | null {
  if (!keys['quorum.auth.enableSasl'] || peer.ensemble === null) return null
  const server = keys['quorum.auth.server.saslLoginContext']
  const learner = keys['quorum.auth.learner.saslLoginContext']
  const { users, username, password } = quorumLogins(properties, { server, learner }, faults)
  return {
    users,
    isRequired: keys['quorum.auth.serverRequireSasl'],
    login: keys['quorum.auth.learnerRequireSasl'] ? { username, password } : null,
    timeout: peer.timings?.quorumCnxnTimeout ?? peer.tickTime * peer.syncLimit,
  }
}
