/**
 * ZooKeeper's four kinds of 64-bit number. They are weakly branded bigints: a plain bigint is
 * accepted as any of them, but a Zxid is not accepted as a Sid. On the wire, all four are signed
 * 64-bit integers.
 */
type Brand<Base, Name extends string> = Base & { readonly __brand?: Name }

/** A server's id: the number in its `myid` file. */
export type Sid = Brand<bigint, 'Sid'>
/**
 * The position of a transaction: the leader's epoch in the high 32 bits, its counter in the low 32.
 */
export type Zxid = Brand<bigint, 'Zxid'>
/** A client's session; the top byte is the id of the server that created it. */
export type SessionId = Brand<bigint, 'SessionId'>
/** The number of a leadership. Each new leader has a higher epoch than all before it. */
export type Epoch = Brand<bigint, 'Epoch'>

/** A span of time in milliseconds. */
export type Millis = number

/** The id for which a server votes if it must not lead itself (Java's `Long.MIN_VALUE`). */
export const NO_SID: Sid = -(1n << 63n)

/** The epoch of a zxid. Source: `ZxidUtils.getEpochFromZxid`. */
export function epochOf(zxid: Zxid): Epoch {
  return (zxid >> 32n) as Epoch
}

/** The counter of a zxid. Source: `ZxidUtils.getCounterFromZxid`. */
export function counterOf(zxid: Zxid): bigint {
  return zxid & 0xffffffffn
}

/**
 * The zxid of transaction number `counter` in `epoch`. Counter 0 marks the epoch's start, and is
 * not a transaction. Source: `ZxidUtils.makeZxid`.
 */
export function makeZxid(epoch: Epoch, counter: bigint): Zxid {
  return ((epoch << 32n) | counter) as Zxid
}

/**
 * Lower-case hexadecimal of the unsigned 64-bit value, without prefix or padding, as in file names.
 * Source: `Long.toHexString`.
 */
export function toHex(value: bigint): string {
  return BigInt.asUintN(64, value).toString(16)
}

/** `0x` and {@link toHex}: how zxids and session ids are printed everywhere. */
export function formatId(value: bigint): string {
  return `0x${toHex(value)}`
}

/**
 * Whether `zxid` may come directly after `position`: it is the next counter of the same epoch, or
 * the first transaction of a later epoch. All code that stores, sends or receives a history checks
 * this, so that a gap cannot spread between servers.
 * Source: `Learner.syncWithLeader`, `ZKDatabase.addCommittedProposal` (ZOOKEEPER-4925).
 */
export function follows(position: Zxid, zxid: Zxid): boolean {
  return zxid === position + 1n || (counterOf(zxid) === 1n && epochOf(zxid) > epochOf(position))
}
