/** Turns `ssl.*` and `ssl.quorum.*` into options for Node's TLS. Source: `X509Util`. */
import fs from 'node:fs'
import tls from 'node:tls'
import type { Port } from '../../peer/index.ts'
import { readKeyStore, readTrustStore } from '../security/key-store.ts'
import type { PortTls, ServerTls } from '../security/tls.ts'
import type { ConfigErrors, Warn } from './errors.ts'
import type { Settings } from './known-settings.ts'
import { parseSettings, type ValuesOf } from './setting.ts'
import { SSL_SETTINGS } from './ssl-settings.ts'
import type { SystemProperties } from './system-properties.ts'
import { decodeText } from './text-file.ts'

class InvalidTls extends Error {
  override name = 'InvalidTls'
}

type Prefix = 'ssl.' | 'ssl.quorum.'
/** The settings with one of the two prefixes. */
type SslSettings = ValuesOf<typeof SSL_SETTINGS> & { readonly prefix: Prefix }

/** What the TLS settings depend on in the rest of the configuration. */
interface TlsUsers {
  readonly hasSecureClientPort: boolean
  /** The hosts in the `server` lines. */
  readonly memberHosts: readonly string[]
}

/** Reads the stores, and returns the TLS options of each port. Adds an error if it cannot. */
export function serverTls(
  settings: Settings,
  { hasSecureClientPort, memberHosts }: TlsUsers,
  properties: SystemProperties,
  errors: ConfigErrors,
): ServerTls {
  const unified = settings['client.portUnification']
  const ports = new Map<Port, PortTls>()
  let dial: tls.ConnectionOptions | null = null

  try {
    if (hasSecureClientPort || unified) {
      const ssl = sslSettings(properties, 'ssl.')
      const handshakeLimit = settings['netty.server.outstandingHandshake.limit'] || undefined
      const clients = { ...portTls(ssl, contextOptions(ssl)), handshakeLimit }
      if (hasSecureClientPort) ports.set('secureClient', { ...clients, plainToo: false })
      if (unified) ports.set('client', { ...clients, plainToo: true })
    }

    if (settings.sslQuorum || settings.portUnification) {
      const ssl = sslSettings(properties, 'ssl.quorum.')
      const context = contextOptions(ssl)
      const servers = { ...portTls(ssl, context), plainToo: settings.portUnification, memberHosts }
      ports.set('quorum', servers).set('election', servers)
      if (settings.sslQuorum) dial = dialOptions(ssl, context)
    }
  } catch (error) {
    if (!(error instanceof InvalidTls)) throw error
    errors.add('ssl', error.message)
  }
  return { ports, dial }
}

/** Warns if a port checks certificates without a trust store. Java allows that too. */
export function warnAboutTrust({ ports }: ServerTls, warn: Warn): void {
  const prefixes = [...ports]
    .filter(([, { options }]) => options.requestCert && options.ca === undefined)
    .map(([port]): Prefix => (port === 'quorum' || port === 'election' ? 'ssl.quorum.' : 'ssl.'))
  for (const prefix of new Set(prefixes)) {
    warn(
      `${prefix}trustStore.location is not set, so a certificate from any public authority ` +
        'is accepted: name a file with the authorities that you trust',
    )
  }
}

/** The TLS options of a client with these `zookeeper.ssl.*` properties. Throws if invalid. */
export function clientTls(properties: SystemProperties): tls.ConnectionOptions {
  const ssl = sslSettings(properties, 'ssl.')
  return dialOptions(ssl, contextOptions(ssl))
}

function sslSettings(properties: SystemProperties, prefix: Prefix): SslSettings {
  const textOf = (name: string) => properties.get(`zookeeper.${prefix}${name}`)
  const values = parseSettings(SSL_SETTINGS, textOf, (name, { isStrict }, message) => {
    if (isStrict) throw new InvalidTls(`${prefix}${name}=${textOf(name)}: ${message}`)
  })
  return { ...values, prefix }
}

