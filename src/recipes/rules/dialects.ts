/**
 * The names of the znodes in a line. ZooKeeper has no locks, so there is no standard for these
 * names. Each library has its own, and ignores all others:
 *
 * | | lock | reader | writer | leader |
 * |---|---|---|---|---|
 * | Curator (Java) | `lock-7` | `__READ__7` | `__WRIT__7` | `latch-7` |
 * | kazoo (Python) | `__lock__7` | `__rlock__7` | `__lock__7` | `__lock__7` |
 *
 * No name fits both. So a lease has two znodes, created in one transaction: one for Curator and one
 * for kazoo. This makes our lock exclude Curator's, and kazoo's. Those two still do not exclude
 * each other.
 *
 * The names are a format: programs of different releases share paths, so do not change them.
 * Source: Curator's `StandardLockInternalsDriver`, `InterProcessReadWriteLock` and `LeaderLatch`;
 * kazoo's `recipe/lock.py`.
 */
import { lineOf, type Waiter } from './turn.ts'

const NAMES: ReadonlyMap<string, readonly string[]> = new Map([
  ['lock', ['lock-', '__lock__']],
  ['read', ['__READ__', '__rlock__']],
  ['write', ['__WRIT__', '__lock__']],
  ['latch', ['latch-', '__lock__']],
])

/** The names of a lease's znodes, before their numbers. Other kinds have a single znode. */
export function namesOf(kind: string): readonly string[] {
  return NAMES.get(kind) ?? [`${kind}-`]
}

/** All children with a sequence number, in order, whichever library has created them. */
export function everybodyIn(children: readonly string[]): Waiter[] {
  const originals = new Map(children.map((name) => [normalize(name), name]))
  return lineOf([...originals.keys()]).map((waiter) => ({
    ...waiter,
    name: originals.get(waiter.name) ?? waiter.name,
  }))
}

/** kazoo gives a lock and a writer the same name. Both exclude all others, so both are `write`. */
function normalize(name: string): string {
  return name.replace(/__(READ|rlock|WRIT|lock)__(?=-?\d{9,10}$)/, (_, word: string) =>
    word === 'READ' || word === 'rlock' ? '-read-' : '-write-',
  )
}

/**
 * True for the znodes of locks and elections, and false for a child such as `job-0000000000`. The
 * elections of the first release use `candidate`.
 */
export function isContender({ kind }: Waiter): boolean {
  return NAMES.has(kind) || kind === 'candidate'
}

/**
 * The line in which the child `myName` stands. A lock or an election ignores unrelated numbered
 * children. A recipe with a kind of its own sees them all, and its rule decides.
 */
export function rivalsOf(myName: string, children: readonly string[]): Waiter[] {
  const everybody = everybodyIn(children)
  return everybodyIn([myName]).every(isContender) ? everybody.filter(isContender) : everybody
}

/**
 * The waiters among the children of a recipe's path, in order. It ignores names without a sequence
 * number, and lists a lease with two znodes once.
 * @group Rules (for the course)
 */
export function waitersIn(children: readonly string[]): Waiter[] {
  const curatorMark = (name: string) =>
    /^(_c_.*-)(?:lock-|latch-|__READ__|__WRIT__)/.exec(name)?.[1]
  const kazooMark = (name: string) => /^(_c_.*-)__r?lock__/.exec(name)?.[1]
  const marks = new Set<string | undefined>(children.flatMap((name) => curatorMark(name) ?? []))
  return everybodyIn(children.filter((name) => !marks.has(kazooMark(name))))
}
