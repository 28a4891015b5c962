/** From a zoo.cfg and a myid file to what a server is told when it starts. */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'
import type { PeerSettings } from '../../peer/index.ts'
import type { EnsembleConfiguration, QuorumServer } from '../../quorum/index.ts'
import { type Property, parseProperties } from '../../quorum/index.ts'
import type { BackupSettings } from '../admin/backup.ts'
import { heap } from '../heap.ts'
import { DEFAULT_SOCKETS, type SocketSettings } from '../net/port-listener.ts'
import type { QuorumAuth } from '../security/quorum-auth.ts'
import type { ServerTls } from '../security/tls.ts'
import { type TlsRenewal, tlsRenewal } from '../security/tls-reload.ts'
import { clientSettings } from './client-settings.ts'
import { ConfigErrors, InvalidConfiguration } from './errors.ts'
import { withJavaEnv } from './java-env.ts'
import { checkLines, checkNames, checkProperties, checkValues, tellOfBackslashes } from './lint.ts'
import { quorumAuthSettings } from './quorum-auth-settings.ts'
import { PROMETHEUS_PROVIDER, type StaticKeys, sessionTimeouts, staticKeys } from './schema.ts'
import { readEnsemble, readReconfiguration, tellOfSharedPorts } from './server-lines.ts'
import { storageSettings } from './storage-settings.ts'
import {
  numberProperty,
  propertiesOfEnvironment,
  type SystemProperties,
  tellOfHeap,
} from './system-properties.ts'
import { ensembleTimings, trackedMessages } from './throttle-settings.ts'
import { serverTls } from './tls-settings.ts'

/** Everything that a server process needs to know. */
export interface ServerConfiguration {
  readonly peer: PeerSettings
  /** The folders as configured; the files are in `version-2` below them. */
  readonly dataDir: string
  readonly dataLogDir: string
  /** `datadir.autocreate=false`: a folder that is missing keeps the server from starting, since its disk may not be mounted. */
  readonly dataDirAutocreate: boolean
  /** Whether a server with an empty data folder is a new one; if not, it needs a file `initialize` to begin empty. */
  readonly dbAutocreate: boolean
  /** -1 leaves it to the system. */
  readonly clientPortListenBacklog: number
  /** How the system treats the sockets. */
  readonly sockets: SocketSettings
  /** Which connections are over TLS, with which keys. */
  readonly tls: ServerTls
  /** `quorum.auth.*`; null when servers need not log in to each other. */
  readonly quorumAuth: QuorumAuth | null
  /** Certificates that may change while the server runs; null when they are read once. */
  readonly tlsRenewal: TlsRenewal | null
  /** `4lw.commands.whitelist` */
  readonly whitelist: string
  /** Old snapshots and logs are deleted every so many hours, all but this many; null for never. */
  readonly autopurge: { readonly hours: number; readonly retain: number } | null
  /** `autopurge.snapRetainCount`: how many snapshots any purge keeps. */
  readonly retain: number
  /** Where a follower takes observers; null for nowhere. */
  readonly observerMasterPort: number | null
  /** Null when `admin.enableServer=false`. */
  readonly admin: AdminSettings | null
  /** Where Prometheus asks; null without its provider. */
  readonly prometheus: PrometheusSettings | null
  /** Where it was read, and its text. */
  readonly file: string
  readonly text: string
  /** Java's system properties: those of the environment and the unknown keys of the file. */
  readonly properties: SystemProperties
  /** What the operator should know and what does not keep the server from running. */
  readonly warnings: readonly string[]
}

/** `admin.*` */
export interface AdminSettings {
  readonly address: string
  readonly port: number
  /** Whether somebody has asked for this port: then the server does not run without it. */
  readonly isRequired: boolean
  /** The path of the commands. */
  readonly commandUrl: string
  /** How long a connection may be idle, in ms; 0 or less for no limit. */
  readonly idleTimeout: number
  readonly backups: BackupSettings
}

/** `metricsProvider.*` */
export interface PrometheusSettings {
  readonly host: string
  readonly port: number
  /** Whether to tell of the process, too. */
  readonly exportJvmInfo: boolean
}

type Environment = Readonly<Record<string, string | undefined>>

/**
 * Reads the configuration file, `java.env` and `zookeeper-env.sh` beside it, the dynamic file that it may name, and `myid`. Throws
 * {@link InvalidConfiguration} with all faults that it finds, each saying what is wrong, where, and what to do. Source: `QuorumPeerConfig.parse`.
 */
