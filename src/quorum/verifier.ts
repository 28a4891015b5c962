import type { Sid } from '../kernel/index.ts'

/**
 * Says which sets of servers may decide. Every kind of verifier guarantees that any two quorums
 * have a server in common. It is immutable, so the servers of a simulation may share one. Source:
 * `flexible.QuorumVerifier`.
 */
export interface QuorumVerifier {
  readonly kind: 'majority' | 'hierarchical'
  /** The servers that have a vote. Observers are not among them. */
  readonly votingMembers: ReadonlySet<Sid>
  /**
   * How much a server counts; 0 for an unknown server. A server of weight 0 can never be elected.
   * Source: `QuorumVerifier.getWeight`.
   */
  weightOf(sid: Sid): number
  /**
   * Whether the voting members among `sids` are enough to decide; others are ignored. Source:
   * `QuorumVerifier.containsQuorum`.
   */
  containsQuorum(sids: ReadonlySet<Sid>): boolean
  /** One line for logs and narration, such as `majority (2) of servers 1, 2, 3`. */
  describe(): string
}
