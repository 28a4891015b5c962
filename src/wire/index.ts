/**
 * # wire: every packet, declared once
 *
 * ZooKeeper has four protocols: with clients (`client/`), between the leader and the other servers
 * (`quorum/`), between servers during an election (`election/`), and in the log on disk (`txn/`),
 * whose bytes are also sent over the quorum port. Each record is declared once with the combinators
 * of `jute/`. Its TypeScript type follows from the declaration, and its name is the one in
 * `zookeeper.jute`.
 *
 *     client/     ConnectRequest, then requests: header (xid, operation) + record
 *                 ConnectResponse, then replies: header (xid, zxid, error) + record
 *     quorum/     QuorumPackets: kind, zxid, data, identities; the data depends on the kind
 *     election/   an initial message, then notifications: vote, sender's state, configuration
 *     txn/        header (session, cxid, zxid, time, type) + record + digest of the tree
 *
 * The client and election protocols put a 4-byte length before each message. The quorum port has no
 * such frames: packets follow each other, and after a SNAP packet comes the raw snapshot. The first
 * message in each direction on a client's connection has no header.
 *
 * **Compatible to the byte.** The records here are exactly what Apache ZooKeeper 3.8 and 3.9 send,
 * taken from recorded connections. If an old release leaves out a field at the end, the type says
 * so (`readOnly: boolean | undefined`). Null and empty are different values wherever the other side
 * can tell. For example, a PING that is answered with null instead of an empty buffer kills the
 * handler in a Java leader.
 *
 * **Numbers** keep their names from `ZooDefs`, `KeeperException` and `Leader`, in tables such as
 * {@link OpCode}. Clients never send operation numbers from -10 down, and never `error`.
 *
 * Chapter: `chapters/10-ensemble.md`. Source: `zookeeper-jute/src/main/resources/zookeeper.jute`;
 * `ZooDefs`; `Leader`; `FastLeaderElection`; `QuorumCnxManager`.
 *
 * @packageDocumentation
 */
export * from './client/index.ts'
export * from './data.ts'
export * from './election/index.ts'
export * from './quorum/index.ts'
export * from './txn/index.ts'
