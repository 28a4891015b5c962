/**
 * Claims about the history: its zxids, its order, and what happens to it when the leader changes.
 */

import { counterOf, epochOf, formatId, makeZxid } from '../../src/kernel/index.ts'
import { type LeaderState, stepLeader } from '../../src/zab/index.ts'
import { outcomeOf } from '../support/story.ts'
import { ascends, type Claim, distinct } from './claim.ts'

const uniqueZxid: Claim = {
  number: 16,
  claim: 'Every transaction has a unique 64-bit number, the zxid',
  verdict: 'true',
  truth:
    'The upper half of the zxid is the epoch of the leader, and the lower half is a counter. ' +
    'Before the counter overflows, a new epoch begins.',
  async script(sim, { found, table }) {
    const sellTwo = async (name: string) => {
      const zk = await sim.client(name, { servers: sim.followers })
      return Promise.all([1, 2].map(async (i) => (await zk.create(`/${name}-${i}`)).stat.czxid))
    }
    const old = await sim.leader()
    const zxids = await sellTwo('app')
    old.kill()
    const leader = await sim.serving()
    zxids.push(...(await sellTwo('web')))
    table([
      ['zxid', 'epoch', 'count'],
      ...zxids.map((z) => [formatId(z), epochOf(z), counterOf(z)]),
    ])
    found(ascends(zxids), `the zxids ${ascends(zxids) ? 'keep' : 'STOP'} increasing`)
    const epochs = `${old.currentEpoch} and ${leader.currentEpoch}`
    found(
      distinct(zxids.map(epochOf)).join(' and ') === epochs,
      `the leaders' epochs are ${epochs}`,
    )

    // Four billion writes would take too long, so we move the leader's counter.
    const { machine } = leader.peer.role as unknown as { readonly machine: LeaderState }
    machine.lastProposed = makeZxid(machine.epoch, 0xfffffffen)
    const txn = { zxid: machine.lastProposed + 1n, bytes: new Uint8Array(0) }
    const effects = stepLeader(machine, { kind: 'propose', txn }, { elapsed: 0, wall: 0 })
    const stops = effects.some(({ kind }) => kind === 'abdicate')
    found(stops, `at ${formatId(txn.zxid)}, the leader ${stops ? 'steps down' : 'GOES ON'}`)
  },
}

const twoLeaders: Claim = {
  number: 34,
  claim: 'The majority rule makes two leaders at the same time impossible',
  verdict: 'half',
  truth:
    'For a while, two servers may both believe that they are the leader. But only one of them ' +
    'can commit. A commit needs a quorum, and no server follows two leaders at once.',
  servers: 5,
  async script(sim, { found }) {
    const old = await sim.leader()
    const [mate, ...rest] = sim.followers
    const app = await sim.client('app', { servers: [old] })
    await sim.sleep(50)

    sim.partition(old, mate!)
    const sale = outcomeOf(app.create('/seat-1', { data: 'Ada' }))
    await sim.until(() => rest.some(({ mode }) => mode === 'leader'))
    const leaders = sim.servers.filter(({ mode }) => mode === 'leader')
    found(leaders.length === 1, `these servers believe that they lead: ${leaders.join(' and ')}`)

    const web = await sim.client('web', { servers: rest })
    const ben = await outcomeOf(web.create('/seat-1', { data: 'Ben' }))
    const ada = await sale
    const seen = `a write to ${old} ends with ${ada}, and one to the other side with ${ben}`
    found((ada === 'ok') !== (ben === 'ok'), seen)
    found(old.mode !== 'leader', `by then, ${old} is ${old.mode ?? 'no longer serving'}`)
  },
}

const fifo: Claim = {
  number: 37,
  claim: 'Updates from one client are applied in the order in which it sent them',
  verdict: 'true',
  truth:
    'The order is preserved even if thousands of updates are under way when the leader fails. ' +
    'Some of these updates may be lost, which leaves a gap. But no update overtakes another.',
  async script(sim, { found }) {
    // Too many steps to record.
    sim.ensemble.world.onStep = null
    const old = await sim.leader()
    const app = await sim.client('app', { servers: sim.followers })
    const send = (first: number, length: number) =>
      Array.from({ length }, (_, i) => outcomeOf(app.create(`/${first + i}`)))

    const early = send(0, 4000)
    await early[1500]
    old.kill()
    const outcomes = await Promise.all(early)
    await app.connected()
    outcomes.push(...(await Promise.all(send(4000, 1000))))

    const leader = await sim.serving()
    const order = leader.log.flatMap(({ paths }) => paths.map((path) => Number(path.slice(1))))
    const how = ascends(order) ? 'all in order' : 'OUT OF ORDER'
    found(ascends(order), `of a client's 5000 writes, ${order.length} are applied, ${how}`)

    const lost = outcomes.filter((one, i) => one === 'ok' && leader.dataOf(`/${i}`) === null)
    found(lost.length === 0, `${lost.length} confirmed writes are missing`)
  },
}

const allOrNone: Claim = {
  number: 38,
  claim: 'An update is applied by all servers or by none',
  verdict: 'half',
  truth:
    'All running servers apply the same updates in the same order. ' +
    'A server that was down catches up before it serves clients again. ' +
    'Suppose a leader logs a write, but fails before any other server receives it. ' +
    'When the old leader comes back as a follower, it deletes that write.',
  async script(sim, { found }) {
    const old = await sim.leader()
    const away = sim.followers[0]!
    const app = await sim.client('app', { servers: [old] })
    const having = (seat: string) => sim.servers.filter((one) => one.dataOf(seat) !== null).length
    away.kill()
    await app.create('/seat-1')
    await sim.serving()
    found(having('/seat-1') === 3, `${having('/seat-1')} of 3 servers have a confirmed sale`)
    away.start()
    await sim.until(() => away.mode !== null)
    found(
      having('/seat-1') === 3,
      `when ${away} serves again, ${having('/seat-1')} servers have it`,
    )

    old.partition()
    const sale = outcomeOf(app.create('/seat-2'))
    await sim.until(() => old.hasLogged('/seat-2'))
    old.powerOff()
    await sim.serving()
    sim.heal()
    old.start()
    await sim.serving()
    const kept = having('/seat-2')
    const seen = `a sale that only ${old} had logged ends with ${await sale}`
    found(kept === 0 || kept === 3, `${seen}, and now ${kept} of 3 servers have it`)
  },
}

export const history = [uniqueZxid, twoLeaders, fifo, allOrNone]
