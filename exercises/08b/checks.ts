import { ascending, fromUtf8, Prng, utf8 } from '../../src/kernel/index.ts'
import { DataTree } from '../../src/tree/data-tree.ts'
import { parentPath } from '../../src/tree/paths.ts'
import { limitPath, statPath } from '../../src/tree/quota.ts'
import type { TreeEntry } from '../../src/tree/whole-tree.ts'
import { KeeperErrorCode, OPEN_ACL_UNSAFE, READ_ACL_UNSAFE } from '../../src/wire/index.ts'
import { same, WrongAnswer } from '../support/check.ts'
import { shortest } from '../support/check-sequences.ts'
import type { Checks } from '../support/exercise.ts'

/** A change as a transaction records it, with the values that the leader has decided. */
type Change =
  | {
      readonly kind: 'create'
      readonly path: string
      readonly cversion: number
      readonly owner: bigint
    }
  | { readonly kind: 'delete'; readonly path: string }
  | { readonly kind: 'set'; readonly path: string; readonly data: string; readonly version: number }

const PATHS = ['/a', '/a/b', '/a/c', '/a/b/d'] as const
const TIME = 1000n

export const checks: Checks = {
  'createNode creates a znode and updates its parent’s children, cversion and pzxid'() {
    const { tree, outcomes } = after([create('/a', 1), create('/a/b', 1)])
    const given = ['1. create /a', '2. create /a/b']
    same(outcomes, ['OK', 'OK'], { given: [...given, 'what do the functions return?'] })
    same(
      formatNode(tree, '/a'),
      'created by transaction 1; data: ‘new’ (version 0, mzxid 1); children: ' +
        '[b] (cversion 1, pzxid 2)',
      {
        given: [...given, 'what does /a look like?'],
      },
    )
    same(
      formatNode(tree, '/a/b'),
      'created by transaction 2; data: ‘new’ (version 0, mzxid 2); children: ' +
        'none (cversion 0, pzxid 2)',
      {
        given: [...given, 'what does /a/b look like?'],
      },
    )

    const counted = new DataTree()
    apply(counted, create('/a', -1), 1n)
    apply(counted, create('/a/b', -1), 2n)
    apply(counted, create('/a/c', -1), 3n)
    same(
      formatNode(counted, '/a'),
      'created by transaction 1; data: ‘new’ (version 0, mzxid 1); children: [b, ' +
        'c] (cversion 2, pzxid 3)',
      {
        given: [
          'a leader running an older version of ZooKeeper creates /a, /a/b and /a/c',
          'such a leader always sets parentCversion to -1, ' +
            'which means “add one to the parent’s cversion”',
          'what does /a look like?',
        ],
      },
    )
  },

  'setData takes the version, the zxid and the time from the transaction'() {
    const { tree, outcomes } = after([create('/a', 1), set('/a', 'sold', 1), set('/a', 'free', 2)])
    const given = [
      '1. create /a',
      '2. set /a to ‘sold’ (new version: 1)',
      '3. set /a to ‘free’ (new version: 2)',
    ]
    same(outcomes, ['OK', 'OK', 'OK'], { given: [...given, 'what do the functions return?'] })
    same(
      formatNode(tree, '/a'),
      'created by transaction 1; data: ‘free’ (version 2, mzxid 3); children: ' +
        'none (cversion 0, pzxid 1)',
      {
        given: [...given, 'what does /a look like?'],
      },
    )
    same(tree.getNode('/a')?.mtime, TIME + 3n, {
      given: [...given, `the third change was made at ${TIME + 3n} ms: what is the mtime of /a?`],
    })

    same(after([create('/b', 1), set('/a', 'sold', 1)]).outcomes, ['OK', 'NONODE'], {
      given: [
        '1. create /b',
        '2. set the data of /a, which does not exist',
        'what do the functions return?',
      ],
    })
  },

  'deleteNode removes a znode and updates its parent’s children and pzxid'() {
    const { tree, outcomes } = after([create('/a', 1), create('/a/b', 1), remove('/a/b')])
    const given = ['1. create /a', '2. create /a/b', '3. delete /a/b']
    same(outcomes, ['OK', 'OK', 'OK'], { given: [...given, 'what do the functions return?'] })
    same(
      formatNode(tree, '/a'),
      'created by transaction 1; data: ‘new’ (version 0, mzxid 1); children: ' +
        'none (cversion 1, pzxid 3)',
      {
        given: [...given, 'what does /a look like?'],
      },
    )
    same([tree.getNode('/a/b'), tree.getNode('/a')?.children], [undefined, null], {
      given: [...given, 'does /a/b exist, and what are the `children` of /a?'],
      because: '`children` is null whenever a znode has no children, even if it once had some',
    })

    same(
      after([create('/a', 1), create('/a/b', 1), create('/a/c', 2), remove('/a/b')]).tree.getNode(
        '/a',
      )?.children,
      new Set(['c']),
      {
        given: ['/a/b and /a/c are created, and /a/b is deleted: what are the `children` of /a?'],
      },
    )
  },

  'sizes, quotas, ephemeral znodes and the digest are kept up to date'() {
    const changes = [
      create('/a', 1),
      create('/a/b', 1, 7n),
      set('/a/b', 'x', 1),
      create('/a/c', 2),
      remove('/a/b'),
    ]

    const tree = limited()
    const empty = limited().approximateDataSize
    const sizes: string[] = []
    for (const [i, change] of changes.entries()) {
      apply(tree, change, BigInt(20 + i))
      const stats = fromUtf8(tree.getNode(statPath('/a'))?.data ?? new Uint8Array())
      sizes.push(
        `${formatChange(change)}: ${tree.approximateDataSize - empty} bytes in total; ` +
          'quota usage: ' +
          `${stats}; session 7 owns ${[...tree.ephemeralsOf(7n)].join(' ') || 'no znodes'}`,
      )
    }

    same(
      sizes,
      [
        'create /a: 5 bytes in total; quota usage: count=1,bytes=3; session 7 owns no znodes',
        'create /a/b for session 7: 12 bytes in total; quota usage: count=2,bytes=6; ' +
          'session 7 owns /a/b',
        'set /a/b to ‘x’: 10 bytes in total; quota usage: count=2,bytes=4; session 7 owns /a/b',
        'create /a/c: 17 bytes in total; quota usage: count=3,bytes=7; session 7 owns /a/b',
        'delete /a/b: 12 bytes in total; quota usage: count=2,bytes=6; session 7 owns no znodes',
      ],
      {
        given: [
          '/a has a quota',
          'after each change below, three things are checked: the total size (paths and data), ' +
            'the quota usage, and session 7’s ephemeral znodes',
          ...changes.map(formatChange),
        ],
      },
    )

    const other = new DataTree({ digest: true })
    for (const [i, change] of [
      create('/a', 1),
      create('/a/b', 1),
      set('/a/b', 'x', 1),
      create('/a/c', 2),
      remove('/a/b'),
    ].entries()) {
      apply(other, change, BigInt(1 + i))

      const again = new DataTree({ digest: true })
      const cursor = other.cursor()
      for (const [id, acl] of other.acls.entries()) again.restoreAcl(id, acl)
      for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
        again.restoreNode(entry.path, entry.data, entry.aclId, entry.stat)
      again.finishRestore()

      const given = [
        `the tree keeps a digest, and these changes have been applied: ${changes
          .slice(0, i + 1)
          .map(formatChange)
          .join(', ')}`,
        'if the znodes are copied into a new tree, do both trees have the same digest?',
      ]
      same(other.digest === again.digest, true, {
        given,
        because: 'servers compare their digests to find out whether their trees differ',
      })
    }
  },

  'if the parent is missing, createNode and deleteNode return NONODE and change nothing'() {
    const { tree, outcomes } = after([create('/a/b', 1), remove('/a/b')])
    same(outcomes, ['NONODE', 'NONODE'], {
      given: [
        '1. create /a/b',
        '2. delete /a/b',
        '/a does not exist: what do createNode and deleteNode return?',
      ],
      because: '/a is missing from the snapshot because a later transaction deleted it',
    })
    same(tree.nodeCount, new DataTree().nodeCount, {
      given:
        'createNode and deleteNode are called for /a/b, but /a does not exist: ' +
        'how many znodes does the tree have?',
    })
  },

  'createNode leaves an existing znode as it is, except for its access list'() {
    const { tree } = after([create('/a', 1), set('/a', 'sold', 1), create('/a/b', 1)])
    const before = formatNode(tree, '/a')
    const outcome = tree.createNode('/a', utf8('new'), READ_ACL_UNSAFE, 0n, 1, 1n, TIME)
    same([name(outcome), formatNode(tree, '/a')], ['NODEEXISTS', before], {
      given:
        '/a is created, its data is changed, and it gets a child. ' +
        'Then the create transaction for /a is replayed',
      because: 'the snapshot already contains the later changes to /a, and they must be kept',
    })
    same(tree.getAcl(tree.getNode('/a') as never), READ_ACL_UNSAFE, {
      given:
        '/a already exists. A create transaction for /a is replayed, ' +
        'and it has a different access list. Which list does /a have now?',
      because:
        'a snapshot stores access lists in a separate table. ' +
        'This list may have been added after that table was written',
    })
  },

  'a parent’s cversion and pzxid never go down'() {
    const { tree } = after([create('/a', 1), create('/a/b', 1), create('/a/c', 2), remove('/a/c')])
    const before = formatNode(tree, '/a')
    tree.createNode('/a/b', utf8('new'), OPEN_ACL_UNSAFE, 0n, 1, 2n, TIME)
    tree.createNode('/a/c', utf8('new'), OPEN_ACL_UNSAFE, 0n, 2, 3n, TIME)
    same(formatNode(tree, '/a').replace('[b, c]', '[b]'), before, {
      given:
        '/a/b and /a/c are created, and /a/c is deleted. ' +
        'Then both create transactions are replayed. What does /a look like?',
    })

    const { tree: other } = after([
      create('/a', 1),
      create('/a/b', 1),
      create('/a/c', 2),
      remove('/a/b'),
      remove('/a/c'),
    ])
    const then = formatNode(other, '/a')
    other.deleteNode('/a/b', 4n)
    same(formatNode(other, '/a'), then, {
      given:
        'transactions 4 and 5 delete /a/b and /a/c, the two children of /a. ' +
        'Then transaction 4 is replayed. What does /a look like?',
    })
  },

  'deleteNode updates the parent even if the znode is already gone'() {
    const { tree } = after([create('/a', 1), create('/a/b', 1), remove('/a/b')])
    same([name(tree.deleteNode('/a/b', 9n)), tree.getNode('/a')?.pzxid], ['NONODE', 9n], {
      given: [
        'transaction 9 deletes /a/b',
        'the snapshot captured /a before this transaction, ' +
          'but /a/b is already missing from the snapshot',
        'transaction 9 is replayed',
        'what does deleteNode return, and what is the pzxid of /a?',
      ],
      because:
        'otherwise, a client that reconnects would not be notified of the change ' +
        '(ZOOKEEPER-3125, 3145)',
    })
  },

  'createNode updates the parent even if the znode already exists'() {
    const { tree } = after([create('/a', 1), create('/a/b', 1)])
    tree.createNode('/a/b', utf8('new'), OPEN_ACL_UNSAFE, 0n, 5, 9n, TIME)
    same(
      formatNode(tree, '/a'),
      'created by transaction 1; data: ‘new’ (version 0, mzxid 1); children: ' +
        '[b] (cversion 5, pzxid 9)',
      {
        given: [
          'transaction 9 creates /a/b, the fifth child ever created below /a',
          'the snapshot captured /a before this transaction, but /a/b is already in the snapshot',
          'transaction 9 is replayed',
          'what does /a look like?',
        ],
      },
    )
  },

  'deleteNode also removes everything below the znode'() {
    const { tree } = after([create('/a', 1), create('/a/b', 1), create('/a/b/d', 1)])
    same([name(tree.deleteNode('/a/b', 1n)), tree.getNode('/a/b/d') !== undefined], ['OK', false], {
      given: [
        '/a/b was deleted and later recreated',
        'the snapshot contains the new /a/b and its child /a/b/d',
        'now the old delete is replayed',
        'what does deleteNode return, and does /a/b/d still exist?',
      ],
      because: 'later transactions in the log will create the newer znodes again',
    })
    same(tree.getNode('/a')?.pzxid, 2n, {
      given:
        'transaction 1 deleted a child of /a, and transaction 2 created one. ' +
        'Now transaction 1 is replayed. What is the pzxid of /a?',
    })
  },

  'a fuzzy snapshot and the log together restore the tree exactly'() {
    for (let seed = 1; seed <= 80; seed++) {
      const random = new Prng(BigInt(seed))
      const history = historyOf(random, 14)
      const from = random.below(6)
      const steps = Array.from({ length: history.length }, () => random.below(3))
      const fails = (list: readonly Change[]) => fuzzy(list, from, steps) !== null
      if (!fails(history)) continue
      const least = shortest(history, (list) => isHistory(list) && fails(list))
      const fault = fuzzy(least, from, steps)
      throw new WrongAnswer(fault?.expected ?? '', fault?.seen ?? '', {
        given: [
          ...least.map((change, i) => `${i + 1}. ${formatChange(change)}`),
          `the server starts a snapshot after ${Math.min(from, least.length)} of these changes`,
          'the remaining changes happen during the snapshot, ' +
            'and the server replays them after a restart',
        ],
        because: 'clients must see the same tree before and after the restart',
      })
    }
  },

  'if the same changes are applied again, the tree stays the same'() {
    for (let seed = 1; seed <= 25; seed++) {
      const history = historyOf(new Prng(BigInt(seed)), 12)
      for (let from = 0; from < history.length; from += 3) {
        const { tree } = after(history)
        const before = formatTree(tree)
        for (const [i, change] of history.entries())
          if (i >= from) apply(tree, change, BigInt(i + 1))
        const given = [
          ...history.map((change, i) => `${i + 1}. ${formatChange(change)}`),
          `then changes ${from + 1} to ${history.length} are applied again`,
        ]
        same(formatTree(tree), before, { given })
      }
    }
  },
}

