import type { Prng } from '../../src/kernel/index.ts'
import { ExpiryQueue } from '../../src/sessions/expiry-queue.ts'
import { same, show } from '../support/check.ts'
import { type Deviation, noSequenceFails } from '../support/check-sequences.ts'
import type { Checks } from '../support/exercise.ts'

const TICK = 10
const NEVER_EARLY = 'the client would lose its session and its ephemeral znodes too early'

export const checks: Checks = {
  'no element expires before its deadline'() {
    for (const now of [0, 1, 9, 10, 15]) {
      for (const timeout of [1, 5, 9, 10, 11, 20, 35]) {
        const queue = new ExpiryQueue<string>(TICK, now)
        queue.update('ada', timeout, now)
        for (let time = now; time < now + timeout; time++) {
          same(queue.poll(time), [], {
            given:
              `the interval is ${TICK} ms; ada gets a ${timeout} ms timeout at time ${now}; ` +
              `poll is called at time ${time}`,
            because: NEVER_EARLY,
          })
        }
      }
    }
  },

  'an element expires at most one interval late'() {
    for (const now of [0, 1, 9, 10, 15]) {
      for (const timeout of [1, 5, 10, 20, 35]) {
        const queue = new ExpiryQueue<string>(TICK, now)
        queue.update('ada', timeout, now)
        const given =
          `the interval is ${TICK} ms; ada gets a ${timeout} ms timeout at time ${now}; ` +
          `poll is called at time ${now + timeout + TICK}`
        same(queue.poll(now + timeout + TICK), ['ada'], {
          given,
          because: 'rounding up delays a deadline by at most one interval',
        })
      }
    }
  },

  'a deadline that falls exactly on an interval boundary is rounded up to the next boundary'() {
    const queue = new ExpiryQueue<string>(TICK, 0)
    queue.update('ada', 20, 0)
    same(queue.poll(20), [], {
      given: 'ada gets a 20 ms timeout at time 0; poll is called at time 20',
      because: 'a deadline of 20 ms is rounded up to 30 ms, as in Apache ZooKeeper',
    })
    same(queue.poll(30), ['ada'], {
      given: 'ada gets a 20 ms timeout at time 0; poll is called at time 20, and again at time 30',
    })
  },

  'an update can make the deadline later or earlier'() {
    const later = new ExpiryQueue<string>(TICK, 0)
    later.update('ada', 15, 0)
    later.update('ada', 15, 14)
    same(later.poll(28), [], {
      given: 'ada gets a 15 ms timeout at time 0, and again at time 14; poll is called at time 28',
      because: 'ada’s timeout now runs until time 29',
    })
    same(later.poll(40), ['ada'], {
      given: 'ada gets a 15 ms timeout at time 0, and again at time 14; poll is called at time 40',
    })

    const earlier = new ExpiryQueue<string>(TICK, 0)
    earlier.update('ada', 100, 0)
    earlier.update('ada', 5, 0)
    same(earlier.poll(10), ['ada'], {
      given: 'ada’s timeout is set to 100 ms, then changed to 5 ms; poll is called at time 10',
      because: 'the most recent update wins, even if it makes the deadline earlier',
    })
    same(earlier.poll(200), [], {
      given: 'ada expired at time 10; poll is called again at time 200',
      because: 'poll has already returned ada',
    })
  },

  'a removed element does not expire'() {
    const queue = new ExpiryQueue<string>(TICK, 0)
    queue.update('ada', 15, 0)
    queue.update('ben', 15, 0)
    queue.remove('ada')
    queue.remove('cleo')
    same(queue.poll(100), ['ben'], {
      given: [
        'ada and ben each get a 15 ms timeout',
        'then ada and cleo are removed, although cleo was never added',
        'poll is called at time 100',
      ],
    })

    queue.update('ada', 15, 100)
    same(queue.poll(130), ['ada'], {
      given:
        'after being removed, ada gets a new 15 ms timeout at time 100; poll is called at time 130',
    })
  },

  'an expired element can be added again'() {
    const queue = new ExpiryQueue<string>(TICK, 0)
    queue.update('ada', 15, 0)
    same(queue.poll(20), ['ada'], { given: 'ada gets a 15 ms timeout; poll is called at time 20' })
    queue.update('ada', 15, 20)
    same(queue.poll(40), ['ada'], {
      given: 'ada expires at time 20, and then gets a new 15 ms timeout; poll is called at time 40',
      because: 'an update puts an expired element back into the queue',
    })
  },

  'after a long pause, poll returns everything that has expired, earliest deadline first'() {
    const queue = new ExpiryQueue<string>(TICK, 0)
    for (const [name, timeout] of [
      ['dan', 42],
      ['ada', 5],
      ['cleo', 31],
      ['ben', 6],
      ['eve', 500],
    ] as const)
      queue.update(name, timeout, 0)
    const given =
      'five timeouts are set (dan: 42 ms, ada: 5 ms, cleo: 31 ms, ben: 6 ms, eve: 500 ms); ' +
      'poll is first called at time 100'
    same(queue.poll(100), ['ada', 'ben', 'cleo', 'dan'], { given })
    same(queue.poll(110), [], { given: `${given}, and again at time 110` })
  },

  'the listing shows exactly the elements that are still in the queue'() {
    const queue = new ExpiryQueue<string>(TICK, 0)
    queue.update('ada', 15, 0)
    queue.update('ben', 15, 0)
    queue.update('ada', 35, 0)
    queue.update('cleo', 5, 0)
    queue.poll(10)

    const given = [
      'ada and ben each get a 15 ms timeout',
      'then ada’s timeout is changed to 35 ms, and cleo gets a 5 ms timeout',
      'poll is called at time 10',
    ]
    same(
      queue.listing(),
      [
        [20, ['ben']],
        [40, ['ada']],
      ],
      { given },
    )

    queue.remove('ben')
    same(queue.listing(), [[40, ['ada']]], {
      given: [...given, 'then ben is removed'],
      because: 'the listing shows every bucket, so empty buckets must be removed',
    })
  },

  'if an update leaves an element in the same bucket, its position does not change'() {
    const queue = new ExpiryQueue<string>(TICK, 0)
    for (const [name, timeout] of [
      ['ada', 1],
      ['ben', 2],
      ['ada', 3],
    ] as const)
      queue.update(name, timeout, 0)
    same(queue.poll(10), ['ada', 'ben'], {
      given: [
        'ada gets a 1 ms timeout, and ben gets a 2 ms timeout',
        'then ada’s timeout is changed to 3 ms, which leaves her in the same bucket as ben',
        'poll is called at time 10, when this bucket is due',
      ],
      because:
        'pings are cheap because an update does no work if the element stays in the same bucket',
    })
  },

  'every random sequence of updates, removals and polls is handled correctly'() {
    noSequenceFails({
      seeds: 60,
      length: 40,
      draw,
      play,
      format: formatOp,
      given: `the interval is ${TICK} ms`,
    })
  },
}

