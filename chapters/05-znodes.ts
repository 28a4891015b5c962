/** The demo of chapter 05: what a znode is, and why servers replicate results and not requests. */
import { formatId, Prng, type SessionId, utf8 } from '../src/kernel/index.ts'
import {
  containerCandidates,
  copyStat,
  type DataTree,
  digestId,
  ZKDatabase,
} from '../src/tree/index.ts'
import { type ACL, decodeTransaction, type Id, Perms, type Transaction } from '../src/wire/index.ts'
import { broken } from './05-znodes/broken.ts'
import { Preparer } from './05-znodes/preparer.ts'
import { ask } from './05-znodes/question.ts'
import { formatCode, formatRequest, formatTxn, type Request, textOf } from './05-znodes/requests.ts'
import { columns } from './support/columns.ts'
import { Demo } from './support/demo.ts'
import { fuzzySnapshot, loaded } from './support/fuzzy.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

const APP: SessionId = 0x1000a57e0000n
/** The session id of requests that the server itself makes. */
const NOBODY: SessionId = 0n
const SERVERS = ['s1', 's2', 's3'] as const
const NOON = Date.UTC(2026, 0, 1, 12)
/** Gives the demo its own random numbers. */
const CASTING = 0x5ea75n

/** The theatre's requests, in the order on which all servers have agreed. */
const ORDER: readonly Request[] = [
  { op: 'create', path: '/free', data: '40' },
  { op: 'create', path: '/queue', data: null },
  { op: 'create', path: '/queue/n-', data: 'Ada', mode: 'PERSISTENT_SEQUENTIAL' },
  { op: 'setData', path: '/free', data: '39', version: -1 },
  { op: 'create', path: '/queue/n-', data: 'Ben', mode: 'PERSISTENT_SEQUENTIAL' },
  { op: 'setData', path: '/free', data: '38', version: 1 },
  { op: 'setData', path: '/free', data: '37', version: 1 },
]
/** s3 begins a snapshot after this many requests. */
const SNAPSHOT_AFTER = 2

function play({ seed }: ChapterOptions): readonly string[] {
  return new Lesson(seed).play()
}

function renderOptions(): RenderOptions {
  return { hosts: ['app', ...SERVERS], shows: () => true, notes: new Set() }
}

/** The diagram shows the only scene that has messages. */
function drawing(): RenderOptions {
  return {
    ...renderOptions(),
    omits: new Set(['first', 'stat', 'kinds', 'numbers', 'underWay', 'rights']),
  }
}

class Lesson {
  private readonly demo: Demo
  /** The error of each server's clock, in ms. */
  private readonly skews: readonly number[]
  /**
   * The number of requests that have arrived when the snapshot reaches the znodes that they change.
   */
  private readonly snapshotEnd: number
  private time = NOON

  constructor(seed: bigint) {
    const random = new Prng(seed ^ CASTING)
    this.demo = new Demo(seed, { chapter: '05-znodes' })
    this.skews = SERVERS.map(() => random.below(4000) - 2000)
    this.snapshotEnd = SNAPSHOT_AFTER + 1 + random.below(3)
  }

  /** Returns the trace. */
  play(): readonly string[] {
    this.aside(
      'A theatre sells its seats. /free says how many are left. ' +
        'Customers who are waiting for returned tickets take a number in /queue. ' +
        'Three servers keep the znodes, and all of them get the same requests in the same order.',
    )
    this.firstVersion()
    this.rule()
    this.stat()
    this.kinds()
    this.numbers()
    this.underWay()
    this.rights()
    return this.demo.lines
  }

