/** Claims about how many servers it takes. */

import { majority } from '../../src/quorum/index.ts'
import { factsOf } from '../01-quorums/counting.ts'
import { packetsOfAWrite } from '../10-ensemble/packets.ts'
import { outcomeOf } from '../support/story.ts'
import type { Claim } from './claim.ts'

const tooMany: Claim = {
  number: 1,
  claim: 'An ensemble of N servers survives N/2 + 1 failures',
  verdict: 'false',
  truth:
    'N/2 + 1 is the size of a quorum: that many servers must still be running. ' +
    'The other ⌊(N−1)/2⌋ servers may fail.',
  async script(sim, { found, table }) {
    const claimed = (size: number) => Math.floor(size / 2) + 1
    const rows = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((n) => [n, claimed(n), survivedBy(n)])
    table([['servers', 'N/2 + 1', 'may fail'], ...rows])
    const right = rows.filter(([, said, real]) => real! >= said!).length
    found(right > 0, `${right} of the 9 sizes survive N/2 + 1 failures (we tried each combination)`)
    const app = await sim.client('app', { servers: [await sim.leader()] })
    for (const follower of sim.followers) follower.kill()
    const outcome = await outcomeOf(app.create('/seat-1'))
    found(outcome === 'ok', `without 2 of 3 servers, the next write ends with ${outcome}`)
  },
}

const evenNumbers: Claim = {
  number: 30,
  claim: '2n and 2n − 1 servers survive the same number of failures',
  verdict: 'true',
  truth:
    'If an ensemble has an odd number of servers and you add one more, the quorum also grows ' +
    'by one. So the extra server does not let the ensemble survive an extra failure.',
  plain({ found, table }) {
    const rows = [1, 3, 5, 7, 9].map((n) => [`${n} or ${n + 1}`, survivedBy(n), survivedBy(n + 1)])
    table([['servers', 'may fail (odd)', 'may fail (even)'], ...rows])
    const same = rows.filter(([, odd, even]) => odd === even).length
    found(same === rows.length, `the two numbers are equal in ${same} of ${rows.length} rows`)
  },
}

const scale: Claim = {
  number: 25,
  claim: 'The more servers, the more the ensemble can do',
  verdict: 'half',
  truth:
    'Each additional server can answer reads. But each additional voter makes every write more ' +
    'expensive. An observer adds only one packet per write.',
  servers: 5,
  async script(sim, { found, sent, seed }) {
    for (const server of sim.servers)
      await (await sim.client(`app-${server}`, { servers: [server] })).exists('/')
    const passedOn = sent('REQUEST').filter(
      ({ record }) => record?.kind === 'quorum' && record.op === 'exists',
    ).length
    found(passedOn === 0, `5 servers answer a read each, and ${passedOn} of them ask the leader`)
    const cost = (voters: number, observers = 0) =>
      packetsOfAWrite({ seed, voters, observers }).leader.total
    const three = cost(3)
    const seven = cost(7)
    const observed = cost(3, 4)
    found(seven <= three, `one write costs ${three} packets with 3 voters, and ${seven} with 7`)
    found(observed < seven, `with 3 voters and 4 observers, it costs ${observed} packets`)
  },
}

export const quorums = [tooMany, evenNumbers, scale]

function survivedBy(size: number): number {
  const sids = Array.from({ length: size }, (_, i) => BigInt(i + 1))
  return factsOf(majority(sids), sids).survives
}
