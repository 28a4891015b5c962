/** Stage 6. */
import type { Check } from '../../check.ts'
import type { Scene } from '../../scene.ts'
import {
  allExcept,
  hasLogged,
  loseMessagesOf,
  SETTLING_TIME,
  untilLeaderReplies,
  untilNewLeader,
  write,
} from '../steps.ts'
import { focused } from './focused.ts'

/** Long enough for a follower to give up a silent leader, and to serve with the next one. */
const VOTE_DELAY = 8000

/** Long enough for a round to end, even in a design whose rounds last much longer than 1 s. */
const ROUND_END = 5000

/** From stage 7 on, discovery stops a wrong winner, so a wrong election loses no write. */
const WITH_DISCOVERY = [7, 8]

type LinkEnd = 'goes silent' | 'breaks'
type Survivor = 'leader' | 'follower'

/**
 * The leader replies to a create of /seat, and is cut off before its COMMIT reaches the only
 * follower. One of the two then meets the third server. Returns whether ada got the reply.
 */
function loseCommit(s: Scene, link: LinkEnd, survivor: Survivor): boolean {
  const { leader } = s
  const [follower, behind] = s.followers as [string, string]
  const ada = s.session('ada', leader)
  s.pass(SETTLING_TIME)
  s.kill(behind)

  const call = ada.create('/seat')
  untilLeaderReplies(s)
  if (link === 'breaks') {
    s.narrate(`the connections between ${leader} and ${follower} break`)
    s.test(() => loseMessagesOf(s, leader))
    // The follower must also keep the write when it begins to join again.
    s.nextLink()
  }
  s.test(() => s.partition(leader))
  s.aimAt(() => !s.isServing(leader) && !s.isServing(follower))

  s.kill(survivor === 'leader' ? follower : leader)
  s.heal()
  s.start(behind)
  s.until('a new leader', () => s.ensemble.leader() !== null)
  return call.hasSucceeded
}

function expectSeatInLog(s: Scene): void {
  if (hasLogged(s, s.leader, '/seat')) return
  s.test(() => s.fail(`${s.leader} leads, but its log lacks the acknowledged create of /seat`))
}

function keepLog(link: LinkEnd, survivor: Survivor): (s: Scene) => void {
  return (s) => {
    if (loseCommit(s, link, survivor)) expectSeatInLog(s)
  }
}

/** A leader answers a looking follower, and dies. The answers arrive after the next election. */
function deliverLateLeadingVote(s: Scene, pick: 0 | 1): void {
  const old = s.leader
  const late = s.followers[pick]!
  s.pass(SETTLING_TIME)

  s.delay(old, late, VOTE_DELAY)
  const arrival = s.world.now + VOTE_DELAY
  s.aimAt(() => !s.isServing(late))
  s.pass(SETTLING_TIME)
  s.kill(old)
  untilNewLeader(s)

  // The slow disks keep ada's create in flight while the votes arrive.
  const ada = s.session('ada', late)
  s.pass(Math.max(0, arrival - s.world.now - SETTLING_TIME))
  s.stallDisks(allExcept(s, old), 2 * SETTLING_TIME)
  ada.create('/late')

  const what = `${late} to answer ada's create, or to close her connection`
  s.test(() => s.until(what, () => ada.inFlight === 0))
}

/** Of five servers, s5 gets one vote, and is then cut off while that voter accepts a write. */
function keepVoteTooLong(s: Scene): void {
  s.kill(...s.servers)
  s.start('s1', 's5')
  s.pass(600)
  s.kill('s1')

  // A vote that the partition held back would arrive late, and that is another check.
  s.pass(100)
  s.partition('s5')
  s.start('s1', 's2', 's3')
  s.untilAllServe(['s1', 's2', 's3'])
  write(s, s.leader, '/seat')
  s.pass(ROUND_END)

  s.kill('s1', 's2', 's3')
  s.heal()
  s.test(() => s.start('s4'))
  expectNoWinnerWithoutSeat(s, 's1')
}

/** Two of five servers run, and both lack /seat. If one of them wins, the witness joins it. */
function expectNoWinnerWithoutSeat(s: Scene, witness: string): void {
  if (s.nextLink() === undefined) return

  s.start(witness)
  s.until('a new leader', () => s.ensemble.leader() !== null)
  expectSeatInLog(s)
}

