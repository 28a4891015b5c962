/** Pictures of rules. Each picture calls the real rule to decide what it draws. */

import { formatId, makeZxid, type Sid, type Zxid } from '../../../src/kernel/index.ts'
import { majority } from '../../../src/quorum/index.ts'
import { exclusive, lineOf, readersTogether, type Waiter } from '../../../src/recipes/index.ts'
import { DataTree, ephemeralType } from '../../../src/tree/index.ts'
import { CommittedLog, decideSync } from '../../../src/zab/index.ts'
import { Picture, type Tone } from '../../../tools/picture.ts'

/** Two quorums of five servers, and the server that is in both. */
export function quorums(): Picture {
  const picture = new Picture(
    620,
    250,
    'In an ensemble of five servers, any two quorums share a server',
  )

  const servers: readonly Sid[] = [1n, 2n, 3n, 4n, 5n]
  const verifier = majority(servers)
  const first = new Set<Sid>([1n, 2n, 3n])
  const second = new Set<Sid>([3n, 4n, 5n])
  if (!verifier.containsQuorum(first) || !verifier.containsQuorum(second))
    throw new Error('these are not quorums')

  const at = (sid: Sid) => 70 + 120 * Number(sid - 1n)
  picture
    .box(at(1n) - 45, 78, at(3n) - at(1n) + 90, 74, '', 'one')
    .box(at(3n) - 45, 98, at(5n) - at(3n) + 90, 74, '', 'two')
  picture
    .text(at(2n), 66, 'decided first: Ada has seat 1', { tone: 'one' })
    .text(at(4n), 196, 'asked later: who has seat 1?', { tone: 'two' })

  for (const sid of servers) {
    const shared = first.has(sid) && second.has(sid)
    picture.circle(at(sid), 125, 22, `s${sid}`, shared ? 'good' : 'plain')
    if (shared) {
      picture
        .line(
          [
            [at(sid), 147],
            [at(sid), 212],
          ],
          'good',
          true,
        )
        .text(at(sid), 230, 'is in both, and remembers Ada', { tone: 'good' })
    }
  }

  return picture.text(310, 28, 'Any two quorums of five servers share a server', { size: 'title' })
}

/** Where the log of a returning server may end, and what the leader sends. */
export function positions(): Picture {
  const picture = new Picture(
    760,
    284,
    "What a leader sends to a returning server, depending on where that server's log ends",
  )
  picture.text(380, 28, "The returning server's log ends here: what does the leader send?", {
    size: 'title',
  })

  const log = new CommittedLog()
  const zxids = [
    makeZxid(1n, 5n),
    makeZxid(1n, 6n),
    makeZxid(1n, 7n),
    makeZxid(2n, 1n),
    makeZxid(2n, 2n),
  ]
  for (const zxid of zxids) log.add({ zxid, bytes: new Uint8Array(0) })
  const last = zxids.at(-1)!
  const ends: readonly (readonly [zxid: Zxid, x: number, why: string])[] = [
    [makeZxid(1n, 2n), 72, 'too old'],
    [makeZxid(1n, 6n), 286, 'found'],
    [makeZxid(1n, 8n), 436, 'not found'],
    [makeZxid(2n, 5n), 690, 'beyond the end'],
  ]

  for (const [i, zxid] of zxids.entries())
    picture.box(140 + 100 * i, 138, 92, 34, formatId(zxid), 'one', 'small')
  for (const [peerLastZxid, x, why] of ends) {
    // The leader of epoch 3 has not proposed anything yet.
    const decision = decideSync({
      peerLastZxid,
      lastProcessed: makeZxid(3n, 0n),
      lastProposed: makeZxid(3n, 0n),
      committedLog: log,
      logFrom: null,
    })

    const tone = SYNC_TONES[decision.kind]
    picture
      .arrow(
        [
          [x, 70],
          [x, 134],
        ],
        tone,
      )
      .text(x, 62, formatId(peerLastZxid), { tone, size: 'small' })
    picture
      .text(x, 200, why, { tone: 'faint', size: 'small' })
      .text(x, 224, decision.kind, { tone, size: 'title' })
    picture.text(x, 244, MEANINGS[decision.kind], { tone, size: 'small' })
  }

  return picture.text(
    380,
    270,
    `The blue row is the leader's list of recent transactions. It ends at ${formatId(last)}.`,
    {
      tone: 'faint',
      size: 'small',
    },
  )
}

const SYNC_TONES = { DIFF: 'good', TRUNC: 'bad', LOG: 'two', SNAP: 'two' } as const

