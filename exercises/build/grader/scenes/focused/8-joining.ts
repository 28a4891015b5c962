/** Stage 8: what TRUNC and SNAP do to a log, a tree and the leader's count of ACKs. */
import type { Contents } from '../../../runtime/journal.ts'
import type { Check } from '../../check.ts'
import type { Scene } from '../../scene.ts'
import { FORGETFUL, killAndEraseLog, SLOW_SNAPSHOT } from '../snapshots.ts'
import {
  hasLogged,
  makeLeader,
  SETTLING_TIME,
  strandProposals,
  untilNewLeader,
  write,
} from '../steps.ts'
import { focused } from './focused.ts'

/** A follower acknowledges a proposal, joins again, and crashes right after its TRUNC. */
function crashAfterTruncation(s: Scene, link: 'ends' | 'is replaced'): void {
  const { leader } = s
  const [returning, stalled] = s.followers as [string, string]
  const ada = s.session('ada', leader)
  s.pass(SETTLING_TIME)

  // The leader's sync ends after the TRUNC, and the other follower's sync ends later still.
  s.stallDisks([leader], 1200)
  s.stallDisks([stalled], 1800)
  const call = ada.create('/seat')
  const hasIt = (server: string) => hasLogged(s, server, '/seat')
  if (!s.aimAt(() => hasIt(returning), SETTLING_TIME)) return
  s.pass(50)

  s.test(() => {
    if (link === 'ends') return s.breakConnections(leader, returning)
    killUnnoticed(s, returning)
    s.start(returning)
  })
  if (!s.aimAt(() => !hasIt(returning), 1000)) return
  if (link === 'ends') s.kill(returning)
  else killUnnoticed(s, returning)

  s.aimAt(() => call.hasSucceeded || hasIt(stalled))
  if (!call.hasSucceeded) return
  const failure = `ada's create was acknowledged, but ${returning} has truncated it since its ACK`
  s.test(() => s.fail(failure))
}

/** The leader gets no `onLinkClosed` for a while. */
function killUnnoticed(s: Scene, follower: string): void {
  s.delay(follower, s.leader, 1700)
  s.kill(follower)
}

/** Starts a server that is down. It must not set currentEpoch while `isOutdated` holds. */
function returnAndRepair(s: Scene, server: string, isOutdated: (disk: Contents) => boolean): void {
  const before = s.disk(server)
  s.test(() => s.start(server))
  s.untilAllServe()
  s.pass(100)

  s.disk(server, (disk) => {
    if (disk.currentEpoch <= before.currentEpoch || !isOutdated(disk)) return
    const left = `${server} with currentEpoch ${disk.currentEpoch}, but with its old log`
    s.test(() => s.fail(`a power cut could have left ${left}`))
  })
}

export const JOINING: readonly Check[] = [
  focused(
    {
      stage: 8,
      name: "the leader forgets a follower's ACKs with its link",
      rule:
        "The leader forgets a follower's ACKs when its link ends or is replaced. TRUNC can " +
        'remove a proposal that this follower has acknowledged before.',
    },
    (s) => crashAfterTruncation(s, 'ends'),
    (s) => crashAfterTruncation(s, 'is replaced'),
  ),
  focused(
    {
      stage: 8,
      name: 'TRUNC reaches the disk before currentEpoch',
      rule:
        "currentEpoch claims that a server has the leader's log, and wins elections. So a " +
        'follower truncates its log first, and sets currentEpoch afterwards.',
    },
    (s) => {
      const old = strandProposals(s)
      const { zxid: stranded } = s.disk(old).log.at(-1)!
      // In another design, the leader may not have logged its proposals yet.
      if (s.disk(s.leader).log.some(({ zxid }) => zxid === stranded)) return
      returnAndRepair(s, old, ({ log }) => log.some(({ zxid }) => zxid === stranded))
    },
  ),
  focused(
    {
      stage: 8,
      name: 'SNAP reaches the disk before currentEpoch',
      rule:
        "Server 1 is yours. currentEpoch claims that it has the leader's history, and wins " +
        'elections. So it installs the snapshot first, and sets currentEpoch afterwards.',
      own: [1],
      settings: FORGETFUL,
    },
    (s) => {
      s.kill('s1')
      untilNewLeader(s)
      const missed = write(s, s.leader, '/missed')

      s.kill('s2', 's3')
      s.start('s2', 's3')
      s.untilAllServe()
      write(s, s.leader, '/later')
      returnAndRepair(s, 's1', ({ log, snapshot }) => (log.at(-1) ?? snapshot).zxid < missed)
    },
  ),
  focused(
    {
      stage: 8,
      name: 'a snapshot replaces the whole tree',
      rule:
        'Server 1 is yours. After SNAP, build the tree from the snapshot alone. A znode that ' +
        'the snapshot lacks was deleted while your server was away.',
      own: [1],
      settings: FORGETFUL,
    },
    (s) => {
      write(s, 's1', '/deleted')
      s.partition('s1')
      s.until('s1 to give up', () => !s.isServing('s1'))
      s.untilAllServe(['s2', 's3'])

      s.session('ada', s.leader).delete('/deleted').ok()
      write(s, s.leader, '/later')
      s.test(() => s.heal())
      s.untilAllServe()

      const ben = s.session('ben', 's1')
      s.test(() => ben.exists('/deleted').gives('NONODE'))
    },
  ),
  focused(
    {
      stage: 8,
      name: 'a setData that a fuzzy snapshot already has counts once',
      rule:
        'Server 1 is yours. A fuzzy snapshot may already have a setData that follows it. Apply ' +
        'it again, and take the version from the transaction: do not add 1.',
      own: [1],
      settings: SLOW_SNAPSHOT,
    },
    (s) => {
      killAndEraseLog(s, 's1')
      untilNewLeader(s)
      const ada = s.session('ada', s.leader)
      const paths = Array.from({ length: 30 }, (_, i) => `/n-${i}`)
      for (const path of paths) ada.create(path)
      ada.sync()

      s.test(() => s.start('s1'))
      s.nextLink()
      // Backwards, so that some znodes change before the snapshot reaches them.
      for (const path of paths.toReversed()) ada.setData(path, 'changed').ok()
      s.untilAllServe()

      const ben = s.session('ben', 's1')
      const reads = paths.map((path) => ben.exists(path).ok())
      for (const read of reads) s.test(() => read.hasStat({ version: 1 }))
    },
  ),
  focused(
    {
      stage: 8,
      name: 'your leader checks writes against what its snapshot holds',
      rule:
        'Server 3 is yours, and leads. The tree against which it checks writes begins with the ' +
        'snapshot too, and knows the owner of each ephemeral znode in it.',
      own: [3],
      settings: FORGETFUL,
    },
    (s) => {
      s.kill('s3')
      untilNewLeader(s)
      const first = s.session('ada', s.leader)
      first.create('/lock', '', 'EPHEMERAL').ok()
      write(s, s.leader, '/seat')

      s.test(() => s.start('s3'))
      s.untilAllServe()
      makeLeader(s, 's3')

      const ben = s.session('ben', 's3')
      s.test(() => {
        ben.create('/seat').gives('NODEEXISTS')
        const ada = s.reconnect(first, 's3')
        ada.opening.ok()
        ada.close()
        ben.exists('/lock').gives('NONODE')
      })
    },
  ),
]
