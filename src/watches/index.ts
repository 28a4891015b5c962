/**
 * # watches: notifications instead of polling
 *
 * Clients keep what they have read, and wait for things to happen. If they asked again and again,
 * they would overload the servers. If the server waited until every client has updated its copy, as
 * some systems do, one slow client could hold up a write. A *watch* is a note at the server: "Tell
 * me when this changes." The event says what kind of change happened and where, but never contains
 * the new data. The client reads again, and may then get an even newer state.
 *
 * **What is guaranteed is order, not speed.** A client gets the event of a change before it can see
 * this change, or anything later, in an answer. So if it has read something and has heard of no
 * change, it would still read the same now at its server. This works because the last step of the
 * pipeline does three things in this order: change the tree, send the events, send the answers
 * (chapter 07). Events and answers use the same connection, which keeps their order.
 *
 * **An event reveals that a znode exists, so only clients that may read the znode get it.** This
 * folder knows which clients watch. Whether they may know is checked when the event is sent
 * (`pipeline/final-processor.ts`). The watch is used up in any case.
 *
 * **Watches are local.** They belong to one connection at one server, are not copied to other
 * servers, and are never logged. A write costs only as much as there are clients that watch this
 * znode.
 *
 * **There are two tables.** A client can ask about a znode (does it exist, what is its data?), or
 * about the list of its children:
 *
 * | set by | table | fires when |
 * |---|---|---|
 * | exists, also for a missing znode | data | created, deleted, data changed |
 * | getData | data | deleted, data changed |
 * | getChildren | child | child created or deleted; znode deleted |
 * | addWatch persistent | both | all of these, again and again |
 * | addWatch recursive | data | created, deleted, data changed, for the whole subtree |
 *
 * A standard watch fires once, and is then gone. Several quick changes cause a single event, and a
 * client that reads and watches in one request misses none. A client that watches a znode in both
 * tables hears of its deletion once. A connection may watch a path in several modes at a time. It
 * hears of a change once, and only the standard watch is used up. Before 3.9, the latest mode
 * replaced the earlier one, so a getData with a watch ended a persistent watch (ZOOKEEPER-4466).
 *
 * **After a reconnect**, the client lists its watches and the last zxid it has seen. The new server
 * finds out from the Stats of the znodes what the client has missed: the data changed if `mzxid` is
 * later, the children changed if `pzxid` is later, and the znode was deleted if it does not exist.
 * A watch on a missing znode reports "created" if the znode exists now. If you compare the wrong
 * number, events are lost or invented (ZOOKEEPER-1412, 1667). The test goes through all short
 * histories. Two details can get lost. If a znode was deleted and created again, the client only
 * hears that it changed. If a znode appeared and disappeared while the client was away, the client
 * hears nothing.
 *
 * **Herds.** If a thousand clients watch one znode, a change causes a thousand events, and then a
 * thousand reads at the same moment. That is why the lock in chapter 09 lets each client watch only
 * the one before it.
 *
 * Two things are as in Java 3.9, and not as in 3.8.0: a path can have several modes at once, and
 * checkWatches asks only about this connection's watches. One thing differs from both: a connection
 * without any watches left is not counted in `wchs`.
 *
 * Chapter: `chapters/07-watches.md`. Source: Hunt et al. (USENIX ATC 2010), sections 2.1 and 4.4;
 * `WatchManager`, `DataTree.setWatches`.
 *
 * ## Use it alone
 *
 * {@includeCode ../../chapters/layers/watches.ts}
 *
 * @packageDocumentation
 */
export * from './watch-manager.ts'
export * from './watch-tables.ts'
