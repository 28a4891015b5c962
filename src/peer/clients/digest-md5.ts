import { fromUtf8, utf8 } from '../../kernel/index.ts'
import {
  CLIENT_LOGIN,
  type DigestService,
  digestProof,
  directives,
  FIRST_USE,
  QOP,
  rawBytes,
} from '../../wire/index.ts'

/**
 * A token to send back (with the user, after the last step), or the reason why the login failed.
 */
export type SaslOutcome =
  | { readonly token: Uint8Array; readonly user: string | null }
  | { readonly failure: string }

/**
 * A longer token is refused without parsing. Source: `com.sun.security.sasl.digest.DigestMD5Base`.
 */
const LONGEST_TOKEN = 4096

/**
 * The server's side of one SASL login with DIGEST-MD5. The client sends an empty token and gets a
 * nonce. It replies with a hash of the nonce and its password. The server checks the hash, and
 * sends another one to prove that it knows the password too. The password is never sent, but MD5 is
 * weak: prefer TLS and `x509`. Source: RFC 2831; `ZooKeeperSaslServer`.
 */
export class DigestMd5 {
  private readonly nonce: string
  private readonly users: ReadonlyMap<string, string>
  private readonly service: DigestService
  private step: 'asked' | 'challenged' | 'over' = 'asked'

  /**
   * @param nonce unpredictable, and never used for another login
   * @param users passwords by user name
   * @param service the realm and URI that the client logs in to
   */
  constructor(nonce: string, users: ReadonlyMap<string, string>, service = CLIENT_LOGIN) {
    this.nonce = nonce
    this.users = users
    this.service = service
  }

  /** Handles the client's next token. */
  evaluate(token: Uint8Array): SaslOutcome {
    const { step } = this
    this.step = step === 'asked' ? 'challenged' : 'over'
    if (step === 'over') return { failure: 'the exchange is over' }
    if (step === 'challenged') return this.verify(token)
    if (token.length > 0) return { failure: 'DIGEST-MD5 begins with an empty token' }
    return {
      token: utf8(
        `realm="${this.service.realm}",nonce="${this.nonce}",charset=utf-8,algorithm=md5-sess`,
      ),
      user: null,
    }
  }

  /** Source: `DigestMD5Server.validateClientResponse`. */
  private verify(token: Uint8Array): SaslOutcome {
    const given = token.length > LONGEST_TOKEN ? null : directives(token)
    if (given === null) return { failure: 'the response is not a list of directives' }

    const cnonce = given.get('cnonce')
    const uri = given.get('digest-uri')
    const response = given.get('response')
    const text = (value = '') =>
      given.get('charset') === 'utf-8' ? fromUtf8(rawBytes(value)) : value
    const user = text(given.get('username'))
    const password = this.users.get(user)

    if (text(given.get('realm')) !== this.service.realm) return { failure: 'the realm is not ours' }
    if (given.get('nonce') !== this.nonce)
      return { failure: 'the nonce is not the one that was sent' }
    if (given.get('nc') !== FIRST_USE) return { failure: 'the nonce was used before' }
    if ((given.get('qop') ?? QOP) !== QOP)
      return { failure: `qop ${given.get('qop')} was not offered` }
    if (cnonce === undefined || uri?.toLowerCase() !== this.service.uri || response === undefined)
      return { failure: 'the answer is not complete' }
    if (password === undefined) return { failure: `user ${user} is not known` }

    const exchange = {
      user,
      realm: this.service.realm,
      password,
      nonce: this.nonce,
      cnonce,
      uri,
      authzid: given.get('authzid'),
    }
    if (response !== digestProof('AUTHENTICATE', exchange))
      return { failure: `wrong password of user ${user}` }
    return { token: utf8(`rspauth=${digestProof('', exchange)}`), user }
  }
}