function portTls(ssl: SslSettings, context: tls.SecureContextOptions): Omit<PortTls, 'plainToo'> {
  if (context.key === undefined) {
    throw new InvalidTls(
      `${ssl.prefix}keyStore.location is not set: ` +
        "name a PEM, PKCS12 or JKS file with this server's key and certificate",
    )
  }
  const verifiesCallers = ssl.clientHostnameVerification ?? ssl.prefix === 'ssl.quorum.'
  return {
    options: {
      ...context,
      dhparam: 'auto',
      requestCert: ssl.clientAuth !== 'none',
      rejectUnauthorized: ssl.clientAuth === 'need',
    },
    verifyAddress: ssl.hostnameVerification && verifiesCallers,
    handshakeTimeout: ssl.handshakeDetectionTimeoutMillis,
  }
}

function dialOptions(ssl: SslSettings, context: tls.SecureContextOptions): tls.ConnectionOptions {
  return ssl.hostnameVerification ? context : { ...context, checkServerIdentity: () => undefined }
}

/** The key, certificates, versions and ciphers, for either side of a connection. */
function contextOptions(ssl: SslSettings): tls.SecureContextOptions {
  const ca = readStore(ssl, 'trustStore', readTrustStore)
  const options = {
    ...versionsAndCiphers(ssl),
    ...readStore(ssl, 'keyStore', readKeyStore),
    // Java trusts every certificate in the store. OpenSSL would trust only self-signed ones.
    ...(ca !== null && { ca, allowPartialTrustChain: true }),
  }
  try {
    tls.createSecureContext(options)
  } catch (error) {
    throw new InvalidTls(`the settings ${ssl.prefix}* cannot be used: ${(error as Error).message}`)
  }
  return options
}

/** Returns null if the store is not configured. */
function readStore<T>(
  ssl: SslSettings,
  store: 'keyStore' | 'trustStore',
  parse: (bytes: Buffer, password: string) => T,
): T | null {
  const readFile = <R>(name: 'location' | 'passwordPath', use: (bytes: Buffer) => R) => {
    const file = ssl[`${store}.${name}`]
    try {
      return file ? use(fs.readFileSync(file)) : null
    } catch (error) {
      const cause = (error as Error).message
      throw new InvalidTls(`${ssl.prefix}${store}.${name}=${file} cannot be read: ${cause}`)
    }
  }
  if (!ssl[`${store}.location`]) return null
  const password =
    readFile('passwordPath', (bytes) => decodeText(bytes).trim()) ?? ssl[`${store}.password`]
  return readFile('location', (bytes) => parse(bytes, password ?? ''))
}

const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const

/** Versions and suites that Node lacks are left out, which only narrows what is allowed. */
function versionsAndCiphers(ssl: SslSettings): tls.SecureContextOptions {
  const { prefix, protocol, enabledProtocols, ciphersuites } = ssl
  const named = enabledProtocols ?? (protocol === 'TLS' ? VERSIONS : [protocol])
  const enabled = VERSIONS.filter((version) => named.includes(version))
  if (enabled.length === 0) {
    throw new InvalidTls(
      `${prefix}${enabledProtocols ? 'enabledProtocols' : 'protocol'}: ` +
        `${named.join(', ')} is not supported: choose from ${VERSIONS.join(', ')}`,
    )
  }

  const available = tls.getCiphers()
  const suites = ciphersuites?.map(opensslName).filter((n) => available.includes(n.toLowerCase()))
  // Without a suite for TLS 1.3 in the list, Node would use its default suites for that version.
  const usable = enabled.filter((version) => suites?.some((n) => versionOf(n) === version) ?? true)
  const [minVersion] = usable
  if (minVersion === undefined) {
    throw new InvalidTls(
      `${prefix}ciphersuites names no suite that this server has for ${enabled.join(' or ')}: ` +
        `choose TLS_AES_256_GCM_SHA384 or TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, for example`,
    )
  }
  return { minVersion, maxVersion: usable.at(-1), ...(suites && { ciphers: suites.join(':') }) }
}

function versionOf(suite: string): tls.SecureVersion {
  return suite.startsWith('TLS_') ? 'TLSv1.3' : 'TLSv1.2'
}

/** `TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256` → `ECDHE-RSA-AES128-SHA256`. TLS 1.3 keeps its names. */
function opensslName(suite: string): string {
  if (!suite.includes('_WITH_')) return suite
  return suite
    .replace(/^TLS_(RSA_WITH_)?|WITH_|CBC_|(?<=POLY1305)_SHA256/g, '')
    .replace(/AES_(\d+)/, 'AES$1')
    .replaceAll('_', '-')
}
