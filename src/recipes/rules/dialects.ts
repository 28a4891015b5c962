/**
 * **The same path means the same lock**, whoever asks for it. ZooKeeper has no locks, so there is no standard either: each library
 * gives its nodes names of its own, and looks only at those.
 *
 * | | lock | reader | writer | leader |
 * |---|---|---|---|---|
 * | Curator (Java) | `lock-7` | `__READ__7` | `__WRIT__7` | `latch-7` |
 * | kazoo (Python) | `__lock__7` | `__rlock__7` | `__lock__7` | `__lock__7` |
 *
 * No name ends in both ways. So a place has two nodes, made in one transaction: one that Curator understands and one that kazoo does.
 * Each of the two overlooks the other's. Source: Curator's `StandardLockInternalsDriver`, `InterProcessReadWriteLock` and
 * `LeaderLatch`; kazoo's `recipe/lock.py`.
 */
import { lineOf, type Waiter } from './turn.ts'

const namesOfKind: Readonly<Record<string, readonly string[]>> = {
  lock: ['lock-', '__lock__'],
  read: ['__READ__', '__rlock__'],
  write: ['__WRIT__', '__lock__'],
  latch: ['latch-', '__lock__'],
}

/** What the nodes of such a place are called, before their numbers. A kind that no other library knows has one node. */
export function namesOf(kind: string): readonly string[] {
  return namesOfKind[kind] ?? [`${kind}-`]
}

/** All who stand in line, in order, whichever library has made their nodes. */
export function everybodyIn(children: readonly string[]): Waiter[] {
  const originals = new Map(children.map((name) => [inOurWords(name), name]))
  return lineOf([...originals.keys()]).map((waiter) => ({
    ...waiter,
    name: originals.get(waiter.name) ?? waiter.name,
  }))
}

/** A writer's name, for kazoo, is that of any lock: who stands in line for a lock alone does not look at kinds. */
function inOurWords(name: string): string {
  return name.replace(/__(READ|rlock|WRIT|lock)__(?=-?\d{9,10}$)/, (_, word: string) =>
    word === 'READ' || word === 'rlock' ? '-read-' : '-write-',
  )
}