function create(path: string, cversion: number, owner = 0n): Change {
  return { kind: 'create', path, cversion, owner }
}

function remove(path: string): Change {
  return { kind: 'delete', path }
}

function set(path: string, data: string, version: number): Change {
  return { kind: 'set', path, data, version }
}

function after(changes: readonly Change[]): {
  readonly tree: DataTree
  readonly outcomes: string[]
} {
  const tree = new DataTree()
  return { tree, outcomes: changes.map((change, i) => apply(tree, change, BigInt(i + 1))) }
}

/** A tree with a quota on /a that was set before /a existed. */
function limited(): DataTree {
  const tree = new DataTree()
  const paths = ['/zookeeper/quota/a', limitPath('/a'), statPath('/a')]
  for (const [i, path] of paths.entries())
    tree.createNode(path, utf8('count=0,bytes=0'), OPEN_ACL_UNSAFE, 0n, 1, BigInt(i + 1), TIME)
  return tree
}

function apply(tree: DataTree, change: Change, zxid: bigint): string {
  const time = TIME + zxid
  switch (change.kind) {
    case 'create':
      return name(
        tree.createNode(
          change.path,
          utf8('new'),
          OPEN_ACL_UNSAFE,
          change.owner,
          change.cversion,
          zxid,
          time,
        ),
      )
    case 'delete':
      return name(tree.deleteNode(change.path, zxid))
    case 'set':
      return name(tree.setData(change.path, utf8(change.data), change.version, zxid, time))
  }
}

