import type { ACL, Id } from '../wire/index.ts'
import { checkAcl, fixupAcl } from './acl-check.ts'
import { type AuthenticationProvider, providers, saslProvider } from './providers.ts'

/** The verdicts for an ACL with more entries than this are cached. */
const SHORT_ACL = 16

/** The settings that affect access control. */
export interface AccessSettings {
  /** `zookeeper.skipACL=yes`: permissions are not checked. New ACLs are still validated. */
  readonly skipACL: boolean
  /** `zookeeper.DigestAuthenticationProvider.enabled`: whether the scheme `digest` exists. */
  readonly digestEnabled: boolean
  /** Whether the scheme `x509` exists. It does if clients can connect over TLS. */
  readonly x509Enabled: boolean
  /** Whether the scheme `sasl` exists. */
  readonly saslEnabled: boolean
  /** The id in an ACL that means every SASL user; null for none. */
  readonly anySaslUser: string | null
}

/**
 * Checks permissions with the schemes that a server has enabled. Source:
 * `ZooKeeperServer.checkACL`, `ProviderRegistry`.
 */
export class AccessControl {
  /** The schemes that an ACL may use besides `world`. */
  readonly schemes: ReadonlyMap<string, AuthenticationProvider>
  private readonly skipACL: boolean
  /** The last check of each long ACL. One multi may repeat the same check thousands of times. */
  private readonly lastChecks = new WeakMap<
    readonly ACL[],
    { readonly ids: readonly Id[]; readonly verdicts: Map<number, boolean> }
  >()

  constructor({ skipACL, digestEnabled, x509Enabled, saslEnabled, anySaslUser }: AccessSettings) {
    this.skipACL = skipACL
    const schemes = new Map(providers)
    if (!digestEnabled) schemes.delete('digest')
    if (!x509Enabled) schemes.delete('x509')
    if (saslEnabled) schemes.set('sasl', saslProvider(anySaslUser))
    this.schemes = schemes
  }

  /** Whether a client with these ids has one of the permissions; see {@link checkAcl}. */
  permits(acl: readonly ACL[], perm: number, ids: readonly Id[]): boolean {
    if (this.skipACL) return true
    if (acl.length <= SHORT_ACL) return checkAcl(acl, perm, ids, this.schemes)
    let last = this.lastChecks.get(acl)
    if (last?.ids !== ids) {
      last = { ids, verdicts: new Map() }
      this.lastChecks.set(acl, last)
    }
    const verdict = last.verdicts.get(perm) ?? checkAcl(acl, perm, ids, this.schemes)
    last.verdicts.set(perm, verdict)
    return verdict
  }

  /** The list to store, or null; see {@link fixupAcl}. */
  fixup(acl: readonly ACL[], ids: readonly Id[]): readonly ACL[] | null {
    return fixupAcl(acl, ids, this.schemes)
  }
}
