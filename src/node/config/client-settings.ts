/** The settings about clients: from the keys of zoo.cfg and from properties. */
import { type ClientSettings, DEFAULT_CLIENT_SETTINGS as USUAL } from '../../peer/index.ts'
import { userName } from '../admin/user-name.ts'
import type { ConfigErrors } from './errors.ts'
import { saslUsers } from './jaas.ts'
import type { StaticKeys } from './schema.ts'
import { numberProperty, type SystemProperties } from './system-properties.ts'
import { connectionThrottle, requestThrottle } from './throttle-settings.ts'

/** What depends on where the server speaks TLS. */
type TlsKey = 'secureClientPort' | 'secureClientPortAddress' | 'x509Enabled'
type Warn = (message: string) => void

/** Names without `zookeeper.` can be set in JVMFLAGS only, as in Java. */
export function clientSettings(
  keys: StaticKeys,
  properties: SystemProperties,
  faults: ConfigErrors,
  warn: Warn,
): Omit<ClientSettings, TlsKey> {
  const number = (name: string, fallback: number) =>
    numberProperty(properties, name, fallback, warn)
  const providers = providerClasses(properties, warn)
  const saslEnabled = providers.includes('SASLAuthenticationProvider')
  const users = saslUsers(properties, faults, warn)
  const readOnlyModeEnabled = isTrue(properties.get('readonlymode.enabled'))
  if (readOnlyModeEnabled && !keys.localSessionsEnabled)
    warn(
      'readonlymode.enabled=true also needs localSessionsEnabled=true: without it, a server without a quorum refuses all new sessions',
    )
  const enforced = enforcedAuthSchemes(properties, saslEnabled, faults)
  if (users === null && enforced.length === 1 && enforced[0] === 'sasl')
    warn(
      'the server will refuse all clients: they have to use SASL, but java.security.auth.login.config does not name any users',
    )
  return {
    maxCnxns: Math.max(0, number('zookeeper.maxCnxns', USUAL.maxCnxns)),
    globalOutstandingLimit: number(
      'zookeeper.globalOutstandingLimit',
      USUAL.globalOutstandingLimit,
    ),
    largeRequestThreshold: number('zookeeper.largeRequestThreshold', USUAL.largeRequestThreshold),
    largeRequestMaxBytes: number('zookeeper.largeRequestMaxBytes', USUAL.largeRequestMaxBytes),
    enforceQuota: isTrue(properties.get('zookeeper.enforceQuota')),
    containerCheckInterval: Math.max(
      1,
      number('znode.container.checkIntervalMs', USUAL.containerCheckInterval),
    ),
    containerMaxPerMinute: Math.max(
      1,
      number('znode.container.maxPerMinute', USUAL.containerMaxPerMinute),
    ),
    containerMaxNeverUsedInterval: Math.max(
      0,
      number('znode.container.maxNeverUsedIntervalMs', USUAL.containerMaxNeverUsedInterval),
    ),
    skipACL: properties.get('zookeeper.skipACL') === 'yes',
    digestEnabled: isTrue(
      properties.get('zookeeper.DigestAuthenticationProvider.enabled') ?? 'true',
    ),
    x509SuperUser: properties.get('zookeeper.X509AuthenticationProvider.superUser') ?? null,
    digestAlgorithm: digestAlgorithm(properties, faults),
    superDigest: properties.get('zookeeper.DigestAuthenticationProvider.superDigest') ?? null,
    saslEnabled,
    saslUsers: users,
    saslSuperUsers: valuesOf(properties, /^zookeeper\.superUser(\.|$)/),
    allowSaslFailedClients: isTrue(properties.get('zookeeper.allowSaslFailedClients')),
    anySaslUser: properties.get('zookeeper.letAnySaslUserDoX') ?? null,
    ensembleNames: providers.includes('EnsembleAuthenticationProvider')
      ? listed(properties.get('zookeeper.ensembleAuthName'))
      : null,
    enforcedAuthSchemes: enforced,
    localSessionsEnabled: keys.localSessionsEnabled,
    localSessionsUpgradingEnabled: keys.localSessionsUpgradingEnabled,
    readOnlyModeEnabled,
    connectionThrottle: connectionThrottle(properties, warn),
    requestThrottle: requestThrottle(properties, warn),
    eagerAclCheck: isTrue(properties.get('zookeeper.enableEagerACLCheck')),
    cachedChildLists: Math.max(
      0,
      number('zookeeper.maxGetChildrenResponseCacheSize', USUAL.cachedChildLists),
    ),
    leaderServes: properties.get('zookeeper.leaderServes') !== 'no',
    auditUser: isTrue(properties.get('zookeeper.audit.enable')) ? userName() : null,
  }
}