export function loadConfiguration(
  file: string,
  environment: Environment = process.env,
): ServerConfiguration {
  const faults = new ConfigErrors(file)
  const text = faults.read(file, `${file} file is missing`)
  const amended = withJavaEnv(file, environment)
  const warnings = [...amended.warnings]
  const heapWarning = tellOfHeap(amended.environment, heap().limit)
  if (heapWarning !== null) warnings.push(heapWarning)
  tellOfBackslashes(text, (message) => warnings.push(message))
  return interpret(text, faults, propertiesOfEnvironment(amended.environment), warnings)
}

function interpret(
  text: string,
  faults: ConfigErrors,
  properties: SystemProperties,
  before: readonly string[],
): ServerConfiguration {
  const lines = parseProperties(text)
  const warnings = [...before]
  const warn = (message: string) => void warnings.push(message)
  checkValues(lines, faults)
  faults.throwIfAny()
  checkProperties(properties, faults, warn)
  const keys = readStaticKeys(lines, faults, properties)
  checkLines(lines, faults, warn)
  const members = readEnsemble(lines, keys, faults)
  faults.throwIfAny()
  const membership = readMembership(members, keys, faults, warn)
  const line =
    members?.servers.get(membership.myid) ??
    loneLine(members, keys, faults) ??
    membership.reconfiguration?.own
  const [minSessionTimeout, maxSessionTimeout] = sessionTimeouts(keys)
  const secure = secureClientAddress(keys, line?.secureClientAddress ?? null)
  const readTls = (found: ConfigErrors) =>
    serverTls(keys, secure.secureClientPort !== null, properties, found)
  const tls = readTls(faults)
  const peer: PeerSettings = {
    ...membership,
    tickTime: keys.tickTime,
    initLimit: keys.initLimit,
    syncLimit: keys.syncLimit,
    minSessionTimeout,
    maxSessionTimeout,
    ...clientAddress(keys, line?.clientAddress ?? null, faults),
    maxClientCnxns: Math.max(0, keys.maxClientCnxns),
    ...storageSettings(properties, warn),
    quorumListenOnAllIPs: keys.quorumListenOnAllIPs,
    extendedTypesEnabled:
      properties.get('zookeeper.extendedTypesEnabled')?.toLowerCase() === 'true',
    ...clientSettings(keys, properties, faults, warn),
    ...secure,
    x509Enabled: tls.ports.has('client') || tls.ports.has('secureClient'),
    timings: ensembleTimings(keys, properties, warn),
    trackedMessages: trackedMessages(properties, warn),
    seed: randomBytes(8).readBigUInt64BE(),
  }
  faults.throwIfAny()
  warnAboutEnsemble(peer, keys, faults, warn)
  const { dataDir, dataLogDir = dataDir, clientPortListenBacklog } = keys
  const whitelist = properties.get('zookeeper.4lw.commands.whitelist') ?? 'srvr'
  const dbAutocreate =
    (properties.get('zookeeper.db.autocreate') ?? 'true').toLowerCase() === 'true'
  const dataDirAutocreate =
    properties.get('zookeeper.datadir.autocreate')?.toLowerCase() !== 'false'
  const renewal = tlsRenewal(keys, properties, tls, () => {
    const found = new ConfigErrors(faults.file)
    const renewed = readTls(found)
    found.throwIfAny()
    return renewed
  })
  return {
    peer,
    dataDir,
    dataLogDir,
    dataDirAutocreate,
    dbAutocreate,
    clientPortListenBacklog,
    sockets: socketSettings(properties, warn),
    tls,
    quorumAuth: quorumAuthSettings(keys, peer, properties, faults),
    tlsRenewal: renewal,
    whitelist,
    ...purgeSettings(keys, warn),
    observerMasterPort: keys.observerMasterPort || null,
    admin: adminSettings(properties, warn),
    prometheus: prometheusSettings(keys),
    file: faults.file,
    text,
    properties,
    warnings,
  }
}

/** Which server this is, and of which ensemble. */
function readMembership(
  members: EnsembleConfiguration | null,
  keys: StaticKeys,
  faults: ConfigErrors,
  warn: (message: string) => void,
): Pick<PeerSettings, 'myid' | 'ensemble' | 'reconfiguration'> {
  const ensemble = ensembleOrStandalone(members, keys, faults, warn)
  const reconfiguration = readReconfiguration(keys, faults)
  const myid =
    ensemble === null ? 1n : readMyid(keys, ensemble, reconfiguration?.own?.id ?? null, faults)
  return { myid, ensemble, ...(reconfiguration !== null && { reconfiguration }) }
}

