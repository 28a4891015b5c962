/** Stage 1. From stage 5 on, these scenes run on three servers, through a follower. */
import type { Check } from '../check.ts'
import { type Actor, scene } from '../scene.ts'
import { ALL } from './steps.ts'

export const TREE: readonly Check[] = [
  scene(
    {
      stage: 1,
      name: 'a znode can be created, read, changed and deleted',
      rule: 'Each read shows the writes before it. A missing znode gives NONODE.',
    },
    (s) => {
      const ada = s.client('ada')
      s.expect('the path of the new znode', ada.create('/seat', 'free').path, '/seat')
      ada.getData('/seat').hasData('free')
      ada.setData('/seat', 'sold').ok()
      ada.getData('/seat').hasData('sold')
      ada.exists('/seat').ok()
      ada.delete('/seat').ok()
      ada.exists('/seat').gives('NONODE')
      ada.getData('/seat').gives('NONODE')
      ada.sync()
      ada.close()
    },
  ),
  scene(
    {
      stage: 1,
      name: 'znodes form a tree',
      rule:
        'A znode needs a parent (NONODE) and a free name (NODEEXISTS). ' +
        'A znode with children cannot be deleted (NOTEMPTY).',
    },
    (s) => {
      const ada = s.client('ada')
      ada.create('/hall/a').gives('NONODE')
      for (const path of ['/hall', '/hall/a', '/hall/b', '/hall/b/c']) ada.create(path).ok()
      ada.create('/hall/a').gives('NODEEXISTS')
      ada.getChildren('/hall').hasChildren('a', 'b')
      ada.delete('/hall/b').gives('NOTEMPTY')
      ada.delete('/hall/a').ok()
      ada.getChildren('/hall').hasChildren('b')
      ada.getChildren('/hall/a').gives('NONODE')
      ada.setData('/hall/a', 'x').gives('NONODE')
      ada.delete('/hall/a').gives('NONODE')
    },
  ),
  scene(
    {
      stage: 1,
      name: 'a write with an old version is refused',
      rule:
        'Each setData adds 1 to the version. A setData or delete with another version ' +
        'gives BADVERSION and changes nothing. The version -1 always matches.',
    },
    (s) => {
      const ada = s.client('ada')
      ada.create('/seat', 'free').hasStat({ version: 0 })
      ada.setData('/seat', 'Ada', 0).hasStat({ version: 1 })
      ada.setData('/seat', 'Ben', 0).gives('BADVERSION')
      ada.getData('/seat').hasData('Ada').hasStat({ version: 1 })
      ada.setData('/seat', 'Cy').hasStat({ version: 2 })
      ada.delete('/seat', 1).gives('BADVERSION')
      ada.delete('/seat', 2).ok()
      ada.create('/seat').hasStat({ version: 0 })
    },
  ),
  scene(
    {
      stage: 1,
      name: 'a sequence number is never used twice',
      rule:
        'A sequential name ends with the number of children that were ever created ' +
        'under the parent, in ten digits. Deleting a child does not lower that number.',
    },
    (s) => {
      const ada = s.client('ada')
      const next = () => ada.create('/queue/n-', '', 'PERSISTENT_SEQUENTIAL').path
      ada.create('/queue').ok()
      s.expect('the first name', next(), '/queue/n-0000000000')
      s.expect('the second name', next(), '/queue/n-0000000001')
      ada.delete('/queue/n-0000000001').ok()
      s.expect('the name after a delete', next(), '/queue/n-0000000002')
      ada.create('/queue/plain').ok()
      s.expect('the name after a plain create', next(), '/queue/n-0000000004')
    },
  ),
  scene(
    {
      stage: 1,
      name: 'each write has a zxid, and the Stat records it',
      rule:
        'Each create, setData and delete takes the next zxid, even if it is refused. ' +
        'A read carries the last zxid. Stat in kit.ts says what each field holds.',
    },
    (s) => {
      const ada = s.client('ada')
      const created = ada.create('/a', 'abc')
      const czxid = created.zxid
      created.hasStat({ czxid, mzxid: czxid, pzxid: czxid, dataLength: 3, ephemeralOwner: 0n })

      const refused = ada.create('/a').gives('NODEEXISTS')
      s.expect('the zxid of the refused create', refused.zxid, czxid + 1n)

      s.pass(50)
      const set = ada.setData('/a', 'x')
      set.hasStat({ czxid, mzxid: czxid + 2n, dataLength: 1, ctime: created.stat.ctime })
      if (set.stat.mtime <= created.stat.mtime) s.fail('setData has not advanced mtime')

      const child = ada.create('/a/b').ok()
      ada.exists('/a').hasStat({ pzxid: child.zxid, mzxid: set.zxid, cversion: 1, numChildren: 1 })
      const pzxid = ada.delete('/a/b').ok().zxid
      const read = ada.exists('/a').hasStat({ pzxid, cversion: 2, numChildren: 0, version: 1 })
      s.expect('the zxid of the read', read.zxid, pzxid)
    },
  ),
  scene(
    {
      stage: 1,
      name: "a client's requests take effect in the order in which it sent them",
      rule:
        'A client may send requests without waiting. Each sees the earlier ones, ' +
        'and none of the later ones. The replies come in the same order.',
    },
    (s) => {
      const ada = s.client('ada')
      const before = ada.exists('/a')
      ada.create('/a', 'one')
      const first = ada.getData('/a')
      ada.setData('/a', 'two', 0)
      const second = ada.getData('/a')
      ada.delete('/a', 1)
      const after = ada.exists('/a')

      before.gives('NONODE')
      first.hasData('one')
      second.hasData('two')
      after.gives('NONODE')
    },
  ),
  scene(
    {
      stage: 1,
      name: 'of two clients that race, exactly one wins',
      rule: 'A write is checked against all earlier writes, even those that are still in flight.',
      seeds: 2,
    },
    (s) => {
      const clients = [s.client('ada'), s.client('ben', s.leader)]
      const race = (what: string, write: (client: Actor) => { outcome(): string }) => {
        const outcomes = clients.map(write).map((call) => call.outcome())
        if (outcomes.filter((outcome) => outcome === 'ok').length === 1) return
        s.fail(`two clients sent ${what} at once, and the replies were ${outcomes.join(' and ')}`)
      }
      for (const path of ['/seat-1', '/seat-2', '/seat-3']) {
        race(`create ${path}`, (client) => client.create(path))
        race(`setData ${path} with version 0`, (client) => client.setData(path, client.name, 0))
      }
    },
  ),
  scene(
    {
      stage: 1,
      name: 'the root exists from the start',
      rule: 'The root is a znode like any other, and all fields of its Stat start at 0.',
      except: [8],
    },
    (s) => {
      const ada = s.client('ada')
      const zxids = { czxid: 0n, mzxid: 0n, pzxid: 0n, ctime: 0n, mtime: 0n, ephemeralOwner: 0n }
      ada
        .getData('/')
        .hasData('')
        .hasStat({ ...zxids, version: 0, cversion: 0, numChildren: 0 })
      ada.create('/').gives('NODEEXISTS')
      for (const path of ['/a', '/ab', '/a/b']) ada.create(path).ok()
      ada.getChildren('/').hasChildren('a', 'ab').hasStat({ cversion: 2, numChildren: 2 })
      ada.getChildren('/a').hasChildren('b')
      ada.setData('/', 'x', 0).hasStat({ version: 1 })
    },
  ),
  scene(
    {
      stage: 1,
      name: 'a change leaves the other fields of a Stat alone',
      rule:
        'The times come from kit.timeOfDay. setData changes only mzxid, mtime, version and ' +
        "the data. A child's create or delete changes only pzxid, cversion and numChildren of " +
        'its parent.',
    },
    (s) => {
      const ada = s.client('ada')
      const created = ada.create('/a', 'abc').stat
      const { wall } = s.world.clockOf(s.leader).now(s.world.now)
      if (Math.abs(Number(created.ctime) - wall) > 1000) {
        s.fail(`the ctime of /a is ${created.ctime}, but the time of day is ${wall}`)
      }
      s.expect('the mtime of a new znode', created.mtime, created.ctime)

      s.pass(50)
      const pzxid = ada.create('/a/b').ok().zxid
      ada.setData('/a/b', 'x').ok()
      ada.create('/a/b/c').ok()
      const parent = { ...created, pzxid, cversion: 1, numChildren: 1 }
      ada.getChildren('/a').hasStat(parent)

      const set = ada.setData('/a', '')
      const { mtime } = set.stat
      set.hasStat({ ...parent, mzxid: set.zxid, mtime, version: 1, dataLength: 0 })
      ada.getChildren('/a').hasChildren('b')
    },
  ),
  scene(
    {
      stage: 1,
      name: 'a refused write takes a zxid, and changes nothing',
      rule:
        "Test the errors in the order of the page's table. Each refused write takes the next " +
        'zxid, and leaves the tree as it is.',
    },
    (s) => {
      const ada = s.client('ada')
      ada.create('/a').ok()
      const { zxid } = ada.create('/a/b').ok()
      const { stat } = ada.exists('/a')

      const refused = [
        ada.delete('/a', 7).gives('BADVERSION'),
        ada.delete('/a', 0).gives('NOTEMPTY'),
        ada.delete('/a/x', 7).gives('NONODE'),
        ada.setData('/a', 'x', 7).gives('BADVERSION'),
        ada.setData('/a/x', 'x', 7).gives('NONODE'),
        ada.create('/a/b').gives('NODEEXISTS'),
      ]
      for (const [i, call] of refused.entries()) {
        s.expect(`the zxid of refused write number ${i + 1}`, call.zxid, zxid + BigInt(i + 1))
      }

      const read = ada.exists('/a/x').gives('NONODE')
      s.expect('the zxid of a read that finds nothing', read.zxid, refused.at(-1)?.zxid)
      ada.exists('/a').hasStat(stat)
    },
  ),
  scene(
    {
      stage: 1,
      name: 'each parent numbers its own children',
      rule:
        "Append the parent's count to the path first, and then test whether that name is " +
        'free. A refused create does not count, and a new znode starts at 0.',
    },
    (s) => {
      const ada = s.client('ada')
      const next = (parent: string) => ada.create(`${parent}/n-`, '', 'PERSISTENT_SEQUENTIAL')
      for (const path of ['/a', '/a/n-', '/b']) ada.create(path).ok()
      ada.create('/a/n-').gives('NODEEXISTS')
      s.expect('the name beside /a/n-', next('/a').path, '/a/n-0000000001')
      ada.create('/a/n-0000000003').ok()
      next('/a').gives('NODEEXISTS')
      s.expect('the name under another parent', next('/b').path, '/b/n-0000000000')
      for (const path of ['/b/n-0000000000', '/b']) ada.delete(path).ok()
      ada.create('/b').ok()
      s.expect('the name under a parent that was created again', next('/b').path, '/b/n-0000000000')
    },
  ),
  scene(
    {
      stage: 1,
      name: 'every request gets a reply',
      rule:
        'Reply to an invalid request with request.error, and to a ping without a result. The ' +
        'connection stays open.',
      own: ALL,
    },
    (s) => {
      const ada = s.session('ada')
      ada.create('no-slash').gives('BADARGUMENTS')
      ada.multi().gives('UNIMPLEMENTED')
      ada.ping().ok()
      ada.setWatches({ relativeZxid: 0n, dataWatches: [], existWatches: [], childWatches: [] }).ok()
      ada.create('/a').ok()
    },
  ),
]
