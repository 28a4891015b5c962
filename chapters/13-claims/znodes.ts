/** Claims about znodes: their kinds, their names, their sizes, their versions. */
import type { ZooKeeper } from '../../src/client/index.ts'
import { formatId } from '../../src/kernel/index.ts'
import { Counter } from '../../src/recipes/index.ts'
import { columns } from '../support/columns.ts'
import type { Claim, Topic } from './claim.ts'
import type { Run } from './run.ts'

const MODES = [
  'PERSISTENT',
  'EPHEMERAL',
  'PERSISTENT_SEQUENTIAL',
  'EPHEMERAL_SEQUENTIAL',
  'CONTAINER',
  'PERSISTENT_WITH_TTL',
] as const

const goneAtOnce: Claim = {
  number: 5,
  claim: 'An ephemeral znode vanishes at once, and is not replicated',
  verdict: 'false',
  truth:
    'An ephemeral znode is replicated like any other znode. ' +
    'When the session ends, one transaction deletes the znode on all servers.',
  evidence: async (run) => {
    await run.open()
    const app = await run.client('app', run.followers, { timeout: 4000 })
    await run.answer(app.create('/hold-7', { mode: 'EPHEMERAL' }))
    await run.settled()
    await run.wait(10_000)
    const having = run.ensemble.members.filter(
      ({ name }) => run.peer(name).database.tree.getNode('/hold-7') !== undefined,
    )
    run.found(
      having.length === 0,
      `10 s after it was created, the ephemeral znode exists on ${having.length} of 3 servers`,
    )
    const goneWith = new Map<string, bigint>()
    run.ensemble.onObserved = ({ host, fact }) => {
      if (fact.kind !== 'applied' || goneWith.has(host)) return
      if (run.peer(host).database.tree.getNode('/hold-7') === undefined)
        goneWith.set(host, fact.zxid)
    }
    await run.outcome(app.close())
    await run.settled()
    const zxids = new Set(goneWith.values())
    run.found(
      goneWith.size < 3 || zxids.size > 1,
      `when the session is closed, ${goneWith.size} servers delete the znode in transaction ` +
        `${[...zxids].map(formatId).join(', ')}`,
    )
  },
}

const persistentGoes: Claim = {
  number: 6,
  claim: 'A persistent znode is removed when the session of its creator times out',
  verdict: 'false',
  truth: 'When a session ends, only its ephemeral znodes are deleted.',
  evidence: async (run) => {
    await run.open()
    const app = await run.client('app', run.followers, { timeout: 2000 })
    await run.answer(app.create('/seat-7', { mode: 'PERSISTENT' }))
    await run.answer(app.create('/hold-7', { mode: 'EPHEMERAL' }))
    run.ensemble.world.pause('app')
    run.fault('The app freezes until its session has expired.')
    const { tree } = run.peer(run.leader).database
    await run.until('the session expires', () => tree.ephemerals.size === 0)
    run.found(
      tree.getNode('/seat-7') === undefined,
      `the persistent znode /seat-7 ${thereOrGone(tree.getNode('/seat-7'))}; ` +
        `the ephemeral znode /hold-7 ${thereOrGone(tree.getNode('/hold-7'))}`,
    )
  },
}

const sequence: Claim = {
  number: 7,
  claim: 'The names of sequential znodes are unique and increasing',
  verdict: 'half',
  truth:
    'The names are unique and increasing, but only among children of the same parent. ' +
    'The number in a znode’s name says how many siblings were created before it. ' +
    'The numbering starts over if the parent is deleted and created again. ' +
    'The highest possible number is 2147483647. When the numbers run out, ' +
    'the server either refuses the request or gives the znode a negative number.',
  evidence: async (run) => {
    await run.open({ servers: 1 })
    const app = await run.client('app', ['s1'])
    const make = async () =>
      (await run.answer(app.create('/q/n-', { mode: 'PERSISTENT_SEQUENTIAL' }))).path.slice(5)
    await run.answer(app.create('/q'))
    const names = [await make(), await make()]
    await run.answer(app.delete(`/q/n-${names[1]}`))
    await run.answer(app.create('/q/other'))
    names.push(await make(), await make())
    run.found(
      names.every((name, i) => i === 0 || name > (names[i - 1] as string)),
      'the numbers keep increasing, even if other children are deleted or created in between: ' +
        `${names.join(' ')}`,
    )
    for (const { name } of await children(run, app)) await run.answer(app.delete(`/q/${name}`))
    await run.answer(app.delete('/q'))
    await run.answer(app.create('/q'))
    const again = await make()
    run.found(
      !names.includes(again),
      `after the parent is deleted and created again, the next number is ${again}`,
    )
    const parent = run.peer('s1').database.tree.getNode('/q')
    if (parent) parent.cversion = 2 ** 31 - 1
    const last = await make()
    const beyond = await run.outcome(app.create('/q/n-', { mode: 'PERSISTENT_SEQUENTIAL' }))
    run.found(
      beyond === 'ok',
      `the counter ends at ${last}, and the next request returns ${beyond}`,
    )
    await run.answer(app.delete(`/q/n-${last}`))
    const together = await run.answer(Promise.all([make(), make(), make()]))
    run.found(
      !together.some((name) => name.startsWith('-')),
      `if three requests arrive together at the end of the counter, they get ${together.join(' ')}`,
    )
  },
}

