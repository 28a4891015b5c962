/**
 * # jute: ZooKeeper's serialisation
 *
 * A record consists of its fields in order, and nothing else: no tags, no version, no length.
 * Integers are big-endian two's complement. Strings and buffers start with a 4-byte length, and
 * vectors with a 4-byte count. A length or count of -1 means null. So both sides must know the
 * record before they read it, and new fields can only be added at the end.
 *
 * A record is declared once, from combinators, and its TypeScript type is inferred from the
 * declaration:
 *
 *     const DeleteRequest = record({ path: ustring, version: int })
 *     type DeleteRequest = Infer<typeof DeleteRequest>
 *
 * In bytes, `{ path: '/a', version: -1 }` is `00000002 2f61 ffffffff`.
 *
 * **Rules for reading.** Buffers are views of the input, so copy what you want to keep for long. A
 * length of more than twice `jute.maxbuffer` is refused before anything is allocated. Bytes after a
 * complete record are ignored. That is how old servers understand new clients. A reader that runs
 * out of bytes throws a `JuteError` marked as `incomplete`, which makes a stream parser wait. Every
 * other `JuteError` means that these bytes will never be a valid record.
 *
 * **Differences from Java.** Java writes characters above U+FFFF as two three-byte sequences, and
 * its own reader then replaces them by U+FFFD. Here they are written as proper UTF-8. Paths cannot
 * contain such characters, so the difference could only show in the identities of access lists.
 *
 * Chapter: `chapters/10-ensemble.md`.
 * Source: `org.apache.jute`; `src/zookeeper.jute` of Apache ZooKeeper.
 *
 * @packageDocumentation
 */
export * from './codec.ts'
export * from './reader.ts'
export * from './writer.ts'
