/** The scenes of stages 1 to 4. From stage 5 on they run on three servers, through a follower. */
import { formatId } from '../../../src/kernel/index.ts'
import type { Check } from './check.ts'
import { type Actor, type Scene, SESSION_TIMEOUT, scene } from './scene.ts'

/** Until stage 7, a leader that crashes with a write in flight may lose it. */
const BEFORE_RECOVERY = [5, 6]

const TREE: readonly Check[] = [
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
      const [before, , first, , second, , after] = [
        ada.exists('/a'),
        ada.create('/a', 'one'),
        ada.getData('/a'),
        ada.setData('/a', 'two', 0),
        ada.getData('/a'),
        ada.delete('/a', 1),
        ada.exists('/a'),
      ]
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
]

function restartAll(s: Scene): void {
  s.pass(200)
  s.start(...s.servers)
  s.untilAllServe()
}

const DISK: readonly Check[] = [
  scene(
    {
      stage: 2,
      except: BEFORE_RECOVERY,
      name: 'an acknowledged write survives a power cut',
      rule: 'After a restart, the server has every write that it has acknowledged.',
      seeds: 3,
    },
    (s) => {
      const ada = s.client('ada')
      ada.create('/seat', 'free').ok()
      const { stat } = ada.setData('/seat', 'Ada')
      s.cutPower(...s.servers)
      s.world.crash('ada', 'kill')
      restartAll(s)
      const ben = s.client('ben')
      ben.getData('/seat').hasData('Ada').hasStat(stat)
      const { zxid } = ben.create('/next').ok()
      if (zxid <= stat.mzxid) s.fail(`the zxid ${formatId(zxid)} was used before the restart`)
    },
  ),
  scene(
    {
      stage: 2,
      name: 'no client sees a write before it is on the disk',
      rule:
        'A power cut can undo a write until disk.sync has called back. So until then, ' +
        'the server must not reply to the write, and must not show it to any reader.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada'), s.client('ben', s.leader)]
      s.stallDisks(s.servers, 1000)
      const write = ada.create('/seat')
      s.never("ada's create was acknowledged while no disk had it", () => write.hasSucceeded, 300)
      const read = ben.exists('/seat')
      s.never('ben saw /seat while no disk had it', () => read.hasSucceeded, 600)
      write.ok()
    },
  ),
]

const SESSIONS: readonly Check[] = [
  scene(
    {
      stage: 3,
      name: "a dead client's ephemeral znodes go when its session expires",
      rule:
        'When a client has been silent for its timeout, the server ends the session and ' +
        'deletes its ephemeral znodes. It does so no earlier, and at most 3 s later.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada'), s.client('ben')]
      ada.create('/lock', '', 'EPHEMERAL').ok()
      s.narrate(`ada crashes; the timeout of its session is ${SESSION_TIMEOUT} ms`)
      s.world.crash('ada', 'kill')
      s.pass(SESSION_TIMEOUT - 1000)
      ben.exists('/lock').ok()
      s.pass(4000)
      ben.exists('/lock').gives('NONODE')
    },
  ),
  scene(
    {
      stage: 3,
      name: 'closeSession deletes the ephemeral znodes of that session only',
      rule:
        'An ephemeral znode names its session in ephemeralOwner, cannot have children, and ' +
        'is deleted with that session. Its parent changes as with any delete.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada'), s.client('ben')]
      const ephemeralOwner = ada.sessions[0]?.sessionId ?? 0n
      ada.create('/group').ok()
      ada.create('/group/ada', '', 'EPHEMERAL').hasStat({ ephemeralOwner })
      ada.create('/group/ada/child').gives('NOCHILDRENFOREPHEMERALS')
      ada.create('/group/n-', '', 'EPHEMERAL_SEQUENTIAL').ok()
      ada.create('/group/lock', '', 'EPHEMERAL').ok()
      ada.delete('/group/lock').ok()
      ben.create('/group/lock', '', 'EPHEMERAL').ok()
      ada.close()
      ben.sync()
      ben.getChildren('/group').hasChildren('lock').hasStat({ cversion: 7 })
    },
  ),
  scene(
    {
      stage: 3,
      name: 'pings keep a session alive',
      rule: 'Every request restarts the timeout of its session, and a ping is a request.',
    },
    (s) => {
      const ada = s.client('ada')
      ada.create('/lock', '', 'EPHEMERAL').ok()
      s.narrate('ada only sends pings for 15 s')
      s.never('the connection of ada was closed', () => !ada.isConnected, 15_000)
      ada.exists('/lock').ok()
    },
  ),
  scene(
    {
      stage: 3,
      name: 'a session outlives its connection, and a restart',
      rule:
        'A client can resume its session until it expires. Sessions are in the log, and after ' +
        'a restart each gets a full timeout. If its client does not return, it expires.',
    },
    (s) => {
      const [ada, cy] = [s.client('ada'), s.client('cy')]
      ada.create('/ada', '', 'EPHEMERAL').ok()
      cy.create('/cy', '', 'EPHEMERAL').ok()
      ada.moveTo(s.leader)
      ada.exists('/ada').ok()
      s.pass(500)
      s.cutPower(...s.servers, 'cy')
      restartAll(s)
      s.until(
        'ada to notice the restart',
        () => ada.sessions.some(({ moves }) => moves > 1),
        10_000,
      )
      ada.exists('/ada').ok()
      s.pass(SESSION_TIMEOUT + 3000)
      ada.exists('/cy').gives('NONODE')
      ada.exists('/ada').ok()
    },
  ),
  scene(
    {
      stage: 3,
      name: 'an expired session cannot be resumed',
      rule:
        'When a session ends, the server closes its connection. If the client comes back, ' +
        'the server answers resumeSession with SESSIONEXPIRED.',
    },
    (s) => {
      const ada = s.client('ada')
      const [session] = ada.sessions
      ada.create('/lock', '', 'EPHEMERAL').ok()
      s.narrate('ada is suspended for 10 s, so its session expires')
      ada.suspend(SESSION_TIMEOUT + 4000)
      s.until('ada to learn that its session has expired', () => session?.state !== 'open', 5000)
      s.expect("ada's session", session?.state, 'expired')
    },
  ),
]

