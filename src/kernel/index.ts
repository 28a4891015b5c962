/**
 * # kernel: what all layers share
 *
 * Everything in this project has the same shape, the {@link Machine}: `step(state, event, now)`
 * returns effects. An event is something that has happened to a server: bytes arrived, a timer ran
 * out, the disk has answered. An effect is something that the server wants done: send these bytes,
 * write that file. The machine itself does nothing to the outside world. So the same machine runs
 * in a Node process, in a simulated world with crashes at every step, in a test and in a browser,
 * and cannot tell the difference. A step depends only on state, event and time, so every run can be
 * repeated exactly. This is how rare faults are found, and then studied at leisure.
 *
 * This folder contains this shape, and what every layer needs to use it. It imports nothing.
 *
 * - {@link Zxid}, {@link Sid}, {@link SessionId} and {@link Epoch}: the 64-bit numbers of
 *   ZooKeeper. A zxid is an epoch and a counter. Of two zxids, the greater one came later in the
 *   order on which all servers agree.
 * - {@link Note}: a sentence about an interesting step, with the paper or the Java method behind
 *   its rule.
 * - {@link assert} and {@link unreachable}: for mistakes in our own code, which stop the server.
 *   Data from another computer is never a reason to throw.
 *
 * A machine must not ask its host for random numbers or checksums, because not every host has the
 * same ones. So they live here too:
 *
 * - {@link adler32}, {@link crc32}, `sha1`, `sha256`, `md5` and
 *   {@link javaRandomBytes}: the checksums in ZooKeeper's bytes. Node has the first five. A browser
 *   has some of them, but only as promises, and a machine cannot wait for a promise.
 * - {@link Prng}: random numbers with a seed. Two runs with the same seed are identical.
 * - {@link Queue}, {@link ShortLivedMap}, and the names of znodes ({@link parentPath},
 *   {@link nameOf}, {@link validatePath}), which several layers share.
 * - {@link Trace}: what happened, step by step. It contains everything about a run. Stories,
 *   diagrams and checkers read only the trace.
 *
 * Chapter: `chapters/10-ensemble.md`.
 *
 * @packageDocumentation
 */

export * from './bytes.ts'
export * from './checksums.ts'
export * from './escape.ts'
export * from './ids.ts'
export * from './lists.ts'
export * from './machine.ts'
export * from './paths.ts'
export * from './prng.ts'
export * from './queue.ts'
export * from './receive-buffer.ts'
export * from './short-lived-map.ts'
export * from './trace.ts'
