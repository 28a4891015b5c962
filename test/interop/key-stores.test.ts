/** Key stores and trust stores as keytool and OpenSSL write them. */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { handshake, identity, loadWith } from '../support/tls-port.ts'

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-keytool-'))
afterAll(() => fs.rmSync(folder, { recursive: true }))
const at = (name: string) => path.join(folder, name)

beforeAll(() => {
  const script = `
    issue() { # name, issuer, key type, is an authority
      openssl req -x509 -newkey $3 -nodes -subj /CN=$1 -keyout $1.key -out $1.crt \\
        -addext basicConstraints=CA:$4 \${2:+-CA $2.crt -CAkey $2.key}
      cat $1.key $1.crt \${2:+$2.crt} > $1.pem
    }
    key() { keytool -J-XX:TieredStopAtLevel=1 -noprompt -storepass secret1 "$@"; }
    p12() { out=$1; shift; openssl pkcs12 -export -out $out -passout pass:secret1 "$@"; }
    EC='ec -pkeyopt ec_paramgen_curve:P-256'
    issue root '' rsa:2048 TRUE; issue issuing root "$EC" TRUE; issue other '' "$EC" TRUE
    issue rsa issuing rsa:2048 FALSE; issue ec root "$EC" FALSE
    issue client issuing "$EC" FALSE; issue stranger other "$EC" FALSE
    p12 rsa.p12 -in rsa.pem; p12 ec.p12 -in ec.pem; p12 legacy.p12 -in rsa.pem -legacy
    p12 umlaut.p12 -in rsa.pem -passout pass:grün
    p12 openssl-trust.p12 -nokeys -in root.crt
    for type in rsa ec; do
      key -importkeystore -srckeystore $type.p12 -srcstorepass secret1 \\
        -destkeystore $type.jks -deststoretype JKS
    done
    key -importcert -file root.crt -keystore trust.jks -storetype JKS
    key -importcert -file root.crt -keystore trust.p12 -storetype PKCS12
    key -genkeypair -keyalg RSA -dname CN=localhost -keystore both.jks
    key -importcert -alias root -file root.crt -keystore both.jks`
  execFileSync('sh', ['-ec', script], { cwd: folder, stdio: 'pipe' })
})

it.each([
  ['rsa.jks', 'trust.jks', 'secret1'],
  ['ec.jks', 'trust.p12', 'secret1'],
  ['ec.p12', 'openssl-trust.p12', 'secret1'],
  ['legacy.p12', 'root.crt', 'secret1'],
  ['umlaut.p12', 'root.crt', 'grün'],
  ['both.jks', 'both.jks', 'secret1'],
  ['rsa.p12', 'issuing.crt', 'secret1'],
])('works with the key store %s and the trust store %s', async (keys, trust, password) => {
  const configuration = loadWith(folder, {
    secureClientPort: '2281',
    'ssl.keyStore.location': at(keys),
    'ssl.keyStore.password': password,
    'ssl.trustStore.location': at(trust),
    'ssl.trustStore.password': 'secret1',
  })
  // Except for the self-signed one, the client verifies the chain that the server sends.
  const verifying = {
    ...identity(at('client.pem')),
    ca: fs.readFileSync(at('root.crt')),
    rejectUnauthorized: keys !== 'both.jks',
    checkServerIdentity: () => undefined,
  }
  expect(await handshake(configuration, 'secureClient', verifying)).toBe('accepted')
  expect(await handshake(configuration, 'secureClient', identity(at('stranger.pem')))).toContain(
    'its certificate is not accepted',
  )
})