  private firstVersion(): void {
    this.heading('first', 'A FIRST VERSION: every server carries out every request')
    const servers = this.skews.map((skew) => this.preparer(skew))
    const trees = servers.map(({ database }) => database.tree)
    const rows: string[][] = []
    const snapshot = this.inOrder(servers[2]?.database, (request) => {
      rows.push([
        `${rows.length + 1}`,
        formatRequest(request),
        ...servers.map((server) => this.carryOut(server, request)),
      ])
    })
    this.demo.show(columns([['', 'request', ...SERVERS], ...rows]))
    this.aside('The znodes that each server has now:')
    this.demo.show(comparison(trees))
    const again = this.preparer(this.skews[2], this.restart(snapshot))
    for (const request of ORDER.slice(SNAPSHOT_AFTER)) this.carryOut(again, request)
    this.aside(
      `s3 starts from the snapshot and carries out requests ${SNAPSHOT_AFTER + 1} to ` +
        `${ORDER.length} again. The result:`,
    )
    this.demo.show(comparison([...trees.slice(0, 2), again.database.tree]))
  }

  private rule(): void {
    this.heading('rule', 'THE RULE: the leader works out the result, and all servers apply it')
    const { demo } = this
    const leader = this.preparer()
    const [s2, s3] = [new ZKDatabase(), new ZKDatabase()]
    const txns: Transaction[] = []
    const snapshot = this.inOrder(s3, (request) => {
      demo.recordMessage('app', 's1', 'request', formatRequest(request))
      const prepared = leader.prepare(APP, request)
      txns.push(decodeTransaction(prepared.bytes))
      for (const server of ['s2', 's3'])
        demo.recordMessage(
          's1',
          server,
          'PROPOSAL',
          `PROPOSAL ${formatId(prepared.zxid)} ${formatTxn(prepared.txn)}`,
        )
      const code = leader.commit(prepared)
      for (const database of [s2, s3]) database.apply(decodeTransaction(prepared.bytes))
      demo.recordMessage('s1', 'app', 'reply', formatCode(code))
    })
    const restarted = this.restart(snapshot)
    for (const txn of txns.slice(SNAPSHOT_AFTER)) restarted.apply(txn)
    this.aside(
      `s3 starts from the snapshot and applies transactions ${SNAPSHOT_AFTER + 1} to ` +
        `${ORDER.length} again. The result:`,
    )
    demo.show(comparison([leader.database.tree, s2.tree, restarted.tree]))
  }

  /** Submits the requests, one per second. Returns the snapshot that s3 has written meanwhile. */
  private inOrder(s3: ZKDatabase = new ZKDatabase(), each: (request: Request) => void): Uint8Array {
    const next = (from: number, to: number) => {
      for (const request of ORDER.slice(from, to)) {
        this.time += 1000
        each(request)
      }
    }
    next(0, SNAPSHOT_AFTER)
    const snapshot = fuzzySnapshot(s3, () => next(SNAPSHOT_AFTER, this.snapshotEnd))
    next(this.snapshotEnd, ORDER.length)
    return snapshot
  }

  private restart(snapshot: Uint8Array): ZKDatabase {
    const meanwhile = this.snapshotEnd - SNAPSHOT_AFTER
    this.demo.say(
      'fault',
      'restart',
      's3 loses power. Its disk has a snapshot that was started after request ' +
        `${SNAPSHOT_AFTER}. While the snapshot was being written, ` +
        `${meanwhile === 1 ? 'one more request was' : `${meanwhile} more requests were`} ` +
        'carried out, and their results are in it too.',
    )
    return loaded(snapshot, BigInt(SNAPSHOT_AFTER))
  }