export const ELECTION: readonly Check[] = [
  focused(
    {
      stage: 6,
      except: WITH_DISCOVERY,
      name: 'an election compares zxids as numbers',
      rule: 'The candidate with the higher last zxid is better. As text, "9" comes after "16".',
    },
    (s) => {
      const { leader } = s
      const [behind] = s.followers as [string]
      const ada = s.session('ada', leader)
      const writeUpTo = (zxid: bigint) => {
        // The count ends the loop if the zxids of a wrong program do not grow.
        for (let count = 0; count < zxid && ada.lastZxidSeen < zxid; count++) {
          ada.setData('/', 'x').ok()
        }
        s.pass(SETTLING_TIME)
      }

      // In decimal and in hexadecimal, the longer log has the lower first digit.
      writeUpTo(9n)
      s.kill(behind)
      ada.create('/seat').ok()
      writeUpTo(16n)

      s.kill(leader)
      s.pass(200)
      s.test(() => s.start(behind))
      s.until('a new leader', () => s.ensemble.leader() !== null)
      expectSeatInLog(s)
    },
  ),
  focused(
    {
      stage: 6,
      except: WITH_DISCOVERY,
      name: 'a later round does not make a candidate better',
      rule:
        'A server that joins a later round votes for itself first. It adopts the candidate of ' +
        'that round only if the candidate is better.',
    },
    (s) => {
      const { leader } = s
      const [best, behind] = s.followers as [string, string]
      s.kill(behind)
      write(s, leader, '/seat')
      s.kill(leader, best)

      s.start(behind)
      s.pass(ROUND_END + SETTLING_TIME)
      s.test(() => s.start(best))
      s.until('a new leader', () => s.ensemble.leader() !== null)
      expectSeatInLog(s)
    },
  ),
  focused(
    {
      stage: 6,
      except: WITH_DISCOVERY,
      name: 'a repeated vote counts once',
      rule:
        'A looking server repeats its vote at each tick, and a quorum counts servers, not ' +
        "votes. So record each vote in place of that server's last one.",
      servers: 5,
    },
    (s) => {
      s.kill('s1', 's5')
      untilNewLeader(s)
      write(s, s.leader, '/seat')

      s.kill('s2', 's3', 's4')
      s.test(() => s.start('s1', 's5'))
      expectNoWinnerWithoutSeat(s, 's2')
    },
  ),
  focused(
    {
      stage: 6,
      except: WITH_DISCOVERY,
      name: 'a round that times out forgets its votes',
      rule:
        'A server leads only if a quorum votes for it in this round. When a round times out, ' +
        'its votes go with it, because their senders may accept more writes.',
      servers: 5,
    },
    keepVoteTooLong,
  ),
  focused(
    {
      stage: 6,
      name: 'a server keeps its log from one role to the next',
      rule:
        'A write may be committed although its COMMIT never arrives. So a server keeps its whole ' +
        'log when it gives up, and when it begins its next role.',
    },
    keepLog('goes silent', 'follower'),
    keepLog('breaks', 'follower'),
    keepLog('goes silent', 'leader'),
  ),
  focused(
    {
      stage: 6,
      name: 'a new leader builds both trees from its whole log',
      rule:
        'A new leader may have logged a committed write that it never applied as a follower. So ' +
        'it builds both trees from its whole log: the one for reads, and the one for writes.',
    },
    (s) => {
      if (!loseCommit(s, 'goes silent', 'follower')) return
      s.untilAllServe()

      const ben = s.session('ben', s.leader)
      s.test(() => {
        ben.exists('/seat').ok()
        ben.create('/seat').gives('NODEEXISTS')
      })
    },
  ),
  focused(
    {
      stage: 6,
      name: 'a server that has a role ignores a late LEADING vote',
      rule:
        'A LEADING vote can arrive seconds late too. Only a looking server follows it. A server ' +
        'that drops its role without giving up leaves its clients waiting for ever.',
    },
    (s) => deliverLateLeadingVote(s, 0),
    (s) => deliverLateLeadingVote(s, 1),
  ),
]
