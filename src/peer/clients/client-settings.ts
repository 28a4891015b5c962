/** The settings that concern clients: limits, access, and kinds of session. */

import type { Millis } from '../../kernel/index.ts'
import {
  DEFAULT_CACHED_CHILD_LISTS,
  memoryBudget,
  type RequestRules,
} from '../../pipeline/index.ts'
import { AccessControl, type DigestAlgorithm } from '../../tree/index.ts'
import {
  type ConnectionThrottleSettings,
  NO_CONNECTION_THROTTLE,
  NO_REQUEST_THROTTLE,
  type RequestThrottleSettings,
} from './throttle-settings.ts'

/**
 * The part of a server's settings that concerns its clients; the names are those of `zoo.cfg` and
 * of the system properties.
 */
export interface ClientSettings {
  /** `maxCnxns`: client connections in total; 0 for any number. */
  readonly maxCnxns: number
  /**
   * `globalOutstandingLimit`: above this many requests in flight, a client that has one in flight
   * is paused.
   */
  readonly globalOutstandingLimit: number
  /** `largeRequestThreshold`: requests of more bytes than this count as large; -1 for none. */
  readonly largeRequestThreshold: number
  /**
   * `largeRequestMaxBytes`: the bytes of all large requests in flight. A request beyond it closes
   * its connection.
   */
  readonly largeRequestMaxBytes: number
  /** `enforceQuota`: whether a write beyond a hard quota is refused. */
  readonly enforceQuota: boolean
  /**
   * `znode.container.checkIntervalMs`: how often the leader looks for expired containers and TTL
   * znodes.
   */
  readonly containerCheckInterval: Millis
  /** `znode.container.maxPerMinute`: how many of them are deleted in a minute. */
  readonly containerMaxPerMinute: number
  /**
   * `znode.container.maxNeverUsedIntervalMs`: how long a container may go without ever having had a
   * child; 0 for ever.
   */
  readonly containerMaxNeverUsedInterval: Millis
  /** `skipACL=yes`: ACLs are not checked. */
  readonly skipACL: boolean
  /** `DigestAuthenticationProvider.enabled` */
  readonly digestEnabled: boolean
  /** `DigestAuthenticationProvider.digestAlg` */
  readonly digestAlgorithm: DigestAlgorithm
  /** `DigestAuthenticationProvider.superDigest`: the digest id of the super user, or null. */
  readonly superDigest: string | null
  /** `secureClientPort`: where clients connect over TLS; null when there is no such port. */
  readonly secureClientPort: number | null
  readonly secureClientPortAddress: string
  /** Whether the scheme `x509` exists. It does if clients can connect over TLS. */
  readonly x509Enabled: boolean
  /** `X509AuthenticationProvider.superUser`: the certificate subject of the super user, or null. */
  readonly x509SuperUser: string | null
  /** Whether the scheme `sasl` exists. It does if `authProvider.<n>` names its provider. */
  readonly saslEnabled: boolean
  /**
   * Passwords by user, from the section `Server` of the JAAS file; null when SASL is not set up.
   */
  readonly saslUsers: ReadonlyMap<string, string> | null
  /** `superUser`, `superUser.<name>`: the SASL users that may do everything. */
  readonly saslSuperUsers: readonly string[]
  /** `allowSaslFailedClients`: a client whose SASL login fails stays connected. */
  readonly allowSaslFailedClients: boolean
  /** `letAnySaslUserDoX`: the id in an ACL that means every SASL user; null for none. */
  readonly anySaslUser: string | null
  /**
   * `ensembleAuthName`: the names of this ensemble. Empty accepts any name; null disables the
   * scheme `ensemble`.
   */
  readonly ensembleNames: readonly string[] | null
  /**
   * `enforce.auth.schemes`: a client must authenticate with one of them. Empty if
   * `enforce.auth.enabled` is off.
   */
  readonly enforcedAuthSchemes: readonly string[]
  /** `localSessionsEnabled`: new sessions are known to their own server only. */
  readonly localSessionsEnabled: boolean
  /**
   * `localSessionsUpgradingEnabled`: a local session becomes a global one when it creates an
   * ephemeral.
   */
  readonly localSessionsUpgradingEnabled: boolean
  /** `readonlymode.enabled`: a server without a quorum serves reads to clients that ask for it. */
  readonly readOnlyModeEnabled: boolean
  /** `connection_throttle_*`: the rate at which clients may open or resume sessions. */
  readonly connectionThrottle: ConnectionThrottleSettings
  /** `request_throttle_*`: how many requests are worked on at a time. */
  readonly requestThrottle: RequestThrottleSettings
  /**
   * `enableEagerACLCheck`: a learner checks the ACL itself, and does not forward a forbidden write
   * to the leader.
   */
  readonly eagerAclCheck: boolean
  /**
   * `maxGetChildrenResponseCacheSize`: how many encoded lists of children are cached; 400 by
   * default.
   */
  readonly cachedChildLists?: number
  /** `leaderServes=no`: a server takes no clients while it leads. */
  readonly leaderServes: boolean
  /**
   * `audit.enable`: the user of this process, logged for the server's own actions. Null turns the
   * audit log off.
   */
  readonly auditUser: string | null
  /** The size of the heap in bytes, from which the `MemoryBudget` follows. Unlimited by default. */
  readonly heapLimit?: number
}

/** ZooKeeper's defaults. */
export const DEFAULT_CLIENT_SETTINGS: Required<ClientSettings> = {
  maxCnxns: 0,
  globalOutstandingLimit: 1000,
  largeRequestThreshold: -1,
  largeRequestMaxBytes: 100 << 20,
  enforceQuota: false,
  containerCheckInterval: 60_000,
  containerMaxPerMinute: 10_000,
  containerMaxNeverUsedInterval: 0,
  skipACL: false,
  digestEnabled: true,
  digestAlgorithm: 'SHA1',
  superDigest: null,
  secureClientPort: null,
  secureClientPortAddress: '',
  x509Enabled: false,
  x509SuperUser: null,
  saslEnabled: false,
  saslUsers: null,
  saslSuperUsers: [],
  allowSaslFailedClients: false,
  anySaslUser: null,
  ensembleNames: null,
  enforcedAuthSchemes: [],
  localSessionsEnabled: false,
  localSessionsUpgradingEnabled: false,
  readOnlyModeEnabled: false,
  connectionThrottle: NO_CONNECTION_THROTTLE,
  requestThrottle: NO_REQUEST_THROTTLE,
  eagerAclCheck: false,
  cachedChildLists: DEFAULT_CACHED_CHILD_LISTS,
  leaderServes: true,
  auditUser: null,
  heapLimit: Number.POSITIVE_INFINITY,
}

/** The part of the settings that the pipeline needs. */
export function requestRules(
  settings: ClientSettings & {
    readonly extendedTypesEnabled: boolean
    readonly reconfiguration?: object
  },
): RequestRules {
  const {
    extendedTypesEnabled,
    enforceQuota,
    reconfiguration,
    cachedChildLists = DEFAULT_CACHED_CHILD_LISTS,
  } = settings
  const reconfigEnabled = reconfiguration !== undefined
  return {
    extendedTypes: extendedTypesEnabled,
    enforceQuota,
    reconfigEnabled,
    cachedChildLists,
    access: new AccessControl(settings),
    memory: memoryBudget(settings.heapLimit),
  }
}