const WATCHES: readonly Check[] = [
  scene(
    {
      stage: 4,
      name: 'a watch fires once, before its client sees the change',
      rule:
        'The next change sends one event to the client, before any reply that shows the ' +
        'change. Then the watch is gone.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada'), s.client('ben', s.leader)]
      ada.create('/config').ok()
      ada.getData('/config', true).ok()
      ben.setData('/config', 'one').ok()
      ben.setData('/config', 'two').ok()
      ada.sync()
      s.expect("ada's events", ada.events, ['NodeDataChanged /config'])
      ada.getData('/config', true).ok()
      const own = ada.setData('/config', 'three').ok()
      const { watches } = s.ensemble.history
      if ((watches.at(-1)?.event?.place ?? Number.POSITIVE_INFINITY) < own.place) return
      s.fail("the reply to ada's own setData came before the event")
    },
  ),
  scene(
    {
      stage: 4,
      name: 'each change fires the right watches',
      rule:
        'exists and getData watch the znode itself, and getChildren watches its list of ' +
        'children. Only exists can watch a missing znode. The end of a session is a delete.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada'), s.client('ben')]
      let known = 0
      const expectEvents = (...expected: string[]) => {
        ada.sync()
        const events = ada.events.slice(known).sort((a, b) => (a < b ? -1 : 1))
        s.expect("ada's new events", events, expected)
        known += events.length
      }
      ada.exists('/a', true).gives('NONODE')
      ada.getData('/b', true).gives('NONODE')
      for (const path of ['/a', '/b']) ben.create(path).ok()
      expectEvents('NodeCreated /a')
      ada.getChildren('/a', true).ok()
      ben.setData('/a', 'x').ok()
      expectEvents()
      ada.getData('/a', true).ok()
      ben.create('/a/lock', '', 'EPHEMERAL').ok()
      ben.setData('/a', 'y', 7).gives('BADVERSION')
      expectEvents('NodeChildrenChanged /a')
      ada.getChildren('/b', true).ok()
      ben.delete('/b').ok()
      expectEvents('NodeDeleted /b')
      ada.exists('/a/lock', true).ok()
      ada.getChildren('/a', true).ok()
      ben.close()
      expectEvents('NodeChildrenChanged /a', 'NodeDeleted /a/lock')
    },
  ),
  scene(
    {
      stage: 4,
      name: 'a client that reconnects misses no change',
      rule:
        'setWatches fires each watch whose znode has changed since lastZxidSeen, ' +
        'and sets the other watches again.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada'), s.client('ben', s.leader)]
      for (const path of ['/changed', '/deleted', '/parent', '/same']) ada.create(path).ok()
      for (const path of ['/changed', '/deleted', '/same']) ada.getData(path, true).ok()
      ada.getChildren('/parent', true).ok()
      ada.exists('/created', true).gives('NONODE')
      s.world.network.block('ada', s.leader)
      ada.moveTo(s.leader)
      ben.setData('/changed', 'x').ok()
      ben.delete('/deleted').ok()
      for (const path of ['/created', '/parent/child']) ben.create(path).ok()
      s.world.network.unblock('ada', s.leader)
      ada.sync()
      s.expect(
        "ada's events",
        ada.events.sort((a, b) => (a < b ? -1 : 1)),
        [
          'NodeChildrenChanged /parent',
          'NodeCreated /created',
          'NodeDataChanged /changed',
          'NodeDeleted /deleted',
        ],
      )
      ben.setData('/same', 'x').ok()
      ada.sync()
      s.expect("ada's last event", ada.events.at(-1), 'NodeDataChanged /same')
    },
  ),
]

export const SERVER_SCENES: readonly Check[] = [...TREE, ...DISK, ...SESSIONS, ...WATCHES]