/** Java takes whatever its libraries have; the names of SHA-1 and SHA-256 mean the same here. */
function digestAlgorithm(
  properties: SystemProperties,
  faults: ConfigErrors,
): ClientSettings['digestAlgorithm'] {
  const name = properties.get('zookeeper.DigestAuthenticationProvider.digestAlg') ?? 'SHA1'
  if (/^SHA-?1?$/i.test(name)) return 'SHA1'
  if (!/^SHA-256$/i.test(name))
    faults.add(
      'DigestAuthenticationProvider.digestAlg',
      `${name} is not known to this server: choose SHA1 or SHA-256`,
    )
  return 'SHA-256'
}

/** The classes that `authProvider.<x>` names, without their packages. Source: `ProviderRegistry.initialize`. */
function providerClasses(properties: SystemProperties, warn: Warn): readonly string[] {
  const names = valuesOf(properties, /^zookeeper\.authProvider\./)
  const known =
    /^org\.apache\.zookeeper\.server\.auth\.(SASL|X509|Digest|IP|Ensemble)AuthenticationProvider$/
  for (const name of names)
    if (!known.test(name))
      warn(`authProvider: this server does not know ${name}: clients cannot use its scheme`)
  return names.map((name) => name.slice(name.lastIndexOf('.') + 1))
}

function valuesOf(properties: SystemProperties, name: RegExp): readonly string[] {
  return [...properties].filter(([key]) => name.test(key)).map(([, value]) => value)
}

/** Source: `AuthenticationHelper.initConfigurations`. */
function enforcedAuthSchemes(
  properties: SystemProperties,
  saslEnabled: boolean,
  faults: ConfigErrors,
): readonly string[] {
  const schemes = demandedSchemes(properties, faults)
  if (schemes.includes('sasl') && !saslEnabled)
    faults.add(
      'sessionRequireClientSASLAuth',
      'clients have to use SASL, but the server does not offer it: add authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    )
  return schemes
}

function demandedSchemes(properties: SystemProperties, faults: ConfigErrors): readonly string[] {
  if (isTrue(properties.get('zookeeper.sessionRequireClientSASLAuth'))) return ['sasl']
  if (!isTrue(properties.get('zookeeper.enforce.auth.enabled'))) return []
  const schemes = listed(properties.get('zookeeper.enforce.auth.schemes'))
  if (schemes.length === 0)
    faults.add(
      'enforce.auth.enabled',
      'true, but enforce.auth.schemes names no scheme: add enforce.auth.schemes=digest, for example',
    )
  const unknown = schemes.filter((scheme) => !SCHEMES.includes(scheme))
  if (unknown.length > 0) {
    const known = `choose from ${SCHEMES.join(', ')}`
    faults.add(
      'enforce.auth.schemes',
      `${unknown.join(', ')}: there is no such authentication scheme, so the server would refuse all clients: ${known}`,
    )
  }
  return schemes
}

/** What stands between commas. */
function listed(text = ''): readonly string[] {
  return text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
}

const SCHEMES: readonly string[] = ['digest', 'ip', 'sasl', 'x509']

function isTrue(text: string | undefined): boolean {
  return text?.toLowerCase() === 'true'
}
