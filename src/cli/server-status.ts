/** `zk-server status`: asks a server for its mode on its client port. */
import type tls from 'node:tls'
import { clientTls, propertiesOfEnvironment, readClientAddresses } from '../node/index.ts'
import { askWord, valueOf } from './four-letter-word.ts'

/** How long an answer may take, in ms. */
const RESPONSE_TIMEOUT = 5_000
const SECURE_NOTE =
  'Note: the secure port may need a certificate. Name a key store in CLIENT_JVMFLAGS, with ' +
  "-Dzookeeper.ssl.keyStore.location=<file>. Without one, this command tries the server's own."

/**
 * Prints the server's mode. Returns 0 if it is serving, as zkServer.sh does. Throws
 * `InvalidConfiguration`.
 */
export async function printStatus(file: string): Promise<number> {
  const properties = propertiesOfEnvironment(process.env)
  const addresses = readClientAddresses(file, properties)
  const { clientPort, secureClientPort } = addresses
  const port = clientPort ?? secureClientPort
  if (port === null) {
    console.log('Unable to find either secure or unsecure client port in any configs. Terminating.')
    return 1
  }

  const isSecure = clientPort === null
  const address = isSecure ? addresses.secureClientPortAddress : addresses.clientPortAddress
  const host = address === '0.0.0.0' || address === '::' ? 'localhost' : address
  console.log(`Client port found: ${port}. Client address: ${host}. Client SSL: ${isSecure}.`)

  const answer = await askWord(
    host,
    port,
    'srvr',
    RESPONSE_TIMEOUT,
    isSecure
      ? identityOf(propertiesOfEnvironment(process.env, 'CLIENT_JVMFLAGS'), properties)
      : undefined,
  )

  const mode = valueOf(answer ?? '', 'Mode')
  if (mode !== null) {
    console.log(`Mode: ${mode}`)
    return 0
  }

  if (isSecure && !answer) console.log(SECURE_NOTE)
  // zkServer.sh's own message, which scripts look for.
  console.log('Error contacting service. It is probably not running.')
  if (answer) {
    console.log(
      'In fact the server is running, but it has no leader and does not serve clients. ' +
        'Its log says which servers it cannot reach.',
    )
  }
  return 1
}

/**
 * The key of the first of these settings that name a key store which this user can read. We connect
 * to the local server, so its certificate need not name the address that we use.
 */
function identityOf(...candidates: Map<string, string>[]): tls.ConnectionOptions {
  for (const properties of candidates) {
    const own = new Map([...properties].filter(([key]) => key.startsWith(KEY_STORE)))
    try {
      if (own.has(`${KEY_STORE}location`)) return { ...clientTls(own), rejectUnauthorized: false }
    } catch (error) {
      console.error((error as Error).message)
    }
  }
  return { rejectUnauthorized: false }
}

const KEY_STORE = 'zookeeper.ssl.keyStore.'
