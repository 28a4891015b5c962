/** Claims about how many servers it takes. */
import type { Sid } from '../../src/kernel/index.ts'
import { majority } from '../../src/quorum/index.ts'
import { factsOf } from '../01-quorums/counting.ts'
import { packetsOfAWrite } from '../10-ensemble/packets.ts'
import { columns } from '../support/columns.ts'
import type { Claim, Topic } from './claim.ts'

const tooMany: Claim = {
  number: 1,
  claim: 'An ensemble of N servers survives N/2 + 1 failures',
  verdict: 'false',
  truth:
    'N/2 + 1 is the size of a quorum: that many servers must still be running. ' +
    'The other ⌊(N−1)/2⌋ servers may fail.',
  evidence: async (run) => {
    await run.open()
    const sizes = range(1, 9).map(Number)
    const rows = sizes.map((size) => [
      String(size),
      String(Math.floor(size / 2) + 1),
      String(survivedBy(size)),
    ])
    run.show(columns([['servers', 'N/2 + 1', 'may fail'], ...rows]))
    for (const size of [3, 5, 7]) {
      const claimed = Math.floor(size / 2) + 1
      run.found(
        survivedBy(size) >= claimed,
        `of ${size} servers, any ${survivedBy(size)} may fail, ` +
          `but not ${claimed} (all combinations were tried)`,
      )
    }
    const app = await run.client('app', [run.leader])
    for (const name of run.followers) run.kill(name)
    const outcome = await run.outcome(app.create('/seat-1'))
    run.found(
      outcome === 'ok',
      `after 2 of 3 servers are killed, the next write fails with ${outcome}`,
    )
  },
}

const evenNumbers: Claim = {
  number: 30,
  claim: '2n and 2n − 1 servers survive the same number of failures',
  verdict: 'true',
  truth:
    'If an ensemble has an odd number of servers and you add one more, the quorum also grows ' +
    'by one. So the extra server does not let the ensemble survive an extra failure.',
  evidence: (run) => {
    for (const n of [1, 2, 3, 4, 5]) {
      const [odd, even] = [survivedBy(2 * n - 1), survivedBy(2 * n)]
      run.found(
        odd === even,
        `${2 * n - 1} ${n === 1 ? 'server survives' : 'servers survive'} ${odd} ` +
          `${odd === 1 ? 'failure' : 'failures'}, and ${2 * n} servers survive ${even}`,
      )
    }
  },
}

const scale: Claim = {
  number: 25,
  claim: 'The more servers, the more the ensemble can do',
  verdict: 'half',
  truth:
    'Each additional server can answer reads. But each additional voter makes every write more ' +
    'expensive. An observer adds only one packet per write.',
  evidence: async (run) => {
    await run.open({ servers: 5 })
    const names = run.ensemble.members.map(({ name }) => name)
    const before = run.said().length
    for (const name of names) {
      const zk = await run.client(`app-${name}`, [name])
      for (let i = 0; i < 4; i++) await run.outcome(zk.exists('/'))
    }
    const heard = run.said().slice(before)
    const answered = names.map(
      (name) => heard.filter((message) => message.name === 'exists' && message.to === name).length,
    )
    const passedOn = heard.filter(
      ({ name, text }) => name === 'REQUEST' && text.includes('exists'),
    ).length
    run.found(
      answered.every((count) => count === 4) && passedOn === 0,
      `5 servers share 20 reads (${answered.join(', ')}), ` +
        'and each server answers without asking the others',
    )
    const cost = ([voters, observers]: readonly [number, number]) =>
      packetsOfAWrite({ seed: 1n, voters, observers }).leader.total
    const [three = 0, ...others] = [[3, 0] as const, [5, 0] as const, [7, 0] as const].map(cost)
    run.found(
      others.every((packets) => packets <= three),
      `one write costs ${three} packets with 3 voters, ` +
        `${others.join(' with 5 voters, and ')} with 7 voters`,
    )
    const watched = cost([3, 4])
    run.found(
      watched < Math.max(...others),
      `with 3 voters and 4 observers, one write costs only ${watched} packets`,
    )
  },
}

export const quorums: Topic = {
  name: 'The size of an ensemble',
  claims: [tooMany, evenNumbers, scale],
}

function survivedBy(size: number): number {
  return factsOf(majority(range(1, size)), range(1, size)).survives
}

function range(from: number, to: number): Sid[] {
  return Array.from({ length: to - from + 1 }, (_, i) => BigInt(from + i))
}
