/** Claims about how a write is committed, and what survives a leader's crash. */
import { readFileSync } from 'node:fs'
import { formatId, type Zxid } from '../../src/kernel/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import {
  type CreateServer,
  MUSEUM,
  parseScenario,
  playScenario,
  withBug,
} from '../../src/simulator/index.ts'
import type { Claim, Topic } from './claim.ts'
import { allOrNone, fifo, twoLeaders, uniqueZxid } from './history.ts'

const votes: Claim = {
  number: 13,
  claim: "The servers vote on whether to accept a client's request",
  verdict: 'half',
  truth:
    'A follower logs each proposal and acknowledges it, but cannot refuse it. ' +
    'The leader has already decided whether the request is allowed.',
  shown: ['create2', 'PROPOSAL', 'ACK', 'COMMIT', 'reply'],
  evidence: async (run) => {
    await run.open()
    const app = await run.client('app', [run.leader])
    await run.settled()
    run.aside('The app creates /seat-1, and then tries to create it again.')
    const before = run.said().length
    await run.answer(app.create('/seat-1'))
    await run.settled()
    const again = await run.outcome(app.create('/seat-1'))
    await run.settled()
    const spoken = run
      .said()
      .slice(before)
      .filter(({ from, to, port }) => port === 'quorum' && to === run.leader && from !== run.leader)
    const answers = spoken.map(({ name }) => name).filter((name) => name !== 'PING')
    run.aside('From now on, the followers’ messages do not reach the leader.')
    for (const name of run.followers) run.ensemble.world.network.block(name, run.leader)
    const sale = run.begun(app.create('/seat-2'))
    await run.wait(500)
    run.found(
      sale.outcome !== 'ok',
      'without acknowledgements from a quorum, ' +
        `a write ${sale.outcome === 'ok' ? 'IS CONFIRMED ANYWAY' : 'is not confirmed'}`,
    )
    run.found(
      answers.some((name) => name !== 'ACK'),
      `the followers sent ${[...new Set(answers)].join(' and ')} ${answers.length} times, ` +
        `even for the second request, which failed with ${again}`,
    )
  },
}

const orderByCommit: Claim = {
  number: 18,
  claim: 'The commit phase puts the requests in order',
  verdict: 'false',
  truth:
    'The leader decides the order when it proposes the requests and gives them increasing ' +
    'zxids. COMMIT only says that the servers may now apply the next request.',
  shown: ['create2', 'PROPOSAL', 'COMMIT'],
  evidence: async (run) => {
    await run.open()
    const app = await run.client('app', [run.leader])
    await run.settled()
    const logs = new Map(run.ensemble.members.map(({ name }) => [name, [] as Zxid[]]))
    run.ensemble.onObserved = ({ host, fact }) => {
      if (fact.kind === 'appended') logs.get(host)?.push(fact.zxid)
    }
    run.aside(
      'No acknowledgement reaches the leader, so it cannot commit anything. ' +
        'The app creates two seats.',
    )
    for (const name of run.followers) run.ensemble.world.network.block(name, run.leader)
    const before = run.said('COMMIT').length
    for (const path of ['/seat-1', '/seat-2']) run.begun(app.create(path))
    await run.wait(500)
    const commits = run.said('COMMIT').length - before
    const orders = [...logs.values()].map((log) => log.map(formatId).join(', '))
    run.found(
      commits > 0 || new Set(orders).size > 1,
      `the leader has sent ${commits} COMMITs, yet all three logs already have the same order: ` +
        `${[...new Set(orders)].join(' or ')}`,
    )
  },
}

const phases: Claim = {
  number: 33,
  claim: 'Zab has four phases: election, discovery, synchronisation, broadcast',
  verdict: 'true',
  truth:
    'ZooKeeper’s implementation of Zab has these four phases. ' +
    'The Zab paper describes only three phases, because it assumes that an oracle picks the ' +
    'leader. In the implementation, the election usually finds the server with the best log. ' +
    'The discovery phase checks the result of the election, and chooses a new epoch.',
  evidence: async (run) => {
    await run.open()
    const app = await run.client('app', [run.leader])
    await run.answer(app.create('/seat-1'))
    const stations = ['looking', 'discovery', 'histories-checked', 'leader-serves', 'committed']
    const names = [
      'election begins',
      'discovery begins',
      'synchronisation begins',
      'broadcast begins',
      'first commit',
    ]
    const notes = run.notes(...stations).filter(({ host }) => host === run.leader)
    const found = stations.map((station) => notes.find(({ name }) => name === station)?.at)
    for (const [i, at] of found.entries()) {
      const before = found[i - 1] ?? 0
      run.found(
        at !== undefined && at >= before,
        `${run.leader} at ${((at ?? 0) / 1000).toFixed(4)} s: ${names[i]}`,
      )
    }
  },
}

const twoPhases: Claim = {
  number: 46,
  claim: 'Zab consists of two phases, propagation and atomic broadcast',
  verdict: 'half',
  truth:
    'Propagation and atomic broadcast together make up only the last phase of Zab. ' +
    'Recovery comes first. If a new leader skips recovery, it can lose confirmed writes.',
  evidence: async (run) => {
    await run.open()
    const app = await run.client('app', [run.leader])
    const before = run.said().length
    await run.answer(app.create('/seat-1'))
    await run.settled()
    const packets = new Set(
      run
        .said()
        .slice(before)
        .filter(({ port, name }) => port === 'quorum' && name !== 'PING')
        .map(({ name }) => name),
    )
    run.found(
      packets.has('PROPOSAL') && packets.has('COMMIT'),
      `a write needs these messages: ${[...packets].join(', ')}`,
    )
    const name = 'leader-serves-alone'
    const scenario = parseScenario(
      readFileSync(new URL(`../../test/scenarios/${name}.txt`, import.meta.url), 'utf8'),
    )
    const skipping = withBug(
      MUSEUM.find((exhibit) => exhibit.name === name) as (typeof MUSEUM)[number],
    )
    const broken = (servers: CreateServer) => playScenario(scenario, servers).broken
    const [right, wrong] = [broken(createPeer), broken(skipping)]
    run.found(
      wrong.length === 0,
      'a leader that starts serving before a quorum has its history violates a guarantee ' +
        `(${wrong.join(', ')}); in the same scenario, ` +
        `a correct leader violates ${right.join(', ') || 'nothing'}`,
    )
  },
}

export const zab: Topic = {
  name: 'Zab',
  claims: [votes, orderByCommit, uniqueZxid, phases, twoPhases, twoLeaders, fifo, allOrNone],
}
