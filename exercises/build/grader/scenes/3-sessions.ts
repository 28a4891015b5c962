/** Stage 3. */
import type { Check } from '../check.ts'
import { SESSION_TIMEOUT, scene } from '../scene.ts'
import { ALL, GRACE, restartAll, SHORT } from './steps.ts'

export const SESSIONS: readonly Check[] = [
  scene(
    {
      stage: 3,
      name: "a dead client's ephemeral znodes go when its session expires",
      rule:
        'When a client has been silent for its timeout, the server ends the session and ' +
        'deletes its ephemeral znodes. It does so no earlier, and at most 3 s later.',
    },
    (s) => {
      const ada = s.client('ada')
      const ben = s.client('ben')
      s.setUp(() => ada.create('/lock', '', 'EPHEMERAL').ok())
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
      const ada = s.client('ada')
      const ben = s.client('ben')
      const ephemeralOwner = ada.sessions[0]?.sessionId ?? 0n
      s.setUp(() => ada.create('/group').ok())
      ada.create('/group/ada', '', 'EPHEMERAL').hasStat({ ephemeralOwner })
      ada.create('/group/ada/child').gives('NOCHILDRENFOREPHEMERALS')
      ada.create('/group/n-', '', 'EPHEMERAL_SEQUENTIAL').ok()
      ada.create('/group/lock', '', 'EPHEMERAL').ok()
      ada.delete('/group/lock').ok()
      ben.create('/group/lock', '', 'EPHEMERAL').ok()
      ada.setData('/group/ada', 'x').hasStat({ ephemeralOwner })
      const pzxid = ada.send({ kind: 'closeSession' }).ok().zxid
      ben.sync()
      ben.getChildren('/group').hasChildren('lock').hasStat({ cversion: 7, pzxid })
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
      s.setUp(() => ada.create('/lock', '', 'EPHEMERAL').ok())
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
      const ada = s.client('ada')
      const cy = s.client('cy')
      s.setUp(() => ada.create('/ada', '', 'EPHEMERAL').ok())
      s.setUp(() => cy.create('/cy', '', 'EPHEMERAL').ok())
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
      s.setUp(() => ada.create('/lock', '', 'EPHEMERAL').ok())
      s.narrate('ada is suspended for 10 s, so its session expires')
      ada.suspend(SESSION_TIMEOUT + 4000)
      s.until('ada to learn that its session has expired', () => session?.state !== 'open', 5000)
      s.expect("ada's session", session?.state, 'expired')
    },
  ),
  scene(
    {
      stage: 3,
      name: 'each session has its own timeout, which every request restarts',
      rule:
        "A session lasts for request.timeout after its client's last request of any kind: a " +
        'read, a write or a resumeSession.',
    },
    (s) => {
      const ada = s.session('ada', undefined, SHORT)
      const ben = s.session('ben', undefined, 20_000)
      s.setUp(() => ada.create('/ada', '', 'EPHEMERAL').ok())
      s.setUp(() => ben.create('/ben', '', 'EPHEMERAL').ok())
      s.narrate(`ada has a timeout of ${SHORT} ms, and ben of 20000 ms; neither sends pings`)

      s.pass(2500)
      ada.exists('/ada').ok()
      s.pass(2500)
      ada.setData('/ada', 'x').ok()
      s.pass(2500)
      const again = s.reconnect(ada)
      again.opening.ok()
      s.pass(2500)
      again.exists('/ada').ok()

      s.until("ada's connection to be closed with its session", () => again.isClosed, SHORT + GRACE)
      ben.sync()
      ben.exists('/ben').ok()
      ben.exists('/ada').gives('NONODE')
    },
  ),
  scene(
    {
      stage: 3,
      name: 'timeouts ignore the time of day',
      rule:
        'An administrator or NTP can set the time of day forward or back. Measure every ' +
        'timeout with kit.now.',
    },
    (s) => {
      const ada = s.client('ada')
      const ben = s.session('ben', undefined, SHORT)
      s.setUp(() => ada.create('/ada', '', 'EPHEMERAL').ok())
      s.pass(300)
      s.stepClocks(1)
      s.never('the connection of ada was closed', () => !ada.isConnected, 1000)
      ben.create('/ben', '', 'EPHEMERAL').ok()
      s.pass(300)
      s.stepClocks(-2)
      s.pass(SHORT + GRACE)
      ada.exists('/ben').gives('NONODE')
      ada.exists('/ada').ok()
    },
  ),
  scene(
    {
      stage: 3,
      name: 'a restart gives each session a full timeout',
      rule:
        'After a restart, the server does not know when it last heard from a client. It ' +
        'counts from the restart, with the timeout that is in the log.',
    },
    (s) => {
      const ada = s.session('ada', undefined, 9000)
      s.setUp(() => ada.create('/lock', '', 'EPHEMERAL').ok())
      s.pass(3000)
      s.cutPower(...s.servers)
      restartAll(s)
      s.pass(7000)
      const again = s.reconnect(ada)
      again.opening.ok()
      again.exists('/lock').ok()
    },
  ),
  scene(
    {
      stage: 3,
      name: 'the end of a session closes its connection',
      rule:
        'Reply to closeSession, and then close the connection. Also close a connection after ' +
        'you have replied with SESSIONEXPIRED.',
      own: ALL,
    },
    (s) => {
      const ada = s.session('ada')
      ada.close()
      s.until('the server to close the connection', () => ada.isClosed, 1000)
      const again = s.reconnect(ada)
      again.opening.gives('SESSIONEXPIRED')
      s.until('the server to close the second connection', () => again.isClosed, 1000)
    },
  ),
  scene(
    {
      stage: 3,
      name: 'a session has one connection at a time',
      rule:
        'When a session arrives on a new connection, close its old one. A write that is still ' +
        'on its way on the old connection must not take effect after a later one.',
    },
    (s) => {
      const old = s.session('ada')
      s.setUp(() => old.create('/config').ok())
      s.delay('ada', old.server, 500)
      old.setData('/config', 'old')
      const ada = s.reconnect(old)
      ada.opening.ok()
      ada.setData('/config', 'new').ok()
      s.pass(700)
      ada.getData('/config').hasData('new')
      s.until('the server to close the old connection', () => old.isClosed, 1000)
    },
  ),
  scene(
    {
      stage: 3,
      name: 'sync and resumeSession wait for the writes in flight',
      rule:
        'Both go through the log as a noop, on every server. So when the client gets the reply, ' +
        'the server has applied all earlier writes.',
    },
    (s) => {
      const ada = s.session('ada')
      const ben = s.session('ben', s.leader)

      s.stallDisks(s.servers, 400)
      ben.create('/first')
      s.pass(100)
      ada.sync()
      ada.exists('/first').ok()

      let again = ada
      for (const server of new Set([ada.server, s.leader])) {
        s.stallDisks(s.servers, 400)
        again.create(`/before-${server}`)
        s.pass(100)
        again = s.reconnect(again, server)
        again.opening.ok()
        // In stage 8, a server may resume a session without a transaction.
        if (s.stage === 8) again.sync()
        again.exists(`/before-${server}`).ok()
      }
    },
  ),
  scene(
    {
      stage: 3,
      name: 'a session that expires with writes in flight leaves nothing behind',
      rule:
        'Decide with the tree that includes the transactions in flight. A closeSession lists ' +
        'the ephemeral znodes that still wait for the disk, and a write that comes after it ' +
        'is refused.',
      own: ALL,
    },
    (s) => {
      const ada = s.session('ada', undefined, SHORT)
      const ben = s.session('ben', undefined, SHORT)
      s.stallDisks(s.servers, SHORT + 1200)
      ada.create('/ada', '', 'EPHEMERAL')
      s.pass(SHORT + 600)
      ben.create('/ben', '', 'EPHEMERAL')
      s.pass(SHORT + GRACE)
      s.untilAllServe()
      const cy = s.session('cy')
      for (const path of ['/ada', '/ben']) cy.exists(path).gives('NONODE')
    },
  ),
  scene(
    {
      stage: 3,
      name: 'a session expires only once',
      rule:
        'While a closeSession waits for the disk, its session is no longer open. A second ' +
        'closeSession would delete znodes that belong to others by then.',
      own: ALL,
    },
    (s) => {
      const ada = s.session('ada', undefined, SHORT)
      const ben = s.session('ben', s.leader)
      s.setUp(() => ada.create('/lock', '', 'EPHEMERAL').ok())
      s.pass(SHORT - 500)
      s.stallDisks(s.servers, 1500)
      s.pass(1000)
      if (ben.create('/lock', 'Ben', 'EPHEMERAL').outcome() !== 'ok') return
      s.pass(500)
      ben.getData('/lock').hasData('Ben')
    },
  ),
]
