/** Stage 8: sync and REVALIDATE, which the leader answers without a transaction. */
import type { Check } from '../../check.ts'
import type { Connection } from '../../connection.ts'
import type { Scene } from '../../scene.ts'
import { LONG_STALL, makeLeader, SETTLING_TIME } from '../steps.ts'
import { focused } from './focused.ts'

const SYNC = { kind: 'sync', path: '/' } as const

/** The link of s1 breaks while a sync and a REVALIDATE are open. Returns these two calls. */
function breakLinkWithOpenRequests(s: Scene) {
  const { leader } = s
  const ada = s.session('ada', 's1')
  const ben = s.session('ben', 's1')

  s.delay(leader, 's1', 2 * SETTLING_TIME)
  const sync = ada.send(SYNC)
  const resumption = s.reconnect(ben).opening
  s.pass(200)

  s.test(() => s.breakConnections(leader, 's1'))
  s.until('s1 to give up', () => !s.isServing('s1'))
  return { sync, resumption }
}

/** The create of /seat has been acknowledged. A lost connection is not a failure. */
function expectSeatAfterSync(s: Scene, reader: Connection): void {
  reader.send(SYNC)
  if (reader.exists('/seat').outcome() !== 'NONODE') return
  s.test(() => s.fail(`after a sync, ${reader.name} does not find the acknowledged /seat`))
}

export const REQUESTS: readonly Check[] = [
  focused(
    {
      stage: 8,
      name: 'SYNC goes only to the follower that has asked',
      rule:
        'Server 3 is yours. SYNC names no request, so another follower takes it for the answer ' +
        'to a later sync of its own.',
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      const ada = s.session('ada', 's1')
      const ben = s.session('ben', 's2')
      const cy = s.session('cy', 's3')
      s.pass(100)

      s.delay('s3', 's2', 3 * SETTLING_TIME)
      s.test(() => ada.sync())
      cy.create('/seat').ok()
      expectSeatAfterSync(s, ben)
    },
  ),
  focused(
    {
      stage: 8,
      name: 'a follower that gives up answers no sync and no resumeSession',
      rule:
        "Only the leader's SYNC or REVALIDATED can answer these requests. A follower that " +
        'gives up closes its clients without a reply.',
    },
    (s) => {
      makeLeader(s, 's3')
      const { sync, resumption } = breakLinkWithOpenRequests(s)
      s.pass(100)

      s.test(() => {
        if (sync.isAnswered) s.fail("s1 has answered ada's sync, but no SYNC has arrived")
        if (resumption.isAnswered) s.fail('s1 has answered ben, but no REVALIDATED has arrived')
      })
    },
  ),
  focused(
    {
      stage: 8,
      name: 'a follower forgets its open requests with its link',
      rule:
        'When its link ends, a follower forgets its open syncs and REVALIDATEs. No leader will ' +
        'answer them, so they would take the answers to later ones.',
    },
    (s) => {
      makeLeader(s, 's3')
      breakLinkWithOpenRequests(s)
      s.untilAllServe()

      const cy = s.session('cy', 's1')
      s.test(() => {
        cy.sync()
        s.reconnect(cy).opening.ok()
      })
    },
  ),
  focused(
    {
      stage: 8,
      name: "the leader forgets a follower's open syncs with its link",
      rule:
        'Server 3 is yours. It sends SYNC only on the link that has brought the request. On the ' +
        'next link, the follower takes that SYNC for the answer to a later sync.',
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      const ada = s.session('ada', 's1')
      const ben = s.session('ben', 's1')
      const cy = s.session('cy', 's3')

      // Ada's sync waits for a proposal that only s1 can log for now.
      s.stallDisks(['s2', 's3'], LONG_STALL)
      const stallEnd = s.world.now + LONG_STALL
      cy.create('/slow')
      s.pass(100)
      ada.send(SYNC)
      s.pass(100)

      s.test(() => s.breakConnections('s3', 's1'))
      s.until('s1 to give up', () => !s.isServing('s1'))
      if (!s.aimAt(() => s.isServing('s1'), 2000)) return
      const again = s.reconnect(ben)
      if (again.opening.outcome() !== 'ok') return

      s.pass(Math.max(0, stallEnd - s.world.now - 100))
      s.delay('s3', 's1', 3 * SETTLING_TIME)
      s.pass(SETTLING_TIME)
      if (cy.create('/seat').outcome() === 'ok') expectSeatAfterSync(s, again)
    },
  ),
  focused(
    {
      stage: 8,
      name: 'a client that has seen more is closed without a reply',
      rule:
        "If a client's lastZxidSeen is above your tree's zxid, close its connection, so that it " +
        'tries again. An error would tell the client that its session has expired.',
    },
    (s) => {
      const old = s.session('ada', s.leader)
      const [lagging] = s.followers as [string]
      s.pass(100)

      s.delay(s.leader, lagging, 2 * SETTLING_TIME)
      old.create('/seat').ok()

      const outcome = s.test(() => s.reconnect(old, lagging).opening.outcome())
      if (outcome !== 'SESSIONEXPIRED') return
      s.test(() => s.fail(`ada's session is open, but ${lagging} has answered SESSIONEXPIRED`))
    },
  ),
]