/** A random valid history: each change is possible after the previous ones. */
function historyOf(random: Prng, length: number): Change[] {
  const changes: Change[] = []
  while (changes.length < length) {
    const change = randomChange(random, String(changes.length))
    if (isHistory([...changes, change])) changes.push(change)
  }
  return numbered(changes)
}

function randomChange(random: Prng, data: string): Change {
  const path = random.pick(PATHS)
  const kind = random.pick(['create', 'create', 'delete', 'set'] as const)
  if (kind === 'create') return create(path, 0, random.pick([0n, 7n]))
  return kind === 'delete' ? remove(path) : set(path, data, 0)
}

/** True if each change is possible after the previous ones. */
function isHistory(changes: readonly Change[]): boolean {
  const there = new Map<string, bigint>([['/', 0n]])
  return changes.every(({ kind, path, ...rest }) => {
    const hasChildren = [...there.keys()].some((other) => other.startsWith(`${path}/`))
    if (kind === 'create') {
      const possible = !there.has(path) && there.get(parentPath(path)) === 0n
      there.set(path, (rest as { owner: bigint }).owner)
      return possible
    }
    return kind === 'delete' ? !hasChildren && there.delete(path) : there.has(path)
  })
}

/** Adds the counters and versions that the leader would assign. */
function numbered(changes: readonly Change[]): Change[] {
  const created = new Map<string, number>()
  const versions = new Map<string, number>()
  return changes.map((change) => {
    const { path } = change
    if (change.kind === 'create') {
      const parent = parentPath(path)
      const cversion = (created.get(parent) ?? 0) + 1
      created.set(parent, cversion)
      created.set(path, 0)
      versions.set(path, 0)
      return { ...change, cversion }
    }
    if (change.kind === 'delete') return change
    const version = (versions.get(path) ?? 0) + 1
    versions.set(path, version)
    return { ...change, version }
  })
}

