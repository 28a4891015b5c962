import { exclusive, type Rule, readersTogether, type Waiter } from '../../src/recipes/rules/turn.ts'
import { WrongAnswer } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'
import { clearPrints } from '../support/prints.ts'
import { faultIn } from './fault-in.ts'

const isWriter = ({ kind }: Waiter) => kind === 'write'

/** A rule in which the part for readers or for writers can be replaced. */
function ruleOf({
  reader = readersTogether,
  writer = readersTogether,
}: {
  reader?: Rule
  writer?: Rule
}): Rule {
  return (before, me) => (isWriter(me) ? writer : reader)(before, me)
}

export const checks: Checks = {
  'the test accepts every correct rule'() {
    accepts('a reader waits for the nearest writer ahead of it', readersTogether)
    accepts(
      'a reader waits for the first of the writers ahead of it',
      ruleOf({ reader: (before) => before.find(isWriter) }),
    )
    accepts(
      'a reader looks at all the writers ahead of it, and waits for the middle one',
      ruleOf({
        reader: (before) => before.filter(isWriter)[Math.floor(before.filter(isWriter).length / 2)],
      }),
    )
  },

  'the test catches a writer that does not wait for readers'() {
    accuses(
      'a writer waits for the nearest writer ahead of it',
      ruleOf({ writer: (before) => before.findLast(isWriter) }),
      'with this rule, a writer can write while others read',
    )
  },

  'the test catches a reader that does not wait for writers'() {
    accuses(
      'a reader never waits',
      ruleOf({ reader: () => undefined }),
      'with this rule, a reader can read while another client writes',
    )
  },

  'the test catches readers that do not share the lock'() {
    accuses(
      'every client waits for the one ahead of it',
      exclusive,
      'two readers could hold the lock together, but one has to wait for the other',
    )
  },

  'the test catches readers that overtake writers'() {
    const reader: Rule = (before) =>
      before[0] !== undefined && isWriter(before[0]) ? before[0] : undefined
    accuses(
      'a reader waits only for a writer that has the lock',
      ruleOf({ reader }),
      'if new readers keep coming, a writer waits for ever',
    )
  },

  'the test catches a reader that looks only at the two clients ahead of it'() {
    accuses(
      'a reader ignores any writer that is more than two places ahead of it',
      ruleOf({ reader: (before) => before.slice(-2).findLast(isWriter) }),
      'a writer that is three places ahead may still be writing',
    )
  },

  'the test catches a reader that waits for another reader'() {
    const reader: Rule = (before) => (before.some(isWriter) ? before.at(-1) : undefined)
    accuses(
      'if any writer is ahead of a reader, the reader waits for the client directly ahead of it',
      ruleOf({ reader }),
      'if two readers are waiting behind a writer and the writer leaves, ' +
        'only the first reader wakes up',
    )
  },

  'the test catches a reader that waits for the first client in the queue'() {
    const reader: Rule = (before) => (before.some(isWriter) ? before[0] : undefined)
    accuses(
      'if any writer is ahead of a reader, the reader waits for the first client in the queue',
      ruleOf({ reader }),
      'suppose that readers hold the lock, and the writer behind them dies. ' +
        'The reader behind this writer could share the lock now, but it is not woken up',
    )
  },

  'the test catches a writer that waits for itself'() {
    accuses(
      'unless it is first in line, a writer waits for its own znode to disappear',
      ruleOf({ writer: (before, me) => (before.length > 0 ? me : undefined) }),
      'the znode of a waiting writer does not disappear by itself, so the writer waits for ever',
    )
  },

  'the test catches a rule that wakes up several writers at once'() {
    accuses(
      'a writer waits for the first client in the queue',
      ruleOf({ writer: (before) => before[0] }),
      'when the first client leaves, all the waiting writers wake up, ' +
        'but at most one of them can get the lock',
    )
    accuses(
      'a writer waits for the client two places ahead of it',
      ruleOf({ writer: (before) => before.at(-2) ?? before[0] }),
      'when one client leaves, two writers can wake up, and one of them has to wait again',
    )
  },
}

function accepts(story: string, rule: Rule): void {
  clearPrints()
  const fault = faultIn(rule)
  if (fault === null) return
  throw new WrongAnswer('no fault', String(fault), { given: `a correct rule: ${story}` })
}

function accuses(story: string, rule: Rule, because: string): void {
  clearPrints()
  if (typeof faultIn(rule) === 'string') return
  throw new WrongAnswer('a fault', 'no fault', { given: `a wrong rule: ${story}`, because })
}