const withoutValue: Claim = {
  number: 8,
  claim: 'There is a fourth kind of znode: the one without a value',
  verdict: 'false',
  truth:
    'A znode of any kind can be created without data. The create mode determines when ' +
    'ZooKeeper deletes the znode, and whether its name ends with a number.',
  evidence: async (run) => {
    await run.open({ servers: 1 })
    const app = await run.client('app', ['s1'])
    const rows: string[][] = []
    for (const [i, mode] of MODES.entries()) {
      const ttl = mode === 'PERSISTENT_WITH_TTL' ? 60_000 : undefined
      const { path } = await run.answer(app.create(`/k${i}-`, { mode, data: null, ttl }))
      const { data, stat } = await run.answer(app.getData(path))
      rows.push([mode, path, data === null ? 'null' : 'some', String(stat.dataLength)])
    }
    run.show(columns([['mode', 'path', 'data', 'length'], ...rows]))
    const without = rows.filter(([, , data]) => data === 'null').length
    run.found(without <= 1, `${without} of ${MODES.length} create modes allow a znode without data`)
  },
}

const versions: Claim = {
  number: 35,
  claim: 'A znode has version numbers for its data, its children and its ACL',
  verdict: 'true',
  truth:
    'The three versions are called version, cversion and aversion. ' +
    'They count changes to the data, the children and the ACL, respectively.',
  evidence: async (run) => {
    await run.open({ servers: 1 })
    const app = await run.client('app', ['s1'])
    await run.answer(app.create('/hall'))
    const { acl } = await run.answer(app.getACL('/hall'))
    const look = async () => {
      const { stat } = await run.answer(app.exists('/hall'))
      return [stat?.version ?? 0, stat?.cversion ?? 0, stat?.aversion ?? 0]
    }
    const changes = [
      ['setData', () => app.setData('/hall', 'red')],
      ['creating a child', () => app.create('/hall/seat-1')],
      ['setACL', () => app.setACL('/hall', acl)],
    ] as const
    for (const [i, [what, change]] of changes.entries()) {
      const before = await look()
      await run.answer(change() as Promise<unknown>)
      const after = await look()
      const grown = after.map((version, at) => version - (before[at] as number))
      run.found(
        grown.every((by, at) => by === (at === i ? 1 : 0)),
        `${what} changes (version, cversion, ` +
          `aversion) from (${before.join(', ')}) to (${after.join(', ')})`,
      )
    }
  },
}

const compareAndSwap: Claim = {
  number: 23,
  claim: 'With versions, a client can compare and swap',
  verdict: 'true',
  truth:
    'The client reads the version, and passes it to setData. ' +
    'If another client has changed the znode in the meantime, setData fails with BADVERSION, ' +
    'and the first client has to start again.',
  evidence: async (run) => {
    await run.open()
    const counters: Counter[] = []
    const blind: Promise<unknown>[] = []
    for (const name of ['a', 'b', 'c', 'd', 'e']) {
      const zk = await run.client(
        name,
        run.ensemble.members.map((member) => member.name),
      )
      counters.push(new Counter(zk, '/sold'))
      blind.push(run.outcome(zk.create('/blind', { data: '0' })))
    }
    await Promise.all(blind)
    await run.answer(
      Promise.all(
        counters.map(async (counter) => {
          for (let i = 0; i < 4; i++) await counter.add(1n)
        }),
      ),
    )
    const total = await run.answer((counters[0] as Counter).get())
    const retries = counters.reduce((sum, counter) => sum + counter.retries, 0)
    run.found(
      total === 20n,
      `5 concurrent clients each increment a counter 4 times, and the total is ${total}`,
    )
    run.found(
      retries > 0,
      `${retries} writes were refused, and each time the client read the counter again`,
    )
  },
}

const noChildren: Claim = {
  number: 31,
  claim: 'Ephemeral znodes have no children',
  verdict: 'true',
  truth:
    'If you try to create a child of an ephemeral znode, ' +
    'you get a NOCHILDRENFOREPHEMERALS error. If ephemeral znodes could have children, ' +
    'ZooKeeper might have to delete other clients’ znodes at the end of a session.',
  evidence: async (run) => {
    await run.open({ servers: 1 })
    const app = await run.client('app', ['s1'])
    await run.answer(app.create('/hold', { mode: 'EPHEMERAL' }))
    for (const mode of ['PERSISTENT', 'EPHEMERAL'] as const) {
      const outcome = await run.outcome(app.create('/hold/child', { mode }))
      run.found(outcome !== 'ok', `creating a child in ${mode} mode returns ${outcome}`)
    }
  },
}

const ephemeralIsPersistent: Claim = {
  number: 40,
  claim: 'A znode created with the EPHEMERAL flag is persistent',
  verdict: 'false',
  truth:
    'The flag makes the znode ephemeral. The znode’s Stat records which session owns the ' +
    'znode. When that session ends, the znode disappears.',
  evidence: async (run) => {
    await run.open({ servers: 1 })
    const app = await run.client('app', ['s1'])
    const { stat } = await run.answer(app.create('/example', { mode: 'EPHEMERAL' }))
    const { sessionId } = app.state()
    run.found(
      stat.ephemeralOwner === 0n,
      `the znode’s ephemeralOwner is ${formatId(stat.ephemeralOwner)}, ` +
        `and the session id is ${formatId(sessionId)}`,
    )
    await run.outcome(app.close())
    await run.wait(1000)
    const left = run.peer('s1').database.tree.getNode('/example')
    run.found(left !== undefined, `after the session ends, the znode ${thereOrGone(left)}`)
  },
}

export const znodes: Topic = {
  name: 'Znodes',
  claims: [
    goneAtOnce,
    persistentGoes,
    sequence,
    withoutValue,
    ephemeralIsPersistent,
    noChildren,
    versions,
    compareAndSwap,
  ],
}

async function children(run: Run, app: ZooKeeper): Promise<{ name: string }[]> {
  const { children } = await run.answer(app.getChildren('/q'))
  return children.map((name) => ({ name }))
}

function thereOrGone(node: unknown): string {
  return node === undefined ? 'is gone' : 'is still there'
}