function socketSettings(
  properties: SystemProperties,
  warn: (message: string) => void,
): SocketSettings {
  const isOn = (name: string) => properties.get(name)?.toLowerCase() === 'true'
  const retries = numberProperty(
    properties,
    'zookeeper.electionPortBindRetry',
    DEFAULT_SOCKETS.electionPortBindRetry,
    warn,
  )
  return {
    electionPortBindRetry: Math.max(0, retries),
    tcpKeepAlive: isOn('zookeeper.tcpKeepAlive'),
    clientTcpKeepAlive: isOn('zookeeper.clientTcpKeepAlive'),
  }
}

/** Source: `DatadirCleanupManager`. */
function purgeSettings(
  keys: StaticKeys,
  warn: (message: string) => void,
): Pick<ServerConfiguration, 'autopurge' | 'retain'> {
  const hours = keys['autopurge.purgeInterval']
  const asked = keys['autopurge.snapRetainCount']
  const retain = Math.max(LEAST_SNAPSHOTS, asked)
  if (hours <= 0) return { autopurge: null, retain }
  if (asked < LEAST_SNAPSHOTS)
    warn(`autopurge.snapRetainCount=${asked} is too few: keeping ${LEAST_SNAPSHOTS} snapshots`)
  return { autopurge: { hours, retain }, retain }
}

/** Fewer snapshots are never left. Source: `QuorumPeerConfig.MIN_SNAP_RETAIN_COUNT`. */
const LEAST_SNAPSHOTS = 3

/** Source: `AdminServerFactory`, `JettyAdminServer`. */
function adminSettings(
  properties: SystemProperties,
  warn: (message: string) => void,
): AdminSettings | null {
  if (properties.get('zookeeper.admin.enableServer')?.toLowerCase() === 'false') return null
  return {
    address: properties.get('zookeeper.admin.serverAddress') ?? '0.0.0.0',
    port: numberProperty(properties, 'zookeeper.admin.serverPort', 8080, warn),
    isRequired: properties.has('zookeeper.admin.serverPort'),
    commandUrl: properties.get('zookeeper.admin.commandURL') ?? '/commands',
    idleTimeout: numberProperty(properties, 'zookeeper.admin.idleTimeout', 30_000, warn),
    backups: {
      snapshotEnabled:
        properties.get('zookeeper.admin.snapshot.enabled')?.toLowerCase() !== 'false',
      restoreEnabled: properties.get('zookeeper.admin.restore.enabled')?.toLowerCase() === 'true',
      interval: numberProperty(
        properties,
        'zookeeper.admin.rateLimiterIntervalInMS',
        300_000,
        warn,
      ),
    },
  }
}

function prometheusSettings(keys: StaticKeys): PrometheusSettings | null {
  if (keys['metricsProvider.className'] !== PROMETHEUS_PROVIDER) return null
  const [host, port] = [keys['metricsProvider.httpHost'], keys['metricsProvider.httpPort']]
  return { host, port, exportJvmInfo: keys['metricsProvider.exportJvmInfo'] }
}

/** Checks the keys that are ZooKeeper's own; the others become properties with the prefix `zookeeper.`. */
function readStaticKeys(
  lines: readonly Property[],
  faults: ConfigErrors,
  properties: SystemProperties,
): StaticKeys {
  const given: Record<string, string> = {}
  for (const { key, value, line } of lines) {
    if (/^(server\.|group|weight)/.test(key)) continue
    if (!(key in staticKeys.shape)) {
      // Whatever else is for the provider is not for us.
      if (key.startsWith('metricsProvider.')) continue
      properties.set(`zookeeper.${key}`, value)
      continue
    }
    given[key] = value
    faults.place(key, value, line)
  }
  const result = staticKeys.safeParse(given)
  if (result.success) return result.data
  checkNames(lines, faults)
  for (const { path, message } of result.error.issues) faults.add(String(path[0]), message)
  return faults.throwAll()
}

/** One participant alone needs no ensemble, unless `standaloneEnabled=false` wants one of one member. */
function ensembleOrStandalone(
  members: EnsembleConfiguration | null,
  keys: StaticKeys,
  faults: ConfigErrors,
  warn: (message: string) => void,
): EnsembleConfiguration | null {
  if (members === null) {
    if (!keys.standaloneEnabled)
      faults.add('standaloneEnabled', 'false, but no server line names a participant')
    return null
  }
  const voters = members.verifier.votingMembers.size
  if (members.servers.size > 1 || !keys.standaloneEnabled) {
    if (voters === 1 && keys.standaloneEnabled) {
      faults.add(
        'standaloneEnabled',
        'observers need an ensemble: name a second participant, or set standaloneEnabled=false',
      )
      faults.throwAll()
    }
    for (const key of ['initLimit', 'syncLimit'] as const) {
      if (keys[key] <= 0)
        faults.add(
          key,
          `${key} is not set: an ensemble needs it; initLimit=10 and syncLimit=5 are usual`,
        )
    }
    return members
  }
  warn('only one server is specified: running standalone')
  return null
}

