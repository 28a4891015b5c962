/** What a znode has besides its data: a Stat, a kind, and an access list. */
import { formatId } from '../../src/kernel/index.ts'
import { Perms } from '../../src/wire/index.ts'
import { outcomeOf, story } from '../support/story.ts'

const ONE_SERVER = { servers: 1, messages: [], timeLimit: 200_000 }
const ALL_MAY_READ = { perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } }
const FIELDS = ['version', 'cversion', 'aversion', 'czxid', 'mzxid', 'pzxid'] as const

export const stat = story('THE STAT of a znode', ONE_SERVER, async (sim, { table, quietly }) => {
  const app = await quietly(() => sim.client('app'))
  const rows: unknown[][] = [['zxid', 'request', ...FIELDS]]
  const after = async (label: string, request: Promise<unknown>) => {
    await request
    const { stat } = await app.getData('/hall')
    rows.push([sim.server(1).log.at(-1)?.zxid, label, ...FIELDS.map((field) => stat[field])])
  }

  await after('create /hall', app.create('/hall'))
  await after('create /hall/1', app.create('/hall/1'))
  await after('setData /hall', app.setData('/hall', 'new plan'))
  await after('setData /hall/1', app.setData('/hall/1', 'Ben'))
  await after('create /hall/2', app.create('/hall/2'))
  await after('delete /hall/1', app.delete('/hall/1'))
  await after('setACL /hall', app.setACL('/hall', [ALL_MAY_READ]))

  table(rows)
})

export const kinds = story('THE KINDS of znodes', ONE_SERVER, async (sim, { table, quietly }) => {
  const app = await quietly(() => sim.client('app'))
  const { tree } = sim.server(1).peer.database
  const znodes = Object.entries({
    persistent: await app.create('/seat-1'),
    ephemeral: await app.create('/hold-7', { mode: 'EPHEMERAL' }),
    container: await app.create('/queue', { mode: 'CONTAINER' }),
    'TTL of 60 s': await app.create('/offer', { mode: 'PERSISTENT_WITH_TTL', ttl: 60_000 }),
  })
  const rows = znodes.map(([kind, { path, stat }]) => {
    const stored = BigInt.asUintN(64, tree.getNode(path)!.ephemeralOwner)
    return [kind, path, formatId(stored), formatId(stat.ephemeralOwner)]
  })
  table([['', '', 'ephemeralOwner', 'as clients see it'], ...rows])

  const paths = () => [...tree.pathsBelow('/')].filter((path) => /^\/(?!zookeeper)/.test(path))
  const after = (label: string, step: Promise<unknown>) =>
    step.then(() => [label, paths().join(' ')])
  table([
    ['', 'znodes'],
    await after('create -e /queue/Cleo', app.create('/queue/Cleo', { mode: 'EPHEMERAL' })),
    await after('the session ends', app.close()),
    await after('two minutes later', sim.sleep(121_000)),
  ])
})

export const permissions = story('ACCESS LISTS', ONE_SERVER, async (sim, { table, quietly }) => {
  const office = await quietly(() => sim.client('office'))
  const anyone = await quietly(() => sim.client('anyone'))
  await office.addAuth('digest', 'office:secret')
  const acl = [ALL_MAY_READ, { perms: Perms.ALL, id: { scheme: 'auth', id: '' } }]
  table([
    ['office', 'create /free "40"', await outcomeOf(office.create('/free', { data: '40', acl }))],
    ['anyone', 'setData /free "0"', await outcomeOf(anyone.setData('/free', '0'))],
    ['office', 'setData /free "39"', await outcomeOf(office.setData('/free', '39'))],
    ['anyone', 'create /free/x', await outcomeOf(anyone.create('/free/x'))],
    ['anyone', 'delete /free', await outcomeOf(anyone.delete('/free'))],
  ])
})