  private stat(): void {
    this.heading('stat', 'THE STAT: what a znode knows about itself')
    const server = this.preparer()
    const requests: readonly Request[] = [
      { op: 'create', path: '/hall', data: 'plan' },
      { op: 'create', path: '/hall/1', data: 'Ada' },
      { op: 'setData', path: '/hall', data: 'new plan', version: 0 },
      { op: 'setData', path: '/hall/1', data: 'Ben', version: 0 },
      { op: 'create', path: '/hall/2', data: 'Cleo' },
      { op: 'delete', path: '/hall/1', version: 1 },
      { op: 'setACL', path: '/hall', acl: readOnly, version: 0 },
    ]
    const stats = requests.map((request) => {
      this.carryOut(server, request)
      return statOf(server.database.tree, '/hall')
    })
    const fields = [
      'version',
      'cversion',
      'aversion',
      'czxid',
      'mzxid',
      'pzxid',
      'numChildren',
      'dataLength',
    ] as const
    this.demo.show(requests.map((request, i) => `  ${i + 1}  ${formatRequest(request)}`))
    this.demo.show(
      columns([
        ['/hall after', ...requests.map((_, i) => `${i + 1}`)],
        ...fields.map((field) => [field, ...stats.map((stat) => `${stat[field]}`)]),
      ]),
    )
  }

  private kinds(): void {
    this.heading('kinds', 'THE KINDS of znodes, and when each of them is deleted')
    const server = this.preparer()
    const { tree } = server.database
    const kinds: readonly (readonly [string, string, Request])[] = [
      ['persistent', '/seat-1', { op: 'create', path: '/seat-1', data: 'Ada' }],
      ['ephemeral', '/hold-7', { op: 'create', path: '/hold-7', data: 'Ben', mode: 'EPHEMERAL' }],
      ['container', '/queue', { op: 'create', path: '/queue', data: null, mode: 'CONTAINER' }],
      [
        'with TTL',
        '/offer',
        { op: 'create', path: '/offer', data: '', mode: 'PERSISTENT_WITH_TTL', ttl: 60_000 },
      ],
    ]
    const rows = kinds.map(([kind, path, request]) => {
      this.carryOut(server, request)
      const { ephemeralOwner = 0n, data = null } = tree.getNode(path) ?? {}
      const owners = [
        formatId(BigInt.asUintN(64, ephemeralOwner)),
        formatId(statOf(tree, path).ephemeralOwner),
      ]
      return [kind, path, ...owners, data === null ? 'null' : `${data.length} bytes`]
    })
    this.demo.show(columns([['', '', 'ephemeralOwner', 'as clients see it', 'data'], ...rows]))
    const log: string[][] = []
    const then = (what: string, outcome = '') =>
      log.push([timeOfDay(this.time).slice(0, 8), what, outcome, paths(tree)])
    const ask = (request: Request) => then(formatRequest(request), this.carryOut(server, request))
    ask({ op: 'create', path: '/hold-7/x', data: null })
    ask({ op: 'create', path: '/queue/Cleo', data: null, mode: 'EPHEMERAL' })
    ask({ op: 'closeSession' })
    for (const later of [40_000, 60_000]) {
      this.time += later
      const candidates = containerCandidates(tree, this.time, 0)
      for (const path of candidates) this.carryOut(server, { op: 'deleteContainer', path }, NOBODY)
      then(`leader deletes ${candidates.join(' ')}`)
    }
    this.demo.show(
      log.flatMap(([at, what, outcome, there]) => [
        `  ${at}  ${what}${outcome === '' ? '' : ` → ${outcome}`}`,
        `            znodes: ${there}`,
      ]),
    )
  }