/** Source: `QuorumPeerConfig.setupMyId`, `QuorumPeerMain.runFromConfig`. */
function readMyid(
  { dataDir }: StaticKeys,
  ensemble: EnsembleConfiguration,
  former: bigint | null,
  faults: ConfigErrors,
): bigint {
  const file = path.join(dataDir, 'myid')
  const known = [...ensemble.servers.keys()].join(', ')
  if (!fs.existsSync(file))
    faults.fail(
      `${file}: myid file is missing: write this server's number into it, one of ${known}`,
    )
  const text = firstLine(file, faults)
  if (!NUMBER.test(text))
    faults.fail(`${file}: serverid ${text} is not a number: write one of ${known} into it`)
  const myid = BigInt(text)
  if (!ensemble.servers.has(myid) && myid !== former)
    faults.fail(
      `${file}: my id ${myid} is not in the list of servers (${known}): correct it, or add a line server.${myid}=…`,
      1,
    )
  return myid
}

/** A server that stands alone works as server 1, but its line has the number in its myid file. Source: `QuorumPeerConfig.setupClientPort`. */
function loneLine(
  members: EnsembleConfiguration | null,
  { dataDir }: StaticKeys,
  faults: ConfigErrors,
): QuorumServer | undefined {
  const file = path.join(dataDir, 'myid')
  if (members === null || !fs.existsSync(file)) return undefined
  const text = firstLine(file, faults)
  return NUMBER.test(text) ? members.servers.get(BigInt(text)) : undefined
}

const NUMBER = /^-?\d{1,18}$/

function firstLine(file: string, faults: ConfigErrors): string {
  return (faults.read(file, `${file}: myid file is missing`).split('\n')[0] as string).trim()
}

/**
 * Where clients connect: this server's line goes before `clientPort`, and must not contradict it. Port 0 means that there is none,
 * an empty address this machine alone. Source: `QuorumPeerConfig.setupClientPort`.
 */
function clientAddress(
  { clientPort, clientPortAddress }: StaticKeys,
  line: { readonly host: string; readonly port: number } | null,
  faults: ConfigErrors,
): Pick<PeerSettings, 'clientPort' | 'clientPortAddress'> {
  const host = clientPortAddress === '' ? LOOPBACK : (clientPortAddress ?? WILDCARD)
  if (line === null) return { clientPort: clientPort || null, clientPortAddress: host }
  const contradicts =
    clientPort &&
    (clientPort !== line.port || (host !== WILDCARD && plainHost(host) !== plainHost(line.host)))
  if (contradicts)
    faults.add(
      'clientPort',
      `the server line of this server says ${line.host}:${line.port}: remove one of the two`,
    )
  return { clientPort: line.port, clientPortAddress: line.host }
}

const WILDCARD = '0.0.0.0'
const LOOPBACK = '127.0.0.1'

function plainHost(host: string): string {
  return host.toLowerCase() === 'localhost' ? LOOPBACK : host
}

/** The same for clients that use TLS. */
function secureClientAddress(
  { secureClientPort, secureClientPortAddress }: StaticKeys,
  line: { readonly host: string; readonly port: number } | null,
): Pick<PeerSettings, 'secureClientPort' | 'secureClientPortAddress'> {
  if (line !== null) return { secureClientPort: line.port, secureClientPortAddress: line.host }
  return {
    secureClientPort: secureClientPort || null,
    secureClientPortAddress: secureClientPortAddress ?? WILDCARD,
  }
}

function warnAboutEnsemble(
  { ensemble, myid }: PeerSettings,
  { peerType }: StaticKeys,
  faults: ConfigErrors,
  warn: (message: string) => void,
): void {
  if (ensemble === null) return
  tellOfSharedPorts(ensemble, warn)
  const voters = ensemble.verifier.votingMembers.size
  if (voters <= 2)
    warn('no server failure will be tolerated: at least 3 servers are needed for that')
  else if (voters % 2 === 0)
    warn(
      `an ensemble of ${voters} servers survives no more failures than one of ${voters - 1}: consider an odd number`,
    )
  const type = ensemble.servers.get(myid)?.type
  if (faults.knows('peerType') && type !== peerType)
    warn(`peerType is ${peerType}, but the server line says ${type}, which counts`)
}
