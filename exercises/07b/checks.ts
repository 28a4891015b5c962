import type { Prng } from '../../src/kernel/index.ts'
import { type Watcher, type WatcherMode, WatchManager } from '../../src/watches/watch-manager.ts'
import { type Picture, same, show } from '../support/check.ts'
import { type Deviation, noSequenceFails } from '../support/check-sequences.ts'
import type { Checks } from '../support/exercise.ts'

type Watch = readonly [path: string, watcher: Watcher, mode: WatcherMode]

const ADA = 1
const BEN = 2
const CLEO = 3

export const checks: Checks = {
  'a standard watch fires once'() {
    tells(
      [['/a', ADA, 'STANDARD']],
      ['/a', '/a'],
      [[ADA], []],
      'a standard watch is used up when it fires; ' +
        'the client sets a new one when it reads the znode again',
    )
    tells(
      [['/a', ADA, 'STANDARD']],
      ['/b', '/a/b', '/', '/a'],
      [[], [], [], [ADA]],
      'Ada watches only /a itself',
    )
    tells([], ['/a'], [[]], 'no client watches /a')
  },

  'a persistent watch stays in place after it fires'() {
    tells(
      [['/a', ADA, 'PERSISTENT']],
      ['/a', '/a', '/a/b'],
      [[ADA], [ADA], []],
      'a persistent watch stays in place until it is removed, ' +
        'and reports only changes to /a itself',
    )
  },

  'a recursive watch reports every change to its znode and to everything below it'() {
    const changes = ['/a', '/a/b', '/a/b/c/d', '/a/b']
    tells(
      [['/a', ADA, 'PERSISTENT_RECURSIVE']],
      changes,
      [[ADA], [ADA], [ADA], [ADA]],
      'a recursive watch reports every change to the znode, its children, ' +
        'their children, and so on',
    )
    tells(
      [['/', ADA, 'PERSISTENT_RECURSIVE']],
      ['/', '/a/b'],
      [[ADA], [ADA]],
      'everything is below the root',
    )
  },

  'one client can watch the same path in several modes'() {
    const modes = ['STANDARD', 'PERSISTENT', 'PERSISTENT_RECURSIVE'] as const
    for (const stays of modes.slice(1)) {
      const watches: Watch[] = [
        ['/a', ADA, stays],
        ['/a', ADA, 'STANDARD'],
      ]
      tells(
        watches,
        ['/a', '/a', '/a'],
        [[ADA], [ADA], [ADA]],
        'the standard watch is used up, but the other one stays in place',
      )
    }
    tells(
      [
        ['/a', ADA, 'PERSISTENT_RECURSIVE'],
        ['/a', ADA, 'STANDARD'],
      ],
      ['/a', '/a/b'],
      [[ADA], [ADA]],
      'after the standard watch is used up, the recursive watch still reports changes below /a',
    )
  },

  'a client can remove one watch and keep its other watches on the same path'() {
    for (const [removed, rest] of [
      ['PERSISTENT', [[ADA], [ADA]]],
      ['PERSISTENT_RECURSIVE', [[ADA], []]],
    ] as const) {
      const manager = managerOf([
        ['/a', ADA, 'PERSISTENT'],
        ['/a', ADA, 'PERSISTENT_RECURSIVE'],
      ])
      const given = [
        `Ada has a PERSISTENT watch and a PERSISTENT_RECURSIVE watch on /a`,
        `Ada’s ${removed} watch is removed`,
      ]

      same(manager.remove('/a', ADA, 'STANDARD'), false, {
        given: [
          given[0] as string,
          'Ada has no STANDARD watch on /a: what does `remove` return if you try to remove one?',
        ],
      })
      same(manager.remove('/a', ADA, removed), true, {
        given: [...given, 'what does `remove` return?'],
      })
      same(manager.remove('/a', ADA, removed), false, {
        given: [...given, '`remove` is called again: what does it return?'],
      })

      expectNotified(manager.trigger('/a'), rest[0], { given: [...given, '/a changes'] })
      expectNotified(manager.trigger('/a/b'), rest[1], { given: [...given, '/a/b changes'] })
    }

    const manager = managerOf([
      ['/a', ADA, 'PERSISTENT'],
      ['/a', ADA, 'PERSISTENT_RECURSIVE'],
      ['/a', BEN, 'PERSISTENT_RECURSIVE'],
    ])
    const given = [
      'Ada has two watches on /a, and Ben has one',
      'all of Ada’s watches on /a are removed, whatever their mode',
    ]
    same(manager.remove('/a', ADA), true, { given: [...given, 'what does `remove` return?'] })
    expectNotified(manager.trigger('/a/b'), [BEN], { given: [...given, '/a/b changes'] })

    same(manager.remove('/c', ADA), false, {
      given: ['no client watches /c', 'what does `remove` return if you call it for Ada and /c?'],
    })
    same(manager.remove('/a', CLEO, 'PERSISTENT'), false, {
      given: [
        ...given,
        'Cleo has no PERSISTENT watch on /a: what does `remove` return if you try to remove one?',
      ],
    })
    same(manager.remove('/a', CLEO), false, {
      given: [
        ...given,
        'Cleo has no watches on /a: ' +
          'what does `remove` return if you call it for her without a mode?',
      ],
    })
  },

  'a recursive watch does not report changes to parents or siblings'() {
    tells(
      [['/seat', ADA, 'PERSISTENT_RECURSIVE']],
      ['/seats', '/seats/7', '/'],
      [[], [], []],
      '/seats is not below /seat, even though the two paths begin with the same letters',
    )
    tells(
      [['/a/b', ADA, 'PERSISTENT_RECURSIVE']],
      ['/a', '/a/c', '/a/b/c'],
      [[], [], [ADA]],
      '/a and /a/c are not below /a/b',
    )
  },

  'only recursive watches report changes below their znode'() {
    tells(
      [
        ['/a', ADA, 'STANDARD'],
        ['/a', BEN, 'PERSISTENT'],
        ['/a', CLEO, 'PERSISTENT_RECURSIVE'],
      ],
      ['/a/b', '/a'],
      [[CLEO], [ADA, BEN, CLEO]],
      'Ada and Ben watch only /a itself',
    )
    tells(
      [
        ['/', ADA, 'PERSISTENT_RECURSIVE'],
        ['/a', BEN, 'PERSISTENT_RECURSIVE'],
        ['/a/b', CLEO, 'PERSISTENT_RECURSIVE'],
      ],
      ['/a/b/c'],
      [[CLEO, BEN, ADA]],
      'the recursive watches on all ancestors must fire, not just the nearest one',
      true,
    )
  },

  'each client is notified only once per change'() {
    tells(
      [
        ['/a/b', ADA, 'STANDARD'],
        ['/a', ADA, 'PERSISTENT_RECURSIVE'],
        ['/', ADA, 'PERSISTENT_RECURSIVE'],
        ['/', BEN, 'PERSISTENT_RECURSIVE'],
      ],
      ['/a/b', '/a/b'],
      [
        [ADA, BEN],
        [ADA, BEN],
      ],
      'Ada watches the znode and two of its ancestors, but she must get only one event per change',
      true,
    )
  },

  'a client in `suppress` is not notified again, but its standard watch is still used up'() {
    const manager = managerOf([
      ['/a', ADA, 'STANDARD'],
      ['/a', BEN, 'STANDARD'],
      ['/a', CLEO, 'PERSISTENT'],
    ])
    const given = [
      'Ada and Ben have standard watches on /a, and Cleo has a persistent one',
      '/a changes, and Ada and Cleo have already been told about it',
    ]
    expectNotified(manager.trigger('/a', new Set([ADA, CLEO])), [BEN], {
      given,
      because: 'a client must not be notified twice about the same change',
    })
    expectNotified(manager.trigger('/a'), [CLEO], {
      given: [...given, '/a changes once more'],
      because: 'Ada was told about the first change, so her standard watch is used up',
    })
    expectNotified(manager.trigger('/a', new Set()), [CLEO], {
      given: [...given, '/a changes two more times, and `suppress` is empty for the last change'],
    })
  },

  'once a watch is used up, it is removed from all the tables'() {
    const watches: Watch[] = [
      ['/a', ADA, 'STANDARD'],
      ['/a', BEN, 'STANDARD'],
      ['/b', ADA, 'STANDARD'],
      ['/c', CLEO, 'PERSISTENT'],
    ]
    const manager = managerOf(watches)
    const given = [...watches.map(formatWatch), '/a has changed']

    manager.trigger('/a')
    same([manager.watchCount, manager.pathCount, manager.watcherCount], [2, 2, 2], {
      given: [...given, 'how many watches are left, on how many paths, and for how many clients?'],
      because: 'operators see these numbers in the output of mntr and wchs',
    })
    same(
      manager.byPath(),
      new Map([
        ['/b', [ADA]],
        ['/c', [CLEO]],
      ]),
      { given: [...given, 'which clients watch each path?'] },
    )
    same(
      manager.byWatcher(),
      new Map([
        [ADA, ['/b']],
        [CLEO, ['/c']],
      ]),
      { given: [...given, 'which paths does each client watch?'] },
    )

    manager.add('/a', ADA, 'STANDARD')
    expectNotified(manager.trigger('/a'), [ADA], {
      given: [...given, 'Ada sets a new watch on /a, and then /a changes'],
    })
  },

  'every random sequence of watches and changes is handled correctly'() {
    noSequenceFails({ seeds: 60, length: 25, draw, play, format: formatOp })
  },
}

