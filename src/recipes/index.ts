/**
 * # recipes: locks, queues and elections from znodes
 *
 *     import { createClient } from 'zookeeper-from-scratch'
 *     import { Lock } from 'zookeeper-from-scratch/recipes'
 *
 *     const zk = createClient({ servers: '127.0.0.1:2181' })
 *     await new Lock(zk, '/printer').do(async () => {
 *       console.log('no other program prints now')
 *     })
 *     await zk.close()
 *
 * | You want | Use |
 * |---|---|
 * | one program at a time | {@link Lock}, {@link ReadWriteLock}, several locks at once with {@link MultiLock} |
 * | at most n programs at a time | {@link Semaphore} |
 * | one worker that leads, and others that take over | {@link Election}, {@link LeaderLatch} |
 * | to follow one node | {@link watchedNode}, {@link NodeCache}; {@link nodeChanges} for servers before 3.6 |
 * | to follow a node and everything below it | {@link TreeCache} |
 * | settings that many read and some change | {@link JsonNode}; see below |
 * | to know who is there, and where | {@link Group}, {@link ServiceRegistry} |
 * | to hand out work | {@link Queue} |
 * | to begin or to end together | {@link Barrier}, {@link DoubleBarrier} |
 * | numbers and names that are given out once | {@link Counter}, {@link IdGenerator}, {@link uniqueName} |
 * | that all do something, or none | {@link TwoPhaseCommit} |
 * | to start again when a session has ended | {@link inEverySession} |
 *
 * ## Which one for settings
 *
 * | Your settings | Use |
 * |---|---|
 * | are JSON in one node | {@link JsonNode}: a loop gets each new value, `update` changes it without losing the change of another program, and a mistake in the JSON does not end the loop |
 * | are text or bytes of another kind, and your program only reads them | {@link watchedNode}: a loop gets the data as it is, or null while there is no such node |
 * | are spread over many nodes | {@link TreeCache} |
 * | were written by {@link Configuration} | {@link Configuration}: a {@link JsonNode} whose JSON is in the child `current` of the path; new programs do not need it |
 *
 * ## Why a lock or a candidate has two nodes
 *
 * If you list the path of a lock or of an election, you see two nodes for each program: one with `lock-` or `latch-` in its name, and one with
 * `__lock__`. They are one place in the line. Curator (Java) looks only at names of the first kind, and kazoo (Python) only at names of the second.
 * With both, programs in three languages can share a lock. `contenders()` and `candidates()` count each program once.
 *
 * ## How they are built
 *
 * ZooKeeper has no lock, no queue and no leader election. But it has four things from which you can build them: a znode can
 * be created only once, an ephemeral znode disappears with its session, a sequential znode has a number that no other has,
 * and a watch tells you to look again. Each recipe here consists of a **rule** (`rules/`: a pure function with its own tests)
 * and a **flow**: create, look, apply the rule, wait, look again. The recipes use only the public API of the client, so they
 * work with every ZooKeeper server.
 *
 * ## One mechanism
 *
 * Lock, read-write lock, semaphore, election and queue all put clients into a line ({@link Lease}, `place.ts`). An ephemeral
 * sequential znode says when each client came, and each waits for *one* other znode. A {@link Rule} says which one. For a
 * lock it is the one just before. If all clients watched the whole list, a hundred would wake up each time, and only one
 * could go on (the herd).
 *
 * ## The traps
 *
 * | trap | what happens | what the recipes do |
 * |---|---|---|
 * | the answer to a create is lost | Was the znode created? A second one would block all clients, including the one that made it. | A mark in the name tells (`createProtected`). The client tries as long as its session lives, and removes the znode if it gives up. |
 * | the answer to a change is lost | It may be done twice, or not at all. | A mark in the same transaction tells ({@link once}). |
 * | the answer to a delete is lost | The delete is repeated, and hits a znode that another client has created since. | The owner is checked before the second delete. |
 * | the holder stands still | Its session expires, another client gets the lock, and the first one wakes up and writes. | A growing token: {@link Lease.token}, {@link Fence}; or a transaction with {@link Lease.guard}. |
 * | the connection is broken (SUSPENDED) | The session may already be lost. | {@link Lease.isHeld} is false, {@link Lease.whileHeld} stops the work, and {@link Lease.lost} says when it is certain. |
 * | a znode of an earlier session | It looks like the client's own, and disappears a moment later. | Its `ephemeralOwner` is compared with the present session (`createOwned`). |
 * | counting the members | A member that looks late counts only those that have not left yet. | A znode that stays says that all were there ({@link DoubleBarrier}). |
 * | a watch says that, not what | Of two quick changes, only one is seen. | After each event, the new state is compared with the old one (`rules/difference.ts`). |
 *
 * ## Waiting and giving up
 *
 * Nothing happens? Recipes wait for a server, for ever if need be: pass `log: console.log` to `createClient`, and the client says which servers it tries.
 *
 * Every wait accepts an AbortSignal. A client that gives up leaves the line. Recipes wait through lost connections, because
 * the session may still live. When the *session* ends, everything that it held is over: a wait rejects with SESSIONEXPIRED, a
 * held lock says `lost`, and loops end. Then create a new client and start again. {@link inEverySession} does this for you, and no
 * recipe does it by itself.
 *
 * ## What stays when everybody has left
 *
 * The path of a lock, an election or a semaphore (in Curator's layout) is a **container**, unless it exists already: the ensemble deletes it
 * some time after the last client has left. So a lock for each order does not leave a node for each order. `contenders()` works at any time. If your
 * program lists the path itself, create it first, with {@link ensurePath} for example: a path that you have created stays. The path of a
 * group or a service always stays, because other programs list and watch it. So do the paths of all other recipes.
 *
 * ## How they are tested
 *
 * `npm run recipes` runs each of them in the simulated world, where connections break, servers crash, sessions expire, and
 * programs stand still or die. It then checks what was held, done and seen. Chapter 09 tells the stories.
 *
 * Differences: Curator renews leadership by itself after an expired session. Here you create a new client, or {@link inEverySession} does. The locks of kazoo
 * and Curator watch the znode before their own, as these do. The clients that wait for a semaphore have a line of their own,
 * as in Curator's second version. A double barrier can be used once.
 *
 * Chapter: `chapters/09-recipes.md`.
 * Source: "ZooKeeper Recipes and Solutions" of Apache ZooKeeper; Hunt and others, USENIX ATC 2010, section 2.4; Curator; kazoo.
 *
 * @module zookeeper-from-scratch/recipes
 */