/**
 * Takes a fuzzy snapshot, replays the history from the snapshot's start, and reports where the
 * trees differ.
 */
function fuzzy(
  changes: readonly Change[],
  from: number,
  steps: readonly number[],
): { expected: string; seen: string } | null {
  const history = numbered(changes)
  const begin = Math.min(from, history.length)
  const { tree } = after(history.slice(0, begin))

  const acls = tree.acls.entries()
  const cursor = tree.cursor()
  const entries: TreeEntry[] = []
  const walk = (count: number) => {
    for (let i = 0; i < count; i++) {
      const entry = cursor.next()
      if (entry !== undefined) entries.push(entry)
    }
  }
  for (const [i, change] of history.entries()) {
    if (i < begin) continue
    walk(steps[i] ?? 0)
    apply(tree, change, BigInt(i + 1))
  }
  walk(100)

  const copy = new DataTree()
  for (const [id, acl] of acls) copy.restoreAcl(id, acl)
  for (const { path, data, aclId, stat } of entries) {
    const trouble = copy.restoreNode(path, data, aclId, stat)
    if (trouble !== undefined) return { expected: 'a snapshot that can be read', seen: trouble }
  }
  copy.finishRestore()

  for (const [i, change] of history.entries()) if (i >= begin) apply(copy, change, BigInt(i + 1))

  const expected = modelOf(history)
  const seen = formatTree(copy)
  const at = expected.findIndex((line, i) => line !== seen[i])
  if (at < 0 && seen.length === expected.length) return null
  return {
    expected: expected[at] ?? 'nothing else',
    seen: seen[at < 0 ? expected.length : at] ?? 'nothing',
  }
}

