/**
 * # explorer: every order of events
 *
 * The simulator samples: each seed runs one of the many orders in which things can happen. The
 * explorer is a model checker, and tries all of them. Its world is small enough for that: three
 * servers, two writes, a power cut, an election or two. It visits every reachable state, breadth
 * first, so a counterexample is as short as possible. If the search ends without one, there is none
 * within the bounds.
 *
 * **The machines** are the unchanged leader and learner of `zab/`. Each gets only as much of the
 * peer as it needs ({@link stepServer}): a disk that performs one operation at a time, a database
 * that is a list of applied transactions, and the change from one role to the next.
 *
 * **The election is an oracle** that may be wrong. At any time, any LOOKING server may be elected,
 * and any other server may follow any leader, up to date or not. This includes every outcome of a
 * real election. So Zab's safety is shown not to depend on the election.
 *
 * **The moves** ({@link SmallWorld.moves}) are: the next packet of a connection arrives; a disk
 * finishes its oldest operation; a leader proposes; a server is elected, follows, connects, notices
 * a closed connection, or gives up; and, within {@link Bounds}, a server loses power or a
 * connection breaks. Any prefix of what a dead server sent may still arrive. A power cut loses all
 * unfinished disk operations. That covers partial survival too: an operation finishes, and the
 * server dies before it acts on the result. Time does not pass: a timeout is a move like any other.
 * Two transactions that would reach the disk in one batch are two moves here.
 *
 * **Why it is feasible.** A machine's step depends only on its state and the event, so each such
 * pair is computed once and cached. A state of the world is then a few numbers: the state of each
 * server, the packets in flight, the global record, and what is left of the bounds
 * ({@link Catalogue}). A few thousand states of a server make millions of states of the world.
 * Equal states have equal keys ({@link textOf}). States that differ only in the servers' names are
 * equivalent, so only one of up to six is visited. There is no other reduction: no partial-order
 * reduction, and no hashing of states.
 *
 * **The invariants** are checked after every move. Each server promises and acks only what is on
 * its disk, never lowers an epoch, has no gap in its log, votes with the state on its disk, and
 * receives no packet that violates the protocol. For the whole ensemble ({@link judge}): an epoch
 * has one leader, a committed transaction is on the disks of a quorum, a leader has all committed
 * transactions, all servers deliver them in the same order, and none is truncated. Liveness is not
 * checked, because it needs time.
 *
 * **To test the explorer itself**, it is run on those bugs of the museum that affect only Zab's
 * machines.
 *
 * Source: SPIN and TLC (state compression, symmetry sets); the invariants are those of Zab (DSN
 * 2011) and of ZooKeeper's TLA+ specifications.
 */
export type { Bounds } from './draft.ts'
export * from './search.ts'
export { SmallWorld } from './small-world.ts'