export { Place, type PlaceOptions, Places } from './aliases.ts'
export { Barrier } from './barrier.ts'
export { Configuration, JsonNode, type Revision } from './configuration.ts'
export type { Contender } from './contenders.ts'
export { Counter } from './counter.ts'
export { type Instance, ServiceRegistry } from './discovery.ts'
export { DoubleBarrier } from './double-barrier.ts'
export { Election, type Leader, LeaderLatch } from './election.ts'
export { inEverySession } from './every-session.ts'
export { Fence, FencedOffError } from './fencing.ts'
export { Group } from './group.ts'
export { Lease, type LeaseOptions, standInLine } from './lease.ts'
export { Lock } from './lock.ts'
export { MultiLease, MultiLock } from './multi-lock.ts'
export { IdGenerator, uniqueName } from './naming.ts'
export { NodeCache, nodeChanges, watchedNode } from './node-cache.ts'
export { once } from './once.ts'
export { Item, type PutOptions, Queue } from './queue.ts'
export { type ReadOptions, ReadWriteLock } from './read-write-lock.ts'
export type { Content } from './reading.ts'
export { admits } from './rules/admit.ts'
export { type Block, takeFrom } from './rules/count.ts'
export { type Change, difference, type Version } from './rules/difference.ts'
export { type Leaving, leaving, opens } from './rules/gate.ts'
export { nextItem } from './rules/next-item.ts'
export { hasRoom } from './rules/room.ts'
export {
  exclusive,
  inOrder,
  lineOf,
  type Rule,
  readersTogether,
  type Waiter,
} from './rules/turn.ts'
export { type Decision, type Vote, verdict } from './rules/verdict.ts'
export { Semaphore, type SemaphoreOptions } from './semaphore.ts'
export { createOwned, ensurePath } from './support.ts'
export { type CachedNode, TreeCache } from './tree-cache.ts'
export { TwoPhaseCommit } from './two-phase-commit.ts'
