/** Certificates for tests. They are made in JavaScript, because many laptops have no `openssl`. */
import { generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'

import forge from 'node-forge'

const { asn1, pki } = forge
const DAY = 24 * 60 * 60 * 1000

/** A certificate authority that keeps its files in a folder. */
export class Authority {
  /** Its own certificate as PEM: the trust store of those that trust it. */
  readonly file: string
  private readonly folder: string
  private readonly signer: Identity

  /** @param name must differ between the authorities of one folder */
  constructor(folder: string, name = 'authority') {
    this.folder = folder
    this.file = `${folder}/${name}.pem`
    this.signer = { subject: `/CN=${name}`, key: newKey() }
    const extension = { name: 'basicConstraints', cA: true, critical: true }
    writeFileSync(this.file, certify(this.signer, this.signer, extension))
  }

  /**
   * Writes a new key and its certificate to `<name>.pem`, and returns that file. The certificate
   * alone goes to `<name>.crt`.
   * @param subject in OpenSSL's notation: `/O=Example/CN=bob`
   * @param hosts the subject's alternative names
   */
  issue(name: string, subject: string, hosts = 'IP:127.0.0.1,DNS:localhost'): string {
    const key = newKey()
    const altNames = hosts
      .split(',')
      .map((host) =>
        host.startsWith('IP:') ? { type: 7, ip: host.slice(3) } : { type: 2, value: host.slice(4) },
      )
    const certificate = certify({ subject, key }, this.signer, { name: 'subjectAltName', altNames })
    const file = `${this.folder}/${name}.pem`
    writeFileSync(`${this.folder}/${name}.crt`, certificate)
    writeFileSync(file, pemOf(key) + certificate)
    return file
  }
}

/** Converts a PEM file with a key and its certificates to PKCS12, and returns the new file. */
export function toPkcs12(pem: string, password: string): string {
  const [key = '', ...chain] = readFileSync(pem, 'utf8').split(/(?=-----BEGIN)/)
  const store = forge.pkcs12.toPkcs12Asn1(
    pki.privateKeyFromPem(key),
    chain.map((certificate) => pki.certificateFromPem(certificate)),
    password,
    { algorithm: 'aes256' },
  )
  const file = pem.replace(/pem$/, 'p12')
  writeFileSync(file, bytesOf(store))
  return file
}

interface Identity {
  readonly subject: string
  readonly key: KeyObject
}

function newKey(): KeyObject {
  return generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey
}

/** Returns the owner's certificate, signed by the issuer, as PEM. */
function certify(owner: Identity, issuer: Identity, extension: object): string {
  const certificate = pki.createCertificate()
  const { n, e } = pki.privateKeyFromPem(pemOf(owner.key))
  certificate.publicKey = pki.setRsaPublicKey(n, e)
  certificate.serialNumber = `01${randomBytes(8).toString('hex')}`
  certificate.validity.notBefore = new Date(Date.now() - DAY)
  certificate.validity.notAfter = new Date(Date.now() + 365 * DAY)
  certificate.setExtensions([extension])
  certificate.signatureOid = pki.oids['sha256WithRSAEncryption']!
  certificate.siginfo.algorithmOid = certificate.signatureOid
  certificate.signature = ''

  // Forge cannot write a name with several attributes in one part, so we put in our own encoding.
  const [signed] = pki.certificateToAsn1(certificate).value as [forge.asn1.Asn1]
  const fields = signed.value as forge.asn1.Asn1[]
  fields[3] = encodeName(issuer.subject)
  fields[5] = encodeName(owner.subject)

  certificate.tbsCertificate = signed
  certificate.signature = sign('sha256', bytesOf(signed), issuer.key).toString('binary')
  return pki.certificateToPem(certificate)
}

/** The object id and string type of each attribute that a subject may have. */
const ATTRIBUTES: Readonly<Record<string, readonly [string, forge.asn1.Type]>> = {
  C: ['2.5.4.6', asn1.Type.PRINTABLESTRING],
  O: ['2.5.4.10', asn1.Type.UTF8],
  OU: ['2.5.4.11', asn1.Type.UTF8],
  CN: ['2.5.4.3', asn1.Type.UTF8],
  emailAddress: ['1.2.840.113549.1.9.1', asn1.Type.IA5STRING],
}

/** Encodes a name such as `/O=Example+OU=tests/CN=bob`. */
function encodeName(subject: string): forge.asn1.Asn1 {
  const node = (type: forge.asn1.Type, value: string | forge.asn1.Asn1[]) =>
    asn1.create(asn1.Class.UNIVERSAL, type, Array.isArray(value), value)
  const attribute = (text: string) => {
    const [, name = '', value = ''] = /^(\w+)=(.*)$/.exec(text) ?? []
    const [oid, type] = ATTRIBUTES[name] ?? []
    if (oid === undefined || type === undefined) throw new Error(`unknown attribute in ${subject}`)
    const id = node(asn1.Type.OID, asn1.oidToDer(oid).getBytes())
    return node(asn1.Type.SEQUENCE, [id, node(type, forge.util.encodeUtf8(value))])
  }

  // DER wants the members of a set in the order of their bytes.
  const byBytes = (a: forge.asn1.Asn1, b: forge.asn1.Asn1) => Buffer.compare(bytesOf(a), bytesOf(b))
  const parts = subject.split('/').slice(1)
  return node(
    asn1.Type.SEQUENCE,
    parts.map((part) => node(asn1.Type.SET, part.split('+').map(attribute).sort(byBytes))),
  )
}

function pemOf(key: KeyObject): string {
  return String(key.export({ type: 'pkcs8', format: 'pem' }))
}

function bytesOf(node: forge.asn1.Asn1): Buffer {
  return Buffer.from(asn1.toDer(node).getBytes(), 'binary')
}