/** Expects these watchers. */
function expectNotified(
  seen: readonly Watcher[],
  expected: readonly Watcher[],
  picture: Picture,
): void {
  same(seen, expected, picture, (list) => list.map(nameOf).join(', ') || 'nobody')
}

function managerOf(watches: readonly Watch[]): WatchManager {
  const manager = new WatchManager()
  for (const [path, watcher, mode] of watches) manager.add(path, watcher, mode)
  return manager
}

/** Expects these lists of watchers. With `anyOrder`, their order does not matter. */
function tells(
  watches: readonly Watch[],
  changes: readonly string[],
  expected: readonly (readonly Watcher[])[],
  because: string,
  anyOrder = false,
): void {
  const manager = managerOf(watches)
  const given = [
    ...watches.map(formatWatch),
    ...changes.map((path, i) => `${i + 1}. ${path} changes: who is told?`),
  ]
  const order = (list: readonly Watcher[]) =>
    anyOrder ? [...list].sort((a, b) => a - b) : [...list]
  const seen = changes.map((path) => order(manager.trigger(path)))
  same(seen, expected.map(order), { given, because }, (lists) =>
    lists.map((list) => list.map(nameOf).join(', ') || 'nobody').join('; '),
  )
}

type Op =
  | { readonly kind: 'watch'; readonly watch: Watch }
  | { readonly kind: 'remove'; readonly watch: Watch }
  | { readonly kind: 'change'; readonly path: string; readonly suppress: Watcher | null }

