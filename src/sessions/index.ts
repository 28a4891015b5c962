/**
 * # sessions: which clients are still there?
 *
 * A connection may break at any moment, and that says nothing about the client. So ZooKeeper gives
 * each client a *session*, which survives broken connections. Within its timeout, the client may
 * continue the session at any server, and everything that belongs to it stays, above all its
 * ephemeral znodes. If the servers have not heard from the client for the whole timeout, the
 * session *expires*, on all servers at the same point of the history, and its ephemeral znodes are
 * deleted. Locks and group membership depend on this.
 *
 * **Only the leader decides that a session has expired.** If every server used its own clock, one
 * of them might end a session that another still serves. But clients talk to any server. So the
 * other servers remember which clients they have heard from, and how long that is good for
 * (*touches*). They tell the leader with each answer to a ping, about every half tick. The leader
 * (or a standalone server) has the deadlines.
 *
 * **Sessions expire late, never early, as long as the leader gets the touches.** The leader may get
 * a touch half a tick late. It rounds deadlines up to whole ticks. A new leader cannot know when
 * clients were last seen, so it gives every session its full timeout again. All of this makes
 * sessions longer. But a follower that is partitioned from the leader keeps answering its clients
 * for up to `syncLimit` ticks, and their touches are lost. The session can then expire, and lose
 * its locks, while its client is still connected. A timeout of `syncLimit` ticks does not rule this
 * out, because the last touch that reached the leader may already have been old. So a lock needs a
 * fencing token (chapters 06 and 09).
 *
 * **Clocks.** Deadlines are on the leader's monotonic clock, so only the speed of that clock
 * matters. It does no harm if the time of day jumps, or differs from one leader to the next.
 *
 * **Buckets.** Each of 100,000 sessions moves its deadline with every request. If the leader kept
 * them in a sorted queue, it would do nothing else. Because of the rounding, all sessions that
 * expire within one tick are in one bucket. Most touches change nothing, and to find the expired
 * sessions, the leader takes a bucket. See `expiry-queue.ts`.
 *
 * **The end comes in two steps.** An expired session is not deleted directly. The leader makes a
 * closeSession transaction, which goes the same way as every other one. From the moment when it is
 * *prepared*, the session is *closing*: the leader accepts nothing more from it, and no touch can
 * save it. If it did accept a create at this point, the new ephemeral znode would be missing from
 * the list of znodes to delete, and would stay for ever (ZOOKEEPER-1208). The table of sessions in
 * the database, however, changes only when transactions are applied (ZOOKEEPER-2926).
 *
 * **Owners.** A client that believes that its server is dead goes to another one, while requests
 * that it sent to the first may still be in flight. These must not be carried out after its newer
 * ones. So the leader remembers which server has each session, its *owner*. When the client
 * continues its session elsewhere, the owner changes, and requests that arrive from the old server
 * are refused with SESSIONMOVED. The client never gets this as an answer. The connection is closed,
 * so that a client that is really there comes back and becomes the owner again.
 *
 * **Ids and passwords.** Servers make session ids without asking each other, because the number of
 * the server is part of the id. The password is computed from the id by a formula that all servers
 * know, so any of them can check it. It protects against mistakes, and not against attackers.
 *
 * **Local sessions.** Opening and closing a session takes two transactions, which is expensive for
 * clients that only read. An operator may allow *local* sessions, which only one server knows. See
 * `local-sessions.ts`.
 *
 * Differences from Java: a closing session has no deadline any more.
 *
 * Chapter: `chapters/06-sessions.md`. Source: Hunt et al. (USENIX ATC 2010), section 4.4;
 * `SessionTrackerImpl`, `ExpiryQueue`, `LearnerSessionTracker`.
 *
 * ## Use it alone
 *
 * {@includeCode ../../chapters/layers/sessions.ts}
 *
 * @packageDocumentation
 */
export * from './expiry-queue.ts'
export * from './learner-sessions.ts'
export * from './local-sessions.ts'
export * from './session-id.ts'
export * from './session-tracker.ts'
