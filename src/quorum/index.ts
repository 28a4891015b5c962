/**
 * # quorum: which sets of servers may decide
 *
 * An ensemble must go on while some of its servers are down, cut off or slow. So it cannot wait for
 * all of them. It waits for *enough* of them: a quorum. A quorum decides everything, from who leads
 * to which write is committed, and a later quorum must not miss what an earlier one has decided. So
 * there is a single rule:
 *
 * > **Any two quorums have a server in common.**
 *
 * This server is the memory of the ensemble. A write is committed when a quorum has it on disk. A
 * new leader needs a quorum too. So at least one server in the new leader's quorum has the write,
 * and the leader can find it. Nothing else in the protocol guarantees this.
 *
 * **Majorities** ({@link majority}) keep this rule by counting. Two sets that each contain more
 * than half of n servers have more than n members together, so at least one server is in both. Of n
 * servers, ⌊n/2⌋ + 1 must be running, and ⌈n/2⌉ − 1 may fail. That is why ensembles have an odd
 * number of servers. Four servers need three, and survive the loss of one, just as three servers
 * do. The fourth costs one more acknowledgement per write, and is one more computer that can break.
 *
 * **Hierarchical quorums** ({@link hierarchical}) count twice. A set wins a group of servers (a
 * data centre) if it has more than half of the weight in it. It is a quorum if it wins more than
 * half of the groups. Two quorums share a group, because both have won most of them, and within
 * this group a server, because both have most of its weight. With three groups of three, a write
 * needs 4 servers instead of 5. The ensemble survives the loss of a whole group and of one more
 * server in each other group. A server of weight 0 never makes a difference, and is never elected.
 * A group of weight 0 is left out. If it counted, no set could win it, and every quorum would need
 * more of the other groups.
 *
 * **Observers** have no vote. They follow the leader and answer reads, which saves work for the
 * voters. The leader sends each of them every write, but does not wait for them. Observers do not
 * let you survive one more failure. Count the servers that the configuration names as voters, and
 * never the ones that happen to be connected. A leader that counted its observers once went on
 * committing alone (ZOOKEEPER-769).
 *
 * **Two quorums at once.** While the ensemble changes from one configuration to the next, a
 * decision needs a quorum of each ({@link SyncedLearnerTracker}). A quorum of the old configuration
 * need not share a server with one of the new, but any two quorums of the same configuration do.
 *
 * The rule for quorums is part of the {@link EnsembleConfiguration}, a text that servers send to
 * each other ({@link parseConfiguration}, {@link formatConfiguration}).
 *
 * Differences from Java. Java's majority trusts its callers to pass voters only. Here each verifier
 * ignores all other servers, so the observer bug above cannot happen. For an unknown server, Java's
 * majority gives a weight of 1, and its hierarchy throws. Here it is 0. Negative weights, which
 * would break the rule, are refused, and so are weights without groups. Java's third kind of quorum
 * is missing: there, one of two servers reads a file, the oracle, to learn if it may go on alone.
 *
 * Chapter: `chapters/01-quorums.md`. Source: `org.apache.zookeeper.server.quorum.flexible`,
 * `SyncedLearnerTracker`, `QuorumPeerConfig`; Gifford, *Weighted Voting for Replicated Data* (SOSP
 * 1979).
 *
 * ## Use it alone
 *
 * {@includeCode ../../chapters/layers/quorum.ts}
 *
 * @packageDocumentation
 */
export * from './change.ts'
export * from './configuration.ts'
export * from './hierarchical.ts'
export * from './majority.ts'
export type { Property } from './properties.ts'
export { parseProperties } from './properties.ts'
export * from './text.ts'
export * from './tracker.ts'
export * from './verifier.ts'
