/**
 * # simulator: a world from a seed
 *
 * A distributed system fails because of the order of its events: this message before that crash, this timer after that write. On
 * real machines, one order in a million shows the bug, once. Here the order is drawn from a number, the seed. The machines are
 * the ones that run in production, and so are their bytes. Only what surrounds them is simulated: a clock, a network, disks, and
 * everything that can break. Run the same seed again, and the same things happen again, byte for byte.
 *
 * **Time** is virtual ({@link EventQueue}, {@link HostClock}). Nothing ever waits. When all machines are silent, the clock jumps to
 * the next delivery, the next answer of a disk, or the next timer. So a minute of an ensemble takes a fraction of a second. Each
 * host sees this time through two clocks of its own. Both drift, and one of them can be set by people.
 *
 * **The network** ({@link SimulatedNetwork}) consists of ordered streams of bytes, as TCP does. While a connection lives, no byte is
 * lost, repeated or overtaken. There can be delays, there can be silence, and the connection can end. Zab assumes exactly that,
 * and needs no more: a learner that has missed anything has lost its connection.
 *
 * **A disk** ({@link SimulatedDisk}) has two memories. What was written can be read at once, but disappears in a power failure,
 * unless a `sync` has been answered since. If only the process is killed, nothing that was written is lost. If the power fails,
 * the last part is lost. How much is drawn at random, the last write may be torn, and there may even be bytes after the last
 * record that no server has written. Only such a power failure reveals a server that acknowledges before its `sync`.
 *
 * **The world** ({@link World}) runs hosts with a {@link HostedMachine} each, and keeps to the contract between host and machine:
 * one event at a time, then `turn`; effects in their order; received bytes belong to the machine only during the step, and are
 * overwritten afterwards, so that a machine that keeps them is found out. Every step can be recorded in the trace
 * (`kernel/trace.ts`), from which {@link Narrator} and {@link sequenceDiagram} tell the story.
 *
 * **The ensemble** ({@link Ensemble}, {@link runEnsemble}) fills a world with servers and clients, and lets faults happen. A
 * {@link Fault} is plain data, drawn before the run, so that a failing schedule can be made smaller by leaving faults out. Then the
 * ensemble ends the faults, and asks the questions that count. Does it serve clients again? After one more restart from the disks,
 * is everything there that was acknowledged? Did all servers do the same things in the same order? Did any client see time go back?
 *
 * **The checkers** ({@link Checker}, `checkers/`) test one promise each. They know what the servers let others observe, and what the
 * clients were told. They share no code with what they check. A verdict is one sentence with its evidence, and has one of three
 * values: `holds`, `violated`, or `unknown` if the observations are not enough to decide.
 * - Of Zab: {@link CommittedOrder} (all servers deliver one sequence, and the leader has all of it), {@link Epochs} (each has one leader,
 *   and no epoch on a disk ever falls), {@link Durability} (what was acknowledged is there after the last restart), {@link Membership}
 *   (so is the last change of the members).
 * - Of writes and reads: {@link WriteOrder} (writes are linearizable), {@link Reads} (a read shows one state that really existed),
 *   {@link SyncedReads} (a read after a sync is not old), {@link Sequence} (numbers and versions count correctly).
 * - Of sessions: {@link ClientOrder} (no client goes back in time), {@link Watches} (once, before anything newer, and none is lost),
 *   {@link Ephemerals} (they live as long as their session), {@link Expiry} (no session ends before its time).
 * - Of the whole: {@link Liveness} (after the faults, it serves all clients again), {@link NoCrash} (no assumption in our own code broke).
 *
 * **Programs** ({@link Programs}) are processes made of promises, such as recipes: the public client on a host of this world.
 *
 * **A seed costs what it does**, and most of what a busy server does shows nothing new. Bugs are found where states and faults meet.
 * So clients work in bursts, which fill the queues, and rest in between ({@link MixedWorkload}). Limits such as the length of
 * committedLog are low, and the settings of each world are drawn from its seed ({@link variedOptions}). {@link Block} adds up the
 * results of many seeds, and can be interrupted and continued.
 *
 * **When a promise is broken**, the run is made smaller as long as the promise stays broken ({@link shrinkRun}): less load, an earlier
 * end, fewer and shorter faults. What is left is what the bug needs. Faults have a random source of their own, so the same world
 * with a shorter list of faults is still the same world. `npm run simulate` saves the small run in a file, with its trace and a
 * diagram, and prints the command that plays it again.
 *
 * **The museum** ({@link MUSEUM}) answers a question that every checker raises: would it notice a bug? Each exhibit is the real
 * server with one rule broken. Many of these bugs come from ZooKeeper's own history, and are named with their tickets. There is no
 * second server, and no switch in the first one. A rule is broken from outside: by replacing a method of one instance, or by
 * rewriting the effects and events between a machine and its host (`museum/surgery.ts`). Each exhibit is hunted from seed 1 on, in
 * a world that its seed draws ({@link huntingGround}). What is found is recorded with its small run ({@link hunt},
 * `test/museum/found.json`). The tests repeat both, and `npm run museum` prints the table. A bug that no seed shows is not in the
 * museum: then a checker or a fault is missing, or another rule makes up for the broken one. This work has taught the simulator to
 * check when sessions expire, which ephemeral znodes stay after their client is gone, and how versions count.
 *
 * **Scenarios** (`scenario.ts`, `test/scenarios/`) describe one schedule in a small language, and play it twice: with the real server,
 * which keeps every promise, and with the exhibit that it belongs to, which does not. The transcript reads like a story.
 *
 * **The explorer** (`explorer/`, `npm run explore`) leaves nothing to chance. Its world has three servers, and is so small that every
 * order of events can be tried. Exhibits that break one of Zab's machines can be used there too. The explorer then shows the shortest
 * way to the broken promise.
 *
 * **The lab** (`lab/`) is for people who want to look at a running ensemble and to touch it. An {@link Action} is anything that a person
 * does to the ensemble, as data. A {@link Player} carries it out between two events, and can stop at each event. A {@link Camera} records
 * what a view shows. To go back in time, the lab plays the seed again.
 *
 * Three allowances keep the verdicts honest. A client may learn late what happened, and a result that it does not know proves nothing.
 * A leader that was replaced and does not know it yet answers a sync too early; this is counted and reported. And a process that was
 * paused finds that its clock is ahead of what clients sent meanwhile, so it may end a session whose sign of life it has not read yet.
 *
 * Not simulated are: bytes that change on their way (TCP and the log have checksums against that), disks that lose what was synced
 * (unless they are told to lie), and processes that carry out half an event.
 *
 * Chapter: `chapters/10-ensemble.md`.
 * Source: the approach of FoundationDB's simulation and TigerBeetle's VOPR; the invariants of Zab, DSN 2011, and of the TLA+
 * specifications of ZooKeeper.
 *
 * @packageDocumentation
 */

export * from './batch-summary.ts'
export * from './checkers/index.ts'
export * from './ensemble.ts'
export * from './explorer/index.ts'
export * from './faults/benign.ts'
export * from './faults/fault.ts'
export * from './faults/schedule.ts'
export * from './museum/index.ts'
export * from './random-options.ts'
export * from './replay/index.ts'
export * from './run.ts'
export * from './scenario.ts'
export * from './shrink.ts'
export * from './trace/mermaid.ts'
export * from './trace/messages.ts'
export * from './trace/narrate.ts'
export * from './workload/history.ts'
export * from './workload/preload.ts'
export * from './workload/reconfig-client.ts'
export * from './workload/scripted-client.ts'
export * from './workload/workload.ts'
export * from './world/boundary.ts'
export * from './world/client-host.ts'
export * from './world/clock.ts'
export * from './world/cpu-cost.ts'
export * from './world/disk.ts'
export * from './world/event-queue.ts'
export type { HostSpec } from './world/host.ts'
export * from './world/network.ts'
export * from './world/world.ts'
export * from './world/world-options.ts'
