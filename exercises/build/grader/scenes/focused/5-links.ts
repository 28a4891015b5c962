/** Stage 5: what ends with a link, and what outlives it. */
import type { Check } from '../../check.ts'
import type { Scene } from '../../scene.ts'
import { allExcept, expectNoFalseError, LONG_STALL, SETTLING_TIME } from '../steps.ts'
import { focused } from './focused.ts'

/** Longer than a leader and then its follower wait for each other, and a new link takes. */
const LONG_DELAY = 7000

/** A follower's link ends, while each server has a write in flight that no follower has synced. */
function endLinkDuringWrites(s: Scene, endLink: (follower: string) => void): void {
  const clients = ['ada', 'ben', 'cy'].map((name, i) => s.session(name, s.servers[i]))
  s.pass(SETTLING_TIME)

  const { leader, followers } = s
  s.stallDisks(followers, LONG_STALL)
  const writes = clients.map((client) => {
    const path = `/by-${client.name}`
    return { path, call: client.create(path) }
  })
  s.pass(200)
  endLink(followers[0]!)

  s.test(() => {
    const failure = `a create was acknowledged while only ${leader} had it on disk`
    s.never(failure, () => writes.some(({ call }) => call.hasSucceeded), LONG_STALL - 250)

    s.heal()
    const isSettled = () => clients.every((client) => client.inFlight === 0)
    s.until('each server to answer its create, or to close its client', isSettled)
  })

  s.untilAllServe()
  for (const { call, path } of writes) s.test(() => expectNoFalseError(s, call, path))
}

/** Waits until the follower has given up its link, and serves again. */
function untilRejoined(s: Scene, follower: string): void {
  s.until(`${follower} to give up`, () => !s.isServing(follower))
  s.untilAllServe()
}

export const LINKS: readonly Check[] = [
  focused(
    {
      stage: 5,
      name: 'the leader drops a follower that has gone silent',
      rule:
        'The leader forgets a follower that has been silent for 2 s, and closes that link. ' +
        'Otherwise the follower keeps its clients, while the leader expires their sessions.',
    },
    (s) => {
      const ada = s.session('ada')
      s.delay(ada.server, s.leader, LONG_DELAY)
      const what = `${ada.server} to lose its link, and to close the connection of ada`
      s.test(() => s.until(what, () => ada.isClosed, LONG_DELAY - 1000))
    },
  ),
  focused(
    {
      stage: 5,
      name: "a link's silence is not measured with the time of day",
      rule:
        'The leader and the follower both measure the 2 s of silence with kit.now. The time of ' +
        'day can jump back.',
    },
    (s) => {
      const ada = s.session('ada')
      s.partition(ada.server)
      s.pass(200)
      s.stepClocks(-1)
      s.test(() => s.until(`${ada.server} to give up its silent link`, () => ada.isClosed, 4000))
    },
    (s) => {
      const ada = s.session('ada')
      s.delay(ada.server, s.leader, LONG_DELAY)
      s.pass(200)
      s.stepClocks(-1)
      const what = `${s.leader} to drop the silent ${ada.server}`
      s.test(() => s.until(what, () => ada.isClosed, LONG_DELAY - 1000))
    },
  ),
  focused(
    {
      stage: 5,
      name: 'the end of a link decides nothing about a write in flight',
      rule:
        'When a link ends, the leader keeps its proposals, and commits each when a quorum has ' +
        'it. The follower applies nothing more, and closes its clients without a reply.',
    },
    (s) => endLinkDuringWrites(s, (follower) => s.partition(follower)),
    (s) => endLinkDuringWrites(s, (follower) => s.breakConnections(s.leader, follower)),
  ),
  focused(
    {
      stage: 5,
      name: 'a follower applies the proposals of its earlier link',
      rule:
        'A follower that joins again may have proposals in its log that it has not applied. The ' +
        'leader need not send them again, so the follower applies them from its own log.',
    },
    (s) => {
      const [follower] = s.followers as [string]
      const ada = s.session('ada', s.leader)
      s.pass(SETTLING_TIME)

      s.stallDisks(allExcept(s, follower), 2 * SETTLING_TIME)
      const call = ada.create('/seat')
      s.pass(200)
      s.test(() => s.breakConnections(s.leader, follower))
      untilRejoined(s, follower)
      if (call.outcome() !== 'ok') return

      const ben = s.session('ben', follower)
      ben.sync()
      s.test(() => ben.exists('/seat').ok())
    },
  ),
  focused(
    {
      stage: 5,
      name: 'a follower does not send a write again on its next link',
      rule:
        'A REQUEST may have reached the leader before the link ended. So a follower that gives ' +
        'up forgets its open requests. If it sent them again, a write could take effect twice.',
    },
    (s) => {
      const ada = s.session('ada')
      ada.create('/counter').ok()

      s.delay(s.leader, ada.server, 2 * SETTLING_TIME)
      ada.setData('/counter', 'once')
      s.pass(SETTLING_TIME)
      s.test(() => s.breakConnections(s.leader, ada.server))
      untilRejoined(s, ada.server)
      s.pass(SETTLING_TIME)

      const { version } = s.session('ben', s.leader).exists('/counter').stat
      if (version <= 1) return
      s.test(() => s.fail(`ada has sent one setData, but /counter has the version ${version}`))
    },
  ),
  focused(
    {
      stage: 5,
      name: 'a follower takes nothing from a link that it has given up',
      rule:
        'A follower that gives up closes its link. A PROPOSAL that still arrives on it is older ' +
        'than what the next link has brought.',
    },
    (s) => {
      const [follower] = s.followers as [string]
      const ada = s.session('ada', s.leader)
      s.pass(SETTLING_TIME)

      s.delay(s.leader, follower, LONG_STALL)
      const arrival = s.world.now + LONG_STALL
      ada.create('/seat').ok()
      s.pass(arrival - s.world.now - 1)

      // The scene fails if the follower appends the proposal again, because its disk throws.
      s.test(() => s.pass(SETTLING_TIME))
    },
  ),
  focused(
    {
      stage: 5,
      name: 'the leader takes nothing from a link that it has dropped',
      rule:
        'When the leader forgets a silent follower, it closes that link. A REQUEST that still ' +
        'arrives on it is older than those that come on the next link.',
    },
    (s) => {
      const old = s.session('ada')
      old.create('/config').ok()

      s.delay(old.server, s.leader, LONG_DELAY)
      const arrival = s.world.now + LONG_DELAY
      old.setData('/config', 'old')
      s.until(`${old.server} to give up`, () => old.isClosed)
      // A new process has new connections for its votes too, and these are not delayed.
      s.kill(old.server)
      s.start(old.server)
      s.untilAllServe()

      const ada = s.reconnect(old)
      ada.opening.ok()
      ada.setData('/config', 'new').ok()
      s.test(() => s.pass(Math.max(0, arrival - s.world.now) + SETTLING_TIME))

      const ben = s.session('ben', s.leader)
      s.test(() => ben.getData('/config').hasData('new'))
    },
  ),
]
