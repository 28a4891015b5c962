/** Stage 7. */
import type { Check } from '../../check.ts'
import type { Scene } from '../../scene.ts'
import { watchEpochs } from '../7-invariants.ts'
import { allExcept, loseMessagesOf, plantPromise, SETTLING_TIME, write } from '../steps.ts'
import { focused } from './focused.ts'

/** A leader loses ada's create of /lock, and ben gets that lock. Then this process leads again. */
function loseLockAndLeadAgain(s: Scene): void {
  const { leader: old, followers } = s
  const first = s.session('ada', old)
  s.pass(SETTLING_TIME)

  s.partition(old)
  first.create('/lock', 'Ada', 'EPHEMERAL')
  s.pass(200)
  loseMessagesOf(s, old)
  s.until(`${old} to give up`, () => !s.isServing(old))
  s.untilAllServe(followers)

  const { leader } = s
  s.session('ben', leader).create('/lock', 'Ben', 'EPHEMERAL').ok()
  s.test(() => s.heal())
  s.untilAllServe()

  // The third server misses a write, so the old leader wins the next election.
  const [behind] = allExcept(s, old, leader) as [string]
  s.kill(behind)
  s.untilAllServe()
  write(s, old, '/missed')
  s.kill(leader)
  s.until(`${old} to give up`, () => !s.isServing(old))
  s.start(behind)
  s.untilAllServe()

  const ada = s.reconnect(first, s.leader)
  ada.opening.ok()
  s.test(() => ada.close())
  const cy = s.session('cy', s.leader)
  s.test(() => cy.getData('/lock').hasData('Ben'))
}

export const RECOVERY: readonly Check[] = [
  focused(
    {
      stage: 7,
      name: 'a winner does not take its old promise for currentEpoch',
      rule: 'Only steps 4 and 6 set currentEpoch. Winning an election does not.',
    },
    (s) => {
      const { leader } = s
      const [best, behind] = s.followers as [string, string]
      s.kill(behind)
      write(s, leader, '/missed')
      s.kill(leader, best)

      plantPromise(s, best, s.disk(best).acceptedEpoch + 1000)
      watchEpochs(s)
      s.test(() => s.start(best, behind))
      s.untilAllServe()
    },
  ),
  focused(
    {
      stage: 7,
      name: 'a follower with an old promise gets NEWLEADER too',
      rule:
        'Only new promises count towards the quorum. But once the leader has that quorum, it ' +
        'sends NEWLEADER to every follower that has sent ACKEPOCH.',
    },
    (s) => {
      const epoch = s.disk(s.leader).acceptedEpoch
      s.kill(...s.servers)
      s.start(...s.servers)
      const [slow, returning] = allExcept(s, s.nextLink()?.to ?? 's3') as [string, string]

      // The follower crashes between its promise and its ACKEPOCH, and is back during discovery.
      s.stallDisks([slow], 1200)
      s.aimAt(() => s.disk(returning).acceptedEpoch > epoch)
      s.kill(returning)
      s.test(() => s.start(returning))

      s.until('a new leader', () => s.ensemble.leader() !== null)
      s.test(() => s.until(`${returning} to serve`, () => s.isServing(returning)))
    },
  ),
  focused(
    {
      stage: 7,
      name: "an ACK of a follower's old role does not reach the next leader",
      rule:
        'A disk.sync callback of an old role does nothing in the new one. The next leader would ' +
        'take such an ACK for that of NEWLEADER.',
    },
    (s) => {
      const { leader } = s
      const [slow, winner] = s.followers as [string, string]
      const epoch = s.disk(leader).currentEpoch
      const ada = s.session('ada', leader)
      s.pass(SETTLING_TIME)

      s.stallDisks([slow], 1200)
      ada.create('/seat').ok()
      s.test(() => s.kill(leader))

      if (!s.aimAt(() => s.disk(winner).currentEpoch > epoch)) return
      s.stallDisks([slow], SETTLING_TIME)
      const isEarly = () => s.ensemble.leader() !== null && s.disk(slow).currentEpoch === epoch
      const failure = `a leader serves, although ${slow} has not written currentEpoch`
      s.test(() => s.never(failure, isEarly, SETTLING_TIME))
    },
  ),
  focused(
    {
      stage: 7,
      name: 'a leader that gives up commits nothing more',
      rule:
        'A leader that gives up commits nothing more, and its follower applies nothing more. ' +
        'Only the next leader can decide about a write in flight.',
      servers: 5,
    },
    (s) => {
      const ben = s.session('ben')
      s.pass(SETTLING_TIME)

      s.test(() => s.partition(s.leader, ben.server))
      if (ben.create('/minority').outcome() !== 'ok') return
      s.test(() => s.fail("ben's create was acknowledged, but only two of five servers have it"))
    },
  ),
  focused(
    {
      stage: 7,
      name: 'a process that leads again has forgotten its lost proposals',
      rule:
        'Build the trees again for each role, and every list or index beside them. If one of ' +
        "them keeps a lost create, one session can replace or delete another's lock.",
    },
    loseLockAndLeadAgain,
  ),
]