type Op =
  | {
      readonly kind: 'update'
      readonly name: string
      readonly timeout: number
      readonly after: number
    }
  | { readonly kind: 'remove'; readonly name: string; readonly after: number }
  | { readonly kind: 'poll'; readonly after: number }

function draw(random: Prng): Op {
  const name = random.pick(['ada', 'ben', 'cleo'])
  const after = random.below(15)
  const kind = random.pick(['update', 'update', 'remove', 'poll'] as const)
  if (kind === 'update') return { kind, name, timeout: 1 + random.below(40), after }
  return kind === 'remove' ? { kind, name, after } : { kind, after }
}

/** Compares with a simple model: a list of sessions and their deadlines. */
function play(ops: readonly Op[]): Deviation | null {
  const queue = new ExpiryQueue<string>(TICK, 0)
  let waiting: { readonly name: string; readonly deadline: number }[] = []
  let now = 0
  for (const op of ops) {
    now += op.after
    if (op.kind === 'update') {
      const deadline = (Math.floor((now + op.timeout) / TICK) + 1) * TICK
      queue.update(op.name, op.timeout, now)
      if (waiting.some(({ name, deadline: former }) => name === op.name && former === deadline))
        continue
      waiting = [...waiting.filter(({ name }) => name !== op.name), { name: op.name, deadline }]
    } else if (op.kind === 'remove') {
      queue.remove(op.name)
      waiting = waiting.filter(({ name }) => name !== op.name)
    } else {
      const due = waiting
        .filter(({ deadline }) => deadline <= now)
        .sort((a, b) => a.deadline - b.deadline)
      waiting = waiting.filter(({ deadline }) => deadline > now)
      const expected = show(due.map(({ name }) => name))
      const seen = show(queue.poll(now))
      if (expected !== seen) return { expected, seen: `${seen}, at ${now}` }
    }
  }
  return null
}

function formatOp(op: Op): string {
  let text = 'poll'
  if (op.kind === 'update') text = `${op.name}’s timeout is set to ${op.timeout} ms`
  if (op.kind === 'remove') text = `${op.name} is removed`
  return op.after === 0 ? text : `${op.after} ms later: ${text}`
}
