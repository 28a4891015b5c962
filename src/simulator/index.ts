/**
 * # simulator: a world from a seed
 *
 * A distributed system fails because of the order of its events: this message before that crash,
 * this timer after that write. On real machines, one order in a million shows the bug, once. Here
 * the order is drawn from a number, the seed. The machines are the ones that run in production, and
 * so are their bytes. Only what surrounds them is simulated: a clock, a network, disks, and
 * everything that can break. Run the same seed again, and the same things happen again, byte for
 * byte.
 *
 * **Time** is virtual ({@link EventQueue}, {@link HostClock}). Nothing ever waits. When all
 * machines are idle, the clock jumps to the next delivery, disk result or timer. So a minute of an
 * ensemble takes a fraction of a second. Each host has a monotonic clock and a wall clock. Both
 * drift, and the wall clock can be set.
 *
 * **The network** ({@link SimulatedNetwork}) consists of ordered streams of bytes, as TCP does.
 * While a connection lives, no byte is lost, repeated or overtaken. There can be delays, there can
 * be silence, and the connection can end. Zab assumes exactly that, and needs no more: a learner
 * that has missed anything has lost its connection.
 *
 * **A disk** ({@link SimulatedDisk}) has a page cache. Written data can be read at once, but only a
 * completed `sync` makes it durable. If only the process is killed, no written data is lost. If the
 * power fails, a random amount of the unsynced data is lost, the last write may be torn, and
 * garbage may follow the last record. Only such a power failure reveals a server that acknowledges
 * before its `sync`.
 *
 * **The world** ({@link World}) runs hosts with a {@link HostedMachine} each, and keeps to the
 * contract between host and machine: one event at a time, then `turn`; effects in their order;
 * received bytes belong to the machine only during the step, and are overwritten afterwards, so
 * that a machine that keeps them is found out. Every step can be recorded in the trace
 * (`kernel/trace.ts`), from which {@link Narrator} and {@link sequenceDiagram} tell the story.
 *
 * **The ensemble** ({@link Ensemble}, {@link runEnsemble}) fills a world with servers and clients,
 * and lets faults happen. A {@link Fault} is plain data, drawn before the run, so that a failing
 * schedule can be made smaller by leaving faults out. Then the ensemble ends the faults, and asks
 * the questions that count. Does it serve clients again? After one more restart from the disks, is
 * everything there that was acknowledged? Did all servers do the same things in the same order? Did
 * any client see time go back?
 *
 * **The checkers** ({@link Checker}, `checkers/`) test one guarantee each. They see the servers'
 * observations and the clients' replies, and share no code with what they check. A verdict is one
 * sentence with its evidence. It is `holds`, `violated`, or `unknown` if the evidence is not
 * enough.
 * - Zab: {@link CommittedOrder} (all servers deliver one sequence, and the leader has all of it),
 *   {@link Epochs} (an epoch has one leader, and no epoch on a disk decreases), {@link Durability}
 *   (acknowledged writes survive the last restart), {@link Membership} (so does the last
 *   reconfiguration).
 * - Writes and reads: {@link Specification} (every reply, event and tree is that of one
 *   {@link SequentialZooKeeper}), {@link WriteOrder} (the order of the writes agrees with real
 *   time), {@link SyncedReads} (a read after a sync is not stale).
 * - Sessions: {@link ClientOrder} (no client goes back in time), {@link SessionOrder} (a write
 *   without a reply keeps its place), {@link Watches} (a watch fires once, before any newer data),
 *   {@link Ephemerals} (they live as long as their session), {@link Expiry} (no session expires
 *   early), {@link Admission} (only a server that is behind refuses a client).
 * - The whole ensemble: {@link Liveness} (after the faults, it serves all clients again),
 *   {@link Timeliness} (no server outlives its epoch for long), {@link NoCrash} (no server throws).
 * - In some worlds: {@link Restores} (a successful restore stays), {@link Memory} (a slow server
 *   does not fill its leader's memory).
 *
 * Each ensemble has `NoCrash`, `CommittedOrder` and `Epochs` by itself, and a violation ends its
 * run. So a driver cannot forget them. {@link runEnsemble} adds the others, and judges at the end.
 *
 * **Scripts** (`script/`) are async functions that use the public client and the recipes, and cause
 * faults through one small interface, {@link Simulation}. The chapters' stories are scripts, and so
 * are users' tests. {@link searchFaults} repeats a script with each fault at each request.
 *
 * **Load is expensive**, and most of what a busy server does shows nothing new. Bugs appear where
 * unusual states meet faults. So clients work in bursts, which fill the queues, and rest in between
 * ({@link MixedWorkload}). Limits such as the length of committedLog are low, and each world draws
 * its settings from its seed ({@link variedOptions}). {@link BatchSummary} adds up the results of
 * many seeds.
 *
 * **A checker sees only what the load does.** So the clients of `npm run simulate` also contend for
 * a few nested znodes ({@link ContendedRequests}), with the habits of other client libraries.
 *
 * **Load also hides bugs**, because the next write frees a server that is stuck. So some worlds are
 * idle ({@link IDLE}), and in some an operator replaces the data ({@link REBUILT}).
 *
 * **When a guarantee is violated**, the run is shrunk for as long as the violation remains
 * ({@link shrinkRun}): less load, an earlier end, fewer and shorter faults. What is left is what
 * the bug needs. Faults have their own random source, so a shorter list of faults changes nothing
 * else in the world. `npm run simulate` saves the small run in a file, with its trace and a
 * diagram, and prints the command that replays it.
 *
 * **The museum** ({@link MUSEUM}) tests the checkers: would they notice a bug? Each exhibit is the
 * real server with one rule broken. Many of these bugs come from ZooKeeper's own history, and name
 * their tickets. The server has no switches for them. A rule is broken from outside, by replacing a
 * method of one instance, or by rewriting the effects and events between a machine and its host
 * (`museum/patch.ts`). {@link findSeed} tries seeds from 1 on, each in a world that it draws
 * ({@link searchOptions}), until a checker catches the bug. `src/simulator/museum/found.json`
 * records that seed and its shrunk run. If no seed shows a bug, then a checker or a fault is
 * missing, or another rule compensates for the broken one.
 *
 * **Scenarios** (`scenario.ts`, `test/scenarios/`) describe one schedule in a small language. The
 * tests play each with the real server, which keeps every guarantee, and with an exhibit, which
 * must break one within a few seeds.
 *
 * **The explorer** (`explorer/`, `npm run explore`) is a model checker. Its world has three
 * servers, and is so small that every order of events can be tried. It also accepts exhibits that
 * break one of Zab's machines, and then shows the shortest run that violates an invariant.
 *
 * **Replay** (`replay/`) is what the lab is built on. An {@link Action} is anything that a person
 * does to the ensemble, as data. A {@link Player} carries it out between two events.
 * A {@link TraceRecorder} records what a view shows. To go back in time, the lab
 * plays the seed again.
 *
 * The checkers make three allowances. A write whose reply was lost may be lost too. A leader that
 * was replaced, and does not know it yet, may answer a sync too early; this is counted and
 * reported. And a process that was paused may expire a session whose pings it has not read yet.
 *
 * The simulator does not model corrupted bytes (TCP and the log have checksums), disks that lose
 * synced data (except with `lieFor`), or a process that dies in the middle of a step.
 *
 * Chapter: `chapters/15-testing.md`. `chapters/10-ensemble.md` explains what a host is.
 * Source: the approach of FoundationDB's simulation and TigerBeetle's VOPR; the invariants of Zab,
 * DSN 2011, and of the TLA+ specifications of ZooKeeper.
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
export * from './faults/special-worlds.ts'
export * from './museum/index.ts'
export * from './random-options.ts'
export * from './replay/index.ts'
export * from './run.ts'
export * from './scenario.ts'
export * from './scenario-file.ts'
export * from './script/index.ts'
export * from './shrink.ts'
export * from './specification/requests.ts'
export * from './specification/sequential-zookeeper.ts'
export * from './trace/client-sentences.ts'
export * from './trace/mermaid.ts'
export * from './trace/messages.ts'
export * from './trace/narrate.ts'
export * from './trace/records.ts'
export * from './workload/contended-requests.ts'
export * from './workload/encoding.ts'
export * from './workload/habits.ts'
export * from './workload/history.ts'
export * from './workload/preload.ts'
export * from './workload/reconfig-client.ts'
export * from './workload/scripted-client.ts'
export * from './workload/transcript.ts'
export * from './workload/workload.ts'
export * from './world/boundary.ts'
export * from './world/clock.ts'
export * from './world/cpu-cost.ts'
export * from './world/disk.ts'
export * from './world/event-queue.ts'
export type { HostSpec } from './world/host.ts'
export * from './world/network.ts'
export * from './world/world.ts'
export * from './world/world-options.ts'
