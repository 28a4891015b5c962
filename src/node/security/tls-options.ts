/** What a client may say about TLS. The types are spelled out, so that a program which uses the package needs none of Node's to be compiled. */

/** Node's Buffer where its types are known. */
type Bytes = typeof globalThis extends { Buffer: { prototype: infer Buffer } } ? Buffer : Uint8Array
/** A certificate, a key or a store, as text or as the Buffer that `fs.readFile` returns: they go to Node's `tls`, whose types ask for these. */
type Pem = string | Bytes

/** What is known of the certificate that a server has shown; the object is Node's `PeerCertificate` and holds more than this. */
export interface ServerCertificate {
  /** The names that the certificate is for, such as `DNS:zk1.example.com, IP Address:10.0.0.1`. */
  readonly subjectaltname?: string | undefined
  readonly fingerprint256: string
  /** The certificate itself, in DER. */
  readonly raw: Uint8Array
}

/**
 * How to connect over TLS, in the words of Node's `tls.connect`; `{}` suffices for a server whose certificate comes from an authority
 * that Node knows. `key` and `cert`, or `pfx`, say who the client is, for scheme x509. The server's certificate must name the host of the
 * connect string, unless `checkServerIdentity` sees it otherwise.
 */
export interface TlsOptions {
  /** Whose certificates to believe, instead of the authorities that Node knows. */
  readonly ca?: Pem | Pem[] | undefined
  readonly cert?: Pem | Pem[] | undefined
  readonly key?: Pem | (Pem | { pem: Pem; passphrase?: string | undefined })[] | undefined
  /** Key and certificate together, as PKCS12. */
  readonly pfx?: Pem | (Pem | { buf: Pem; passphrase?: string | undefined })[] | undefined
  /** Opens `key` or `pfx`. */
  readonly passphrase?: string | undefined
  readonly minVersion?: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3' | undefined
  readonly maxVersion?: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3' | undefined
  /** The name to ask for, when it is not the host of the connect string. */
  readonly servername?: string | undefined
  /** Returns an Error when the certificate is not that of `host`. */
  readonly checkServerIdentity?:
    | { check(host: string, certificate: ServerCertificate): Error | undefined }['check']
    | undefined
  /** Whether a server that cannot prove who it is is refused (true). */
  readonly rejectUnauthorized?: boolean | undefined
}