  private numbers(): void {
    this.heading('numbers', 'NUMBERS come from a counter, not from the number of children')
    const server = this.preparer()
    this.carryOut(server, { op: 'create', path: '/queue', data: null })
    const next: Request = {
      op: 'create',
      path: '/queue/n-',
      data: null,
      mode: 'PERSISTENT_SEQUENTIAL',
    }
    const requests: readonly Request[] = [
      next,
      next,
      { op: 'create', path: '/queue/n-0000000001', data: null },
      { op: 'create', path: '/queue/desk', data: null },
      { op: 'delete', path: '/queue/n-0000000000', version: -1 },
      next,
    ]
    const rows = requests.map((request) => this.numberRow(server, request))
    const latest = rows.at(-1)?.[1]
    rows.push(
      ...[{ op: 'delete', path: `/queue/${latest}`, version: -1 } as const, next].map((request) =>
        this.numberRow(server, request),
      ),
    )
    this.demo.show(columns([['request', 'outcome', 'creations', 'children'], ...rows]))
    const queue = server.database.tree.getNode('/queue')
    if (queue !== undefined) queue.cversion = 0x7fff_fffe
    this.aside('About 2.1 billion creations later:')
    this.demo.show(columns([next, next, next].map((request) => this.numberRow(server, request))))
    this.aside('This time, three requests arrive before the first of them is applied:')
    if (queue !== undefined)
      for (const name of queue.children ?? []) server.database.tree.deleteNode(`/queue/${name}`, 0n)
    if (queue !== undefined) queue.cversion = 0x7fff_ffff
    const prepared = [next, next, next].map((request) => server.prepare(APP, request))
    for (const each of prepared) server.commit(each)
    this.demo.show(
      columns(
        prepared.map(({ txn }) => [
          formatRequest(next),
          'path' in txn ? txn.path.slice(7) : formatTxn(txn),
        ]),
      ),
    )
  }

  private numberRow(server: Preparer, request: Request): string[] {
    const prepared = server.prepare(APP, request)
    const outcome =
      server.commit(prepared) === 0 && 'path' in prepared.txn
        ? prepared.txn.path.slice(7)
        : formatTxn(prepared.txn)
    const { cversion = 0, children } = server.database.tree.getNode('/queue') ?? {}
    return [formatRequest(request), outcome, `${cversion}`, `${children?.size ?? 0}`]
  }

  private underWay(): void {
    this.heading('underWay', 'SEVERAL WRITES AT ONCE: checked against the results of earlier ones')
    const requests: readonly Request[] = [
      { op: 'setData', path: '/free', data: '39', version: 0 },
      { op: 'setData', path: '/free', data: '39', version: 0 },
      { op: 'multi', of: [buy('Ada'), { op: 'setData', path: '/free', data: '38', version: 0 }] },
      { op: 'multi', of: [buy('Ben'), { op: 'setData', path: '/free', data: '38', version: 1 }] },
    ]
    this.aside(
      '/free is "40" and has version 0. ' +
        'Four requests arrive before the first of them is committed:',
    )
    this.demo.show(this.allAtOnce(this.preparer(), requests))
    this.aside('The same requests, sent to a leader that looks only at its tree:')
    const forgetful = this.preparer()
    forgetful.forgetWhatIsUnderWay()
    this.demo.show(this.allAtOnce(forgetful, requests))
  }

  /** Prepares all requests before the first is committed. */
  private allAtOnce(server: Preparer, requests: readonly Request[]): string[] {
    this.carryOut(server, { op: 'create', path: '/free', data: '40' })
    const prepared = requests.map((request) => server.prepare(APP, request))
    for (const each of prepared) server.commit(each)
    const rows = prepared.flatMap(({ txn }, i) => [
      `  ${i + 1}  ${formatRequest(requests[i] as Request)}`,
      `     → ${formatTxn(txn)}`,
    ])
    const { tree } = server.database
    return [
      ...rows,
      `  then /free is "${dataOf(tree, '/free')}", version ${tree.getNode('/free')?.version}; ` +
        `/seat-1 is ${dataOf(tree, '/seat-1') ?? 'free'}`,
    ]
  }

