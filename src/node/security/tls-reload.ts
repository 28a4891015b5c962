/** Certificates that are renewed while the server runs: `client.certReload`, `sslQuorumReloadCertFiles`. Source: `X509Util.enableCertFileReloading`. */
import fs from 'node:fs'
import type { Port } from '../../peer/index.ts'
import type { StaticKeys } from '../config/schema.ts'
import type { SystemProperties } from '../config/system-properties.ts'
import type { Log } from '../log.ts'
import type { ServerTls } from './tls.ts'

/** The files that may change, and what to do then. */
export interface TlsRenewal {
  readonly files: readonly string[]
  /** Reads the files again. Throws `InvalidConfiguration` when they cannot be used. */
  read(): ServerTls
}

/** How often the files are looked at, in ms. */
const GLANCE = 1000

/** Null when nothing is to be renewed. @param read what the settings say about TLS, from the files as they are */
export function tlsRenewal(
  keys: StaticKeys,
  properties: SystemProperties,
  before: ServerTls,
  read: () => ServerTls,
): TlsRenewal | null {
  const forClients = properties.get('zookeeper.client.certReload')?.toLowerCase() === 'true'
  const forServers = keys.sslQuorumReloadCertFiles === true
  const prefixes = [
    ...(forClients ? ['zookeeper.ssl.'] : []),
    ...(forServers ? ['zookeeper.ssl.quorum.'] : []),
  ]
  const files = prefixes
    .flatMap((prefix) => [`${prefix}keyStore.location`, `${prefix}trustStore.location`])
    .flatMap((name) => properties.get(name) || [])
  if (files.length === 0 || before.ports.size === 0) return null
  const isRenewed = (port: Port) =>
    port === 'client' || port === 'secureClient' ? forClients : forServers
  return {
    files: [...new Set(files)],
    read() {
      const fresh = read()
      const ports = new Map(
        [...before.ports].map(([port, settings]) => [
          port,
          (isRenewed(port) && fresh.ports.get(port)) || settings,
        ]),
      )
      return { ports, dial: forServers ? fresh.dial : before.dial }
    },
  }
}

/**
 * Looks at the files until it is told to stop. New connections get the new certificates; those that are open go on. What cannot be
 * used changes nothing: a file may be half written.
 */
export function watchCertificates(
  { files, read }: TlsRenewal,
  renew: (tls: ServerTls) => void,
  log: Log,
): () => void {
  const onChange = () => {
    try {
      renew(read())
      log('info', `Certificates are renewed from ${files.join(', ')}`)
    } catch (error) {
      log(
        'warn',
        `Certificates have changed and cannot be used, the former ones stay: ${(error as Error).message}`,
      )
    }
  }
  for (const file of files) fs.watchFile(file, { interval: GLANCE, persistent: false }, onChange)
  return () => {
    for (const file of files) fs.unwatchFile(file, onChange)
  }
}
