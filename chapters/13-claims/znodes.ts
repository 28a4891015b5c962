/** Claims about znodes: their kinds, their names, their sizes, their versions. */

import { formatId } from '../../src/kernel/index.ts'
import { Counter } from '../../src/recipes/index.ts'
import { outcomeOf } from '../support/story.ts'
import { ascends, type Claim, fateOf } from './claim.ts'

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
  async script(sim, { found }) {
    const app = await sim.client('app', { timeout: 4000 })
    const having = () => sim.servers.filter((one) => one.dataOf('/hold-7') !== null).length
    await app.create('/hold-7', { mode: 'EPHEMERAL' })
    await sim.sleep(10_000)
    found(having() === 0, `after 10 s, the ephemeral znode exists on ${having()} of 3 servers`)
    await app.close()
    const { type, zxid } = (await sim.serving()).log.at(-1)!
    found(having() > 0, `after one ${type} (${formatId(zxid)}), it exists on ${having()} servers`)
  },
}

const persistentGoes: Claim = {
  number: 6,
  claim: 'A persistent znode is removed when the session of its creator times out',
  verdict: 'false',
  truth: 'When a session ends, only its ephemeral znodes are deleted.',
  async script(sim, { found }) {
    const leader = await sim.leader()
    const app = await sim.client('app', { timeout: 2000 })
    await app.create('/seat-7', { mode: 'PERSISTENT' })
    await app.create('/hold-7', { mode: 'EPHEMERAL' })
    sim.process('app').pause()
    await sim.until(() => leader.dataOf('/hold-7') === null)
    const seat = leader.dataOf('/seat-7')
    found(
      seat === null,
      `the app's ephemeral znode is gone, and its persistent one ${fateOf(seat)}`,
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
  servers: 1,
  async script(sim, { found }) {
    const app = await sim.client('app')
    const make = async () =>
      (await app.create('/q/n-', { mode: 'PERSISTENT_SEQUENTIAL' })).path.slice(5)
    await app.create('/q')
    const names = [await make(), await make()]
    await app.delete(`/q/n-${names[1]}`)
    await app.create('/q/other')
    names.push(await make(), await make())
    found(ascends(names), `while other children come and go, the numbers are ${names.join(' ')}`)

    for (const name of (await app.getChildren('/q')).children) await app.delete(`/q/${name}`)
    await app.delete('/q')
    await app.create('/q')
    const again = await make()
    found(!names.includes(again), `below a parent that is created again, the next one is ${again}`)

    // Changing the tree by hand also spoils its digest.
    sim.ensemble.allowDamage()
    sim.server(1).peer.database.tree.getNode('/q')!.cversion = 2 ** 31 - 1
    const last = await make()
    const beyond = await outcomeOf(make())
    found(beyond === 'ok', `the counter ends at ${last}, and the next request returns ${beyond}`)
    await app.delete(`/q/n-${last}`)
    const three = (await Promise.all([make(), make(), make()])).map(Number)
    found(ascends(three), `three requests that arrive together there get ${three.join(' ')}`)
  },
}

const withoutValue: Claim = {
  number: 8,
  claim: 'There is a fourth kind of znode: the one without a value',
  verdict: 'false',
  truth:
    'A znode of any kind can be created without data. The create mode determines when ' +
    'ZooKeeper deletes the znode, and whether its name ends with a number.',
  async script(sim, { found }) {
    const app = await sim.client('app')
    const empty: string[] = []
    for (const mode of MODES) {
      const ttl = mode === 'PERSISTENT_WITH_TTL' ? 60_000 : undefined
      const { path } = await app.create(`/${mode}`, { mode, data: null, ttl })
      if ((await app.getData(path)).data === null) empty.push(mode)
    }
    found(empty.length <= 1, `these modes allow a znode without data: ${empty.join(', ')}`)
  },
}

const ephemeralIsPersistent: Claim = {
  number: 40,
  claim: 'A znode created with the EPHEMERAL flag is persistent',
  verdict: 'false',
  truth:
    'The flag makes the znode ephemeral. The znode’s Stat records which session owns the ' +
    'znode. When that session ends, the znode disappears.',
  async script(sim, { found }) {
    const app = await sim.client('app')
    const { stat } = await app.create('/example', { mode: 'EPHEMERAL' })
    const owner = formatId(stat.ephemeralOwner)
    const session = formatId(app.state().sessionId)
    found(owner !== session, `the znode's ephemeralOwner is ${owner}; the session is ${session}`)
    await app.close()
    const left = (await sim.serving()).dataOf('/example')
    found(left !== null, `after the session ends, the znode ${fateOf(left)}`)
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
  async script(sim, { found }) {
    const app = await sim.client('app')
    await app.create('/hold', { mode: 'EPHEMERAL' })
    for (const mode of ['PERSISTENT', 'EPHEMERAL'] as const) {
      const outcome = await outcomeOf(app.create('/hold/child', { mode }))
      found(outcome !== 'ok', `creating a child in ${mode} mode returns ${outcome}`)
    }
  },
}

const versions: Claim = {
  number: 35,
  claim: 'A znode has version numbers for its data, its children and its ACL',
  verdict: 'true',
  truth:
    'The three versions are called version, cversion and aversion. ' +
    'They count changes to the data, the children and the ACL, respectively.',
  async script(sim, { found }) {
    const app = await sim.client('app')
    await app.create('/hall')
    const check = async (what: string, change: Promise<unknown>, expected: string) => {
      const { stat } = await change.then(() => app.getData('/hall'))
      const seen = [stat.version, stat.cversion, stat.aversion].join(', ')
      found(seen === expected, `after ${what}, (version, cversion, aversion) is (${seen})`)
    }
    await check('setData', app.setData('/hall', 'red'), '1, 0, 0')
    await check('creating a child', app.create('/hall/seat-1'), '1, 1, 0')
    await check('setACL', app.setACL('/hall', (await app.getACL('/hall')).acl), '1, 1, 1')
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
  async script(sim, { found }) {
    const clients = await Promise.all(['a', 'b', 'c', 'd', 'e'].map((name) => sim.client(name)))
    const counters = clients.map((zk) => new Counter(zk, '/sold'))
    for (let i = 0; i < 4; i++) await Promise.all(counters.map((counter) => counter.add(1n)))
    await sim.serving()
    const total = await counters[0]!.get()
    found(total === 20n, `5 concurrent clients each add 1 four times, and the total is ${total}`)
    const retries = counters.reduce((sum, counter) => sum + counter.retries, 0)
    found(retries > 0, `${retries} writes were refused, and each time the client read again`)
  },
}

export const znodes = [
  goneAtOnce,
  persistentGoes,
  sequence,
  withoutValue,
  ephemeralIsPersistent,
  noChildren,
  versions,
  compareAndSwap,
]
