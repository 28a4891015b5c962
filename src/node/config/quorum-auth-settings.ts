/** `quorum.auth.*`: whether servers log in to each other. */
import type { PeerSettings } from '../../peer/index.ts'
import type { QuorumAuth } from '../security/quorum-auth.ts'
import type { ConfigErrors } from './errors.ts'
import { quorumLogins } from './jaas.ts'
import type { Settings } from './known-settings.ts'
import type { SystemProperties } from './system-properties.ts'

/**
 * Null if servers do not log in, or if this server is standalone. Source: `QuorumPeer.initialize`.
 */
export function quorumAuthSettings(
  settings: Settings,
  peer: PeerSettings,
  properties: SystemProperties,
  errors: ConfigErrors,
): QuorumAuth | null {
  if (!settings['quorum.auth.enableSasl'] || peer.ensemble === null) return null
  const server = settings['quorum.auth.server.saslLoginContext']
  const learner = settings['quorum.auth.learner.saslLoginContext']
  const { users, username, password } = quorumLogins(properties, { server, learner }, errors)
  return {
    users,
    isRequired: settings['quorum.auth.serverRequireSasl'],
    login: settings['quorum.auth.learnerRequireSasl'] ? { username, password } : null,
    timeout: peer.timings?.quorumCnxnTimeout ?? peer.tickTime * peer.syncLimit,
  }
}
