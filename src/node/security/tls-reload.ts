/**
 * Reloads certificates while the server runs: `client.certReload`, `sslQuorumReloadCertFiles`.
 * Source: `X509Util.enableCertFileReloading`.
 */
import fs from 'node:fs'
import type { Port } from '../../peer/index.ts'
import type { Settings } from '../config/known-settings.ts'
import type { SystemProperties } from '../config/system-properties.ts'
import type { Log } from '../log.ts'
import type { ServerTls } from './tls.ts'

/** The key stores and trust stores to watch. */
export interface TlsRenewal {
  readonly files: readonly string[]
  /** Reads the files again. Throws `InvalidConfiguration` when they cannot be used. */
  read(): ServerTls
}

/** In ms. */
const POLL_INTERVAL = 1000

/** Null if reloading is off. `read` reads all stores again. */
export function tlsRenewal(
  settings: Settings,
  properties: SystemProperties,
  before: ServerTls,
  read: () => ServerTls,
): TlsRenewal | null {
  const forClients = settings['client.certReload']
  const forServers = settings.sslQuorumReloadCertFiles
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
        [...before.ports].map(([port, current]) => [
          port,
          (isRenewed(port) && fresh.ports.get(port)) || current,
        ]),
      )
      return { ports, dial: forServers ? fresh.dial : before.dial }
    },
  }
}

/**
 * Polls the files until the returned function is called. New connections get the new certificates,
 * and open connections continue. An unusable file changes nothing, because it may be only half
 * written.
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
        'Certificates have changed and cannot be used, so the previous ones stay: ' +
          (error as Error).message,
      )
    }
  }
  for (const file of files)
    fs.watchFile(file, { interval: POLL_INTERVAL, persistent: false }, onChange)
  return () => {
    for (const file of files) fs.unwatchFile(file, onChange)
  }
}
