/**
 * # election: which server should lead?
 *
 * Every server of an ensemble starts LOOKING. With nothing but messages that may be late, it has to
 * find out whether there is a leader, and if not, which server should lead. In
 * **FastLeaderElection** each server tells all others which server it votes for. It changes its
 * vote when it hears of a better one, and stops when a quorum votes as it does.
 *
 * **Which vote is better** ({@link supersedes}): the later epoch, then the longer log, then the
 * larger sid. The winner should have seen every committed write. Each committed write is on a
 * quorum, so the best server of a quorum has all of them.
 *
 * **Rounds** (a vote's `electionEpoch`) keep elections apart. A server that begins an
 * election goes one round further and votes for itself. If it gets a vote of a later round, it
 * joins that round, forgets all votes, and starts again with a vote for itself. It drops a vote of
 * an earlier round, and tells the sender about its own round. It adopts a better vote of the same
 * round, and passes it on. Within a round, votes only get better, so all servers end with the same
 * vote.
 *
 * **The decision.** When a quorum votes as the server does, it waits another 200 ms
 * (`finalizeWait`) for a better vote, because the best server may just be a little late. If none
 * comes, the server is LEADING if the vote names itself. If not, it is FOLLOWING or OBSERVING.
 *
 * **Servers that come late.** A server that has a leader is silent until it is asked. Then it
 * answers with the vote that was elected ({@link answerTo}). A quorum of such answers, from any
 * rounds, shows an ensemble to join. These votes are compared only by leader and epoch
 * ({@link sameVote}), because the members may have joined in different elections. Once a leader is
 * established, its epoch replaces the one in the vote. And the leader must say itself that it leads
 * ({@link leaderCheck}). If this were not so, a dead leader could be elected by the servers that
 * remember it.
 *
 * **What an election does not promise.** It does not promise a single leader: if messages are lost,
 * two servers may each believe that they lead. It does not promise the best log either: a quorum
 * may decide just before the best server arrives. It only has to make both likely. The next phase,
 * discovery, gives each epoch to one leader only, and refuses a leader that is behind. Safety never
 * depends on the election, only progress does. Even progress can fail: if the best server reaches
 * less than a quorum, but its vote reaches a quorum through others, they keep electing it in vain.
 *
 * **While the members change**, a leader needs a quorum of the old members and a quorum of the new
 * ones. A server that is only in the new configuration is a candidate only in every fourth round
 * ({@link isCandidate}). Old members that do not know of the change cannot follow such a server,
 * but it may be the only one whose log is long enough. If no notification arrives during a round,
 * the next round begins.
 *
 * **Connections** ({@link stepConnections}) are part of the solution. There is one per pair of
 * servers, opened by the larger sid ({@link challenge}). Its send queue has room for one vote, and
 * a newer vote replaces one that was not sent yet. The last vote is repeated on every new
 * connection. So votes may arrive twice, late or never, and the election can live with all of that.
 *
 * **Differences from Java.**
 * - Java calls the state's `round` `logicalclock`, as {@link Checker} does. Its `recvset` is our
 *   `votes`, `outofelection` is `settledVotes`, and `notTimeout` is `resendDelay`.
 * - A server counts its own vote at once, and does not send it to itself.
 * - During the last 200 ms, a better vote that is dropped (it belongs to an older round, or comes
 *   from a server that has lost its data) restarts the wait, as a worse vote does. In Java it
 *   cancels the wait, and the election then hangs until another vote arrives. In rare runs, a
 *   restart strands a server for `initLimit` while the others serve (`docs/known-bugs.md`, 33).
 * - Replies from servers that have a leader count during those 200 ms too. They may reveal an
 *   ensemble to join, or that a member of the quorum now follows another server.
 * - A server that is LOOKING again no longer counts for the leader that it named before.
 * - A server that sends a worse vote in the same round gets the better vote back at once. It
 *   probably dropped that vote while it still had a leader. In Java it waits 200 ms or more.
 * - A server without weight or without data cannot be elected by the votes of others.
 * - A newer configuration in a vote is adopted only with `reconfigEnabled`.
 * - A silent connection does not delay the others, and a connection that claims to come from this
 *   server itself is closed.
 * - The server sends its vote again after at most 3 s, not 60 s, and replaces connections that stay
 *   silent (`peer/election-port.ts`). So it finds its leader soon after a long partition.
 * - Java's oracle for two servers is missing, and so is an option (off by default) that lets voters
 *   leave the count early.
 *
 * Chapter: `chapters/03-election.md`. Source: `FastLeaderElection`, `QuorumCnxManager`, `Vote` of
 * `org.apache.zookeeper.server.quorum`; Medeiros, *ZooKeeper's atomic broadcast protocol: theory
 * and practice* (2012), section 3.2.
 *
 * ## Use it alone
 *
 * {@includeCode ../../chapters/layers/election.ts}
 *
 * @packageDocumentation
 */
export * from './answer.ts'
export * from './challenge.ts'
export * from './connections.ts'
export * from './election.ts'
export * from './events.ts'
export * from './leader-check.ts'
export type { ElectionOptions, ElectionState } from './state.ts'
export { createElection } from './state.ts'
export * from './supersedes.ts'
export { countVotes, sameVote } from './vote.ts'