const MEANINGS = {
  DIFF: 'what is missing',
  TRUNC: 'cut off the rest',
  SNAP: 'a copy of everything',
  LOG: 'from the log files',
} as const

/** A tree with all kinds of znodes. */
export function znodes(): Picture {
  const picture = new Picture(760, 286, 'A tree of znodes of all kinds')
  picture.text(380, 28, 'Each znode has a path, some data, and a kind', { size: 'title' })

  const tree = new DataTree()
  const session = 0x1000a57e0000n
  const nodes: readonly (readonly [
    path: string,
    data: string,
    owner: bigint,
    x: number,
    y: number,
  ])[] = [
    ['/free', '38', 0n, 90, 130],
    ['/hold-7', 'Ben', session, 250, 130],
    ['/queue', '', CONTAINER, 450, 130],
    ['/offer', '-20 %', TTL, 650, 130],
    ['/queue/n-0000000000', 'Cleo', session, 350, 226],
    ['/queue/n-0000000001', 'Dan', session, 550, 226],
  ]

  picture.box(345, 46, 70, 30, '/')
  for (const [path, data, owner, x, y] of nodes) {
    tree.createNode(path, new TextEncoder().encode(data), [], owner, -1, 1n, 1n)
    const kind = ephemeralType(tree.getNode(path)?.ephemeralOwner ?? 0n)
    const [tone, life] = KINDS[kind]

    const isDeep = path.startsWith('/queue/')
    const above = nodes.find(([parent]) => path.startsWith(`${parent}/`))
    picture.line(
      above
        ? [
            [above[3], above[4] + 52],
            [x, y - 18],
          ]
        : [
            [380, 76],
            [x, y - 18],
          ],
      'faint',
    )

    const half = isDeep ? 92 : 62
    if (isDeep)
      picture.text(x, y + 34, 'ephemeral and sequential', { tone: 'faint', size: 'small' })
    picture.box(
      x - half,
      y - 18,
      2 * half,
      36,
      `${path.replace('/queue/', '')}${data === '' ? '' : ` = ${data}`}`,
      tone,
    )
    for (const [i, line] of (isDeep ? [] : life).entries())
      picture.text(x, y + 34 + 15 * i, line, { tone: 'faint', size: 'small' })
  }
  return picture
}

const CONTAINER = -0x8000_0000_0000_0000n
const TTL = BigInt.asIntN(64, 0xff00_0000_0000_ea60n)
const KINDS: Readonly<
  Record<ReturnType<typeof ephemeralType>, readonly [Tone, readonly string[]]>
> = {
  VOID: ['plain', ['persistent:', 'stays until deleted']],
  NORMAL: ['one', ['ephemeral:', 'goes with its session']],
  CONTAINER: ['two', ['container:', 'goes after its last child']],
  TTL: ['good', ['with TTL:', 'goes if it is not written']],
}

/** The queue at a lock, with the znode that each client watches. */
export function lockLine(): Picture {
  const picture = new Picture(
    760,
    318,
    'Clients in line for a lock, and the znode that each of them watches',
  )
  const rows = [
    [
      'A lock: each client watches the znode just before its own',
      exclusive,
      ['lock', 'lock', 'lock', 'lock', 'lock'],
      90,
    ],
    [
      'A lock that readers share: a reader watches the last writer before it',
      readersTogether,
      ['read', 'read', 'write', 'read', 'read'],
      240,
    ],
  ] as const
  for (const [title, rule, kinds, y] of rows) {
    const line = lineOf(kinds.map((kind, i) => `${kind}-000000000${i}`))
    const at = (waiter: Waiter) => 90 + 145 * line.indexOf(waiter)
    picture.text(380, y - 58, title, { size: 'title' })
    for (const [i, waiter] of line.entries()) {
      const watched = rule(line.slice(0, i), waiter)
      const x = at(waiter)
      picture.box(
        x - 58,
        y,
        116,
        34,
        waiter.name.replace(/0{6}/, '…'),
        watched === undefined ? 'good' : 'one',
      )
      picture.text(x, y + 52, watched === undefined ? 'has the lock' : 'waits', {
        tone: watched === undefined ? 'good' : 'faint',
        size: 'small',
      })
      if (watched === undefined) continue
      const lift = 14 + 9 * (i - line.indexOf(watched))
      picture.arrow(
        [
          [x, y - 2],
          [x, y - lift],
          [at(watched) + 12, y - lift],
          [at(watched) + 12, y - 2],
        ],
        'one',
      )
    }
  }
  return picture
}
