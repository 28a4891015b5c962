/**
 * A lock, and every recipe that is built on a lock, comes down to one question: which client do I
 * wait for? Source: "Locks" and "Shared Locks" in ZooKeeper's recipes; Curator,
 * `StandardLockInternalsDriver.getsTheLock`.
 */

/** A client that waits in line, as described by the name of its znode. */
export interface Waiter {
  readonly name: string
  /** The word before the number, such as `lock`, `read` or `write`. */
  readonly kind: string
  /** The sequence number that the server gave to the znode: a signed 32-bit number. */
  readonly sequence: number
}

/**
 * Takes the waiters ahead of `me`, in order, and returns the one that `me` waits for. It returns
 * undefined when `me` has its turn. Each client waits for one waiter and not for the whole line, so
 * a hundred clients do not wake up when only one can go on (the herd effect).
 */
export type Rule = (before: readonly Waiter[], me: Waiter) => Waiter | undefined

/** One client at a time: each client waits for the one just before it. */
export const exclusive: Rule = (before) => before.at(-1)

/**
 * Readers share the lock, and a writer holds it alone. A reader waits for the last writer before
 * it. A writer waits for the client just before it.
 */
export const readersTogether: Rule = (before, me) =>
  me.kind === 'write' ? before.at(-1) : before.findLast(({ kind }) => kind === 'write')

/**
 * The waiters, in order. Names without a sequence number do not belong to a waiter and are ignored.
 */
export function lineOf(children: readonly string[]): Waiter[] {
  return children.flatMap(waiterOf).sort(inOrder)
}

/**
 * First come, first served. The sequence number wraps around after 2^31 creates, so the difference
 * is computed in 32 bits.
 * @group Rules (for the course)
 */
export function inOrder(a: Waiter, b: Waiter): number {
  return (a.sequence - b.sequence) | 0
}

function waiterOf(name: string): Waiter[] {
  const [, label, digits] = /^(.*?)-(-?\d{9,10})$/.exec(name) ?? []
  if (label === undefined || digits === undefined) return []
  return [{ name, kind: label.slice(label.lastIndexOf('-') + 1), sequence: Number(digits) }]
}
