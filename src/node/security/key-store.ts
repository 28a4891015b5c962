/**
 * Reads key stores and trust stores: PEM, PKCS12 and JKS. The format is recognised by the first
 * bytes, because names are unreliable: since Java 9, keytool writes PKCS12 into `keystore.jks`.
 *
 * Everything is converted to PEM. Node could read a PKCS12 file itself, but it would then trust the
 * authorities in the *key* store, and it lacks the ciphers of older files.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import jks from 'jks-js'
import forge from 'node-forge'
import { decodeText } from '../config/text-file.ts'

interface Store {
  /** Decrypts the private keys. A trust store does not need them. */
  keys(): readonly KeyObject[]
  readonly certificates: readonly X509Certificate[]
  /** The certificates that Java trusts if the file is used as a trust store. */
  readonly trusted: readonly X509Certificate[]
}

/** Returns the first key of a store and its chain of certificates, as PEM. */
export function readKeyStore(bytes: Buffer, password: string): { key: string; cert: string } {
  const { keys, certificates } = readStore(bytes, password)
  const [key] = keys()
  if (key === undefined) throw new Error('it contains no private key')
  const chain: X509Certificate[] = []
  let next = certificates.find((each) => each.checkPrivateKey(key))
  if (next === undefined) throw new Error('it contains no certificate for its private key')
  while (next !== undefined) {
    const last: X509Certificate = next
    chain.push(last)
    next = certificates.find((each) => !chain.includes(each) && last.checkIssued(each))
  }
  return { key: String(key.export({ type: 'pkcs8', format: 'pem' })), cert: chain.join('') }
}

/** Returns the trusted certificates of a store, as PEM. */
export function readTrustStore(bytes: Buffer, password: string): string {
  const { trusted } = readStore(bytes, password)
  if (trusted.length === 0) throw new Error('it contains no certificate')
  return trusted.join('')
}

const JKS_MAGIC = 'feedfeed'
/** A DER sequence that begins with the version number 3. */
const PKCS12_START = /^30(?:[0-7].|80|81..|82.{4}|83.{6}|84.{8})020103/

function readStore(bytes: Buffer, password: string): Store {
  const start = bytes.subarray(0, 16).toString('hex')
  if (start.startsWith(JKS_MAGIC)) return explained('JKS', () => readJks(bytes, password))
  if (PKCS12_START.test(start)) return explained('PKCS12', () => readPkcs12(bytes, password))
  const blocks = decodeText(bytes).match(/-----BEGIN [\s\S]*?-----END [^-]*-----/g)
  if (blocks !== null) return explained('PEM', () => readPem(blocks, password))
  throw new Error(
    'it is not a PEM, PKCS12 or JKS file. To convert a BCFKS or JCEKS store, ' +
      'use keytool -importkeystore -deststoretype PKCS12',
  )
}

/** Replaces the libraries' errors, which may also come later from `keys`, with one message. */
function explained(format: string, read: () => Store): Store {
  const attempt = <T>(work: () => T): T => {
    try {
      return work()
    } catch (error) {
      const cause = (error as Error).message
      throw new Error(`the password is wrong, or the ${format} file is damaged (${cause})`)
    }
  }
  const store = attempt(read)
  return { ...store, keys: () => attempt(store.keys) }
}

function readPem(blocks: readonly string[], passphrase: string): Store {
  const certificates = blocks
    .filter((block) => block.endsWith('CERTIFICATE-----'))
    .map((block) => new X509Certificate(block))
  const keys = () =>
    blocks
      .filter((block) => block.endsWith('PRIVATE KEY-----'))
      .map((key) => createPrivateKey({ key, passphrase }))
  return { keys, certificates, trusted: certificates }
}

function readJks(bytes: Buffer, password: string): Store {
  const entries = jks.parseJks(bytes, password)
  const chains = entries.map((entry) =>
    ('chain' in entry ? entry.chain : [entry.cert]).map(({ value }) => new X509Certificate(value)),
  )
  const keys = () =>
    entries.flatMap((entry) =>
      'chain' in entry ? createPrivateKey(jks.decrypt(entry.protectedPrivateKey, password)) : [],
    )
  return { keys, certificates: chains.flat(), trusted: chains.flatMap(([first]) => first ?? []) }
}

const { asn1, pki } = forge
/**
 * keytool marks trusted certificates with this attribute. Forge drops attributes without a name.
 */
const TRUSTED = 'trustedKeyUsage'
pki.oids['2.16.840.1.113894.746875.1.1'] = TRUSTED

function readPkcs12(bytes: Buffer, password: string): Store {
  const bags = decryptPkcs12(bytes, password).safeContents.flatMap(({ safeBags }) => safeBags)
  const isCertificate = ({ type }: forge.pkcs12.Bag) => type === pki.oids['certBag']

  // Forge decodes only RSA. It returns other keys and certificates as ASN.1.
  const keys = bags
    .filter((bag) => !isCertificate(bag))
    .map((bag) =>
      bag.key
        ? createPrivateKey(pki.privateKeyToPem(bag.key))
        : createPrivateKey({ key: derOf(bag.asn1), format: 'der', type: 'pkcs8' }),
    )

  const entries = bags.filter(isCertificate).map((bag) => ({
    certificate: new X509Certificate(derOf(bag.cert ? encodeCertificate(bag.cert) : bag.asn1)),
    isMarked: TRUSTED in bag.attributes,
  }))

  // The authorities in the chain of a key are not trusted, unless they have entries of their own.
  const trusted = entries.filter(
    ({ certificate, isMarked }) =>
      isMarked || keys.length === 0 || keys.some((key) => certificate.checkPrivateKey(key)),
  )
  return {
    keys: () => keys,
    certificates: entries.map(({ certificate }) => certificate),
    trusted: trusted.map(({ certificate }) => certificate),
  }
}

function decryptPkcs12(bytes: Buffer, password: string): forge.pkcs12.Pkcs12Pfx {
  const file = asn1.fromDer(bytes.toString('binary'))
  try {
    return forge.pkcs12.pkcs12FromAsn1(file, password)
  } catch (error) {
    const utf8 = forge.util.encodeUtf8(password)
    if (utf8 === password || /\bMAC\b/.test((error as Error).message)) throw error
    // The MAC needs the password in UTF-16, and AES needs it in UTF-8, but Forge uses one string
    // for both. The first attempt has verified the MAC, so the second one leaves it out.
    return forge.pkcs12.pkcs12FromAsn1({ ...file, value: file.value.slice(0, 2) }, utf8)
  }
}

/** Forge may re-encode the signature algorithm differently, so we copy it from the signed part. */
function encodeCertificate(certificate: forge.pki.Certificate): forge.asn1.Asn1 {
  const encoded = pki.certificateToAsn1(certificate)
  const signed = certificate.tbsCertificate.value as forge.asn1.Asn1[]
  const algorithm = signed.find(({ type }) => type === asn1.Type.SEQUENCE)!
  return { ...encoded, value: (encoded.value as forge.asn1.Asn1[]).with(1, algorithm) }
}

function derOf(node: forge.asn1.Asn1): Buffer {
  return Buffer.from(asn1.toDer(node).getBytes(), 'binary')
}
