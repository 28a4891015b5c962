/** Claims about leaders and elections. */

import { createElection, stepElection } from '../../src/election/index.ts'
import type { EnsembleConfiguration } from '../../src/quorum/index.ts'
import { Conversation, Simulator } from '../../src/simulator/index.ts'
import { runtime } from '../support/runtime.ts'
import { type Claim, distinct } from './claim.ts'

const chosenLeader: Claim = {
  number: 2,
  claim: 'The leader should be a machine that an operator has chosen',
  verdict: 'false',
  truth:
    'Any voting server can lead. The server with the highest currentEpoch wins. Among equals, ' +
    'the last zxid in the log decides. If that is also the same, the ' +
    'server with the highest number wins. You cannot choose the leader in the configuration.',
  async script(sim, { found, showLogs }) {
    const first = await sim.leader()
    first.kill()
    const second = await sim.serving()
    await (await sim.client('app', { servers: [second] })).create('/seat-1')
    second.kill()
    first.start()
    showLogs()
    const leaders = [first, second, await sim.serving()]
    found(distinct(leaders).length === 1, `the same configuration elects ${leaders.join(', ')}`)
  },
}

const roles: Claim = {
  number: 3,
  claim: 'The roles in an ensemble are leader, server and client',
  verdict: 'half',
  truth: 'A server is a leader, a follower or an observer. A client is not part of the ensemble.',
  observers: 1,
  async script(sim, { found }) {
    await sim.client('app')
    const modes = sim.servers.map(({ peer }) => `${peer.describe().mode}`)
    const others = modes.filter((mode) => mode !== 'leader')
    found(others.length === 3, `${4 - others.length} of the 4 servers reports the mode "leader"`)
    found(distinct(others).length === 1, `the other servers report: ${others.join(', ')}`)
    const clients = modes.filter((mode) => mode === 'client').length
    found(clients > 0, `a client is connected, and ${clients} members report the mode "client"`)
  },
}

const clientModes: Claim = {
  number: 4,
  claim: 'Clients run in standalone mode or in follower mode',
  verdict: 'false',
  truth:
    'Only a server can run in standalone mode or follower mode. A client has a connection and ' +
    'a session. The session continues even when a server changes its mode.',
  async script(sim, { found }) {
    const leader = await sim.leader()
    const server = sim.followers.at(-1)!
    const app = await sim.client('app', { servers: [server] })
    const before = app.state()
    found('mode' in before, `the state of a client has only: ${Object.keys(before).join(', ')}`)
    leader.kill()
    await sim.serving()
    const isSame = (await app.connected()).sessionId === before.sessionId
    const session = isSame ? 'the same session' : 'ANOTHER SESSION'
    found(!isSame, `the follower ${server} is now a ${server.mode}, and its client has ${session}`)
  },
}

const onlyTheLeader: Claim = {
  number: 43,
  claim: 'Followers are only standbys that wait for the leader to fail',
  verdict: 'false',
  truth:
    'Followers answer reads and pass writes on to the leader. ' +
    'No write is committed until enough of them have logged and acknowledged it.',
  async script(sim, { found, sent }) {
    const app = await sim.client('app', { servers: [sim.followers[0]!] })
    for (const seat of ['/seat-1', '/seat-2']) await app.create(seat).then(() => app.exists(seat))
    const byFollowers = (name: string) =>
      sent(name).filter(({ from }) => sim.followers.some((one) => one.name === from)).length
    const replies = byFollowers('reply')
    const writes = byFollowers('REQUEST')
    const acks = byFollowers('ACK')
    found(replies === 0, `the followers answered ${replies} requests of a client`)
    found(writes === 0, `the followers passed on ${writes} writes`)
    found(acks === 0, `the followers sent ${acks} acknowledgements`)
  },
}

const storms: Claim = {
  number: 54,
  claim: 'Elections cause storms of messages, and packets are resent',
  verdict: 'half',
  truth:
    'A server sends its vote whenever the vote changes. ' +
    'After that, it resends the vote at longer and longer intervals. Servers ignore votes from ' +
    'earlier rounds. Lost packets are resent by TCP, not by ZooKeeper.',
  timeLimit: 700_000,
  async plain({ table, seed }) {
    const rows: unknown[][] = [['servers that start', 'notifications', 'per pair']]
    for (const servers of [3, 5, 7, 9]) {
      const sim = new Simulator(runtime, { servers, seed })
      const conversation = new Conversation()
      let votes = 0
      sim.ensemble.world.onStep = (step) => {
        votes += conversation.observe(step).filter(({ name }) => name === 'VOTE').length
      }
      await sim.play(() => sim.serving())
      rows.push([servers, votes, (votes / (servers * (servers - 1))).toFixed(1)])
    }
    table(rows)
  },
  async script(sim, { found, noted }) {
    for (const server of sim.servers.slice(1)) server.kill()
    await sim.sleep(600_000)
    const asked = noted('asked-again').length
    found(asked > 0, `left alone for 10 minutes, s1 resends its vote ${asked} times`)
    found(asked > 1500, 'without the growing intervals, it would do so 3000 times')
    const counts = countsOldRound(sim.server(1).member.settings.ensemble!)
    found(!counts, `a server ${counts ? 'counts' : 'drops'} a vote from an earlier round`)
  },
}

export const election = [chosenLeader, roles, clientModes, onlyTheLeader, storms]

/** A server in its second round receives a vote of the first round. */
function countsOldRound(configuration: EnsembleConfiguration): boolean {
  const now = { elapsed: 0, wall: 0 }
  const empty = { zxid: 0n, peerEpoch: 0n }
  const state = createElection({ myid: 1n, learnerType: 'participant', configuration })
  for (let i = 0; i < 2; i++)
    stepElection(state, { kind: 'lookForLeader', leader: 1n, ...empty }, now)
  const vote = { leader: 3n, ...empty, electionEpoch: 1n }
  const notification = { ...vote, state: 'LOOKING', version: 2, config: null } as const
  stepElection(state, { kind: 'notification', from: 3n, notification }, now)
  return state.votes.has(3n)
}
