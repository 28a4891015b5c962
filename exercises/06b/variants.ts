import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const ROUND_UP = 'return (Math.floor(time / this.interval) + 1) * this.interval'
const POLL_LOOP = 'for (; this.nextDeadline <= now; this.nextDeadline += this.interval) {'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'rounds-down',
    tempts:
      'Rounding down is the usual way to find a bucket. ' +
      'But then a session expires before its timeout.',
    caughtBy: 'no element expires before its deadline',
    edits: [[ROUND_UP, 'return Math.floor(time / this.interval) * this.interval']],
  },
  {
    name: 'rounds-to-the-nearest',
    tempts:
      'Rounding to the nearest tick is exact on average. ' +
      'But half of all sessions then expire too early.',
    caughtBy: 'no element expires before its deadline',
    edits: [[ROUND_UP, 'return Math.round(time / this.interval) * this.interval']],
  },
  {
    name: 'ceil-on-the-edge',
    tempts:
      'Math.ceil rounds up, and differs only when the deadline lies exactly between two intervals.',
    caughtBy:
      'a deadline that falls exactly on an interval boundary is rounded up to the next boundary',
    edits: [[ROUND_UP, 'return Math.ceil(time / this.interval) * this.interval']],
  },
  {
    name: 'old-bucket-not-left',
    tempts:
      'It is easy to add the element to its new bucket and forget the old one. ' +
      'That shows only when the old bucket is due.',
    caughtBy: 'an update can make the deadline later or earlier',
    edits: [['if (former !== undefined) this.leave(element, former)', '']],
    visibleIn: 'random worlds',
  },
  {
    name: 'only-prolongs',
    tempts:
      'A touch seems only ever to extend a session. ' +
      'But a client that reconnects may ask for a shorter timeout.',
    caughtBy: 'an update can make the deadline later or earlier',
    edits: [
      ['if (deadline === former) return', 'if (former !== undefined && deadline <= former) return'],
    ],
  },
  {
    name: 'one-bucket-a-poll',
    tempts:
      'The timer polls once per interval, so only one bucket seems to be due. ' +
      'But after a pause, many are.',
    caughtBy:
      'after a long pause, poll returns everything that has expired, earliest deadline first',
    bodies: {
      'ExpiryQueue.poll': `
        if (this.nextDeadline > now) return []
        const expired = [...(this.buckets.get(this.nextDeadline) ?? [])]
        for (const element of expired) this.deadlines.delete(element)
        this.buckets.delete(this.nextDeadline)
        this.nextDeadline += this.interval
        return expired`,
    },
  },
  {
    name: 'skips-to-the-last-bucket',
    tempts:
      'After a pause, it is natural to jump to the current interval. ' +
      'But the buckets in between are then never polled.',
    caughtBy:
      'after a long pause, poll returns everything that has expired, earliest deadline first',
    edits: [
      [
        POLL_LOOP,
        'if (this.nextDeadline <= now) this.nextDeadline = Math.floor(now / this.interval) * this.interval\n    for (; this.nextDeadline <= now; this.nextDeadline += this.interval) {',
      ],
    ],
  },
  {
    name: 'bucket-not-emptied',
    tempts:
      '`poll` never returns to an expired bucket, so removing it seems unnecessary. ' +
      'But it stays in memory.',
    caughtBy: 'the listing shows exactly the elements that are still in the queue',
    edits: [['      this.buckets.delete(this.nextDeadline)\n', '']],
  },
  {
    name: 'empty-bucket-stays',
    tempts:
      'An empty bucket does no harm in `poll`. But it takes memory, and appears in the listing.',
    caughtBy: 'the listing shows exactly the elements that are still in the queue',
    edits: [['if (bucket?.size === 0) this.buckets.delete(deadline)', '']],
  },
  {
    name: 'strictly-before-now',
    tempts: 'It is easy to write `<` for `<=`. Each expiry then waits for one more tick.',
    caughtBy: 'an element expires at most one interval late',
    edits: [[POLL_LOOP, 'for (; this.nextDeadline < now; this.nextDeadline += this.interval) {']],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'searches-the-buckets',
    how:
      '`poll` looks at all buckets and sorts those that have expired, ' +
      'instead of counting intervals.',
    bodies: {
      'ExpiryQueue.poll': `
        const due = [...this.buckets.keys()]
          .filter((deadline) => deadline <= now)
          .sort((a, b) => a - b)
        const expired = due.flatMap((deadline) => [...(this.buckets.get(deadline) ?? [])])
        for (const deadline of due) this.buckets.delete(deadline)
        for (const element of expired) this.deadlines.delete(element)
        return expired`,
    },
  },
  {
    name: 'remainder',
    how:
      'It rounds up with the remainder of a division, ' +
      'and moves an element by removing and adding it.',
    bodies: {
      'ExpiryQueue.roundUp': 'return time + this.interval - (time % this.interval)',
      'ExpiryQueue.update': `
        const deadline = this.roundUp(now + timeout)
        if (this.deadlines.get(element) === deadline) return
        this.remove(element)
        this.deadlines.set(element, deadline)
        const bucket = this.buckets.get(deadline) ?? new Set<E>()
        bucket.add(element)
        this.buckets.set(deadline, bucket)`,
    },
  },
]

export const equivalent = {
  'former !== undefined → true': 'Leaving a bucket that does not exist does nothing.',
  'deadline === undefined → false': 'Leaving a bucket that does not exist does nothing.',
  'this.deadlines.delete(element) → nothing #2':
    'No later deadline equals one that has passed, so it only costs memory.',
}
