/**
 * Stage 7: a follower truncates no more than it must. These scenes come before the sweep, which
 * would find the lost write too, but could not name the cause.
 */
import { formatId } from '../../../../src/kernel/index.ts'
import type { Check } from '../check.ts'
import type { Scene } from '../scene.ts'
import { focused } from './focused/focused.ts'
import { SETTLING_TIME, strandProposals, write } from './steps.ts'

/** Starts a server that is down. At no moment of its joining may its disk lack this zxid. */
function returnAndKeep(s: Scene, server: string, zxid: bigint): void {
  const before = s.disk(server).size
  s.test(() => s.start(server))
  s.untilAllServe()
  s.pass(100)

  s.disk(server, ({ size, log, snapshot }) => {
    if (size <= before || (log.at(-1) ?? snapshot).zxid >= zxid) return
    s.test(() => s.fail(`a power cut could have left ${server} without ${formatId(zxid)}`))
  })
}

export const TRUNCATION: readonly Check[] = [
  focused(
    {
      stage: 7,
      name: 'a follower that lacks nothing keeps its log',
      rule:
        'Never truncate more than you must. If the power fails before a removed transaction ' +
        'has come again, the follower has lost a write that it once acknowledged.',
    },
    (s) => {
      const [returning] = s.followers as [string]
      const { zxid } = s.session('ada', s.leader).create('/seat').ok()
      s.pass(SETTLING_TIME)

      s.kill(returning)
      returnAndKeep(s, returning, zxid)
    },
  ),
  focused(
    {
      stage: 7,
      name: 'a follower with other proposals keeps what it shares with the leader',
      rule:
        'A follower removes only the proposals that the leader lacks. If the leader makes it ' +
        'start again from an empty log (or, in stage 8, sends SNAP instead of TRUNC), a power cut ' +
        'costs it writes that it has acknowledged.',
    },
    (s) => {
      const zxid = write(s, s.leader, '/seat')
      returnAndKeep(s, strandProposals(s), zxid)
    },
  ),
]
