/** The settings for clients: limits, sessions and authentication. */
import type { ClientSettings } from '../../peer/index.ts'
import { userName } from '../admin/user-name.ts'
import type { ConfigErrors, Warn } from './errors.ts'
import { saslUsers } from './jaas.ts'
import type { Settings } from './known-settings.ts'
import type { SystemProperties } from './system-properties.ts'
import { connectionThrottle, requestThrottle } from './throttle-settings.ts'

/** These depend on which ports use TLS. */
type TlsKey = 'secureClientPort' | 'secureClientPortAddress' | 'x509Enabled'

const PACKAGE = 'org.apache.zookeeper.server.auth'
const PROVIDERS = ['SASL', 'X509', 'Digest', 'IP', 'Ensemble'].map(
  (name) => `${PACKAGE}.${name}AuthenticationProvider`,
)
const SCHEMES: readonly string[] = ['digest', 'ip', 'sasl', 'x509']

export function clientSettings(
  settings: Settings,
  properties: SystemProperties,
  errors: ConfigErrors,
  warn: Warn,
): Omit<ClientSettings, TlsKey> {
  const providers = providerClasses(properties, warn)
  const saslEnabled = providers.includes('SASLAuthenticationProvider')
  const users = saslUsers(settings, properties, errors, warn)

  if (settings['readonlymode.enabled'] && !settings.localSessionsEnabled) {
    warn(
      'readonlymode.enabled=true also needs localSessionsEnabled=true: ' +
        'without it, a server without a quorum refuses all new sessions',
    )
  }

  const enforced = enforcedAuthSchemes(settings, errors)
  if (enforced.includes('sasl') && !saslEnabled) {
    errors.add(
      'sessionRequireClientSASLAuth',
      `clients have to use SASL, but the server does not offer it: ` +
        `add authProvider.1=${PACKAGE}.SASLAuthenticationProvider`,
    )
  }
  if (users === null && enforced.length === 1 && enforced[0] === 'sasl') {
    warn(
      'the server will refuse all clients: they have to use SASL, ' +
        'but java.security.auth.login.config does not name any users',
    )
  }

  return {
    maxCnxns: settings.maxCnxns,
    globalOutstandingLimit: settings.globalOutstandingLimit,
    largeRequestThreshold: settings.largeRequestThreshold,
    largeRequestMaxBytes: settings.largeRequestMaxBytes,
    enforceQuota: settings.enforceQuota,
    containerCheckInterval: settings['znode.container.checkIntervalMs'],
    containerMaxPerMinute: settings['znode.container.maxPerMinute'],
    containerMaxNeverUsedInterval: settings['znode.container.maxNeverUsedIntervalMs'],
    skipACL: settings.skipACL,
    digestEnabled: settings['DigestAuthenticationProvider.enabled'],
    x509SuperUser: settings['X509AuthenticationProvider.superUser'] ?? null,
    digestAlgorithm: settings['DigestAuthenticationProvider.digestAlg'],
    superDigest: settings['DigestAuthenticationProvider.superDigest'] ?? null,
    saslEnabled,
    saslUsers: users,
    saslSuperUsers: valuesOf(properties, /^zookeeper\.superUser(\.|$)/),
    allowSaslFailedClients: settings.allowSaslFailedClients,
    anySaslUser: settings.letAnySaslUserDoX ?? null,
    ensembleNames: providers.includes('EnsembleAuthenticationProvider')
      ? (settings.ensembleAuthName ?? [])
      : null,
    enforcedAuthSchemes: enforced,
    localSessionsEnabled: settings.localSessionsEnabled,
    localSessionsUpgradingEnabled: settings.localSessionsUpgradingEnabled,
    readOnlyModeEnabled: settings['readonlymode.enabled'],
    connectionThrottle: connectionThrottle(settings),
    requestThrottle: requestThrottle(settings),
    eagerAclCheck: settings.enableEagerACLCheck,
    cachedChildLists: settings.maxGetChildrenResponseCacheSize,
    leaderServes: settings.leaderServes,
    auditUser: settings['audit.enable'] ? userName() : null,
  }
}

/** The classes in `authProvider.*`, without packages. Source: `ProviderRegistry.initialize`. */
function providerClasses(properties: SystemProperties, warn: Warn): readonly string[] {
  const names = valuesOf(properties, /^zookeeper\.authProvider\./)
  for (const name of names) {
    if (!PROVIDERS.includes(name))
      warn(`authProvider: this server does not know ${name}: clients cannot use its scheme`)
  }
  return names.map((name) => name.slice(name.lastIndexOf('.') + 1))
}

function valuesOf(properties: SystemProperties, name: RegExp): readonly string[] {
  return [...properties].filter(([key]) => name.test(key)).map(([, value]) => value)
}

/** Source: `AuthenticationHelper.initConfigurations`. */
function enforcedAuthSchemes(settings: Settings, errors: ConfigErrors): readonly string[] {
  if (settings.sessionRequireClientSASLAuth) return ['sasl']
  if (!settings['enforce.auth.enabled']) return []

  const schemes = settings['enforce.auth.schemes'] ?? []
  if (schemes.length === 0) {
    errors.add(
      'enforce.auth.enabled',
      'enforce.auth.enabled is true, but enforce.auth.schemes names no scheme: ' +
        'add enforce.auth.schemes=digest, for example',
    )
  }

  const unknown = schemes.filter((scheme) => !SCHEMES.includes(scheme))
  if (unknown.length > 0) {
    errors.add(
      'enforce.auth.schemes',
      `${unknown.join(', ')}: there is no such authentication scheme, ` +
        `so the server would refuse all clients: choose from ${SCHEMES.join(', ')}`,
    )
  }
  return schemes
}
