/** Stage 8: election and broadcast. Some servers run the program; the others are this project's. */
import type { Check } from '../check.ts'
import { type Scene, scene } from '../scene.ts'
import { ALL, allExcept, expectZnodes, makeLeader, untilNewLeader, write } from './steps.ts'

/** Each server writes a znode, and all of them then show all of these znodes. */
function writeEverywhere(s: Scene): void {
  const paths = s.servers.map((server) => `/from-${server}-at-${Math.floor(s.world.now)}`)
  for (const [i, server] of s.servers.entries()) write(s, server, paths[i] as string)
  for (const server of s.servers) expectZnodes(s, server, ...paths)
}

export const REAL_PROTOCOL: readonly Check[] = [
  scene(
    {
      stage: 8,
      name: 'your server follows a real leader',
      rule: "Server 1 is yours. It joins two of this project's servers, and can rejoin them.",
      own: [1],
    },
    (s) => {
      writeEverywhere(s)
      s.kill('s1')
      write(s, s.leader, '/missed')
      s.start('s1')
      s.untilAllServe()
      expectZnodes(s, 's1', '/missed')
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server leads real followers',
      rule: "Server 3 is yours. Two of this project's servers follow it, and can rejoin it.",
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      writeEverywhere(s)
      s.kill('s1')
      write(s, 's3', '/missed')
      s.start('s1')
      s.untilAllServe()
      s.expect('the leader after s1 has returned', s.leader, 's3')
      expectZnodes(s, 's1', '/missed')
    },
  ),
  scene(
    {
      stage: 8,
      name: 'a client that has seen a new epoch can move to your server',
      rule:
        'Server 1 is yours. A real leader shows its clients the zxid makeZxid(epoch, 0), so ' +
        'your tree must not be behind that.',
      own: [1],
    },
    (s) => {
      const ada = s.session('ada', 's2')
      s.pass(100)
      s.kill('s3')
      untilNewLeader(s)
      const atLeader = s.reconnect(ada, 's2')
      atLeader.opening.ok()
      atLeader.exists('/').ok()
      s.reconnect(atLeader, 's1').opening.ok()
    },
  ),
  scene(
    {
      stage: 8,
      name: "your server answers all of a real follower's requests",
      rule:
        'Server 3 is yours. It proposes an error for an invalid REQUEST. REVALIDATE moves an ' +
        'open session to that follower, and refuses any other session.',
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      const first = s.session('ada', 's1')
      first.multi().gives('UNIMPLEMENTED')
      const ada = s.reconnect(first, 's2')
      ada.opening.ok()
      ada.create('/a').ok()
      ada.close()
      s.pass(100)
      s.reconnect(ada, 's1').opening.gives('SESSIONEXPIRED')
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server matches each answer of the leader to its request',
      rule:
        'Server 1 is yours. Each SYNC answers the oldest open sync, and each REVALIDATED the ' +
        'oldest open REVALIDATE.',
      own: [1],
    },
    (s) => {
      const ada = s.session('ada', 's1')
      const ben = s.session('ben', 's1')
      const cy = s.session('cy', s.leader)
      s.delay(s.leader, 's1', 300)
      ada.send({ kind: 'sync', path: '/' })
      s.pass(50)
      cy.create('/a').ok()
      ben.send({ kind: 'sync', path: '/' })
      ben.exists('/a').ok()
      ben.close()
      s.delay(s.leader, 's1', 300)
      const open = s.reconnect(ada)
      const closed = s.reconnect(ben)
      open.opening.ok()
      closed.opening.gives('SESSIONEXPIRED')
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server acknowledges each proposal',
      rule: 'Server 1 is yours. For a real leader, an ACK does not cover earlier proposals.',
      own: [1],
    },
    (s) => {
      const clients = ['ada', 'ben', 'cy'].map((name) => s.session(name, s.leader))
      s.kill(...allExcept(s, 's1', s.leader))
      s.stallDisks(['s1'], 100)
      for (const call of clients.map((client) => client.create(`/${client.name}`))) call.ok()
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server answers each sync once',
      rule:
        'Server 3 is yours. SYNC names no request, so a follower takes a second SYNC for the ' +
        'answer to a later sync.',
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      const ada = s.session('ada', 's1')
      const ben = s.session('ben', 's3')
      s.pass(100)
      ada.sync()
      s.delay('s3', 's1', 300)
      for (const path of ['/a', '/b']) ben.create(path).ok()
      ada.send({ kind: 'sync', path: '/' })
      ada.exists('/b').ok()
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server notices silent followers after 2 s',
      rule:
        'Server 3 is yours. The 5 s are only for joining. A leader that is cut off must send ' +
        'its clients away while they still have time to resume their sessions elsewhere.',
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      s.pass(2000)
      const ada = s.session('ada', 's3')
      s.partition('s3')
      s.until('s3 to close the connection of ada', () => ada.isClosed, 4000)
    },
  ),
  scene(
    {
      stage: 8,
      name: 'a closed session is refused at your leader too',
      rule:
        'Server 3 is yours. Its own clients resume their sessions without REVALIDATE, and also ' +
        'get SESSIONEXPIRED if the session is not open.',
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      const ada = s.session('ada', 's3')
      ada.close()
      s.reconnect(ada).opening.gives('SESSIONEXPIRED')
    },
  ),
  scene(
    {
      stage: 8,
      name: 'a real server can win against two of yours',
      rule:
        'Only server 5 is not yours. It decides after 200 ms in which no vote arrives. So send ' +
        'your vote when it changes, and otherwise only every 700 ms.',
      servers: 5,
      own: [1, 2, 3, 4],
    },
    (s) => {
      s.kill('s1', 's2')
      untilNewLeader(s)
      write(s, 's5', '/missed')
      s.kill('s3', 's4', 's5')
      s.start('s1', 's2', 's5')
      s.untilAllServe()
      expectZnodes(s, 's1', '/missed')
    },
  ),
  scene(
    {
      stage: 8,
      name: 'a later round ends all votes for a dead server',
      rule:
        'When its round times out, a server begins a later one, and the others join that. ' +
        'Otherwise they keep handing each other a candidate that has crashed.',
      servers: 5,
      own: ALL,
    },
    (s) => {
      s.kill(...s.servers)
      s.start('s1', 's5')
      s.pass(1000)
      s.kill('s5')
      s.start('s2', 's3')
      s.untilAllServe()
    },
  ),
  scene(
    {
      stage: 8,
      name: 'the votes end with the election',
      rule:
        'A server that leads or follows answers only LOOKING votes. If it answers an answer, two ' +
        'servers send each other votes for ever.',
      servers: 5,
      own: ALL,
    },
    (s) => {
      // A returning server follows at the leader's answer, and gets the other answers afterwards.
      for (const follower of s.followers) {
        s.kill(follower)
        s.start(follower)
        s.untilAllServe()
      }
      s.pass(500)
      // Ticks and pings make about 300 events in a second.
      const limit = s.world.steps + 2000
      const failure = 'five idle servers have handled over 2000 events in one second'
      s.never(failure, () => s.world.steps > limit, 1000)
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server commits each proposal',
      rule: 'Server 3 is yours. For a real follower, a COMMIT does not cover earlier proposals.',
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      const clients = ['ada', 'ben', 'cy'].map((name) => s.session(name, 's1'))
      s.kill('s2')
      s.stallDisks(['s3'], 100)
      for (const call of clients.map((client) => client.create(`/${client.name}`))) call.ok()
    },
  ),
  scene(
    {
      stage: 8,
      name: 'a client can move to your leader before the first write of its epoch',
      rule:
        'A follower shows its clients the zxid makeZxid(epoch, 0), so the tree of the leader ' +
        'must not be behind that.',
      own: ALL,
    },
    (s) => {
      const old = s.leader
      const first = s.session('ada')
      s.pass(100)
      s.kill(old)
      untilNewLeader(s)
      const ada = s.reconnect(first, allExcept(s, old, s.leader)[0])
      ada.opening.ok()
      ada.exists('/').ok()
      s.reconnect(ada, s.leader).opening.ok()
    },
  ),
  scene(
    {
      stage: 8,
      name: 'a PING does not end a session that is being created',
      rule:
        'Server 1 is yours. A real leader believes each timeout in a PING. If your tree does not ' +
        'have a session yet, leave it out, or take the timeout from its request.',
      own: [1],
    },
    (s) => {
      s.stallDisks(allExcept(s, 's1'), 1200)
      s.session('ada', 's1').create('/a').ok()
    },
  ),
]
