/**
 * A property test for the rule of a read-write lock: it checks what every correct rule must
 * guarantee, however it is written.
 */
import type { Rule, Waiter } from '../../src/recipes/rules/turn.ts'
import { combinations } from '../support/check.ts'

/** The lines of waiting clients to test a rule with. Each line lists its clients in order. */
export function lines(): Waiter[][] {
  const kinds = ['read', 'write']
  return [...combinations(kinds, kinds, kinds, kinds)].map((line) =>
    line.map((kind, i) => ({ name: `${kind}-${i}`, kind, sequence: i })),
  )
}

/**
 * Returns a sentence that says why `rule` is wrong for a read-write lock, or null if `rule` is
 * correct.
 */
export function faultIn(rule: Rule): string | null {
  for (const line of lines()) {
    const waitsFor = (me: Waiter, there = line) => rule(there.slice(0, there.indexOf(me)), me)
    for (const [i, me] of line.entries()) {
      const mayHold = line.slice(0, i).every(({ kind }) => kind === 'read' && me.kind === 'read')
      if (mayHold !== (waitsFor(me) === undefined))
        return mayHold
          ? 'a client waits when it should hold the lock'
          : 'a client holds the lock when it should wait'
    }
    for (const gone of line) {
      const rest = line.filter((one) => one !== gone)
      const watching = rest.filter((me) => waitsFor(me) === gone)
      if (
        rest.some(
          (me) =>
            waitsFor(me) !== undefined &&
            waitsFor(me, rest) === undefined &&
            !watching.includes(me),
        )
      )
        return 'a client could get the lock, but is not woken up'
      if (watching.filter(({ kind }) => kind === 'write').length > 1)
        return 'two writers wake up, but at most one of them can get the lock'
    }
  }
  return null
}
