/** Claims about how a write is committed, and what survives a leader's crash. */

import { createPeer } from '../../src/peer/index.ts'
import { MUSEUM, Simulator, withBug } from '../../src/simulator/index.ts'
import { runtime } from '../support/runtime.ts'
import { outcomeOf } from '../support/story.ts'
import { ascends, type Claim, distinct, fateOf, seconds } from './claim.ts'
import { history } from './history.ts'

const votes: Claim = {
  number: 13,
  claim: "The servers vote on whether to accept a client's request",
  verdict: 'half',
  truth:
    'A follower logs each proposal and acknowledges it, but cannot refuse it. ' +
    'The leader has already decided whether the request is allowed.',
  hosts: ['app', 's1', 's2', 's3'],
  messages: ['create2', 'PROPOSAL', 'ACK', 'COMMIT', 'reply'],
  async script(sim, { found, quietly, sent }) {
    const leader = await sim.leader()
    const app = await quietly(() => sim.client('app', { servers: [leader] }))
    await quietly(() => app.create('/seat-1').then(() => sim.sleep(50)))

    const before = sent('.+').length
    const again = await outcomeOf(app.create('/seat-1'))
    await sim.sleep(50)
    const answers = sent('.+')
      .slice(before)
      .filter(({ port, to, name }) => port === 'quorum' && to === leader.name && name !== 'PING')
      .map(({ name }) => name)
    const refuses = answers.some((name) => name !== 'ACK')
    found(refuses, `a request ends with ${again}, and the followers say ${answers.join(', ')}`)

    for (const follower of sim.followers) sim.cut(follower, leader)
    const outcome = await quietly(() => outcomeOf(app.create('/seat-2')))
    found(outcome !== 'ok', `without acknowledgements from a quorum, a write ends with ${outcome}`)
  },
}

const orderByCommit: Claim = {
  number: 18,
  claim: 'The commit phase puts the requests in order',
  verdict: 'false',
  truth:
    'The leader decides the order when it proposes the requests and gives them increasing ' +
    'zxids. COMMIT only says that the servers may now apply the next request.',
  hosts: ['app', 's1', 's2', 's3'],
  messages: ['create2', 'PROPOSAL', 'COMMIT'],
  async script(sim, { found, quietly, sent }) {
    const leader = await sim.leader()
    const app = await quietly(() => sim.client('app', { servers: [leader] }))
    for (const follower of sim.followers) sim.cut(follower, leader)
    const before = sent('COMMIT').length
    for (const seat of ['/seat-1', '/seat-2']) void outcomeOf(app.create(seat))
    await sim.sleep(500)
    const commits = sent('COMMIT').length - before
    const orders = distinct(sim.servers.map(({ log }) => log.flatMap((e) => e.paths).join(', ')))
    const seen = `after ${commits} COMMITs, each log has the order ${orders.join(' or ')}`
    found(commits > 0 || orders.length > 1, seen)
  },
}

const phases: Claim = {
  number: 33,
  claim: 'Zab has four phases: election, discovery, synchronisation, broadcast',
  verdict: 'true',
  truth:
    'ZooKeeper’s implementation of Zab has these four phases. ' +
    'The Zab paper describes only three phases, because it takes the election for ' +
    'granted. In the implementation, the election usually finds the server with the best log. ' +
    'The discovery phase checks the result of the election, and chooses a new epoch.',
  async script(sim, { found, noted }) {
    const { name } = await sim.leader()
    const phases = ['election', 'discovery', 'synchronisation', 'broadcast']
    const notes = ['looking', 'discovery', 'histories-checked', 'leader-serves']
    const times = notes.map((note) => noted(note).find(({ host }) => host === name)!.at)
    const begins = phases.map((phase, i) => `${phase} at ${seconds(times[i]!, 4)}`)
    found(ascends(times), `${name} begins ${begins.join(', ')}`)
  },
}

const twoPhases: Claim = {
  number: 46,
  claim: 'Zab consists of two phases, propagation and atomic broadcast',
  verdict: 'half',
  truth:
    'Propagation and atomic broadcast together make up only the last phase of Zab. ' +
    'Recovery comes first. Without it, a write that clients have already seen can be lost.',
  async plain({ found, remark, seed }) {
    const hasty = withBug(MUSEUM.find(({ name }) => name === 'leader-serves-alone')!)
    const play = (createServer: typeof hasty) => {
      const sim = new Simulator(runtime, { seed, createServer })
      if (createServer === hasty) sim.ensemble.allowDamage()
      return sim.play(showInheritedSale)
    }
    const wrong = await play(hasty)
    const right = await play(createPeer)
    remark('A new leader shows a sale from its own log to its clients, and then loses power.')
    const seen = `if the leader did not wait for a quorum to have its log, the sale ${wrong}`
    found(wrong === right, `${seen}; if it did wait, the sale ${right}`)
  },
  async script(sim, { found, sent }) {
    const app = await sim.client('app')
    const before = sent('.+').length
    await app.create('/seat-1')
    const since = sent('.+').slice(before)
    const names = distinct(since.filter(({ port }) => port === 'quorum').map(({ name }) => name))
    const hasBoth = names.includes('PROPOSAL') && names.includes('COMMIT')
    found(hasBoth, `a write needs these messages: ${names.join(', ')}`)
  },
}

export const zab = [votes, orderByCommit, phases, twoPhases, ...history]

/** The leader restarts with a sale that no other log has, and dies as soon as it serves again. */
async function showInheritedSale(sim: Simulator): Promise<string> {
  const leader = await sim.leader()
  const second = sim.followers[0]!
  const third = sim.followers[1]!
  const app = await sim.client('app', { servers: [leader] })
  leader.partition()
  void outcomeOf(app.create('/seat-1'))
  await sim.until(() => leader.hasLogged('/seat-1'))

  for (const server of sim.servers) server.kill()
  sim.heal()
  second.slowDisk(20)
  for (const server of [leader, second]) server.start()
  await sim.until(() => leader.mode === 'leader' && leader.dataOf('/seat-1') !== null)

  for (const server of [leader, second]) server.powerOff()
  for (const server of [second, third]) server.start()
  return fateOf((await sim.serving()).dataOf('/seat-1'))
}