const PATHS = ['/', '/a', '/a/b', '/a/b/c', '/ab'] as const

function draw(random: Prng): Op {
  const path = random.pick(PATHS)
  if (random.below(2) === 0)
    return { kind: 'change', path, suppress: random.pick([null, null, ADA]) }
  const watch = [
    path,
    random.pick([ADA, BEN]),
    random.pick(['STANDARD', 'PERSISTENT', 'PERSISTENT_RECURSIVE'] as const),
  ] as const
  return { kind: random.pick(['watch', 'watch', 'watch', 'remove']), watch }
}

/** Compares with a simple model, which scans a list of all watches. */
function play(ops: readonly Op[]): Deviation | null {
  const manager = new WatchManager()
  let watches: Watch[] = []
  for (const op of ops) {
    if (op.kind !== 'change') {
      const [path, watcher, mode] = op.watch
      watches = watches.filter((watch) => show(watch) !== show(op.watch))
      if (op.kind === 'remove') manager.remove(path, watcher, mode)
      else {
        manager.add(path, watcher, mode)
        watches.push(op.watch)
      }
      continue
    }
    const hit = watches.filter(([at, , mode]) => {
      const isBelow = at === '/' || op.path === at || op.path.startsWith(`${at}/`)
      return mode === 'PERSISTENT_RECURSIVE' ? isBelow : at === op.path
    })
    watches = watches.filter((watch) => watch[2] !== 'STANDARD' || !hit.includes(watch))
    const expected = [...new Set(hit.map(([, watcher]) => watcher))]
      .filter((watcher) => watcher !== op.suppress)
      .sort((a, b) => a - b)
    const seen = [
      ...manager.trigger(op.path, op.suppress === null ? undefined : new Set([op.suppress])),
    ].sort((a, b) => a - b)
    if (show(seen) !== show(expected)) {
      return {
        expected: expected.map(nameOf).join(', ') || 'nobody',
        seen: seen.map(nameOf).join(', ') || 'nobody',
      }
    }
    const entries = new Set(watches.map(([path, watcher]) => `${watcher} ${path}`)).size
    if (manager.watchCount !== entries) {
      return {
        expected: `${entries} watches are left`,
        seen: `${manager.watchCount} watches are left`,
      }
    }
  }
  return null
}

function formatOp(op: Op): string {
  if (op.kind === 'watch') return formatWatch(op.watch)
  if (op.kind === 'remove') return `if ${formatWatch(op.watch)}, this watch is removed`
  return (
    `${op.path} changes: who is ` +
    `told?${op.suppress === null ? '' : ` (${nameOf(op.suppress)} has already been told)`}`
  )
}

function formatWatch([path, watcher, mode]: Watch): string {
  const how = {
    STANDARD: 'standard',
    PERSISTENT: 'persistent',
    PERSISTENT_RECURSIVE: 'persistent recursive',
  }[mode]
  return `${nameOf(watcher)} has a ${how} watch on ${path}`
}

function nameOf(watcher: Watcher): string {
  return ['nobody', 'Ada', 'Ben', 'Cleo'][watcher] ?? String(watcher)
}
