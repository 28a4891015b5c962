/**
 * The TLS options of a client. The types are declared here, so that a program that uses the package
 * compiles without Node's types.
 */

/** Node's Buffer if its types are installed, and Uint8Array otherwise. */
type Bytes = typeof globalThis extends { Buffer: { prototype: infer Buffer } } ? Buffer : Uint8Array
/** A certificate, key or store, as text or as the Buffer that `fs.readFile` returns. */
type Pem = string | Bytes

/** The certificate that a server presented: a subset of Node's `PeerCertificate`. */
export interface ServerCertificate {
  /** The names that the certificate is for, such as `DNS:zk1.example.com, IP Address:10.0.0.1`. */
  readonly subjectaltname?: string | undefined
  /** The SHA-256 hash of the certificate, as hexadecimal bytes with colons between them. */
  readonly fingerprint256: string
  /** The certificate itself, in DER. */
  readonly raw: Uint8Array
}

/**
 * How to connect over TLS, with the options of Node's `tls.connect`. `{}` is enough if Node trusts
 * the server's authority. `key` and `cert`, or `pfx`, identify the client for the scheme x509. The
 * server's certificate must name the host in the connect string, unless you supply
 * `checkServerIdentity`.
 */
export interface TlsOptions {
  /** The authorities to trust, instead of Node's built-in list. */
  readonly ca?: Pem | Pem[] | undefined
  /** The client's certificate in PEM, followed by any intermediate ones. */
  readonly cert?: Pem | Pem[] | undefined
  /** The private key of `cert`, in PEM. */
  readonly key?: Pem | (Pem | { pem: Pem; passphrase?: string | undefined })[] | undefined
  /** Key and certificate together, as PKCS12. */
  readonly pfx?: Pem | (Pem | { buf: Pem; passphrase?: string | undefined })[] | undefined
  /** The password of `key` or `pfx`. */
  readonly passphrase?: string | undefined
  /** The oldest version of TLS to accept. The default is Node's. */
  readonly minVersion?: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3' | undefined
  /** The newest version of TLS to offer. The default is Node's. */
  readonly maxVersion?: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3' | undefined
  /** The server's name, if it differs from the host in the connect string. */
  readonly servername?: string | undefined
  /** Returns an Error when the certificate is not that of `host`. */
  readonly checkServerIdentity?:
    | { check(host: string, certificate: ServerCertificate): Error | undefined }['check']
    | undefined
  /** Whether to reject a server whose certificate cannot be verified. The default is true. */
  readonly rejectUnauthorized?: boolean | undefined
}