/** A simple model: the tree after applying each transaction once, in order. */
function modelOf(history: readonly Change[]): string[] {
  type Node = {
    data: string
    version: number
    czxid: number
    mzxid: number
    created: number
    pzxid: number
  }
  const nodes = new Map<string, Node>([
    ['/', { data: '', version: 0, czxid: 0, mzxid: 0, created: 0, pzxid: 0 }],
  ])
  for (const [i, change] of history.entries()) {
    const zxid = i + 1
    const parent = nodes.get(parentPath(change.path)) as Node
    const node = nodes.get(change.path)
    if (change.kind === 'set') {
      nodes.set(change.path, {
        ...(node as Node),
        data: change.data,
        version: change.version,
        mzxid: zxid,
      })
    } else parent.pzxid = zxid
    if (change.kind === 'create') {
      parent.created = change.cversion
      nodes.set(change.path, {
        data: 'new',
        version: 0,
        czxid: zxid,
        mzxid: zxid,
        created: 0,
        pzxid: zxid,
      })
    }
    if (change.kind === 'delete') nodes.delete(change.path)
  }
  return ['/', ...PATHS].flatMap((path) => {
    const node = nodes.get(path)
    if (node === undefined) return []
    const children = PATHS.filter((other) => nodes.has(other) && parentPath(other) === path).map(
      (other) => other.slice(other.lastIndexOf('/') + 1),
    )
    return [describe(path, node, children)]
  })
}

function formatTree(tree: DataTree): string[] {
  return ['/', ...PATHS].flatMap((path) =>
    tree.getNode(path) === undefined ? [] : [`${path}: ${formatNode(tree, path)}`],
  )
}

function formatNode(tree: DataTree, path: string): string {
  const node = tree.getNode(path)
  if (node === undefined) return 'nothing'
  const { version, czxid, mzxid, cversion, pzxid } = node
  const data = node.data === null ? '' : fromUtf8(node.data)
  const children = [...(node.children ?? [])]
    .filter((child) => child !== 'zookeeper')
    .sort(ascending)
  return describe('', { data, version, czxid, mzxid, created: cversion, pzxid }, children)
}

function describe(
  path: string,
  node: {
    data: string
    version: number
    czxid: number | bigint
    mzxid: number | bigint
    created: number
    pzxid: number | bigint
  },
  children: readonly string[],
): string {
  const { data, version, czxid, mzxid, created, pzxid } = node
  const names = children.length === 0 ? 'none' : `[${children.join(', ')}]`
  const content = `‘${data}’ (version ${version}, mzxid ${mzxid})`
  const text =
    `created by transaction ${czxid}; data: ${content}; children: ` +
    `${names} (cversion ${created}, pzxid ${pzxid})`
  return path === '' ? text : `${path}: ${text}`
}

function formatChange(change: Change): string {
  if (change.kind === 'create')
    return `create ${change.path}${change.owner === 0n ? '' : ` for session ${change.owner}`}`
  return change.kind === 'delete'
    ? `delete ${change.path}`
    : `set ${change.path} to ‘${change.data}’`
}

function name(outcome: number): string {
  return (
    Object.entries(KeeperErrorCode).find(([, code]) => code === outcome)?.[0] ?? String(outcome)
  )
}
