/** `zk-server status`: asks a server for its mode on its client port. */
import type tls from 'node:tls'
import { loadConfiguration } from '../node/index.ts'
import { askWord, valueOf } from './four-letter-word.ts'

/** How long an answer may take, in ms. */
const RESPONSE_TIMEOUT = 5_000
const SECURE_NOTE =
  "Note: this command logs in over TLS with the server's own certificate " +
  '(ssl.keyStore.location), so the server has to trust that (ssl.trustStore.location).'

/**
 * Prints the server's mode. Returns 0 if it is serving, as zkServer.sh does. Throws
 * `InvalidConfiguration`.
 */
export async function printStatus(file: string): Promise<number> {
  const { peer, tls } = loadConfiguration(file)
  const { clientPort, secureClientPort } = peer
  const port = clientPort ?? secureClientPort
  if (port === null) {
    console.log('Unable to find either secure or unsecure client port in any configs. Terminating.')
    return 1
  }
  const isSecure = clientPort === null
  const address = isSecure ? peer.secureClientPortAddress : peer.clientPortAddress
  const host = address === '0.0.0.0' || address === '::' ? 'localhost' : address
  console.log(`Client port found: ${port}. Client address: ${host}. Client SSL: ${isSecure}.`)
  const answer = await askWord(
    host,
    port,
    'srvr',
    RESPONSE_TIMEOUT,
    isSecure ? identityOf(tls.ports.get('secureClient')?.options) : undefined,
  )
  const mode = valueOf(answer ?? '', 'Mode')
  if (mode !== null) console.log(`Mode: ${mode}`)
  else {
    if (isSecure && !answer) console.log(SECURE_NOTE)
    // zkServer.sh's own message, which scripts look for.
    console.log('Error contacting service. It is probably not running.')
    if (answer)
      console.log(
        'In fact the server is running, but it has no leader and does not serve clients. ' +
          'Its log says which servers it cannot reach.',
      )
  }
  return mode === null ? 1 : 0
}

/** We connect to the local server, so its certificate need not name the address that we use. */
function identityOf({ key, cert, pfx, passphrase }: tls.TlsOptions = {}): tls.ConnectionOptions {
  const store = { key, cert, pfx, passphrase }
  return {
    ...Object.fromEntries(Object.entries(store).filter(([, value]) => value !== undefined)),
    rejectUnauthorized: false,
  }
}