  private rights(): void {
    this.heading('rights', 'PERMISSIONS AND LIMITS: each znode has its own access list')
    const server = this.preparer()
    const office: Id = { scheme: 'digest', id: digestId(utf8('office:secret')) }
    const acl: readonly ACL[] = [...readOnly, { perms: Perms.ALL, id: { scheme: 'auth', id: '' } }]
    const row = (who: string, request: Request, ids: readonly Id[] = []) => [
      who,
      formatRequest(request),
      formatCode(server.commit(server.prepare(APP, request, ids))),
    ]
    this.aside(
      'The box office creates /free. ' +
        'Every client may read it, but only the box office may write to it.',
    )
    this.demo.show(
      columns([
        row('anyone', { op: 'create', path: '/free', data: '40', acl }),
        row('office', { op: 'create', path: '/free', data: '40', acl }, [office]),
        row('anyone', { op: 'setData', path: '/free', data: '0', version: -1 }),
        row('office', { op: 'setData', path: '/free', data: '39', version: -1 }, [office]),
        row('anyone', { op: 'create', path: '/free/x', data: null }),
        row('anyone', { op: 'delete', path: '/free', version: -1 }),
      ]),
    )
    const quota = '/zookeeper/quota/queue'
    for (const path of ['/queue', quota]) this.carryOut(server, { op: 'create', path, data: null })
    this.carryOut(server, {
      op: 'create',
      path: `${quota}/zookeeper_limits`,
      data: 'count=-1,bytes=-1=;byteHardLimit=5',
    })
    this.carryOut(server, { op: 'create', path: `${quota}/zookeeper_stats`, data: null })
    this.aside('An operator sets a quota of five bytes for /queue and everything below it.')
    this.demo.show(
      columns(
        ['Ada', 'Ben'].map((data) => row('anyone', { op: 'create', path: `/queue/${data}`, data })),
      ),
    )
    this.demo.show([
      `  ${quota}/zookeeper_stats: ${dataOf(server.database.tree, `${quota}/zookeeper_stats`)}`,
    ])
  }

  private preparer(skew = 0, database?: ZKDatabase): Preparer {
    return new Preparer([APP], () => this.time + skew, database)
  }

  /** Returns the result that the client receives. */
  private carryOut(server: Preparer, request: Request, session = APP): string {
    return formatCode(server.commit(server.prepare(session, request)))
  }

  private heading(name: string, text: string): void {
    this.demo.say('heading', name, text)
  }

  private aside(text: string): void {
    this.demo.say('aside', 'aside', text)
  }
}

/** The multi that sells a seat. */
function buy(owner: string) {
  return { op: 'create', path: '/seat-1', data: owner } as const
}

const readOnly: readonly ACL[] = [{ perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } }]

/** The znodes of several servers, side by side. */
function comparison(trees: readonly DataTree[]): string[] {
  const queue = new Set(trees.flatMap((tree) => [...(tree.getNode('/queue')?.children ?? [])]))
  return columns([
    ['', ...SERVERS],
    [
      '/free',
      ...trees.map(
        (tree) => `"${dataOf(tree, '/free')}" version ${tree.getNode('/free')?.version}`,
      ),
    ],
    ['  created at', ...trees.map((tree) => timeOfDay(Number(tree.getNode('/free')?.ctime)))],
    ...[...queue]
      .sort((a, b) => a.localeCompare(b))
      .map((name) => [
        `/queue/${name}`,
        ...trees.map((tree) => dataOf(tree, `/queue/${name}`) ?? '·'),
      ]),
  ])
}

/** All paths except ZooKeeper's own znodes. */
function paths(tree: DataTree): string {
  return [...tree.pathsBelow('/')]
    .filter((path) => path !== '' && !path.startsWith('/zookeeper'))
    .join(' ')
}

function dataOf(tree: DataTree, path: string): string | null {
  return textOf(tree.getNode(path)?.data ?? null)
}

function statOf(tree: DataTree, path: string) {
  const node = tree.getNode(path)
  if (node === undefined) throw new Error(`there is no ${path}`)
  return copyStat(node)
}

function timeOfDay(time: number): string {
  return new Date(time).toISOString().slice(11, 23)
}

const options = chapterOptions(
  '05-znodes',
  'Znodes: what is in one, and why servers exchange results instead of requests.',
  { live: 'start a real server and type into its shell' },
  [],
  null,
  broken,
)
if (options.variants.has('live')) await (await import('./05-znodes/live.ts')).playLive()
else runDemo({ play, renderOptions, drawing, ask }, options)
