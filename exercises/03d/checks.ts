import type { Proposal } from '../../src/election/index.ts'
import { WrongAnswer } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'
import { clearPrints } from '../support/prints.ts'
import { faultIn, type Order } from './fault-in.ts'

const LARGER: Order = (a, b) => a.leader > b.leader

/** The correct order, except that `tie` breaks ties. */
function byHistory(tie: Order): Order {
  return (candidate, current, verifier) => {
    if (verifier.weightOf(candidate.leader) === 0) return false
    if (candidate.peerEpoch !== current.peerEpoch) return candidate.peerEpoch > current.peerEpoch
    if (candidate.zxid !== current.zxid) return candidate.zxid > current.zxid
    return tie(candidate, current, verifier)
  }
}

function weighed(order: Order): Order {
  return (candidate, current, verifier) =>
    verifier.weightOf(candidate.leader) > 0 && order(candidate, current, verifier)
}

const counterOf = ({ zxid }: Proposal) => zxid & 0xffffffffn

export const checks: Checks = {
  'your test accepts every correct comparison function'() {
    accepts(
      'it compares the epochs, then the zxids; in a tie, the higher server number wins',
      byHistory(LARGER),
    )
    accepts(
      'it compares the epochs, then the zxids; in a tie, the lower server number wins',
      byHistory((a, b) => a.leader < b.leader),
    )
    accepts(
      'it compares the epochs, then the zxids; in a tie, server 2 ranks first, ' +
        'server 3 second, and server 1 last',
      byHistory((a, b) => rank(a) < rank(b)),
    )
  },

  'your test catches a comparison that does not look at the epoch first'() {
    const order = weighed((a, b) =>
      a.zxid === b.zxid ? byHistory(LARGER)(a, b, ALL) : a.zxid > b.zxid,
    )
    accuses(
      'it compares the zxids, then the epochs, then the server numbers',
      order,
      'a vote with an older epoch can win',
    )
  },

  'your test catches a comparison that prefers the longer log, regardless of the epoch'() {
    const longest = weighed((a, b) =>
      counterOf(a) === counterOf(b) ? byHistory(LARGER)(a, b, ALL) : counterOf(a) > counterOf(b),
    )
    accuses(
      'it compares the counter part of the zxids, then the epochs, then the server numbers',
      longest,
      'a vote with an older epoch can win',
    )
  },

  'your test catches a comparison that looks at the server number before the zxid'() {
    const bySid: Order = (a, b) => (a.leader === b.leader ? a.zxid > b.zxid : a.leader > b.leader)
    const order = weighed((a, b) =>
      a.peerEpoch === b.peerEpoch ? bySid(a, b, ALL) : a.peerEpoch > b.peerEpoch,
    )
    accuses(
      'it compares the epochs, then the server numbers, then the zxids',
      order,
      'in the same epoch, the vote with the shorter log can win',
    )
  },

  'your test catches a comparison that lets a vote win if any one of its fields is higher'() {
    const order = weighed(
      (a, b) => a.peerEpoch > b.peerEpoch || a.zxid > b.zxid || a.leader > b.leader,
    )
    accuses(
      'a vote wins if it has a later epoch, a higher zxid or a higher server number',
      order,
      'two votes can beat each other, so the servers never stop changing their votes',
    )
  },

  'your test catches a comparison that does not break ties'() {
    accuses(
      'it compares the epochs, then the zxids; if both are equal, neither vote wins',
      byHistory(() => false),
      'if the logs are equal, each server keeps voting for itself',
    )
  },

  'your test catches a comparison that lets a vote beat an identical vote'() {
    accuses(
      'it compares the epochs, then the zxids; in a tie, ' +
        'the candidate wins if its server number is higher or equal',
      byHistory((a, b) => a.leader >= b.leader),
      'the servers keep adopting and resending a vote that they already have',
    )
  },

  'your test catches a comparison whose tie-breaking rule is circular (a beats b, b beats c, and c beats a)'() {
    const next = (sid: bigint) => (sid % 3n) + 1n
    accuses(
      'it compares the epochs, then the zxids; ties are broken in a circle (server 3 beats 2, ' +
        '2 beats 1, and 1 beats 3)',
      byHistory((a, b) => a.leader === next(b.leader)),
      'servers may end up with different votes, depending on which votes reach them first',
    )
  },

  'your test catches a comparison that ignores the weights'() {
    const order: Order = (a, b) => byHistory(LARGER)(a, b, ALL)
    accuses(
      'it compares the epochs, then the zxids, then the server numbers, and ignores the weights',
      order,
      'server 4 can win, although it has weight 0 and must not lead',
    )
  },
}

/** Every server has weight 1. */
const ALL = { weightOf: () => 1 } as unknown as Parameters<Order>[2]

function rank({ leader }: Proposal): number {
  return [2n, 3n, 1n].indexOf(leader)
}

function accepts(story: string, order: Order): void {
  clearPrints()
  const fault = faultIn(order)
  if (fault === null) return
  const because =
    'if the logs are equal, it does not matter which server wins, as long as all servers agree'
  throw new WrongAnswer('your test finds no fault', fault === undefined ? 'undefined' : fault, {
    given: `this comparison function is correct: ${story}`,
    because,
  })
}

function accuses(story: string, order: Order, because: string): void {
  clearPrints()
  if (typeof faultIn(order) === 'string') return
  throw new WrongAnswer('your test finds a fault', 'your test finds no fault', {
    given: `this comparison function is wrong: ${story}`,
    because,
  })
}
